/** P3 on real servers: a session moves with all of its state, or is closed. */
import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { after, afterEach, before, beforeEach, describe, it } from 'node:test';
import { DISCONNECTED } from '../support/mysql/disconnected.ts';
import { eventually, findRealMysqld } from '../support/mysql/mysqld-sandbox.ts';
import { ask, LIMITED, ProxiedPair } from '../support/proxy/pair.ts';

const found = await findRealMysqld();
const skip = 'reason' in found ? found.reason : false;

/** Statements, and an expression whose value they change and a move must keep. */
const KEPT = [
  [
    ["SET SESSION sql_mode = 'ANSI_QUOTES', time_zone = '+03:00'"],
    'CONCAT(@@sql_mode, @@time_zone)',
  ],
  [["SET @@SESSION.sql_mode = CONCAT(@@sql_mode, ',NO_BACKSLASH_ESCAPES')"], '@@sql_mode'],
  [['SELECT 1', "SET time_zone = (SELECT '+01:00')"], '@@time_zone'],
  [['CALL set_zone()'], '@@time_zone'],
  [['SELECT @mine := 1'], '@mine'],
  [['USE information_schema'], 'DATABASE()'],
  [
    ['SET NAMES latin1 COLLATE latin1_bin'],
    'CONCAT(@@character_set_client, @@collation_connection)',
  ],
  [['SET CHARACTER SET latin1'], 'CONCAT(@@character_set_results, @@collation_connection)'],
  [['SET character_set_results = NULL'], '@@character_set_results'],
  [['SET timestamp = 1700000000.25'], 'CONCAT(NOW(6))'],
  [['SET insert_id = 777'], '@@insert_id'],
  [
    ['SET sql_select_limit = 1, long_query_time = 0.000001'],
    'CONCAT(@@sql_select_limit, @@long_query_time)',
  ],
  [
    ['SET max_join_size = 18446744073709551614', 'SET sql_big_selects = 1'],
    'CONCAT(@@max_join_size, @@sql_big_selects)',
  ],
  [
    ["SET optimizer_switch = 'mrr=off', lc_time_names = 'de_DE'"],
    'CONCAT(@@optimizer_switch, @@lc_time_names)',
  ],
  [
    ['SET SESSION TRANSACTION READ ONLY, ISOLATION LEVEL SERIALIZABLE'],
    'CONCAT(@@transaction_read_only, @@transaction_isolation)',
  ],
  [['SET autocommit = 0', 'SELECT * FROM t', 'COMMIT'], '@@autocommit'],
  [['INSERT INTO t (v) VALUES (3)'], 'LAST_INSERT_ID()'],
  [['SET ROLE reader'], 'CURRENT_ROLE()'],
  [
    ['SET ROLE NONE', 'CREATE TABLE made (id INT PRIMARY KEY)', 'DROP TABLE made'],
    'CURRENT_ROLE()',
  ],
];

const USER_VALUES = [
  '-9223372036854775808',
  'CAST(1 AS UNSIGNED)',
  '18446744073709551615',
  '-1.50',
  'CAST(5 AS DECIMAL)',
  '1/3',
  '0.1e0 + 0.2e0',
  '5e-324',
  '1.7976931348623157e308',
  '-0e0',
  "''",
  "'\\\\''😀' COLLATE utf8mb4_bin",
  "_latin1 X'e9' COLLATE latin1_german2_ci",
  "_utf16 X'00e9'",
  "X'fb00ff'",
  "REPEAT('x', 60000)",
  'NOW()',
  'JSON_ARRAY(1)',
  'NULL',
  'CAST(NULL AS SIGNED)',
  'CAST(NULL AS DECIMAL)',
];

const CLOSED = [
  ['UserVariable', 'SET @`é` = 1'],
  ['StateTooLarge', "SET @a = REPEAT('x', 40000), @b = REPEAT('x', 40000)"],
  ['StateTooLarge', 'SET @a = 0.0000000000000000000000000000000000001'],
  ['TemporaryTable', 'CREATE TEMPORARY TABLE mine (id INT)'],
  ['TemporaryTable', `${' '.repeat(5_000)}CREATE TEMPORARY TABLE mine SELECT 1`],
  ['TemporaryTable', 'CREATE /*!50000 TEMPORARY */ TABLE mine (id INT)'],
  ['TemporaryTable', 'SELECT make_table()'],
  ['Lock', "SELECT GET_LOCK('mine', 1)"],
  ['Lock', 'LOCK TABLES t READ'],
  ['Lock', 'HANDLER t OPEN'],
  ['SqlPreparedStatement', "PREPARE mine FROM 'SELECT 1'"],
];

