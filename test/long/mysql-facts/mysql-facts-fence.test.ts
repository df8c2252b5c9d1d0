/** docs/design/mysql-facts.md, 6: what shuts clients out, whom it lets in, and what runs on regardless. */
import assert from 'node:assert/strict';
import { after, afterEach, before, describe, it } from 'node:test';
import { Sessions } from '@radondb/mysql/client';
import { type SlowLogin, slowLogin } from '../../support/faults/slow-login.ts';
import { DISCONNECTED } from '../../support/mysql/disconnected.ts';
import { type Connection, createConnection } from '../../support/mysql/mysql2.ts';
import {
  DEADLINE_MS,
  eventually,
  findRealMysqld,
  type MysqldSandbox,
  openMysqldSandbox,
  type SandboxMember,
} from '../../support/mysql/mysqld-sandbox.ts';
import { adminOf, answerOf, Sent, statusOf } from '../../support/mysql/statement.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;
const OFFLINE = 3032;
const LOCK_WAIT_TIMEOUT = 1205;
const READ_ONLY = 1290;
const A_YEAR_S = 31_536_000;

describe('a fence', { skip }, () => {
  let sandbox: MysqldSandbox;
  let a: SandboxMember;
  let b: SandboxMember;
  let admin: Connection;

  before(async () => {
    assert.ok('installation' in found);
    sandbox = await openMysqldSandbox(found.installation);
    [a, b] = (await sandbox.cluster(['a', 'b'])) as [SandboxMember, SandboxMember];
    admin = await adminOf(sandbox, a);
    await admin.query('CREATE TABLE shop.t (id INT PRIMARY KEY)');
  });
  after(async () => await sandbox?.close());
  afterEach(async () => {
    await admin.query('SET GLOBAL super_read_only=OFF');
    await admin.query('SET GLOBAL read_only=OFF, GLOBAL offline_mode=OFF');
    await b.server.sql.follow(a.source, { acknowledge: true });
  });

  const client = async (): Promise<Connection> =>
    await a.client(sandbox.credentials.application.user, sandbox.credentials.application.password);

  it('offline_mode cuts clients off, refuses new ones by error 3032, and lets CONNECTION_ADMIN in', async () => {
    const connection = await client();
    await admin.query('SET GLOBAL offline_mode=ON');
    await assert.rejects(connection.query('SELECT 1'), DISCONNECTED);
    await assert.rejects(client(), { errno: OFFLINE });
    await (await adminOf(sandbox, a)).end();
  });

  it('offline_mode returns while a write waits for its acknowledgement, super_read_only does not: it runs into lock_wait_timeout', async () => {
    assert.equal(await b.server.sql.stopReceiver(DEADLINE_MS), true);
    const connection = await client();
    const write = new Sent(connection.query('INSERT INTO shop.t VALUES (1)'));
    await eventually(
      'it waits',
      async () => (await statusOf(admin, 'Rpl_semi_sync_source_wait_sessions')) === '1',
    );
    await admin.query('SET SESSION lock_wait_timeout=1');
    await assert.rejects(admin.query('SET GLOBAL super_read_only=ON'), {
      errno: LOCK_WAIT_TIMEOUT,
    });
    assert.equal(await answerOf(admin, 'SELECT @@GLOBAL.super_read_only'), 0);
    await admin.query('SET GLOBAL offline_mode=ON');
    assert.equal(
      await statusOf(admin, 'Rpl_semi_sync_source_wait_sessions'),
      '1',
      'in doubt still',
    );
    await b.server.sql.follow(a.source, { acknowledge: true });
    await write.end();
  });

  it('clients may hold all connections; then more are let in than that, and only then', async () => {
    const most = Number(await answerOf(admin, 'SELECT @@GLOBAL.max_connections'));
    assert.equal(await a.server.sql.raiseMaxConnections(2), false);
    await admin.query('SET GLOBAL max_connections=10');
    const clients: Connection[] = [];
    try {
      while (!(await a.server.sql.raiseMaxConnections(2))) clients.push(await client());
      assert.equal(await answerOf(admin, 'SELECT @@GLOBAL.max_connections'), 12);
    } finally {
      for (const one of clients) one.destroy();
      await admin.query(`SET GLOBAL max_connections=${most}`);
    }
  });

  it('super_read_only would wait for a year by default', async () => {
    assert.equal(await answerOf(admin, 'SELECT @@GLOBAL.lock_wait_timeout'), A_YEAR_S);
  });

  it('super_read_only refuses everybody’s writes, an administrator’s included, and lets replication write', async () => {
    const there = await adminOf(sandbox, b);
    assert.equal(await answerOf(there, 'SELECT @@GLOBAL.super_read_only'), 1);
    await assert.rejects(there.query('INSERT INTO shop.t VALUES (100)'), { errno: READ_ONLY });
    await assert.rejects(there.query('CREATE TABLE shop.local (id INT)'), { errno: READ_ONLY });
    await admin.query('INSERT INTO shop.t VALUES (2)');
    await eventually(
      'b applies',
      async () => Number(await answerOf(there, 'SELECT COUNT(*) FROM shop.t WHERE id = 2')) === 1,
    );
    there.destroy();
  });

  it('offline_mode refuses a replica without CONNECTION_ADMIN too, and lets ours in', async () => {
    await admin.query("CREATE USER plain@'%' IDENTIFIED BY 'plain'");
    await admin.query("GRANT REPLICATION SLAVE ON *.* TO plain@'%'");
    await admin.query('SET GLOBAL offline_mode=ON');
    await b.server.sql.stopReceiver(DEADLINE_MS);
    await b.server.sql.follow(
      { ...a.source, user: 'plain', password: 'plain' },
      { acknowledge: false },
    );
    await eventually('it is refused', async () =>
      ((await b.server.sql.observe()).receiverError ?? '').startsWith(`${OFFLINE}:`),
    );
    await b.server.sql.stopReceiver(DEADLINE_MS);
    await b.server.sql.follow(a.source, { acknowledge: true });
    await eventually('ours is not', async () => (await b.server.sql.observe()).receiver === 'ON');
  });

  it('cuts off who is logging in when it is switched on, also again; so shutting out again does not, and who is no replica is refused', async () => {
    using cut = await slowLogin(a.source);
    using first = await slowLogin(a.source);
    using second = await slowLogin(a.source);
    const login = async (way: SlowLogin, user: string, password: string): Promise<Connection> =>
      await createConnection({ host: way.host, port: way.port, user, password });
    await a.server.sql.shut(DEADLINE_MS);
    const gone = assert.rejects(login(cut, a.source.user, a.source.password), {
      code: 'PROTOCOL_CONNECTION_LOST',
    });
    await cut.greeted;
    await admin.query('SET GLOBAL offline_mode=ON');
    await gone;
    const replica = login(first, a.source.user, a.source.password);
    const { user, password } = sandbox.credentials.application;
    const refused = assert.rejects(login(second, user, password), { errno: OFFLINE });
    await Promise.all([first.greeted, second.greeted]);
    await a.server.sql.shut(DEADLINE_MS);
    first.goOn();
    second.goOn();
    const [connection] = await Promise.all([replica, refused]);
    connection.destroy();
  });

  it('costs the agent no statement whose session was cut off while it logged in', async () => {
    using way = await slowLogin(a.config.listen.admin);
    const { user, password } = sandbox.credentials.agent;
    const sessions = new Sessions({ host: way.host, port: way.port, user, password });
    try {
      const use = { what: 'ask', deadlineMs: DEADLINE_MS };
      const asked = sessions.use(use, async (session) => await session.rows('SELECT 1 AS one'));
      await way.greeted;
      await admin.query('SET GLOBAL offline_mode=ON');
      way.goOn();
      assert.equal((await asked)[0]?.['one'], 1);
    } finally {
      sessions.close();
    }
  });

  it('does not stop events; on a replica they arrive disabled', async () => {
    await admin.query('CREATE TABLE shop.ticks (n INT AUTO_INCREMENT PRIMARY KEY)');
    await admin.query('SET GLOBAL event_scheduler=ON');
    await admin.query(
      'CREATE EVENT shop.tick ON SCHEDULE EVERY 1 SECOND DO INSERT INTO shop.ticks VALUES ()',
    );
    await admin.query('SET GLOBAL offline_mode=ON');
    const before_ = Number(await answerOf(admin, 'SELECT COUNT(*) FROM shop.ticks'));
    await eventually(
      'it ticks on',
      async () => Number(await answerOf(admin, 'SELECT COUNT(*) FROM shop.ticks')) > before_ + 1,
    );
    const there = await adminOf(sandbox, b);
    const status = async (): Promise<unknown> =>
      await answerOf(
        there,
        "SELECT STATUS FROM information_schema.EVENTS WHERE EVENT_NAME = 'tick'",
      );
    await eventually('it is there', async () => (await status()) !== undefined);
    assert.match(String(await status()), /^(REPLICA_SIDE|SLAVESIDE)_DISABLED$/u);
    await admin.query('DROP EVENT shop.tick');
    there.destroy();
  });

  it('is not in the way of the agent when clients have taken every connection: the admin port is never refused', async () => {
    await admin.query('SET GLOBAL max_connections=1');
    const taken: Connection[] = [];
    await assert.rejects(
      (async () => {
        for (;;) taken.push(await client());
      })(),
      { errno: 1040 },
    );
    await (await adminOf(sandbox, a)).end();
    for (const connection of taken) connection.destroy();
    await admin.query('SET GLOBAL max_connections=50');
  });

  it('counts the sessions of the admin port towards max_connections', async () => {
    await admin.query('SET GLOBAL max_connections=10');
    const admins = await Promise.all(Array.from({ length: 10 }, () => adminOf(sandbox, a)));
    await assert.rejects(client(), { errno: 1040 });
    await Promise.all(admins.map((connection) => connection.end()));
    await admin.query('SET GLOBAL max_connections=50');
  });
});
