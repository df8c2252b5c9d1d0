import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readStatement } from '@radondb/mysql/sql';
import * as fc from 'fast-check';
import { Planner } from '../../src/import/planner.ts';
import { assertSurvivedUtf16 } from '../../src/import/screening.ts';

const existing = (kind, name, hasForeignKeys = false) => ({
  kind,
  schema: 'app',
  name,
  hasForeignKeys,
});

function aPlanner({
  objects = [],
  constraints = [],
  comments = [],
  ignoresCase = false,
  ...options
} = {}) {
  const planner = new Planner({
    inventory: { schemas: ['app', 'other', 'sys'], objects, constraints, ignoresCase },
    session: { sqlMode: '', charset: 'utf8mb4' },
    serverVersion: 90_704,
    defaultSchema: 'app',
    keyPolicy: 'allow',
    isConfined: false,
    overwrite: false,
    ...options,
  });
  for (const comment of comments) planner.origin.readComment(comment, 1);
  const plan = (sql) => planner.plan(readStatement(sql, planner.settings.dialect), 1);
  return { planner, plan, sent: (sql) => plan(sql).sql?.replaceAll(/\s+/g, ' ').trim() ?? null };
}

const FROM_5_7 = { comments: ['-- Server version\t5.7.44-log'] };
const GENERAL = 'utf8mb4 COLLATE utf8mb4_general_ci';

for (const [sql, expected] of [
  ['SET @@SESSION.SQL_LOG_BIN= 0', null],
  ["SET @@GLOBAL.GTID_PURGED=/*!80000 '+'*/ 'a:1'", null],
  ['SET GLOBAL a = 1, b = 2', null],
  ['SET sql_log_bin = 0, @a = 1, GLOBAL b = 2, SESSION c = 3', 'SET @a = 1 , SESSION c = 3'],
  ["SET sql_mode = 'ANSI,NO_AUTO_CREATE_USER'", "SET sql_mode = 'ANSI'"],
  ["SET @a = 'NO_AUTO_CREATE_USER'", "SET @a = 'NO_AUTO_CREATE_USER'"],
  ["CHANGE MASTER TO MASTER_LOG_FILE='b.1'", null],
  ['GRANT ALL ON *.* TO a', null],
  ['INSERT INTO mysql.user VALUES (1)', null],
  ['LOCK TABLES t WRITE', null],
  ['UNLOCK TABLES', 'COMMIT'],
  ['CREATE DEFINER=root@10.0.0.1 VIEW v AS SELECT 1', 'CREATE VIEW v AS SELECT 1'],
  ['CREATE DEFINER=CURRENT_USER() VIEW v AS SELECT 1', 'CREATE VIEW v AS SELECT 1'],
  [
    "/*!50001 CREATE*/ /*!50013 DEFINER='a'@'%'*/ VIEW v AS SELECT definer = 1",
    '/*!50001 CREATE*/ /*!50013 */ VIEW v AS SELECT definer = 1',
  ],
  [
    'CREATE TABLE t (engine INT CHECK (engine = memory)) engine myisam',
    'CREATE TABLE t (engine INT CHECK (engine = memory)) engine InnoDB',
  ],
  [
    'CREATE TABLE t (a INT) /*!50100 PARTITION BY KEY (a) (PARTITION p ENGINE = MyISAM) */',
    'CREATE TABLE t (a INT) /*!50100 PARTITION BY KEY (a) (PARTITION p ENGINE = InnoDB) */',
  ],
  [
    "CREATE TABLE t (a INT) /*!50100 TABLESPACE `s` */ DATA DIRECTORY='/x'",
    'CREATE TABLE t (a INT) /*!50100 */',
  ],
  [
    'CREATE TABLE t (a TEXT CHARACTER SET utf8mb4) CHARSET=utf8mb4',
    `CREATE TABLE t (a TEXT CHARACTER SET ${GENERAL}) CHARSET=${GENERAL}`,
  ],
  [
    'CREATE TABLE t (a INT) CHARSET=utf8mb4 COLLATE=utf8mb4_bin',
    'CREATE TABLE t (a INT) CHARSET=utf8mb4 COLLATE=utf8mb4_bin',
  ],
  [
    'CREATE VIEW v AS SELECT cast(1 as char(2) charset utf8mb4)',
    'CREATE VIEW v AS SELECT cast(1 as char(2) charset utf8mb4)',
  ],
  [
    'SET collation_connection = utf8mb4_uca1400_ai_ci',
    'SET collation_connection = utf8mb4_0900_ai_ci',
  ],
  ['CREATE DATABASE IF NOT EXISTS app CHARSET latin1', 'ALTER DATABASE app CHARSET latin1'],
]) {
  test(`${sql} ${expected === null ? 'is skipped' : `is sent as ${expected}`}`, () => {
    assert.equal(aPlanner(FROM_5_7).sent(sql), expected);
  });
}

test('utf8mb4 keeps the default collation of MySQL 8 in a dump of MySQL 8 and in a script', () => {
  const sql = 'CREATE TABLE t (a INT) CHARSET=utf8mb4';
  assert.equal(aPlanner({ comments: ['-- Server version\t8.0.33'] }).sent(sql), sql);
  assert.equal(aPlanner().sent(sql), sql);
});

