/** Check, copy, accounts and comparison against a real source of each series. SEED=n varies the rows. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { readAccounts } from '@radondb/migration/accounts';
import { checkSource } from '@radondb/migration/check';
import { compareServers } from '@radondb/mysql/rows';
import * as fc from 'fast-check';
import { copySource } from '../../../lib/migration/src/load/copy-source.ts';
import {
  type BareServer,
  LIKE_A_MEMBER,
  startBareServer,
} from '../../support/mysql/bare-server.ts';
import { serverOfSeries } from '../../support/mysql/mysql-series.ts';
import { NEVER } from '../../support/mysql/mysqld-sandbox.ts';
import { name, TYPES } from '../../support/workloads/column-values.ts';
import { LEDGER, startWriters } from '../../support/workloads/transfer-writers.ts';

const seed = Number(process.env['SEED'] ?? 27);
const newest = await serverOfSeries('9.7');
const LENIENT = "SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES'";
const ODD = "we`ird; 'ta.ble' é";
const table = `types.${name(ODD)}`;
const columns = TYPES.map((_, at) => name(`c${at} \`?;é'`));
/** Each of these types is also the leading column of a primary key. */
const KEYS = [...TYPES.entries()].filter(([, [type]]) => !/BLOB|TEXT|JSON|POINT|GEOM/.test(type));

const DEFINITIONS = [
  'CREATE DATABASE shop CHARACTER SET utf8mb4',
  'USE shop',
  "CREATE USER owner@'10.%' IDENTIFIED BY 'Pass-w0rd'",
  "GRANT ALL ON shop.* TO owner@'10.%'",
  `CREATE TABLE item (
    id INT UNSIGNED AUTO_INCREMENT PRIMARY KEY,
    code VARCHAR(20) CHARACTER SET utf8mb4 NOT NULL DEFAULT 'é''\\\\' COMMENT 'a, b',
    old VARCHAR(9) CHARACTER SET utf8 DEFAULT NULL,
    mood ENUM('ok', '😀', 'why?') CHARACTER SET utf8mb4 COLLATE utf8mb4_bin,
    tags SET('a', '😀', '🙂') CHARACTER SET utf8mb4 COLLATE utf8mb4_bin,
    smile VARCHAR(4) CHARACTER SET utf8mb4 DEFAULT '😀',
    raw BINARY(2) DEFAULT X'FF00',
    rate FLOAT DEFAULT 1.2345678,
    bits BIT(3) DEFAULT b'101',
    price DECIMAL(9,2) DEFAULT 1.5,
    changed TIMESTAMP NOT NULL DEFAULT CURRENT_TIMESTAMP ON UPDATE CURRENT_TIMESTAMP,
    since TIMESTAMP NULL DEFAULT '2020-01-01 00:00:00',
    label VARCHAR(40) AS (CONCAT(code, 'é-', IF(price, 'x', 'y'))) VIRTUAL,
    body TEXT, shapes GEOMETRYCOLLECTION, place POINT NOT NULL,
    KEY (code(4), price) USING BTREE, FULLTEXT (body), SPATIAL KEY (place)
  ) COLLATE latin1_bin COMMENT 'things' /*!50100 TABLESPACE innodb_file_per_table */`,
  'INSERT INTO item (mood, tags, place) VALUES (2, 7, POINT(1, 2)), (3, 4, POINT(0, 0))',
  `CREATE TABLE line (id INT PRIMARY KEY, item INT UNSIGNED, note VARCHAR(9),
    FOREIGN KEY (item) REFERENCES item (id) ON DELETE CASCADE ON UPDATE RESTRICT
    /*!80016 , CHECK (id > 0), KEY ((id * 2)), token BINARY(16) DEFAULT (UUID_TO_BIN(UUID())) */)`,
  "INSERT INTO line (id, item, note) VALUES (1, 1, ''), (2, 2, NULL)",
  'CREATE TABLE history (day DATE PRIMARY KEY) PARTITION BY RANGE (YEAR(day)) (PARTITION p0 VALUES LESS THAN (2020), PARTITION p1 VALUES LESS THAN MAXVALUE)',
  "INSERT INTO history VALUES ('2019-01-01'), ('2021-01-01')",
  'CREATE TABLE audit (n INT, only_generated INT AS (1))',
  "CREATE DEFINER = owner@'10.%' FUNCTION twice(n VARCHAR(9) CHARSET utf8mb4) RETURNS INT DETERMINISTIC BEGIN DECLARE x CHAR(2) CHARSET utf8mb4 DEFAULT '😀'; RETURN 2 * n; END",
  "CREATE PROCEDURE odd(OUT n INT) SELECT ';;', 'é' -- comment",
  "CREATE DEFINER = owner@'10.%' VIEW z_cheap AS SELECT i.id, twice(i.id) AS n, COUNT(*) AS c FROM item i JOIN line l ON l.item = i.id WHERE price AND price < 25 AND code REGEXP 'é' AND old IS NULL AND NOT bits = 2 AND EXISTS (SELECT * FROM history) GROUP BY i.id",
  "CREATE DEFINER = owner@'10.%' VIEW a_top AS SELECT * FROM z_cheap UNION SELECT 1, 2, TRUE",
  'CREATE TABLE doc (id INT PRIMARY KEY, j JSON)',
  "INSERT INTO doc SELECT id, JSON_ARRAY(19.99, NOW(), CURDATE(), TIME'01:02:03', changed, raw, bits, id, 'text') FROM item",
  "INSERT INTO doc VALUES (3, NULL), (4, '[]'), (5, '[19.99]')",
  'CREATE TABLE doc_log (id INT, j JSON)',
  'INSERT INTO doc_log SELECT * FROM doc',
  'CREATE TABLE gone (a INT)',
  'CREATE VIEW broken AS SELECT a FROM gone',
  "GRANT SELECT ON shop.gone TO owner@'10.%'",
  'DROP TABLE gone',
  'CREATE TRIGGER second AFTER INSERT ON line FOR EACH ROW INSERT INTO audit (n) VALUES (NEW.id)',
  'CREATE TRIGGER z_first AFTER INSERT ON line FOR EACH ROW PRECEDES second DO 1',
  "CREATE EVENT nightly ON SCHEDULE EVERY 1 DAY STARTS '2037-01-01' DO DELETE FROM audit",
  'CREATE EVENT elsewhere ON SCHEDULE EVERY 1 DAY DISABLE ON SLAVE DO DO 1',
];

