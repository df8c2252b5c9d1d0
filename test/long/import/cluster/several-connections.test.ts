/** `radondb import` of a dump, which uses several connections, with the production settings. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import mysql, { type Connection } from '../../../support/mysql/mysql2.ts';
import { findRealMysqld } from '../../../support/mysql/mysqld-sandbox.ts';
import { CLI, finish } from '../../../support/mysql/single-server.ts';

const mysqld = await findRealMysqld();
const HEADER = "-- MySQL dump 10.13\nSET NAMES utf8mb4, foreign_key_checks = 0, sql_mode = '';\n";
const dump = (lines, appended = '') =>
  `${HEADER}${lines.join('\n')}\n-- Dump completed\n${appended}`;
const range = (length) => Array.from({ length }, (_, at) => at + 1);
const create = (n, more = '') => `CREATE TABLE t${n} (a INT PRIMARY KEY, b TEXT${more});`;
const tables = (count) =>
  range(count).flatMap((n) => [create(n), `INSERT INTO t${n} VALUES (1, 'a'), (2, 'b');`]);
/** Each statement is long enough that five of them fill a transaction. */
const longRows = (n, count) =>
  range(count).map((a) => `INSERT INTO t${n} VALUES (${a}, '${'x'.repeat(60_000)}');`);

const EDITED = dump(
  [
    ...range(9).flatMap((n) => [
      create(n, `, p INT, FOREIGN KEY (p) REFERENCES t${((n * 4) % 7) + 1} (a)`),
      `LOCK TABLES t${n} WRITE; INSERT INTO t${n} VALUES (1, 'a', 2), (2, 'b', 1); UNLOCK TABLES;`,
    ]),
    'CREATE TABLE heap (n INT, b TEXT);',
    ...range(30).map((n) => `INSERT INTO heap VALUES (${30 - n}, '${'y'.repeat(40_000)}');`),
    "SET time_zone = '+03:00'; CREATE TABLE zoned (at TIMESTAMP NULL DEFAULT '2026-01-01 00:00:00', b TEXT);",
    "INSERT INTO zoned VALUES ('2026-01-01 00:00:00', 'ë'); SET @zone = '-05:00'; SET time_zone = @zone, NAMES latin1;",
    "INSERT INTO zoned VALUES ('2026-01-01 00:00:00', 'ë'); SET NAMES utf8mb4;",
    'CREATE TABLE counted (id INT AUTO_INCREMENT PRIMARY KEY, b INT) AUTO_INCREMENT = 7;',
    'INSERT INTO counted VALUES (NULL, 1); INSERT INTO counted VALUES (NULL, LAST_INSERT_ID());',
    "SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO'; INSERT INTO counted VALUES (0, 2);",
    'SET @n = (SELECT COUNT(*) FROM counted); INSERT INTO counted VALUES (20, @n);',
    'CREATE TRIGGER marks BEFORE INSERT ON counted FOR EACH ROW SET NEW.b = @n + 1;',
    'INSERT INTO counted VALUES (21, 0);',
    'CREATE TABLE undone (a INT); INSERT INTO undone VALUES (1);',
    'BEGIN; INSERT INTO undone VALUES (2); ROLLBACK;',
    'CREATE TABLE manual (a INT); SET autocommit = 0; INSERT INTO manual VALUES (1); ROLLBACK; SET autocommit = 1;',
    'CREATE TABLE block (a INT);\nDELIMITER $$\nINSERT INTO block VALUES (1), (2), (3); INSERT INTO block VALUES (4)$$',
    'CREATE PROCEDURE p() BEGIN DO 1; DO 2; END$$\nDELIMITER ;\nCREATE VIEW v AS SELECT a FROM block;',
    'CREATE TABLE hidden (a INT); CREATE TEMPORARY TABLE hidden (a INT); INSERT INTO hidden VALUES (1);',
    'CREATE TABLE stepped (id SERIAL); SET auto_increment_increment = 5; INSERT INTO stepped VALUES (NULL), (NULL);',
  ],
  "UPDATE t9 SET b = 'appended';\n",
);