test('no rule changes row data or a string literal', async () => {
  const bait = fc.constantFrom(
    'DEFINER=`a`@`b` ',
    ' ENGINE=MyISAM ',
    ' CHARSET=utf8mb4 ',
    ' COLLATE utf8mb4_uca1400_ai_ci',
    'NO_AUTO_CREATE_USER',
    "\\'",
    "''",
    '\\\\',
    '*/',
    '/*!',
    '),(',
    '\r\n',
    '\xff\0',
  );
  await fc.assert(
    fc.property(fc.array(bait), (parts) => {
      const literal = `'${parts.join('')}'`;
      const { plan } = aPlanner(FROM_5_7);
      for (const sql of [
        `CREATE TABLE t (a CHAR(9) DEFAULT ${literal}) COMMENT ${literal}`,
        `INSERT INTO t VALUES (${literal})`,
        `CREATE PROCEDURE p() SELECT ${literal}`,
        `SET @a = ${literal}`,
      ])
        assert.equal(plan(sql).sql, sql);
      plan('CREATE TABLE g (a TEXT, b TEXT AS (a), c TEXT)');
      assert.equal(
        plan(`INSERT INTO g VALUES (${literal},${literal},f(1,2)),(1,NULL,${literal})`).sql,
        `INSERT INTO g VALUES (${literal},DEFAULT,f(1,2)),(1,DEFAULT,${literal})`,
      );
    }),
    { seed: 22, numRuns: 200 },
  );
});

test('the dialect follows sql_mode and the character set through saved variables', () => {
  const { planner, plan } = aPlanner();
  const before = planner.settings.dialect;
  plan("SET @old = @@SQL_MODE, SQL_MODE = 'ansi,NO_BACKSLASH_ESCAPES'");
  plan('SET @cs = @@character_set_client, NAMES sjis COLLATE sjis_bin');
  const changed = { ...before, ansiQuotes: true, backslashEscapes: false, charset: 'sjis' };
  assert.deepEqual(planner.settings.dialect, changed);
  plan('/*!40101 SET @@session.sql_mode := @OLD, character_set_client = @cs */');
  assert.deepEqual(planner.settings.dialect, before);
  plan("SET sql_mode = CONCAT(@@sql_mode, ',ANSI')");
  assert.ok(planner.settings.isUncertain);
});

test('--database refuses statements aimed at another schema', () => {
  for (const sql of [
    'USE other',
    'CREATE DATABASE fresh',
    '/*!40000 DROP DATABASE IF EXISTS `other`*/',
    'ALTER SCHEMA other CHARSET latin1',
    'INSERT IGNORE INTO `other` . /* x */ t VALUES (1)',
    'CREATE TABLE IF NOT EXISTS other.t (a INT)',
    'DROP TABLE a, other.b',
    'RENAME TABLE a TO other.b',
    'ALTER TABLE a RENAME other.b',
    'UPDATE a, other.b SET b.x = 1',
    'DELETE b FROM other.b',
    'TRUNCATE other.b',
    'CREATE UNIQUE INDEX i ON other.b (x)',
    'CREATE TRIGGER t BEFORE INSERT ON other.b FOR EACH ROW DO 1',
    'CALL other.p()',
    "PREPARE s FROM 'DROP TABLE other.b'",
  ])
    assert.throws(() => aPlanner({ isConfined: true }).plan(sql), /--database/, sql);
  const { sent } = aPlanner({ isConfined: true });
  const reads = 'CREATE VIEW app.v AS SELECT * FROM other.t';
  assert.equal(sent(reads), reads);
  assert.equal(sent('PREPARE s FROM @rocksdb_get_is_supported'), null);
  assert.equal(sent('EXECUTE s'), null);
});

test('ALTER DATABASE in a dump of one database follows the destination', () => {
  const { sent } = aPlanner({ isConfined: true, comments: ['-- Host: h    Database: old'] });
  assert.equal(sent('ALTER DATABASE `old` CHARSET latin1'), 'ALTER DATABASE `app` CHARSET latin1');
});

test('existing objects are replaced only with --overwrite', () => {
  const objects = [existing('TABLE', 't'), existing('FUNCTION', 'f')];
  for (const sql of [
    'DROP TABLE IF EXISTS t',
    'DROP TABLE x, t',
    'CREATE TABLE IF NOT EXISTS t (a INT)',
    'CREATE OR REPLACE VIEW t AS SELECT 1',
    'TRUNCATE TABLE t',
    'DELETE FROM t',
    'REPLACE INTO t VALUES (1)',
    'RENAME TABLE t TO u',
    'DROP DATABASE app',
    'DROP FUNCTION F',
  ]) {
    assert.throws(() => aPlanner({ objects }).plan(sql), /already exists. Use --overwrite/, sql);
    assert.equal(aPlanner({ objects, overwrite: true }).plan(sql).changes[0].kind, 'replaced');
  }
  assert.throws(() => aPlanner({ objects, ignoresCase: true }).plan('DROP TABLE APP.T'), /exists/);
  const { plan } = aPlanner({ objects, overwrite: true });
  assert.deepEqual(plan('DROP VIEW IF EXISTS t').before, ['USE `app`']);
  assert.deepEqual(plan('CREATE TABLE t (a INT)').before, ['DROP TABLE IF EXISTS `app`.`t`']);
});