const pair = new ProxiedPair();
let proxy = null;
let login = null;

const aClient = (options = {}) => pair.connect(proxy, { ...login, ...options });
const run = async (statement, ...values) => (await statement.execute(values))[0][0].value;

async function assertClosed(client, reason, change = () => pair.switchOver()) {
  await change();
  await client.ended;
  await assert.rejects(client.query('SELECT 1'), DISCONNECTED);
  const { moved, unmoved } = proxy.counters();
  assert.deepEqual([moved, Object.entries(unmoved).filter(([, n]) => n > 0)], [0, [[reason, 1]]]);
}

function settings() {
  for (const [statements, expression] of KEPT)
    it(`keeps the effect of ${statements.join('; ')}`, async () => {
      for (const flags of [[], ['-SESSION_TRACK']]) {
        const client = await aClient({ flags });
        const initial = await ask(client, expression);
        for (const sql of statements) await client.query(sql);
        const value = await ask(client, expression);
        assert.notEqual(value, initial);
        for (const index of [1, 0]) {
          await pair.switchOver();
          assert.equal(await ask(client, '@@port'), pair.target(index).port);
          assert.equal(await ask(client, expression), value);
        }
        await client.end();
      }
    });

  it('keeps its settings although the next primary has other defaults', async (t) => {
    const client = await aClient();
    await pair.admins[1].query("SET GLOBAL time_zone = '+05:00', sql_require_primary_key = 1");
    t.after(() =>
      pair.admins[1].query('SET GLOBAL time_zone = DEFAULT, sql_require_primary_key = 0'),
    );
    await pair.switchOver();
    assert.equal(await ask(client, '@@time_zone'), 'SYSTEM');
  });

  it('is reset or logs in again between two moves', async () => {
    for (const renew of [
      (it) => it.reset(),
      (it) => it.changeUser({ ...login, database: 'shop' }),
    ]) {
      const client = await aClient({ charset: 'LATIN1_SWEDISH_CI' });
      await client.execute('SELECT ?', [1]);
      await pair.switchOver();
      await client.query('CREATE TEMPORARY TABLE mine SELECT @mine := 1');
      await renew(client);
      const statement = await client.prepare('SELECT @@character_set_client AS value');
      const charset = await run(statement);
      await pair.switchOver();
      assert.equal(await run(statement), charset);
    }
  });

  for (const [reason, sql] of CLOSED)
    it(`is closed after ${sql.trim()}`, async () => {
      const client = await aClient();
      await client.query(sql);
      await assertClosed(client, reason);
    });

  for (const statements of [
    ['CREATE TEMPORARY TABLE mine (id INT)', 'DROP TEMPORARY TABLE mine'],
    ['SET TRANSACTION READ ONLY', 'SELECT * FROM t', 'COMMIT'],
    [
      "SET session_track_system_variables = CONCAT(@@global.session_track_system_variables, ',transaction_isolation')",
    ],
  ])
    it(`moves after ${statements.join('; ')}`, async () => {
      const client = await aClient();
      for (const sql of statements) await client.query(sql);
      const port = await client.prepare('SELECT @@port AS value');
      await pair.switchOver();
      assert.equal(await run(port), pair.target(1).port);
    });

  it('moves after a CALL although FLUSH STATUS ran just before its login or reset', async () => {
    const uptime = async () =>
      (await pair.admins[0].query("SHOW STATUS LIKE 'Uptime'"))[0][0].Value;
    await eventually('a flush differs from the start', async () => (await uptime()) > 2);
    const earlier = await aClient();
    await pair.admins[0].query('FLUSH LOCAL STATUS');
    await earlier.reset();
    const clients = [await aClient(), earlier];
    for (const client of clients) await client.query('CALL set_zone()');
    await pair.switchOver();
    for (const client of clients) assert.equal(await ask(client, '@@time_zone'), '+04:00');
  });

  it('is closed with a temporary table that FLUSH STATUS has hidden', async () => {
    const client = await aClient();
    await client.query('CREATE TEMPORARY TABLE mine (id INT)');
    await pair.admins[0].query('FLUSH LOCAL STATUS');
    for (let i = 0; i < 20; i += 1) await client.query('DO 0');
    await assertClosed(client, 'TemporaryTable');
  });
}

