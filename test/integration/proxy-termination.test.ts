/** A proxy that terminates TLS, on real servers: logins, cancels, replicas and limits. */
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { connect } from 'node:net';
import { after, afterEach, before, beforeEach, describe, it } from 'node:test';
import { rootCertificates } from 'node:tls';
import {
  BASIC_CAPABILITIES,
  basicLogin,
  CLIENT_COMPRESS,
  CLIENT_DEPRECATE_EOF,
  CLIENT_QUERY_ATTRIBUTES,
  COM,
  exchange,
  logIn,
  query,
  readAnswer,
  readPacket,
  send,
  succeeded,
} from '@radondb/proxy/protocol';
import { eventually, findRealMysqld } from '../support/mysql/mysqld-sandbox.ts';
import { ask, LIMITED, ProxiedPair } from '../support/proxy/pair.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;

const pair = new ProxiedPair();
let proxy = null;
let ssl = null;

const aProxy = (options = {}, changes = {}) =>
  pair.proxy({ termination: () => ({ ...pair.termination, ...changes }), ...options });
const aClient = (options = {}, to = proxy) => pair.connect(to, { ...LIMITED, ssl, ...options });
const aSocket = ({ host, port } = proxy) => connect({ host, port }).on('error', () => {});

async function anAccount(name, clauses = '', how = "IDENTIFIED BY 'x'") {
  await pair.sql(`CREATE USER ${name} ${how} ${clauses}`, `GRANT SELECT ON shop.* TO ${name}`);
  return { user: name.split('@')[0], password: 'x' };
}

function resumption() {
  /** Whether each of two new connections has resumed a TLS session to mysqld. */
  async function resumed(to, options = {}) {
    const one = async () => {
      const client = await aClient(options, to);
      return (await client.query("SHOW STATUS LIKE 'Ssl_sessions_reused'"))[0][0].Value === '1';
    };
    return [await one(), await one()];
  }

  for (const maxVersion of ['TLSv1.2', 'TLSv1.3'])
    it(`resumes ${maxVersion} sessions until either side reloads its certificates`, async () => {
      let material = { ...pair.termination.tls() };
      const tls = () => material;
      const to = await aProxy({}, { tls });
      const options = { ssl: { ...ssl, maxVersion } };
      assert.deepEqual(await resumed(to, options), [false, true]);
      await pair.admins[0].query('ALTER INSTANCE RELOAD TLS');
      assert.deepEqual(await resumed(to, options), [false, true]);
      await assert.rejects(aClient({ ...options, password: 'wrong' }, to), { errno: 1045 });
      const misnamed = await aProxy({}, { tls, serverName: 'other' });
      await assert.rejects(aClient(options, misnamed), /does not match/);
      await assert.rejects(aClient(options, misnamed), /does not match/);
      material = { ...material, ca: rootCertificates[0] };
      await assert.rejects(aClient(options, to), /certificate/);
    });

  it('verifies mysqld again after a minute, and when a certificate expires', async (t) => {
    const material = { ...pair.termination.tls() };
    const to = await aProxy({}, { tls: () => material });
    let nowMs = Date.parse(new X509Certificate(material.ca).validTo) - 70_000;
    const clock = t.mock.method(Date, 'now', () => nowMs);
    assert.deepEqual(await resumed(to), [false, true]);
    nowMs += 59_000;
    assert.deepEqual(await resumed(to), [true, true]);
    nowMs += 1_000;
    assert.deepEqual(await resumed(to), [false, true]);
    nowMs += 10_000;
    assert.deepEqual(await resumed(to), [false, false]);
    clock.mock.restore();
  });
}

