/** `radondb dump` against a real mysqld. SEED=n varies the generated rows. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { after, before, describe, it } from 'node:test';
import * as fc from 'fast-check';
import { eventually, findRealMysqld, NEVER } from '../../support/mysql/mysqld-sandbox.ts';
import { finish, openSingleServer, type SingleServer } from '../../support/mysql/single-server.ts';
import { name, TYPES } from '../../support/workloads/column-values.ts';

const mysqld = await findRealMysqld();
const seed = Number(process.env['SEED'] ?? 22);

describe('radondb dump', { skip: 'reason' in mysqld && mysqld.reason }, () => {
  let server: SingleServer;
  before(async () => {
    server = await openSingleServer(mysqld.installation, ['default_time_zone = +02:00']);
  });
  after(() => server?.close());

  const ok = async (args, input) => {
    const result = await server.radondb(args, input);
    assert.equal(result.code, 0, result.err);
    return result;
  };
  const dump = async (...names) => (await ok(['dump', 'demo', ...names])).bytes;
  const load = (bytes, ...options) => ok(['import', 'demo', '-', ...options], bytes);
  const run = async (...statements) => {
    for (const statement of statements) await server.sql(statement);
  };

  it(`round-trips values of every type exactly (seed ${seed})`, async () => {
    const table = name("we`ird; 'ta.ble' é");
    const columns = TYPES.map((_, at) => name(`c${at} \`?;é'`));
    const definitions = TYPES.map(([type], at) => `${columns[at]} ${type}`);
    await run(
      "SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES'",
      'CREATE DATABASE types COLLATE utf8mb4_bin',
      `CREATE TABLE types.${table} (id INT AUTO_INCREMENT PRIMARY KEY, id2 INT DEFAULT (7), v INT AS (id2 + 1), ${definitions}, s INT AS (id2 * 2) STORED)`,
    );
    const row = fc.tuple(...TYPES.map(([, value]) => fc.option(value, { nil: 'NULL' })));
    const rows = (await fc.sample(row, { seed, numRuns: 1500 })).map(
      (values, id) => `(${id}, ${values})`,
    );
    await run(`INSERT INTO types.${table} (id, ${columns}) VALUES ${rows}`);
    await load(await dump('types'), '--database', 'copy');
    for (const [at, column] of columns.entries()) {
      const [type] = TYPES[at];
      const exact = (side) => {
        const value = `${side}.${column}`;
        if (/^(FLOAT|DOUBLE)/.test(type)) return `CAST(CAST(${value} AS DOUBLE) AS BINARY)`;
        return /^(ENUM|SET)/.test(type) ? `${value} + 0` : `CAST(${value} AS BINARY)`;
      };
      const same = type.startsWith('DOUBLE') ? `AND a.${column} <=> b.${column}` : '';
      const differing = await server.sql(
        `SELECT a.id, CONVERT(${exact('a')} USING latin1), CONVERT(${exact('b')} USING latin1) FROM types.${table} a LEFT JOIN copy.${table} b USING (id) WHERE NOT (${exact('a')} <=> ${exact('b')} AND a.s <=> b.s ${same}) LIMIT 3`,
      );
      assert.deepEqual(differing, [], type);
    }
    await run('USE copy');
    assert.deepEqual(await server.sql('SELECT @@collation_database'), [['utf8mb4_bin']]);
  });

  it('fails instead of leaving out what the application account cannot see', async (t) => {
    const use = { what: 'test', deadlineMs: 60_000, signal: NEVER };
    const admin = (sql) => server.member.server.sql.write(use, (it) => it.execute(sql));
    const { user } = server.login;
    await run('CREATE DATABASE payroll', 'CREATE DATABASE other');
    t.after(() => run('DROP DATABASE payroll', 'DROP DATABASE other'));
    for (const privilege of ['TRIGGER', 'EVENT', 'SELECT']) {
      await admin(`REVOKE ${privilege} ON payroll.* FROM ${user}`);
      const all = await server.radondb(['dump', 'demo']);
      const other = await server.radondb(['dump', 'demo', 'other']);
      await admin(`GRANT ${privilege} ON payroll.* TO ${user}`);
      assert.deepEqual([all.code, all.bytes.length, other.code], [1, 0, 0], other.err);
      assert.match(all.err, new RegExp(`lacks ${privilege} ON .payroll`));
    }
  });

  it('keeps the types inside JSON, and warns of what does not load as it is', async () => {
    await run(
      'CREATE DATABASE fragile',
      'CREATE TABLE fragile.t (at TIMESTAMP, day DATE AS (DATE(at)) STORED, b LONGBLOB, j JSON)',
      "INSERT INTO fragile.t (at, b) VALUES ('2026-04-01 01:00', X'00ff')",
      "UPDATE fragile.t SET j = JSON_ARRAY(at, b, NOW(), 19.99, X'00')",
    );
    const dumped = await ok(['dump', 'demo', 'fragile']);
    assert.match(dumped.err, /the mysql client computes the column `day` of `t` in UTC/);
    assert.equal((await load(dumped.bytes, '--database', 'fragile2')).err, '');
    await run('USE fragile2');
    const types = [0, 1, 2, 3, 4].map((at) => `JSON_TYPE(j->'$[${at}]')`);
    const read = (schema) => server.sql(`SELECT *, ${types} FROM ${schema}.t`);
    assert.deepEqual(await read('fragile2'), await read('fragile'));
    await run(
      'ALTER TABLE t ADD c LONGBLOB',
      "UPDATE t SET b = REPEAT('x', 34e6), c = CONCAT(b, 'x')",
    );
    assert.match(
      (await ok(['dump', 'demo', 'fragile2'])).err,
      /column `c`.* max_allowed_packet above 680/,
    );
    await run('DROP DATABASE fragile', 'DROP DATABASE fragile2');
  });

  it('round-trips views, triggers, routines and events with their settings', async () => {
    const source = new URL('../../support/migration/dumps/source.sql', import.meta.url);
    await load(readFileSync(source));
    await run(
      'USE store',
      'CREATE TRIGGER z_first AFTER INSERT ON purchase FOR EACH ROW PRECEDES purchase_audit DO 1',
      "CREATE PROCEDURE odd() SELECT ';;', ';;$' -- comment",
      'ALTER DATABASE store COLLATE utf8mb4_bin',
      'CREATE DATABASE reports',
      'CREATE VIEW reports.a AS SELECT * FROM store.big_spender',
      'CREATE TABLE reports.only_generated (a INT AS (1))',
      'INSERT INTO reports.only_generated VALUES (), ()',
      'CREATE TABLE reports.large (a LONGBLOB)',
      'INSERT INTO reports.large SELECT REPEAT(RANDOM_BYTES(1024), 1100)',
    );
    await load(
      Buffer.from(
        "SET NAMES latin1; USE store; CREATE VIEW latin AS SELECT '\xe9' AS `\xe4`; CREATE FUNCTION latin() RETURNS TEXT RETURN '\xe9';",
        'latin1',
      ),
    );
    const state = async () => [
      await server.sql(
        'SELECT TRIGGER_NAME, ACTION_ORDER, ACTION_STATEMENT, SQL_MODE FROM information_schema.TRIGGERS ORDER BY 1',
      ),
      await server.sql(
        "SELECT ROUTINE_NAME, SQL_MODE, CHARACTER_SET_CLIENT, DATABASE_COLLATION FROM information_schema.ROUTINES WHERE ROUTINE_SCHEMA = 'store' ORDER BY 1",
      ),
      await server.sql(
        'SELECT EVENT_NAME, STATUS, STARTS, TIME_ZONE FROM information_schema.EVENTS ORDER BY 1',
      ),
      await server.sql('SELECT name, ä, store.latin() FROM reports.a, store.latin'),
      await server.sql('SELECT * FROM reports.only_generated'),
      await server.sql('SELECT SHA2(a, 256) FROM reports.large'),
    ];
    const expected = await state();
    const bytes = await dump('reports', 'store');
    await run('DROP DATABASE reports', 'DROP DATABASE store', 'USE shop');
    await load(bytes);
    assert.deepEqual(await state(), expected);
    await run('DROP DATABASE reports', 'DROP DATABASE store', 'USE shop');
    const stock = await server.stock('mysql', [], bytes);
    assert.equal(stock.code, 0, stock.err);
    assert.deepEqual(await state(), expected);
  });

  it('keeps the members and defaults that SHOW CREATE TABLE prints inexactly', async () => {
    await run(
      'CREATE DATABASE inexact CHARSET utf8mb4',
      "CREATE TABLE inexact.t (f FLOAT UNSIGNED NOT NULL DEFAULT 1.2345678, g FLOAT DEFAULT 1.5, e ENUM('🐬', 'it''s?', '🐟') DEFAULT '🐟', s SET('🐬', 'a', '🐟'), l ENUM('é?', '') CHARSET latin1)",
      "INSERT INTO inexact.t (e, s, l) VALUES ('🐬', 'a,🐟', 'é?'), (2, 1, '')",
    );
    await load(await dump('inexact'), '--database', 'exact');
    await run('INSERT INTO inexact.t () VALUES ()', 'INSERT INTO exact.t () VALUES ()');
    const rows = (schema) => server.sql(`SELECT CAST(f AS DOUBLE), t.*, l + 0 FROM ${schema}.t`);
    assert.deepEqual(await rows('exact'), await rows('inexact'));
  });

  it('dumps a named table with its triggers, and names a missing one', async () => {
    const created = String(await dump('store.purchase')).match(
      /(TABLE|TRIGGER|VIEW|EVENT|FUNCTION) `\w+`/g,
    );
    assert.deepEqual(created, [
      'TABLE `purchase`',
      'TRIGGER `z_first`',
      'TRIGGER `purchase_audit`',
    ]);
    const { code, out, err } = await server.radondb(['dump', 'demo', 'store.nothing']);
    assert.deepEqual([code, out], [4, '']);
    assert.match(err, /`store`.`nothing` does not exist/);
  });

  it('writes an invalid view as a comment and warns', async () => {
    await run(
      'CREATE TABLE gone (a INT)',
      'CREATE VIEW bad AS SELECT a FROM gone',
      'DROP TABLE gone',
    );
    const { bytes, err } = await ok(['dump', 'demo', 'shop']);
    assert.match(err, /view `shop`.`bad` is invalid/);
    await load(bytes, '--database', 'shop2');
  });

  /** Starts a dump of 48 MB that nobody reads, and waits until the server has to wait for it. */
  async function startStalled() {
    const child = server.start('dump', 'demo', 'busy');
    const sending =
      "SELECT ID FROM information_schema.PROCESSLIST WHERE INFO LIKE 'SELECT `n`%' AND TIME >= 3";
    await eventually('a stalled dump', async () => (await server.sql(sending)).length > 0, 60_000);
    const [[id]] = await server.sql(sending);
    return { child, id };
  }

  it('waits for a slow reader, and sees no write that follows its start', async () => {
    await run(
      'CREATE DATABASE busy',
      'CREATE TABLE busy.a (n INT PRIMARY KEY, filler TEXT)',
      "INSERT INTO busy.a WITH RECURSIVE s (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM s WHERE n < 800) SELECT n, REPEAT('x', 60000) FROM s",
      "CREATE TABLE busy.b (v TEXT) SELECT 'before' AS v",
    );
    const { child } = await startStalled();
    await run("UPDATE busy.b SET v = 'after'", 'SET lock_wait_timeout = 1');
    await assert.rejects(server.sql('TRUNCATE busy.b'), /Lock wait timeout/);
    const { code, out } = await finish(child, '');
    assert.equal(code, 0);
    assert.match(out.slice(-100), /\('before'\);\n\n-- Dump completed\n$/);
  });

  it('fails without the trailer when the connection is lost', async () => {
    const { child, id } = await startStalled();
    await run(`KILL ${id}`);
    const { code, out, err } = await finish(child, '');
    assert.equal(code, 1);
    assert.match(err, /stopped at table `busy`.`a`.*incomplete/);
    assert.ok(!out.includes('Dump completed'));
  });

  it('needs a small multiple of the largest value in memory, whatever that contains', async () => {
    // The server sends a row of this size in two packets.
    const size = 18_000_000;
    const values = {
      small: ['LONGBLOB', "REPEAT('x', 2e6)", `_binary '${'x'.repeat(2e6)}'`],
      zeros: ['LONGBLOB', `REPEAT(X'00', ${size})`, `_binary '${'\\0'.repeat(size)}'`],
      quotes: ['LONGTEXT', `REPEAT(X'275c', ${size / 2})`, `'${"\\'\\\\".repeat(size / 2)}'`],
      lines: ['LONGTEXT', `REPEAT('漢\\n', ${size / 4})`, `'${'漢\\n'.repeat(size / 4)}'`],
      document: ['JSON', `JSON_QUOTE(REPEAT('''', ${size}))`, `'"${"\\'".repeat(size)}"'`],
    };
    await run('CREATE DATABASE large');
    let usual = 0;
    for (const [table, [type, value, literal]] of Object.entries(values)) {
      await run(`CREATE TABLE large.${table} (v ${type})`);
      await run(`INSERT INTO large.${table} VALUES (${value})`);
      const child = server.start('dump', 'demo', `large.${table}`);
      let [peak, received] = [0, 0];
      // The command cannot end while more of its output is left than a pipe holds.
      child.stdout.on('data', (chunk) => {
        received += chunk.length;
        if (received > literal.length - 1e6) return;
        peak = 1024 * /VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${child.pid}/status`, 'utf8'))[1];
      });
      const { out } = await finish(child, '');
      assert.ok(out.endsWith(`VALUES\n(${literal});\n\n-- Dump completed\n`), table);
      usual ||= peak;
      assert.ok(peak - usual < 10 * size, `${table} took ${peak - usual} bytes more`);
    }
    await run('DROP DATABASE large');
  });

  it('fails when its reader goes away', async () => {
    const child = server.start('dump', 'demo', 'busy');
    await once(child.stdout, 'data');
    child.stdout.destroy();
    assert.deepEqual(await once(child, 'exit'), [1, null]);
  });
});