function otherState() {
  it('keeps user variables with their types, character sets and collations', async () => {
    const client = await aClient();
    const names = USER_VALUES.map((_, i) => `@'a "${i}'`);
    await client.query(`SET ${names.map((it, i) => `${it} = ${USER_VALUES[i]}`)}`);
    const read = async () => {
      const sql = `SELECT ${names.map((it) => `${it}, COLLATION(${it}), ${it} * 1e0`)}`;
      const typeCast = (field) => field.buffer()?.toString('latin1');
      const [[row], fields] = await client.query({ sql, typeCast });
      return [row, fields.map((it) => [it.columnType, it.flags, it.decimals])];
    };
    const before = await read();
    for (let turn = 0; turn < 2; turn += 1) {
      await pair.switchOver();
      assert.deepEqual(await read(), before);
    }
  });

  it('is closed with more than 100 user variables', async () => {
    const client = await aClient();
    await client.query(`SET ${Array.from({ length: 101 }, (_, i) => `@v${i} = 1`)}`);
    await assertClosed(client, 'UserVariable');
  });

  it('keeps a SET TRANSACTION of a procedure for exactly one transaction', async () => {
    const client = await aClient({ flags: ['-SESSION_TRACK'] });
    const read = await client.prepare('SELECT MIN(v) AS value FROM t');
    await client.query('CALL only_read()');
    for (let turn = 0; turn < 2; turn += 1) await pair.switchOver();
    await client.query('SET autocommit = 0');
    await run(read);
    const level = `(SELECT ISOLATION_LEVEL FROM performance_schema.events_transactions_current
      WHERE THREAD_ID = PS_THREAD_ID(${await ask(client, 'CONNECTION_ID()')}))`;
    assert.equal(await ask(pair.admins[0], level), 'SERIALIZABLE');
    await assert.rejects(client.query('INSERT INTO t (v) VALUES (4)'), { errno: 1792 });
    await client.query('COMMIT');
    await client.query('INSERT INTO t (v) VALUES (4)');
  });

  it('does not keep a SET TRANSACTION that was used up or only quoted', async () => {
    const client = await aClient();
    await client.query('SET TRANSACTION READ ONLY');
    await client.query("SELECT 'SET TRANSACTION READ ONLY' FROM t");
    for (let turn = 0; turn < 2; turn += 1) await pair.switchOver();
    await client.query('INSERT INTO t (v) VALUES (4)');
  });

  it('gets FOUND_ROWS() only for a SELECT on its present server', async () => {
    const client = await aClient();
    const count = await client.prepare('SELECT FOUND_ROWS() AS value');
    await pair.switchOver();
    await client.query('SELECT 1 UNION SELECT 2');
    assert.equal(await run(count), 2);
    await pair.switchOver();
    await client.query('COMMIT');
    await assert.rejects(run(count), /last statement is unknown/);
  });

  it('leaves ahead of a switchover if it is idle and movable, and returns on demand', async () => {
    const [used, idle, stateful] = [await aClient(), await aClient(), await aClient()];
    await idle.query('SET @a = 7');
    await stateful.query('CREATE TEMPORARY TABLE mine (id INT)');
    pair.route({ idleSessionsLeave: true });
    await eventually('two have left', () => proxy.counters().waiting === 2);
    // The transaction keeps it from leaving again.
    await used.query('BEGIN');
    assert.equal(await ask(used, '@@port'), pair.target(0).port);
    assert.equal(proxy.counters().waiting, 1);
    await stateful.query('DROP TEMPORARY TABLE mine');
    await used.query('COMMIT');
    await pair.switchOver();
    assert.equal(await ask(idle, '@@port + @a'), pair.target(1).port + 7);
    assert.equal(proxy.counters().moved, 4);
  });
}