test('without --overwrite, DROP IF EXISTS reaches only what the dump has created', () => {
  const { sent } = aPlanner();
  assert.equal(sent('DROP TABLE IF EXISTS t'), null);
  sent('CREATE TABLE t (a INT)');
  assert.equal(sent('DROP TABLE IF EXISTS t'), 'DROP TABLE IF EXISTS t');
});

test('statements whose rows would be lost are refused', () => {
  const { plan } = aPlanner();
  assert.throws(() => plan("BINLOG 'abc'"), /mysqlbinlog/);
  assert.throws(() => plan("LOAD DATA LOCAL INFILE 'rows.csv' INTO TABLE t"), /another file/);
  assert.throws(
    () => plan('CREATE TABLE t (a INT) ENGINE=MRG_MyISAM'),
    /does not contain the rows/,
  );
  assert.throws(() => aPlanner({ defaultSchema: null }).plan('DROP TABLE t'), /--database/);
});

test('a cluster that refuses triggers is recognized before anything is sent', () => {
  const { plan } = aPlanner({ refusesTriggers: true });
  assert.throws(() => plan('CREATE FUNCTION f() RETURNS INT RETURN 1'), /log_bin_trust_function/);
});

test('a dump is incomplete without its trailer or its COMMIT', () => {
  const { planner, plan } = aPlanner({ comments: ['-- MySQL dump 10.13'] });
  plan('START TRANSACTION');
  assert.throws(() => planner.origin.assertComplete(), /Dump completed/);
  planner.origin.readComment('-- Dump completed on 2026-01-01\r\n', 9);
  assert.throws(() => planner.origin.assertComplete(), /without COMMIT/);
  plan('COMMIT');
  planner.origin.assertComplete();
});

test('data that PowerShell has damaged while saving UTF-16 is refused', () => {
  const { dialect } = aPlanner().planner.settings;
  const check = (value) => () =>
    assertSurvivedUtf16(
      readStatement(Buffer.from(`INSERT INTO t VALUES (${value})`).toString('latin1'), dialect),
    );
  check("'Zoë ├─ 🐬', _binary 'ascii'")();
  assert.throws(check("'Zo├½'"), /--result-file/);
  assert.throws(check("_binary 'ÿ'"), /--result-file/);
});

test('an existing table is recognized in every character set, or the statement is refused', () => {
  const truncate = (charset, bytes, name) => () => {
    const { plan } = aPlanner({ objects: [existing('TABLE', name)] });
    plan(`SET NAMES ${charset}`);
    plan('TRUNCATE TABLE `other`');
    plan(`TRUNCATE TABLE \`${bytes}\``);
  };
  for (const [charset, bytes, name = 'café'] of [
    ['latin1', 'caf\xe9\x80', 'café€'],
    ['binary', 'caf\xc3\xa9'],
    ['cp850', 'caf\x82'],
    ['cp852', 'caf\x82'],
    ['hp8', 'caf\xc5'],
    ['macce', 'caf\x8e'],
    ['macroman', 'caf\x8e'],
    ['ujis', '\xc9\xbd', '表'],
  ])
    assert.throws(truncate(charset, bytes, name), /already exists/, charset);
  for (const [charset, bytes] of [
    ['dec8', 'caf\xe9'],
    ['keybcs2', 'caf\x82'],
    ['swe7', 'caf{'],
  ]) {
    assert.throws(truncate(charset, bytes, 'café'), new RegExp(`character set ${charset}`));
    assert.throws(truncate(charset, 'cafe', 'cafe'), /already exists/);
  }
});

test('a name that MySQL maps differently than the standard does not escape the check', () => {
  for (const [charset, bytes, name] of [
    ['big5', '\xc7\x40', 'エ'],
    ['cp866', 'm\xfd', 'm²'],
    ['greek', 'a\xa2', 'aʼ'],
    ['macroman', '\xbd', '\u03a9'],
    ['sjis', '1\x81\x609', '1\u301c9'],
  ]) {
    const run = (sql, options) => {
      const objects = [existing('TABLE', name), { ...existing('TABLE', 't'), schema: name }];
      const { plan } = aPlanner({ objects, ...options });
      plan(`SET NAMES ${charset}`);
      return plan(sql.replace('?', `\`${bytes}\``));
    };
    for (const sql of ['TRUNCATE TABLE ?', 'DELETE FROM ?.t', 'DROP TABLE ?', 'DROP DATABASE ?']) {
      assert.throws(() => run(sql), /may name the existing table/, `${charset}: ${sql}`);
      assert.ok(run(sql, { overwrite: true }).sql);
    }
    // What mysqldump writes cannot replace the table, and is accepted as before.
    assert.equal(run('DROP TABLE IF EXISTS ?').sql, null);
    assert.ok(run('CREATE TABLE ? (id INT PRIMARY KEY)').sql);
  }
});