function logins() {
  it('mysqld decides, with its own errors', async () => {
    await assert.rejects(aClient({ password: 'wrong' }), { errno: 1045, sqlState: '28000' });
    await assert.rejects(aClient({ password: '' }), { errno: 1045 });
    await assert.rejects(aClient({ database: 'mysql' }), { errno: 1044 });
    await assert.rejects(aClient(await anAccount('locked', 'ACCOUNT LOCK')), { errno: 3118 });
    await assert.rejects(aClient(await anAccount("far@'10.%'")), { errno: 1045 });
    const x509 = await anAccount('certified', 'REQUIRE X509');
    await assert.rejects(aClient({ ...x509, ssl: { ...pair.termination.tls() } }), { errno: 1045 });
    const encrypted = await anAccount('encrypted', 'REQUIRE SSL');
    await aClient(encrypted);
    await assert.rejects(aClient({ ...encrypted, ssl: undefined }), { errno: 1045 });
  });

  it('mysqld gets TLS exactly when the client uses it, and in no higher version', async (t) => {
    for (const version of ['TLSv1.2', 'TLSv1.3']) {
      const client = await aClient({ ssl: { ...ssl, minVersion: version, maxVersion: version } });
      assert.equal((await client.query("SHOW STATUS LIKE 'Ssl_version'"))[0][0].Value, version);
    }
    await pair.admins[0].query('SET GLOBAL require_secure_transport = ON');
    t.after(() => pair.admins[0].query('SET GLOBAL require_secure_transport = OFF'));
    await assert.rejects(aClient({ ssl: undefined }), { errno: 3159 });
  });

  it('follows the tls_version of mysqld', async (t) => {
    const allow = async (versions) => {
      await pair.admins[0].query(`SET GLOBAL tls_version = '${versions}'`);
      await pair.admins[0].query('ALTER INSTANCE RELOAD TLS');
    };
    t.after(() => allow('TLSv1.2,TLSv1.3'));
    await allow('TLSv1.2');
    await aClient();
    await allow('TLSv1.3');
    await assert.rejects(aClient({ ssl: { ...ssl, maxVersion: 'TLSv1.2' } }), /protocol version/);
  });

  it('a client that still asks for compression is told why it is refused', async () => {
    const login = {
      ...basicLogin(LIMITED.user),
      capabilities: BASIC_CAPABILITIES | CLIENT_COMPRESS,
    };
    for (const tls of [ssl, null])
      await assert.rejects(logIn(aSocket(), login, LIMITED.password, tls), /compression/);
  });

  it('waits while more sessions move than new clients may wait', async () => {
    const small = await aProxy({ maxWaiting: 1 });
    await aClient({}, small);
    pair.route({ handsOver: true });
    await eventually('it has left', () => small.counters().waiting === 1);
    const arrival = eventually('another comes', () => small.counters().accepted === 2);
    await Promise.all([aClient({}, small), arrival.then(() => pair.switchOver())]);
  });

  it('an account without a password or with another plugin moves too', async () => {
    const clients = [
      await aClient({ ...(await anAccount('bare', '', '')), password: '' }),
      await aClient(await anAccount('older', '', "IDENTIFIED WITH sha256_password BY 'x'")),
    ];
    if (found.installation.version.startsWith('8.'))
      clients.push(
        await aClient(await anAccount('n', '', "IDENTIFIED WITH mysql_native_password BY 'x'")),
      );
    await pair.switchOver();
    for (const client of clients) assert.equal(await ask(client, '@@port'), pair.target(1).port);
  });

  it('a move does not revive a locked account or a discarded password', async () => {
    const [locked, rotated] = [await anAccount('later'), await anAccount('rotated')];
    const [first, old] = [await aClient(locked), await aClient(rotated)];
    await pair.sql(
      'ALTER USER later ACCOUNT LOCK',
      "ALTER USER rotated IDENTIFIED BY 'y' RETAIN CURRENT PASSWORD",
    );
    const current = await aClient({ ...rotated, password: 'y' });
    await pair.switchOver();
    await Promise.all([first.ended, old.query('DO 0')]);
    await pair.sql('ALTER USER rotated DISCARD OLD PASSWORD');
    await pair.switchOver();
    await Promise.all([old.ended, current.query('DO 0')]);
    assert.equal(proxy.counters().unmoved.LoginRefused, 2);
  });

  it('the sessions of an old password do not lock their account', async () => {
    const pool = await anAccount('pooled', 'FAILED_LOGIN_ATTEMPTS 2 PASSWORD_LOCK_TIME 1');
    const reads = await aProxy({ kind: 'replicas' });
    const clients = await Promise.all([proxy, proxy, proxy, reads].map((to) => aClient(pool, to)));
    await pair.sql("ALTER USER pooled IDENTIFIED BY 'y'");
    await pair.switchOver();
    await Promise.all(clients.map((it) => it.ended));
    await aClient({ ...pool, password: 'y' });
  });

  it('a session with user variables is closed if an older agent does not name them', async () => {
    const inspect = async (...request) => {
      const { variables, sessions } = await pair.termination.inspect(...request);
      return { variables, sessions: sessions.map(({ id, holds }) => ({ id, holds })) };
    };
    const beside = await aProxy({}, { inspect });
    await (await aClient({}, beside)).query('SET @a = 1');
    await pair.switchOver();
    assert.equal(beside.counters().unmoved.UserVariable, 1);
  });

  it('no password goes to a server with another CA or name', async () => {
    const foreign = { ...pair.termination.tls(), ca: Buffer.from(rootCertificates[0]) };
    for (const changes of [{ tls: () => foreign }, { serverName: 'another' }])
      await assert.rejects(aClient({}, await aProxy({}, changes)), {
        errno: 1053,
        message: /cert/,
      });
  });

  it('a login that began on the former primary ends on the new one', async () => {
    const plain = aSocket();
    await once(plain, 'readable');
    pair.failOver();
    const { socket } = await logIn(plain, basicLogin(LIMITED.user), LIMITED.password, ssl);
    const port = await query(socket, 'SELECT @@port', BASIC_CAPABILITIES);
    assert.equal(Number(port), pair.target(1).port);
  });

  it('a client that is silent, too verbose or no MySQL client is disconnected', async () => {
    const silent = aSocket(await aProxy({ loginMs: 50 })).resume();
    await new Promise((resolve) => silent.once('close', resolve));
    for (const bytes of ['GET / HTTP/1.1\r\n\r\n', Buffer.from([1, 0, 0, 1, 0])]) {
      const socket = aSocket();
      await readPacket(socket);
      socket.write(bytes);
      await assert.rejects(readAnswer(socket), { errno: 1043 });
    }
    assert.equal(proxy.counters().waiting, 0);
  });
}