function preparedStatements() {
  it('keeps each prepared statement apart from those of before and after a move', async () => {
    const client = await aClient();
    const statements = [];
    for (let turn = 0; turn < 4; turn += 1) {
      await (await client.prepare(`SELECT 'closed ${turn}'`)).close();
      statements.push(await client.prepare(`SELECT CONCAT(${turn}, ?) AS value`));
      for (const [i, it] of statements.entries()) assert.equal(await run(it, 'é'), `${i}é`);
      await pair.switchOver();
    }
    assert.equal(proxy.counters().moved, 4);
  });

  it('prepares a statement again in the schema and SQL mode of its first time', async () => {
    const client = await aClient();
    const first = await client.prepare("SELECT CONCAT(MIN(v), '1' || '0') AS value FROM t");
    await client.query("SET sql_mode = 'PIPES_AS_CONCAT'");
    await client.query('USE information_schema');
    const second = await client.prepare("SELECT '1' || '0' AS value FROM SCHEMATA");
    const write = await client.prepare('INSERT INTO shop.t (v) VALUES (?)');
    await client.query("SET sql_mode = '', transaction_read_only = 1");
    for (let turn = 0; turn < 2; turn += 1) {
      await pair.switchOver();
      assert.deepEqual([await run(first), await run(second)], ['11', '10']);
      assert.equal(await ask(client, 'CONCAT(DATABASE(), @@sql_mode)'), 'information_schema');
    }
    await client.query('SET transaction_read_only = 0');
    assert.equal((await write.execute([5]))[0].affectedRows, 1);
  });

  it('moves although the table of a cached statement was dropped', async () => {
    await pair.sql('CREATE TABLE shop.gone (id INT PRIMARY KEY)');
    const client = await aClient();
    const stale = await client.prepare('SELECT * FROM gone');
    await pair.sql('DROP TABLE shop.gone');
    await pair.switchOver();
    assert.equal(await ask(client, '1'), 1);
    await assert.rejects(stale.execute([]), { errno: 1146 });
    assert.equal(await ask(client, '1'), 1);
  });

  it('passes on packets of more than 16 MiB and a file after a move', async () => {
    const client = await aClient();
    const echo = await client.prepare('SELECT ? AS value');
    await pair.switchOver();
    await pair.switchOver();
    const text = 'x'.repeat(17 * 1024 ** 2);
    assert.ok((await run(echo, text)) === text);
    const [{ affectedRows }] = await client.query({
      sql: "LOAD DATA LOCAL INFILE 'x' INTO TABLE t (v)",
      infileStreamFactory: () => Readable.from(Array(300).fill(Buffer.from('7\n'))),
    });
    assert.equal(affectedRows, 300);
    await pair.switchOver();
    assert.equal(await run(echo, 'y'), 'y');
  });

  it('is closed if a statement was too large to record', async () => {
    const client = await aClient();
    await client.execute(`SELECT 1 ${' '.repeat(300_000)}`);
    await assertClosed(client, 'StateTooLarge');
  });
}