/** Read over the binary protocol, which shares no code with the copy or the comparison. */
async function contents(
  server: BareServer,
  from: string,
  selected: readonly (readonly string[])[],
) {
  const list = selected.map(([column, type]) => {
    if (/^(ENUM|SET)/.test(type)) return `CAST(${column} AS UNSIGNED)`;
    return /^(FLOAT|DOUBLE|JSON)/.test(type) ? column : `HEX(CAST(${column} AS BINARY))`;
  });
  await server.sql("SET time_zone = '+00:00'");
  const [rows] = await server.session.execute(`SELECT ${list} FROM ${from} ORDER BY id`);
  const isJson = (at) => selected[at][1] === 'JSON';
  return rows.map((row) =>
    row.map((value, at) => (isJson(at) && value ? [JSON.parse(value)] : value)),
  );
}

// Nothing is awaited below: the last hook runs as soon as no test is pending.
const sources = await Promise.all(
  (['5.7', '8.0', '8.4', '9.7'] as const).map(async (series) => ({
    series,
    ...(await serverOfSeries(series)),
  })),
);
let target: BareServer;
after(() => target?.close());

for (const { series, installation, skip } of sources) {
  describe(`a migration from MySQL ${series}`, { skip: skip || newest.skip }, () => {
    let source: BareServer;
    let logins: Parameters<typeof copySource>[0];
    const compare = (options = {}) => compareServers(logins, { signal: NEVER, ...options });
    const plant = (...statements) => target.sql('SET sql_log_bin = 0', LENIENT, ...statements);

    before(async () => {
      target ??= await startBareServer(newest.installation, LIKE_A_MEMBER);
      const settings = ['--default-time-zone=+02:00', '--log-bin-trust-function-creators=ON'];
      source = await startBareServer(installation, settings);
      logins = { source: await source.migrationAccount(), target: target.root };
      await target.forgetTransactions();
      const definitions = TYPES.map(([type], at) => `${columns[at]} ${type}`);
      const row = fc.tuple(...TYPES.map(([, value]) => fc.option(value, { nil: 'NULL' })));
      const rows = (await fc.sample(row, { seed, numRuns: 600 })).map(
        (values, id) => `(${id}, ${values})`,
      );
      await source.sql(
        ...DEFINITIONS,
        ...LEDGER,
        LENIENT,
        'CREATE DATABASE types COLLATE utf8mb4_general_ci',
        `CREATE TABLE ${table} (id INT AUTO_INCREMENT PRIMARY KEY, n INT DEFAULT 7, v INT AS (n + 1), ${definitions}, s INT AS (n * 2) STORED)`,
        `INSERT INTO ${table} (id, ${columns}) VALUES ${rows}`,
      );
      for (const [at, [type, value]] of KEYS) {
        const keys = (await fc.sample(value, { seed, numRuns: 60 })).map(
          (key, id) => `(${key}, ${id})`,
        );
        await source.sql(
          `CREATE TABLE types.key${at} (k ${type.replace(' NULL', " DEFAULT '2001-01-01'")}, id INT, PRIMARY KEY (k, id))`,
          `INSERT INTO types.key${at} (k, id) VALUES ${keys}`,
          `ANALYZE TABLE types.key${at}`,
        );
      }
    });
    after(() => source?.close());

    it('passes the check, which writes nothing and lists what is not migrated', async () => {
      const gtids = await source.gtids();
      const config = { default_time_zone: '+02:00' };
      const { findings, tables } = await checkSource(logins.source, { series: '9.7', config });
      const reasons = [
        'PrimaryKeyMissing',
        'StorageOptionsRemoved',
        ...(source.is57 ? ['JsonCopiedAsText'] : []),
        'MembersUnreadable',
        'ViewsInvalid',
      ];
      assert.deepEqual(
        findings
          .filter(({ reason }) => !/^(Settings|ForeignKeyMode)/.test(reason))
          .map(({ severity, reason }) => `${severity} ${reason}`),
        [
          ...reasons,
          ...(source.is57 ? ['EventsWillRun', 'NativePasswords'] : []),
          'PrivilegesRemoved',
          'GrantsOrphaned',
        ]
          .filter((it) => !source.is57 || it !== 'PrivilegesRemoved')
          .map((it) => `warning ${it}`),
        JSON.stringify(findings),
      );
      assert.equal(tables, KEYS.length + 10);
      assert.equal(await source.gtids(), gtids);
    });

    it('copies under writes, follows, and finds no difference while the writes go on', async (t) => {
      const writers = await startWriters(source, 3);
      t.after(() => writers.stop());
      const progress = [];
      const onProgress = (it) => progress.push(it);
      const { gtids } = await copySource(logins, { signal: NEVER, rangeBytes: 2000, onProgress });
      assert.equal(await target.gtids(), '');
      // The snapshot is consistent: each transfer has added one entry and moved one unit.
      const [[balance, moved, entries]] = await target.sql(
        'SELECT SUM(balance), SUM(GREATEST(balance, 0)), (SELECT COUNT(*) FROM ledger.entry) FROM ledger.account',
      );
      assert.deepEqual([Number(balance), Number(moved)], [0, entries]);
      assert.deepEqual(
        [...new Set(progress.map(({ phase }) => phase))],
        ['snapshot', 'definitions', 'rows', 'programs'],
      );
      assert.equal(progress.at(-1).percent, 100);
      await target.follow(logins.source, gtids);
      const { verdict, differences, skipped } = await compare({ rangeBytes: 20_000 });
      assert.deepEqual(
        { verdict, differences, skipped },
        { verdict: 'equal', differences: [], skipped: [] },
      );
      const { commits } = await writers.stop();
      assert.equal((await compare({ only: [] })).gtids, await source.gtids());
      assert.deepEqual(await target.sql('SELECT COUNT(*) FROM ledger.entry'), [[commits]]);
    });

    it(`has copied every value exactly, also as a key (seed ${seed})`, async () => {
      const same = async (from, selected) =>
        assert.deepEqual(
          await contents(target, from, selected),
          await contents(source, from, selected),
          `${from} ${selected}`,
        );
      for (const [at, [type]] of TYPES.entries())
        await same(table, [
          ['id', 'INT'],
          [columns[at], type],
        ]);
      await same(table, [
        ['v', 'INT'],
        ['s', 'INT'],
      ]);
      for (const [at, [type]] of KEYS)
        await same(`types.key${at}`, [
          ['k', type],
          ['id', 'INT'],
        ]);
      const defaults = ['code', 'smile', 'raw'].map((it) => [`DEFAULT(${it})`, '']);
      await same('shop.item', [
        ['mood', ''],
        ['tags', ''],
        ['label', ''],
        ['DEFAULT(rate)', 'FLOAT'],
        ...defaults,
      ]);
      const collations =
        "SELECT COLUMN_NAME, REPLACE(COLLATION_NAME, 'utf8mb3', 'utf8') FROM information_schema.COLUMNS WHERE TABLE_SCHEMA = 'shop' AND TABLE_NAME IN ('item', 'line') ORDER BY TABLE_NAME, ORDINAL_POSITION";
      assert.deepEqual(await target.sql(collations), await source.sql(collations));
      assert.deepEqual(await target.sql('SELECT COUNT(*) FROM shop.audit'), [[0]]);
    });

    if (series !== '5.7')
      it('keeps the types inside JSON, and finds a value that has only the same text', async () => {
        const types = Array.from({ length: 9 }, (_, at) => `JSON_TYPE(j->'$[${at}]')`);
        const query = `SELECT CAST(j AS CHAR), ${types} FROM shop.doc ORDER BY id`;
        assert.deepEqual(await target.sql(query), await source.sql(query));
        for (const table of ['doc', 'doc_log'])
          for (const [value, verdict] of [
            ['19.99', 'different'],
            ['19.99e0', 'equal'],
          ]) {
            await plant(
              `DELETE FROM shop.${table} WHERE id = 5`,
              `INSERT INTO shop.${table} VALUES (5, JSON_ARRAY(${value}))`,
            );
            const only = [{ schema: 'shop', name: table }];
            assert.equal((await compare({ only })).verdict, verdict);
          }
      });

    it('finds one wrong cell of each type, and NULL in place of an empty string', async () => {
      const only = [{ schema: 'types', name: ODD }];
      const nearly = {
        FLOAT: ['1.2345678', '1.23457'],
        DOUBLE: ['0.1e0', '0.10000000000000002e0'],
        TEXT: ["'a'", "'A'"],
        BLOB: ["''", 'NULL'],
        JSON: ["'[1.5]'", `'["1.5"]'`],
        'VARCHAR(20) CHARSET latin1': ["'a'", "'a '"],
        'VARCHAR(20) CHARSET utf16': ['NULL', "''"],
        "ENUM('', '2', '1', 'it''s', 'é')": ['0', '1'],
      };
      for (const [at, [type, values]] of TYPES.entries()) {
        const other = `(SELECT c FROM (SELECT ${columns[at]} AS c FROM ${table} WHERE ${columns[at]} IS NOT NULL) AS o`;
        const [right, wrong] = nearly[type] ?? [
          (await fc.sample(values, { seed, numRuns: 1 }))[0],
          null,
        ];
        const set = (value) => `UPDATE ${table} SET ${columns[at]} = ${value} WHERE id = 300`;
        await source.sql(set(right));
        await target.sql(`DO WAIT_FOR_EXECUTED_GTID_SET('${await source.gtids()}', 30)`);
        const [[current]] = await target.sql(
          `SELECT HEX(CAST(${columns[at]} AS BINARY)) FROM ${table} WHERE id = 300`,
        );
        await plant(
          `CREATE TEMPORARY TABLE types.saved SELECT ${columns[at]} AS c FROM ${table} WHERE id = 300`,
          set(wrong ?? `${other} WHERE HEX(CAST(c AS BINARY)) <> '${current}' LIMIT 1)`),
        );
        const { differences } = await compare({ only, threads: 1 });
        await plant(
          set(wrong === null ? '(SELECT c FROM types.saved)' : right),
          'DROP TEMPORARY TABLE types.saved',
        );
        const expected = {
          kind: 'table',
          name: `types.${ODD}`,
          problem: 'rows',
          detail: 'at least 1 row differs',
        };
        assert.deepEqual(differences, [expected], type);
        assert.equal((await compare({ only, threads: 1 })).verdict, 'equal', `${type} restored`);
      }
    });

    it('creates the accounts, without the privileges that administer a server', async () => {
      const plugin = source.is57 ? 'sha256_password' : 'caching_sha2_password';
      const policy =
        'PASSWORD HISTORY 2 PASSWORD REUSE INTERVAL 9 DAY PASSWORD REQUIRE CURRENT FAILED_LOGIN_ATTEMPTS 5 PASSWORD_LOCK_TIME UNBOUNDED';
      const roles = [
        'CREATE ROLE IF NOT EXISTS reader',
        'GRANT SELECT ON ledger.* TO reader',
        'GRANT reader TO clerk',
        'SET DEFAULT ROLE reader TO clerk',
      ];
      await source.sql(
        `CREATE USER admin IDENTIFIED WITH ${plugin} BY 'Pass-w0rd', clerk IDENTIFIED WITH ${plugin} BY 'Pass-w0rd' WITH MAX_USER_CONNECTIONS 7`,
        'GRANT ALL ON *.* TO admin WITH GRANT OPTION',
        'GRANT SELECT (id) ON shop.item TO clerk',
        'GRANT EXECUTE ON FUNCTION shop.twice TO clerk',
        'GRANT SELECT ON shop.a_top TO clerk',
        'GRANT SELECT ON `typ%`.* TO clerk',
        ...(source.is57
          ? ['GRANT SELECT ON ledger.* TO clerk']
          : [...roles, `ALTER USER clerk ${policy}`]),
        'GRANT CREATE ON shop.planned TO clerk',
      );
      const { accounts, findings } = await readAccounts(logins.source, {});
      const statements = accounts.flatMap((it) => it.statements);
      await plant(...statements, ...statements);
      assert.match(findings.find((it) => it.reason === 'GrantPatterns').message, /clerk.*typ%/);
      assert.match(
        findings.find((it) => it.reason === 'GrantsOrphaned').message,
        /clerk.*shop.planned/,
      );
      const [[created]] = await target.sql('SHOW CREATE USER clerk');
      assert.equal(created.includes(policy), !source.is57, created);
      const clerk = await target.connect({ user: 'clerk', password: 'Pass-w0rd' });
      for (const from of ['shop.item', 'shop.a_top', 'ledger.account', table])
        await clerk.query(`SELECT id, shop.twice(1) FROM ${from}`);
      await assert.rejects(clerk.query('SELECT code FROM shop.item'), { errno: 1143 });
      const admin = await target.connect({ user: 'admin', password: 'Pass-w0rd' });
      await admin.query('SELECT * FROM shop.item');
      await assert.rejects(admin.query('SELECT * FROM mysql.user'), { errno: 1142 });
      await assert.rejects(admin.query('SET GLOBAL read_only = OFF'), { errno: 1227 });
      await assert.rejects(admin.query('DELETE FROM shop.line'), { errno: 1290 });
      await plant(...accounts.map(({ user, host }) => `DROP USER '${user}'@'${host}'`));
    });

    it('finds changed definitions and missing rows, also while the source takes writes', async (t) => {
      await plant(
        'USE shop',
        'ALTER TABLE line MODIFY note VARCHAR(9) COLLATE utf8mb4_bin',
        'ALTER TABLE item ALTER price SET DEFAULT 2, DROP INDEX code',
        'ALTER TABLE history DROP PARTITION p1',
        'DROP TRIGGER z_first',
        'DROP PROCEDURE odd',
        'CREATE PROCEDURE odd(OUT n INT) SELECT 1',
        'CREATE OR REPLACE VIEW a_top AS SELECT 1 AS id',
        'CREATE TABLE surplus (a INT)',
        'DELETE FROM ledger.account WHERE id = 150',
        'INSERT INTO ledger.keyless VALUES (5), (5)',
      );
      const writers = await startWriters(source, 2);
      t.after(() => writers.stop());
      const { verdict, differences } = await compare();
      assert.equal(verdict, 'different');
      assert.deepEqual(
        differences.map(({ name: object, problem, detail }) => `${object} ${problem}: ${detail}`),
        [
          'ledger.account rows: at least 1 row differs',
          'ledger.keyless rows: at least 1 row differs',
          'shop.a_top definition: differs in query, definer',
          'shop.history definition: differs in partitions',
          'shop.item definition: differs in column price, index code',
          'shop.line definition: differs in column note',
          'shop.odd definition: differs in body, sql_mode',
          'shop.second definition: differs in order',
          'shop.surplus extra: exists only on the replica',
          'shop.z_first missing: is missing on the replica',
        ],
      );
    });
  });
}
