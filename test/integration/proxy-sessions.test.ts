/** The proxy between real clients and real servers: which sessions go on on the next primary, and that they are what they were. */
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { after, before, describe, it } from 'node:test';
import type { Route, RouteTarget } from '@radondb/api';
import { createProxy, RouteTable, type TcpProxy } from '@radondb/proxy';
import mysql, { type Connection, type ResultSetHeader, type RowDataPacket } from 'mysql2/promise';
import { DISCONNECTED } from '../support/disconnected.ts';
import {
  eventually,
  findRealMysqld,
  type MysqldSandbox,
  openMysqldSandbox,
  type SandboxMember,
} from '../support/mysqld-sandbox.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;

describe('sessions in the proxy', { skip }, () => {
  let sandbox: MysqldSandbox;
  let members: readonly SandboxMember[];
  let proxy: TcpProxy;
  let port: number;
  let epoch = 1;
  let at = 0;
  const routes = new RouteTable();
  const clients: Connection[] = [];

  before(async () => {
    if ('reason' in found) return;
    sandbox = await openMysqldSandbox(found.installation);
    members = await sandbox.cluster(['a', 'b']);
    const [first, second] = members;
    const { user, password } = sandbox.credentials.application;
    const client = await first?.client(user, password);
    await client?.query('CREATE TABLE shop.t (id INT AUTO_INCREMENT PRIMARY KEY, v INT)');
    await client?.query('INSERT INTO shop.t (v) VALUES (1), (2)');
    const admin = await first?.client('radondb_agent', sandbox.credentials.agent.password);
    await admin?.query('CREATE ROLE reader, writer');
    await admin?.query(`GRANT reader, writer TO ${user}`);
    await admin?.query(`SET DEFAULT ROLE writer, reader TO ${user}`);
    admin?.destroy();
    await second?.server.sql.letReadersIn();
    const executed = (await first?.server.sql.content())?.executed;
    if (executed !== undefined) {
      const options = { deadlineMs: 20_000, signal: AbortSignal.timeout(20_000) };
      await second?.server.sql.waitExecuted(executed, options);
    }
    proxy = createProxy({
      listen: { host: '127.0.0.1', port: 0 },
      kind: 'primary',
      routes,
      log: { debug() {}, info() {}, warn() {} },
      accounts: {
        passwordOf: async (name) => (name === user ? password : null),
        authority: async () => await readFile(String(first?.source.caFile), 'utf8'),
      },
    });
    ({ port } = await proxy.start());
    routes.set(routeTo(0));
  });
  after(async () => {
    for (const client of clients) client.destroy();
    await proxy?.close();
    await sandbox?.close();
  });

  function routeTo(index: number): Route {
    const member = members[index];
    const { host = '', port: mysqlPort = 0 } = member?.config.listen.mysql ?? {};
    const primary: RouteTarget = { member: member?.name ?? '', host, port: mysqlPort };
    return { epoch, open: true, primary, replicas: [] };
  }

  async function aClient(options: mysql.ConnectionOptions = {}): Promise<Connection> {
    const { user, password } = sandbox.credentials.application;
    const login = { host: '127.0.0.1', port, user, password, database: 'shop' };
    const client = await mysql.createConnection({ ...login, ...options });
    client.on('error', () => {});
    clients.push(client);
    return client;
  }

  async function ask(client: Connection, expression: string): Promise<unknown> {
    const [rows] = await client.query<RowDataPacket[]>(`SELECT ${expression} AS value`);
    return rows[0]?.['value'];
  }

  const proxied = async (): Promise<number> =>
    (await members[at]?.server.sql.proxiedSessions(5_000))?.all ?? -1;

  /** As in a switchover: announced, waited for, closed, opened elsewhere. */
  async function switchOver(): Promise<void> {
    routes.set({ ...routeTo(at), handsOver: true });
    await eventually('all have left', async () => (await proxied()) === 0);
    epoch += 1;
    at = 1 - at;
    routes.set({ epoch, open: false, primary: null, replicas: [] });
    routes.set(routeTo(at));
  }

  it('goes on on the next primary, again and again, with schema and settings', async () => {
    const client = await aClient();
    await client.query("SET SESSION sql_mode = 'ANSI_QUOTES', time_zone = '+03:00'");
    await client.query('USE information_schema');
    const { moved } = proxy.counters();
    for (let turn = 0; turn < 3; turn += 1) {
      const before = await ask(client, '@@port');
      await switchOver();
      assert.notEqual(await ask(client, '@@port'), before, 'another server');
      assert.equal(await ask(client, '@@time_zone'), '+03:00');
      assert.equal(await ask(client, '@@sql_mode'), 'ANSI_QUOTES');
      assert.equal(await ask(client, 'DATABASE()'), 'information_schema');
      assert.equal(await ask(client, 'CURRENT_USER()'), 'app@%');
    }
    assert.equal(proxy.counters().moved - moved, 3);
    client.destroy();
  });

  it('so does that of a driver that knows nothing of session tracking', async () => {
    const client = await aClient({ flags: ['-SESSION_TRACK'] });
    const [{ serverStatus }] = await client.query<ResultSetHeader>("SET time_zone = '+02:00'");
    assert.equal(Number(serverStatus) & 0x4000, 0, 'it does not hear of it either');
    await client.query('USE information_schema');
    const before = await ask(client, '@@port');
    for (let turn = 0; turn < 2; turn += 1) {
      await switchOver();
      assert.equal(await ask(client, '@@time_zone'), '+02:00');
      assert.equal(await ask(client, 'DATABASE()'), 'information_schema');
    }
    assert.equal(await ask(client, '@@port'), before);
    await client.query('SET @mine = 1');
    const ended = new Promise((resolve) => client.once('error', resolve));
    await switchOver();
    await ended;
  });

  it('so does that of a driver that prepares, executes and closes each statement, without a pause', async () => {
    const client = await aClient();
    const { moved } = proxy.counters();
    let isOver = false;
    const asks = async (): Promise<void> => {
      for (let n = 0; !isOver; n += 1) {
        // The driver takes a text that it knows for prepared, even if it was closed.
        const statement = await client.prepare(`SELECT ? AS value /* ${n} */`);
        const [rows] = await statement.execute([n]);
        assert.equal(Number((rows as RowDataPacket[])[0]?.['value']), n);
        await statement.close();
      }
    };
    const asked = asks();
    for (let turn = 1; turn <= 3; turn += 1) {
      await switchOver();
      await eventually('it has moved', async () => proxy.counters().moved - moved === turn);
    }
    isOver = true;
    await asked;
    client.destroy();
  });

  for (const seconds of [0, 0.1])
    it(`what a statement of ${seconds} s did is never answered for one of the proxy’s own while a prepared statement may still be closed`, async () => {
      if (at !== 0) await switchOver();
      const client = await aClient();
      const write = await client.prepare(`INSERT INTO t (v) VALUES (3), (SLEEP(${seconds}))`);
      const count = await client.prepare('SELECT ROW_COUNT() AS value');
      routes.set({ ...routeTo(at), handsOver: true });
      const answered = write.execute([]).then(async () => await count.execute([]));
      // Its time may be over before it has asked. The driver tells the statement then, and emits no 'error'.
      const rows = await answered.then(([found]) => found as RowDataPacket[]).catch(() => null);
      if (rows !== null) assert.equal(Number(rows[0]?.['value']), 2);
      await eventually('it has left', async () => (await proxied()) === 0);
      await assert.rejects(client.query('DO 0'), DISCONNECTED);
      routes.set(routeTo(at));
    });

  it('a reset brings the server’s character set, there and on the next primary', async () => {
    const client = await aClient({ charset: 'LATIN1_SWEDISH_CI' });
    const now = async (): Promise<unknown> =>
      await ask(client, "CONCAT_WS(' ', @@character_set_client, @@collation_connection)");
    assert.match(String(await now()), /^latin1 /);
    await client.reset();
    const after = await now();
    assert.match(String(after), /^utf8mb4 /);
    await switchOver();
    assert.equal(await now(), after);
    client.destroy();
  });

  it('LAST_INSERT_ID() is what it was', async () => {
    if (at !== 0) await switchOver();
    const client = await aClient();
    const [{ insertId }] = await client.query<ResultSetHeader>('INSERT INTO t (v) VALUES (3)');
    assert.ok(insertId > 0);
    await switchOver();
    assert.equal(await ask(client, 'LAST_INSERT_ID()'), insertId);
    client.destroy();
  });

  it('a transaction and a statement that run may end first; a statement that comes meanwhile waits for the next primary', async () => {
    const [inTransaction, running, idle] = [await aClient(), await aClient(), await aClient()];
    await inTransaction.query('START TRANSACTION');
    const before = await ask(inTransaction, '@@port');
    const slow = ask(running, 'CONCAT(SLEEP(0.3), @@port)');
    await eventually('it runs', async () => {
      const sql =
        "SELECT COUNT(*) AS n FROM performance_schema.processlist WHERE INFO LIKE '%SLEEP(0.3%' AND ID <> CONNECTION_ID()";
      const [rows] = await inTransaction.query<RowDataPacket[]>(sql);
      return rows[0]?.['n'] === 1;
    });
    routes.set({ ...routeTo(at), handsOver: true });
    await eventually('the idle one has left', async () => (await proxied()) === 2);
    const waits = ask(idle, '@@port');
    assert.equal(await ask(inTransaction, '@@port'), before, 'the transaction goes on');
    assert.equal(await slow, `0${before}`);
    await inTransaction.query('COMMIT');
    await switchOver();
    assert.notEqual(await waits, before);
    for (const client of [inTransaction, running]) {
      assert.notEqual(await ask(client, '@@port'), before);
      client.destroy();
    }
    idle.destroy();
  });

  it('a switchover that is taken back is not noticed', async () => {
    const client = await aClient();
    const before = await ask(client, '@@port');
    routes.set({ ...routeTo(at), handsOver: true });
    await eventually('it has left', async () => (await proxied()) === 0);
    const waits = ask(client, '@@port');
    routes.set(routeTo(at));
    assert.equal(await waits, before);
    client.destroy();
  });

  const peculiar: Readonly<Record<string, (client: Connection) => Promise<unknown>>> = {
    'a user variable': (client) => client.query('SET @mine = 1'),
    'a user variable that a SELECT assigned': (client) => client.query('SELECT @mine := 1'),
    'a temporary table': (client) => client.query('CREATE TEMPORARY TABLE mine (id INT)'),
    'a temporary table made from a SELECT': (client) =>
      client.query('CREATE TEMPORARY TABLE mine SELECT 1'),
    'a temporary table of a long text': (client) =>
      client.query(`CREATE TEMPORARY TABLE mine SELECT 1 ${' '.repeat(2_000)}`),
    'a named lock': (client) => client.query("SELECT GET_LOCK('mine', 1)"),
    'locked tables': (client) => client.query('LOCK TABLES t READ'),
    'a handler': (client) => client.query('HANDLER t OPEN'),
    'a prepared statement': (client) => client.execute('SELECT ?', [1]),
    'a prepared statement of SQL': (client) => client.query("PREPARE mine FROM 'SELECT 1'"),
    'a setting that is not known to last': (client) => client.query('SET timestamp = 5'),
    'a character set that took its collation from the schema': (client) =>
      client.query('SET CHARACTER SET latin1'),
    'a prepared statement that was for the next transaction': async (client) => {
      const statement = await client.prepare('SET TRANSACTION READ ONLY');
      await statement.execute([]);
      await statement.close();
      // A close has no answer.
      await client.query('DO 0');
    },
    'a setting after something that was not told': async (client) => {
      await client.query('SELECT 1');
      await client.query("SET time_zone = '+01:00'");
    },
    'other roles than its account has at a login': (client) => client.query('SET ROLE NONE'),
    'other roles, set by a prepared statement before a reset': async (client) => {
      await client.execute('SET ROLE NONE');
      await client.reset();
      // The driver closes the statement after the reset.
      await client.query('DO 0');
    },
    'changes that are not told': (client) => client.query('SET session_track_state_change = OFF'),
  };
  for (const [what, prepare] of Object.entries(peculiar))
    it(`a session with ${what} ends between two statements, and the client is told`, async () => {
      const client = await aClient();
      await prepare(client);
      const { moved } = proxy.counters();
      const ended = new Promise<NodeJS.ErrnoException>((resolve) => client.once('error', resolve));
      await switchOver();
      assert.equal((await ended).code, 'PROTOCOL_CONNECTION_LOST');
      await assert.rejects(client.query('SELECT 1'), DISCONNECTED);
      assert.equal(proxy.counters().moved, moved);
    });

  it('a session ends that would mean something else by the defaults of the next primary', async () => {
    const client = await aClient();
    const next = await members[1 - at]?.client('radondb_agent', sandbox.credentials.agent.password);
    assert.ok(next !== undefined);
    await next.query("SET GLOBAL time_zone = '+05:00'");
    try {
      const ended = new Promise((resolve) => client.once('error', resolve));
      await switchOver();
      await ended;
    } finally {
      await next.query('SET GLOBAL time_zone = DEFAULT');
      next.destroy();
    }
  });

  it('an account that is not the application ends like that too', async () => {
    const [first] = members;
    const admin = await first?.client('radondb_agent', sandbox.credentials.agent.password);
    assert.ok(admin !== undefined);
    if (at !== 0) await switchOver();
    await admin.query("CREATE USER other IDENTIFIED BY 'secret'");
    admin.destroy();
    const client = await aClient({ user: 'other', password: 'secret', database: '' });
    const ended = new Promise((resolve) => client.once('error', resolve));
    await switchOver();
    await ended;
  });

  it('what the last statement did is not answered wrongly by the next primary', async () => {
    const client = await aClient();
    await client.query('SELECT 1/0');
    await switchOver();
    await assert.rejects(client.query('SHOW WARNINGS'), /last statement is unknown/);
    client.destroy();
  });

  it('an encrypted connection is passed through, and cut off when its epoch ends', async () => {
    const client = await aClient({ ssl: { rejectUnauthorized: false } });
    assert.notEqual(await ask(client, '@@port'), null);
    const ended = new Promise((resolve) => client.once('error', resolve));
    const { cutOff } = proxy.counters();
    await switchOver();
    await ended;
    assert.equal(proxy.counters().cutOff, cutOff + 1);
  });
});