/** `result` is 1 if the query is interrupted. */
async function sleep(client) {
  const [id, port] = [await ask(client, 'CONNECTION_ID()'), await ask(client, '@@port')];
  const admin = pair.admins[port === pair.target(0).port ? 0 : 1];
  const state = `(SELECT STATE FROM information_schema.processlist WHERE ID = ${id})`;
  const isRunning = async () => (await ask(admin, state)) === 'User sleep';
  const result = ask(client, 'SLEEP(60)');
  await eventually('it sleeps', isRunning);
  return { id, result, isRunning };
}

function cancels() {
  it('reaches its own query after a move, through another proxy and from another member', async () => {
    const [client, neighbour] = [await aClient(), await aClient()];
    await pair.switchOver();
    pair.route({ replicas: [pair.target(0)] });
    const other = await sleep(neighbour);
    for (const to of [proxy, await aProxy(), await aProxy({ kind: 'replicas' })]) {
      const { result } = await sleep(client);
      await (await aClient({}, to)).query(`/* timeout */ KILL QUERY ${client.threadId}`);
      assert.deepEqual([await result, await other.isRunning()], [1, true]);
    }
    await client.query(`KILL QUERY ${neighbour.threadId}`);
    await other.result;
    await client.query(`kill ${neighbour.threadId};`);
    await neighbour.ended;
  });

  it('does not wait for a silent member', { timeout: 30_000 }, async () => {
    pair.route({ replicas: [pair.target(1)] });
    const locate = (member, id) =>
      member === pair.target(1).member
        ? new Promise(() => {})
        : pair.termination.locate(member, id);
    const [client, killer] = [await aClient(), await aClient({}, await aProxy({}, { locate }))];
    const { result } = await sleep(client);
    await killer.query(`KILL QUERY ${client.threadId}`);
    assert.equal(await result, 1);
  });

  it('is redirected as a prepared statement, and refused if its ID cannot be read', async () => {
    const [client, killer] = [await aClient(), await aClient({ multipleStatements: true })];
    const { id, result } = await sleep(client);
    for (const sql of [`KILL QUERY ${id} + 0`, `KILL QUERY ${id}; DO 0`])
      await assert.rejects(killer.query(sql), /literal/);
    await killer.execute(`KILL QUERY ${client.threadId}`);
    assert.equal(await result, 1);
  });

  it('fails if it is not permitted, or could reach another session', async () => {
    const client = await aClient();
    const former = await ask(client, 'CONNECTION_ID()');
    do await pair.switchOver();
    while ((await ask(client, 'CONNECTION_ID()')) === former);
    pair.route({ replicas: [pair.target(1 - pair.at)] });
    const reads = await aProxy({ kind: 'replicas' });
    const mute = await aProxy({}, { locate: () => Promise.reject(new Error('timeout')) });
    const stranger = await anAccount('stranger');
    const { id, result, isRunning } = await sleep(client);
    const kill = async (target, ...how) =>
      await (await aClient(...how)).query(`KILL QUERY ${target}`);
    await assert.rejects(kill(former), { errno: 1094, message: /on another server/ });
    await assert.rejects(kill(999_999, {}, reads), /no session of this account/);
    await assert.rejects(kill(client.threadId, {}, mute), /does not answer/);
    await assert.rejects(kill(client.threadId, { ssl: undefined }, reads), /no TLS/);
    for (const to of [proxy, reads])
      await assert.rejects(kill(client.threadId, stranger, to), { errno: 1095 });
    assert.ok(await isRunning());
    await kill(id, pair.sandbox.credentials.agent);
    assert.equal(await result, 1);
  });
}