describe('an import on several connections', { skip: 'reason' in mysqld && mysqld.reason }, () => {
  let demo: DemoCluster;
  let client: Connection;
  const connect = async (more = {}) =>
    await mysql.createConnection({ ...(await demo.login()), ...more });
  const values = async (sql, session = client) =>
    (await session.query({ sql, rowsAsArray: true }))[0].flat();
  before(async () => {
    demo = new DemoCluster({}, { settings: 'production' });
    await demo.ok('up', '--detach');
    await demo.whole();
    client = await connect();
  });
  after(async () => {
    client?.destroy();
    await demo?.close();
  });

  function start(database, text) {
    const file = join(demo.folder, `${database}.sql`);
    writeFileSync(file, text);
    const child = spawn(process.execPath, [
      ...CLI,
      'import',
      'demo',
      file,
      '--database',
      database,
      '--data',
      demo.data,
    ]);
    return { child, ended: finish(child, '') };
  }
  async function stock(program, args, input = '') {
    const { file, args: first } = mysqld.installation[program];
    const all = [...first, `--defaults-file=${demo.data}/clusters/demo/client.cnf`, ...args];
    const { code, out, err } = await finish(spawn(file, all), input);
    assert.equal(code, 0, err);
    return out;
  }
  const tablesOf = (schema) =>
    values(`SELECT TABLE_NAME FROM information_schema.TABLES WHERE TABLE_SCHEMA = '${schema}'`);
  const sessionsIn = async (schema) =>
    (await values(`SELECT ID FROM information_schema.PROCESSLIST WHERE DB = '${schema}'`)).length;
  async function contents(schema) {
    const names = await tablesOf(schema);
    let rows = 0;
    for (const name of names) rows += (await values(`SELECT COUNT(*) FROM ${schema}.${name}`))[0];
    return { tables: names.length, rows };
  }
  function reported(err) {
    const [, line, tables, rows] =
      /through the statement at line (\d+): (\d+) tables? and (\d+) row/.exec(err) ??
      assert.fail(err);
    return { line: Number(line), loaded: { tables: Number(tables), rows: Number(rows) } };
  }

  it('gives the result of the mysql client, also for a dump that was edited', async () => {
    await client.query('CREATE DATABASE theirs');
    await stock('mysql', ['theirs'], EDITED);
    const { code, err } = await start('ours', EDITED).ended;
    assert.equal(code, 0, err);
    assert.doesNotMatch(err, /warning/);
    const options = ['--single-transaction', '--routines', '--skip-comments'];
    assert.equal(
      await stock('mysqldump', [...options, 'ours']),
      await stock('mysqldump', [...options, 'theirs']),
    );
  });

  it('groups the commits of a dump, but not those of another script', async () => {
    const transactions = async () =>
      Number((await values('SELECT @@gtid_executed'))[0].split('-').at(-1));
    const lines = [create(1), ...range(100).map((a) => `INSERT INTO t1 VALUES (${a}, '');`)];
    const counts = [await transactions()];
    for (const [database, text] of [
      ['grouped', dump(lines)],
      ['script', lines.join('\n')],
    ]) {
      assert.match((await start(database, text).ended).out, /1 table and 100 rows/);
      counts.push(await transactions());
    }
    assert.ok(counts[1] - counts[0] < 30 && counts[2] - counts[1] > 100, String(counts));
  });

  for (const [database, bad, message, rows] of [
    ['duplicate', "(1, '')", /line 11: MySQL error 1062/, 7],
    ['changed', "('8x', '')", /line 11: MySQL did not store a value/, 8],
  ])
    it(`loads exactly the rows before a ${database} value`, async () => {
      const lines = [
        create(0),
        ...longRows(0, 14).with(7, `INSERT INTO t0 VALUES ${bad};`),
        ...tables(5),
      ];
      const { code, err } = await start(database, dump(lines)).ended;
      assert.equal(code, 1);
      assert.match(err, message);
      const { line, loaded } = reported(err);
      assert.deepEqual([line, loaded.rows], [3 + rows, rows]);
      assert.deepEqual(await contents(database), loaded);
      const early = [...err.matchAll(/`(t\d)` was created, without rows/g)].map((it) => it[1]);
      assert.deepEqual((await tablesOf(database)).toSorted(), ['t0', ...early]);
    });

  it('leaves out only the failing tables of a file from "radondb dump"', async () => {
    const lines = [
      create(0),
      ...longRows(0, 14).with(2, "INSERT INTO t0 VALUES (1, '');"),
      create(9, ', FOREIGN KEY (missing) REFERENCES t9 (a)'),
      "INSERT INTO t9 VALUES (1, '');",
      ...tables(3),
    ];
    const { err } = await start(
      'own',
      dump(lines).replace('MySQL dump 10.13', 'RadonDB MySQL dump'),
    ).ended;
    assert.match(
      err,
      /line 6: The table `own`.`t0`.*1062.*\n.*line 18: .*`t9`.*\n.*4 tables and 8 rows/,
    );
    assert.deepEqual(await contents('own'), { tables: 4, rows: 8 });
  });

  it('uses one connection at a connection limit', async () => {
    const [limit] = await values('SELECT @@max_connections');
    const login = await demo.login();
    const held = [];
    try {
      for (let refused = false; !refused; assert.ok(held.length <= limit))
        await mysql.createConnection(login).then(
          (it) => held.push(it),
          () => {
            refused = true;
          },
        );
      for (const session of held.splice(0, 3)) await session.end();
      const { code, err } = await start('limited', dump(tables(4))).ended;
      assert.equal(code, 0, err);
      assert.match(err, /uses one connection, because it cannot open more.*Too many connections/);
    } finally {
      await Promise.all(held.map((it) => it.end()));
    }
    assert.deepEqual(await contents('limited'), { tables: 4, rows: 8 });
  });

  it('waits for the replicas, falls back to one connection, and stops in order after Ctrl-C', async (t) => {
    await client.query('CREATE TABLE ours.gate (a INT PRIMARY KEY)');
    await demo.whole();
    const replicas = [];
    t.after(() => Promise.all(replicas.map((it) => it.destroy())));
    for (const name of await demo.replicas()) {
      replicas.push(await connect({ port: (await demo.member(name)).local.mysqlPort }));
      await replicas.at(-1).query('LOCK TABLES ours.gate READ');
    }
    const { child, ended } = start('paced', dump(tables(400)));
    t.after(() => child.kill('SIGKILL'));
    await demo.eventually('the load', async () => (await sessionsIn('paced')) === 5);
    await client.query('INSERT INTO ours.gate VALUES (1)');
    const waiting =
      "SELECT ID FROM information_schema.PROCESSLIST WHERE INFO LIKE 'SELECT @@read_only%' AND TIME > 1";
    const isWaiting = async () =>
      (await Promise.all(replicas.map((it) => values(waiting, it)))).flat().length > 0;
    await demo.eventually('the wait for a replica', isWaiting);
    const { length } = await tablesOf('paced');
    await demo.eventually('the end of the wait', async () => {
      const now = (await tablesOf('paced')).length;
      if (!(await isWaiting())) return true;
      assert.ok(now <= length + 4);
      return false;
    });
    await demo.eventually('more tables', async () => (await tablesOf('paced')).length > length + 8);
    child.kill('SIGINT');
    const { code, err } = await ended;
    assert.equal(code, 130, err);
    assert.match(err, /waiting for the replicas[\s\S]*replicas lag.*one connection at a time/);
    const { line, loaded } = reported(err);
    assert.deepEqual(await contents('paced'), loaded);
    assert.deepEqual(loaded, { tables: (line - 1) >> 1, rows: 2 * ((line - 2) >> 1) });
  });

  it('says what was loaded before a failover, and what is unknown', async (t) => {
    await demo.whole();
    const { local } = await demo.primary();
    const { child, ended } = start('failed', dump(tables(400)));
    t.after(() => child.kill('SIGKILL'));
    await demo.eventually('some tables', async () => (await tablesOf('failed')).length > 10);
    await client.end();
    process.kill(local.mysqldPid, 'SIGKILL');
    const { code, err } = await ended;
    assert.equal(code, 1);
    assert.match(err, /line \d+: The connection to the primary was lost.*\n.*may or may not/);
    client = await demo.eventually('a new primary', () => connect().catch(() => null));
    const [{ loaded }, found] = [reported(err), await contents('failed')];
    const unknown = 1 + (err.match(/may have been created/g)?.length ?? 0);
    assert.ok([0, 2].includes(found.rows - loaded.rows), err);
    assert.ok(found.tables >= loaded.tables && found.tables <= loaded.tables + unknown, err);
  });
});