function timing() {
  it('finishes a transaction or statement first, while a new statement waits', async () => {
    const [inTransaction, running, idle] = [await aClient(), await aClient(), await aClient()];
    const { port } = pair.target(0);
    await idle.query('DO 0');
    await inTransaction.query('BEGIN');
    await pair.admins[0].query("DO GET_LOCK('latch', 0)");
    const slow = ask(running, "CONCAT(GET_LOCK('latch', 60), RELEASE_LOCK('latch'), @@port)");
    const waiting =
      "(SELECT COUNT(*) FROM information_schema.processlist WHERE STATE = 'User lock')";
    await eventually('it runs', async () => (await ask(pair.admins[0], waiting)) === 1);
    pair.route({ handsOver: true });
    await eventually('the idle one has left', async () => (await pair.proxied()) === 2);
    const waits = ask(idle, '@@port');
    assert.equal(await ask(inTransaction, '@@port'), port);
    await pair.admins[0].query("DO RELEASE_LOCK('latch')");
    assert.equal(await slow, `11${port}`);
    await inTransaction.query('COMMIT');
    await pair.switchOver();
    const ports = [await waits, await ask(inTransaction, '@@port'), await ask(running, '@@port')];
    assert.deepEqual(ports, Array(3).fill(pair.target(1).port));
  });

  it('is cut off in a transaction that a failed statement began', async () => {
    const client = await aClient();
    await client.query('SET autocommit = 0');
    await assert.rejects(client.query('INSERT INTO t (id) VALUES (1)'), { errno: 1062 });
    pair.route({ handsOver: true });
    assert.equal(await ask(client, '@@port'), pair.target(0).port);
    await assertClosed(client, 'OpenTransaction', () => pair.failOver());
  });

  it('does not notice a switchover that is aborted', async () => {
    const client = await aClient();
    await client.query('DO 0');
    pair.route({ handsOver: true });
    await eventually('it has left', async () => (await pair.proxied()) === 0);
    const waits = ask(client, '@@port');
    pair.route();
    assert.equal(await waits, pair.target(0).port);
  });

  it('is counted by its server, and so is an idle transaction behind a member', async () => {
    const [, client] = [await aClient(), await aClient()];
    const count = () => pair.members[0].server.sql.proxiedSessions(5_000);
    const isMember = String(await ask(client, '@radondb_proxy')) === '1';
    const before = await count();
    await client.query('BEGIN');
    const isCounted = ({ all, inTransaction, events }) =>
      all === 2 && inTransaction === Number(isMember) && events > before.events;
    await eventually('the counts', () => count().then(isCounted), { explain: count });
    assert.equal(before.inTransaction, 0);
  });

  it('asks about an earlier statement of the same command', async () => {
    const client = await aClient({ multipleStatements: true });
    await client.query('DO 0');
    await pair.switchOver();
    const [[, rows]] = await client.query("DO 'show errors'; SELECT ROW_COUNT() AS value");
    assert.deepEqual(rows, [{ value: 0 }]);
  });

  it('is not told about its last statement by another server', async () => {
    const client = await aClient();
    await client.query('SELECT 1/0');
    await pair.switchOver();
    await assert.rejects(client.query('SHOW WARNINGS'), /last statement is unknown/);
  });
}

describe('the proxy', { skip }, () => {
  before(async () => {
    await pair.open(found.installation, ['local-infile=ON']);
    await pair.sql(
      'CREATE ROLE reader, writer',
      'GRANT reader, writer TO app, limited',
      'SET DEFAULT ROLE writer, reader TO app, limited',
      "CREATE PROCEDURE shop.set_zone() SQL SECURITY INVOKER SET time_zone = '+04:00'",
      'CREATE PROCEDURE shop.only_read() SET TRANSACTION READ ONLY, ISOLATION LEVEL SERIALIZABLE',
      `CREATE FUNCTION shop.make_table() RETURNS INT DETERMINISTIC SQL SECURITY INVOKER
        BEGIN CREATE TEMPORARY TABLE mine (id INT); RETURN 1; END`,
    );
  });
  afterEach((t) => pair.reset(t));
  after(() => pair.sandbox?.close());

  describe('of a member: an unencrypted session of the application', () => {
    beforeEach(async () => {
      proxy = await pair.proxy({ idleMs: 0 });
      login = pair.application;
    });
    for (const tests of [settings, otherState, preparedStatements, timing]) tests();

    it('another account is closed', async () => {
      const client = await aClient(LIMITED);
      await client.query('DO 0');
      await assertClosed(client, 'Unobservable');
    });

    it('an encrypted connection passes through, and is cut off when its epoch ends', async () => {
      const client = await aClient({ ssl: { rejectUnauthorized: false } });
      assert.equal(await ask(client, 'CONNECTION_ID()'), client.threadId);
      await assertClosed(client, 'Unobservable');
      assert.equal(proxy.counters().cutOff, 1);
    });
  });

  describe('that terminates TLS: a session of an account with one schema', () => {
    beforeEach(async () => {
      proxy = await pair.proxy({ termination: () => pair.termination, idleMs: 0 });
      login = { ...LIMITED, ssl: { ca: pair.termination.tls().ca } };
    });
    for (const tests of [settings, otherState, preparedStatements, timing]) tests();

    it('is closed after it has changed to another account', async () => {
      const client = await aClient();
      await client.changeUser(pair.application);
      assert.equal(await ask(client, 'CURRENT_USER()'), 'app@%');
      await assertClosed(client, 'Password');
    });

    it('moves without TLS only if it is the application', async () => {
      const other = await aClient({ ssl: undefined });
      await other.query('DO 0');
      await assertClosed(other, 'Password');
      const client = await aClient({ ...pair.application, ssl: undefined, compress: true });
      await client.query('DO 0');
      await pair.switchOver();
      assert.equal(await ask(client, '@@port'), pair.target(0).port);
    });
  });
});