function lagAndReturn() {
  const isOn = async (client, index) => (await ask(client, '@@port')) === pair.target(index).port;
  const offerReplica = () => pair.route({ replicas: [pair.target(1)], readersReturn: true });

  it('finishes its transaction on a lagging replica, and then moves', async () => {
    offerReplica();
    const reads = await aProxy({ kind: 'replicas' });
    const [client, stateful] = [await aClient({}, reads), await aClient({}, reads)];
    await client.query('BEGIN');
    await stateful.query("PREPARE mine FROM 'DO 0'");
    pair.route({ lagging: [pair.target(1)] });
    await assert.rejects(
      stateful.query('SELECT 1'),
      /lag of its replica: it has a statement from PREPARE/,
    );
    assert.equal(await ask(client, 'SLEEP(1.2)'), 0);
    assert.ok(await isOn(client, 1));
    await client.query('COMMIT');
    assert.ok(await isOn(client, 0));
  });

  it('returns from the primary, with or without TLS termination', async () => {
    const options = { kind: 'replicas', returnMs: 60 };
    const { user, password } = pair.application;
    const clients = [
      await aClient({}, await aProxy(options)),
      await pair.connect(await pair.proxy(options), { user, password }),
    ];
    const writer = await aClient({}, await aProxy({ returnMs: 1 }));
    for (const client of clients) await client.query("SET time_zone = '+03:00'");
    offerReplica();
    for (const client of clients) {
      await eventually('it has returned', () => isOn(client, 1));
      assert.equal(await ask(client, '@@time_zone'), '+03:00');
    }
    assert.ok(await isOn(writer, 0));
  });

  for (const [begin, end] of [
    ["DO GET_LOCK('job', 0)", "DO RELEASE_LOCK('job')"],
    ['CREATE TEMPORARY TABLE x (id INT PRIMARY KEY)', 'DROP TEMPORARY TABLE x'],
  ])
    it(`stays on the primary, unchanged, until ${end}`, async (t) => {
      const inspect = t.mock.fn(pair.termination.inspect);
      const reads = await aProxy({ kind: 'replicas', returnMs: 60 }, { inspect });
      const client = await aClient({}, reads);
      const limits =
        'JSON_ARRAY(@@sql_select_limit + 0e0, @@sql_big_selects, @@character_set_results)';
      await client.query(begin);
      const before = await ask(client, limits);
      offerReplica();
      await eventually('it was asked twice', () => inspect.mock.callCount() > 1);
      assert.deepEqual([await isOn(client, 0), await ask(client, limits)], [true, before]);
      await client.query(end);
      await eventually('it has returned', () => isOn(client, 1));
    });
}

function replicas() {
  it('moves before the replica stops, and when it leaves the route', async () => {
    const reads = await aProxy({ kind: 'replicas' });
    for (const replicas of [[{ ...pair.target(1), leaving: true }], []]) {
      pair.route({ replicas: [pair.target(1)] });
      const port = await (await aClient({}, reads)).prepare('SELECT @@port AS value');
      assert.equal((await port.execute([]))[0][0].value, pair.target(1).port);
      pair.route({ replicas });
      assert.equal((await port.execute([]))[0][0].value, pair.target(0).port);
    }
  });

  it('can release its lock, and then moves', async () => {
    pair.route({ replicas: [pair.target(1)] });
    const client = await aClient({}, await aProxy({ kind: 'replicas' }));
    await client.query("DO GET_LOCK('job', 0)");
    pair.route({ replicas: [{ ...pair.target(1), leaving: true }] });
    assert.equal(await ask(client, "RELEASE_LOCK('job')"), 1);
    assert.equal(await ask(client, '@@port'), pair.target(0).port);
  });

  it('moves, to the primary, if the replicas have no free connection', async (t) => {
    const client = await aClient({}, await aProxy({ kind: 'replicas' }));
    await pair.admins[1].query('SET GLOBAL max_connections = 1');
    t.after(() => pair.admins[1].query('SET GLOBAL max_connections = 50'));
    pair.route({ handsOver: true, replicas: [pair.target(1)] });
    await eventually('it has left', async () => (await pair.proxied()) === 0);
    pair.route({ replicas: [pair.target(1)] });
    assert.equal(await ask(client, '@@port'), pair.target(0).port);
  });

  it('never moves to a replica that lacks rows which it has read', async (t) => {
    const client = await aClient({}, await aProxy({ kind: 'replicas' }));
    const move = async () => {
      pair.route({ handsOver: true, replicas: [pair.target(1)] });
      await eventually('it has left', async () => (await pair.proxied()) === 0);
      pair.route({ replicas: [pair.target(1)] });
      return await ask(client, '@@port');
    };
    await pair.admins[1].query('STOP REPLICA SQL_THREAD');
    t.after(() => pair.admins[1].query('START REPLICA SQL_THREAD'));
    await pair.admins[0].query('INSERT INTO shop.t (v) VALUES (9)');
    assert.equal(await move(), pair.target(0).port);
    await pair.admins[1].query('START REPLICA SQL_THREAD');
    await pair.sql();
    assert.equal(await move(), pair.target(1).port);
  });
}

/** mysql2 always sends parameter types and has no cursors, unlike libmysqlclient and Connector/J. */
function binaryProtocol(more) {
  const capabilities = BASIC_CAPABILITIES | more;
  const named = (more & CLIENT_QUERY_ATTRIBUTES) === 0 ? [] : [1];
  const prepare = async (sql) => {
    const login = { ...basicLogin(LIMITED.user), capabilities };
    const { socket } = await logIn(aSocket(), login, LIMITED.password, ssl);
    const run = async (bytes) =>
      succeeded((await exchange(socket, [Buffer.from(bytes)], capabilities))[0]);
    const { statement } = await run([COM.stmtPrepare, ...Buffer.from(sql)]);
    return { socket, run, id: [statement, 0, 0, 0] };
  };

  it('sends the parameter types only once', async () => {
    const { socket, run, id } = await prepare('DO LAST_INSERT_ID(?)');
    const execute = [COM.stmtExecute, ...id, 0, 1, 0, 0, 0, ...named, 0];
    await run([...execute, 1, 1, 0x80, ...named.map(() => 0), 7]);
    for (const value of [200, 201]) {
      await pair.switchOver();
      await run([...execute, 0, value]);
      assert.equal(Number(await query(socket, 'SELECT LAST_INSERT_ID()', capabilities)), value);
    }
  });

  it('keeps the parameter types of an execution that could not be prepared', async () => {
    const view = 'CREATE OR REPLACE VIEW shop.one AS SELECT 1';
    await pair.sql(view);
    const { socket, run, id } = await prepare('DO LAST_INSERT_ID(?), (TABLE shop.one)');
    const execute = [COM.stmtExecute, ...id, 0, 1, 0, 0, 0, ...named, 0];
    await pair.sql('DROP VIEW shop.one');
    await pair.switchOver();
    await assert.rejects(run([...execute, 1, 1, 0x80, ...named.map(() => 0), 7]), { errno: 1146 });
    await pair.sql(view);
    await run([...execute, 0, 200]);
    assert.equal(Number(await query(socket, 'SELECT LAST_INSERT_ID()', capabilities)), 200);
  });

  it('moves only after it has read its cursor to the end', async () => {
    const { socket, id } = await prepare('SELECT id FROM shop.t WHERE id < 3');
    const packetsOf = async (bytes) => {
      send(socket, Buffer.from(bytes), 0);
      let count = 0;
      while ((await readAnswer(socket)).payload[0] !== 0xfe) count += 1;
      return count;
    };
    for (let turn = 0; turn < 2; turn += 1) {
      await packetsOf([COM.stmtExecute, ...id, 1, 1, 0, 0, 0]);
      pair.route({ handsOver: true });
      for (const rows of [1, 9])
        assert.equal(await packetsOf([COM.stmtFetch, ...id, rows, 0, 0, 0]), 1);
      await pair.switchOver();
    }
    assert.equal(proxy.counters().moved, 2);
  });
}

describe('a proxy that terminates TLS', { skip }, () => {
  before(async () => {
    await pair.open(found.installation, ['loose-mysql-native-password=ON']);
    ssl = { ca: pair.termination.tls().ca };
  });
  beforeEach(async () => {
    proxy = await aProxy();
  });
  afterEach((t) => pair.reset(t));
  after(() => pair.sandbox?.close());

  describe('a login', logins);
  describe('TLS session resumption', resumption);
  describe('a cancel', cancels);
  describe('a session of the read port', replicas);
  describe('a read session on a server that keeps running', lagAndReturn);
  describe('an older driver', () => binaryProtocol(0));
  describe('a newer driver', () => binaryProtocol(CLIENT_DEPRECATE_EOF | CLIENT_QUERY_ATTRIBUTES));
});
