/** Generated columns, their indexes and CHECK constraints give the source's answers after a migration. */
import assert from 'node:assert/strict';
import { after, before, beforeEach, describe, it } from 'node:test';
import { checkSource } from '@radondb/migration/check';
import {
  compareServers,
  fingerprintData,
  fingerprintDifferences,
  openReader,
  withSessions,
} from '@radondb/mysql/rows';
import { copySource } from '../../../lib/migration/src/load/copy-source.ts';
import {
  type BareServer,
  LIKE_A_MEMBER,
  startBareServer,
} from '../../support/mysql/bare-server.ts';
import { serverOfSeries } from '../../support/mysql/mysql-series.ts';
import { NEVER } from '../../support/mysql/mysqld-sandbox.ts';

const ZONE = 'Europe/Berlin';
const IN_ZONE = { ...process.env, TZ: ZONE };
/** Every 20 minutes of two days, in which the hour from 2:00 to 3:00 occurs twice. */
const INSTANTS = Array.from({ length: 144 }, (_, n) => 1_729_900_800 + 1_200 * n);
const TICKET =
  'CREATE TABLE ticket (id INT PRIMARY KEY, at TIMESTAMP NULL, day DATE AS (DATE(at)), KEY (day))';
const TICKETS =
  "INSERT INTO ticket (id, at) VALUES (1, '2024-03-01 00:30'), (2, '2024-03-01 14:00')";

const newest = await serverOfSeries('9.7');
const sources = await Promise.all(
  (['5.7', '8.0', '9.7'] as const).map(async (series) => ({
    series,
    ...(await serverOfSeries(series)),
  })),
);
let target: BareServer;
after(() => target?.close());

for (const { series, installation, skip } of sources) {
  describe(`expressions of MySQL ${series}`, { skip: skip || newest.skip }, () => {
    const is57 = series === '5.7';
    let source: BareServer;
    let logins: Parameters<typeof copySource>[0];
    const copy = () => copySource(logins, { signal: NEVER, rangeBytes: 1_000 });
    const compare = (options = {}) =>
      compareServers(logins, { signal: NEVER, rangeBytes: 2_000, ...options });
    const migrate = async () => await target.follow(logins.source, (await copy()).gtids);
    const assertVerified = async () => {
      const { verdict, differences, skipped } = await compare();
      assert.deepEqual([verdict, differences, skipped], ['equal', [], []]);
    };
    const assertSameAnswers = async (...queries: string[]) => {
      for (const query of queries) {
        const expected = await source.sql(query);
        assert.notDeepEqual(expected, [], query);
        assert.deepEqual(await target.sql('USE shop', query), expected, query);
      }
    };
    const check = async (facts = {}) => {
      const cluster = { series: '9.7', reservedUsers: [], systemTimeZone: ZONE, ...facts };
      const { findings } = await checkSource(logins.source, cluster);
      const errors = findings.filter(({ severity }) => severity === 'error');
      return errors.map(
        ({ reason, objects, message }) => `${reason}: ${objects?.join('; ') ?? message}`,
      );
    };
    const fingerprint = () =>
      withSessions(NEVER, async (signal) => {
        const reader = await openReader(target.root, signal);
        return (await fingerprintData([reader], 1_000, () => {})).fingerprint;
      });
    const elsewhere = (server: BareServer, ...statements: string[]) =>
      server.sql("SET time_zone = '-08:00'", ...statements, 'SET time_zone = DEFAULT');

    /** The staging table keeps both occurrences of an hour, which a local time cannot. */
    const stage = () =>
      source.sql(
        'CREATE TABLE instant (id INT PRIMARY KEY, at TIMESTAMP(3) NULL)',
        "SET time_zone = '+00:00'",
        `INSERT INTO instant VALUES ${INSTANTS.map((it, n) => `(${n}, FROM_UNIXTIME(${it}.5))`)}`,
        'SET time_zone = DEFAULT',
      );

    before(async () => {
      target ??= await startBareServer(newest.installation, LIKE_A_MEMBER, IN_ZONE);
      source = await startBareServer(installation, ['--character-set-server=utf8mb4'], IN_ZONE);
      logins = { source: await source.migrationAccount(), target: target.root };
    });
    beforeEach(async () => {
      await target.forgetTransactions();
      for (const server of [source, target])
        await server.sql(
          'SET GLOBAL sql_mode = DEFAULT, GLOBAL time_zone = SYSTEM',
          'SET sql_mode = DEFAULT, time_zone = DEFAULT',
        );
      await source.sql('DROP DATABASE IF EXISTS shop', 'CREATE DATABASE shop', 'USE shop');
    });
    after(() => source?.close());

    it('keep their values in the copy, a resumed copy and replication', async () => {
      await stage();
      const day = 'day DATE AS (DATE(at))';
      const tables = {
        by_id: `(id INT PRIMARY KEY, at TIMESTAMP(3) NULL, ${day}, KEY (day, at))`,
        by_time: `(id INT, at TIMESTAMP(3) NOT NULL DEFAULT '2020-01-01', ${day}, PRIMARY KEY (at, id), KEY (day))`,
        keyless: `(id INT, at TIMESTAMP(3) NULL, ${day}, KEY (day))`,
        parted: `(id INT, at TIMESTAMP(3) NULL, ${day} STORED, KEY (day)) PARTITION BY HASH (TO_DAYS(day)) PARTITIONS 3`,
        [`é \`x`]: `(id INT PRIMARY KEY, at TIMESTAMP(3) NULL, ${day}, t CHAR(20) AS (DATE_FORMAT(at, '%d日 %H')) STORED,
          KEY (day) /*!80016 , KEY hour ((HOUR(at))), j JSON, KEY ((CAST(j AS UNSIGNED ARRAY))), CHECK (at >= '2024-10-26 02:00') */)`,
      };
      const names = Object.keys(tables).map((it) => `\`${it.replaceAll('`', '``')}\``);
      const each = (statement: (name: string) => string) => source.sql(...names.map(statement));
      await source.sql(...Object.values(tables).map((it, at) => `CREATE TABLE ${names[at]} ${it}`));
      const assertCopied = () =>
        assertSameAnswers(
          ...names.flatMap((name) => [
            `SELECT id, UNIX_TIMESTAMP(at) FROM ${name} USE INDEX () ORDER BY id`,
            `SELECT day, COUNT(*) FROM ${name} FORCE INDEX (day) GROUP BY day`,
          ]),
          ...(is57
            ? []
            : [`SELECT id FROM ${names[4]} FORCE INDEX (hour) WHERE HOUR(at) = 2 ORDER BY id`]),
        );
      await each((name) => `INSERT INTO ${name} (id, at) SELECT * FROM instant`);
      assert.deepEqual(await check(), []);
      await copy();
      await assertCopied();
      // The rows 67 to 71 have another date in UTC, and 72 to 77 are in the repeated hour.
      await each((name) => `DELETE FROM ${name} WHERE id IN (67, 72, 76)`);
      await each((name) => `UPDATE ${name} SET id = id + 1000 WHERE id IN (68, 74, 75)`);
      await migrate();
      await assertCopied();
      await each((name) => `DELETE FROM ${name} WHERE id IN (69, 73)`);
      await each((name) => `INSERT INTO ${name} (id, at) VALUES (2000, '2024-10-28 00:10')`);
      await assertVerified();
      await assertCopied();
    });

    it('are computed again if a resumed copy finds another time zone', async () => {
      await source.sql(TICKET, TICKETS);
      await target.sql("SET GLOBAL time_zone = '+00:00'");
      await copy();
      await target.sql('SET GLOBAL time_zone = SYSTEM');
      await migrate();
      await assertVerified();
    });

    it('fail no fingerprint if only their writer could compute them', async () => {
      await target.sql(
        "SET sql_mode = 'NO_UNSIGNED_SUBTRACTION'",
        'CREATE DATABASE odd',
        'CREATE TABLE odd.stock (id INT UNSIGNED PRIMARY KEY, KEY ((id - 5)))',
        'INSERT INTO odd.stock VALUES (1)',
        'FLUSH LOCAL TABLES',
      );
      assert.ok((await fingerprint()).size > 0);
    });

    it('are copied with the values that a lenient SQL mode has given them', async () => {
      await source.sql(
        "SET sql_mode = ''",
        `CREATE TABLE odd (id INT PRIMARY KEY, s VARCHAR(20), d DATE, short CHAR(2) AS (s) STORED,
          n TINYINT AS (s), ratio INT AS (1 / id) STORED, day DATE AS (CAST(s AS DATE)) STORED, KEY (n), KEY (ratio))`,
        "INSERT INTO odd (id, s, d) VALUES (0, 'abcdef', 0), (1, '2024-02-30', '2024-00-01'), (2, '999', NULL)",
        "SET sql_mode = 'ALLOW_INVALID_DATES'",
        "INSERT INTO odd (id, s, d) VALUES (3, '1', '2023-02-29')",
        'CREATE TABLE alone (id INT PRIMARY KEY, ratio INT AS (1 / id) STORED NOT NULL)',
        'INSERT INTO alone (id) VALUES (0), (1)',
        'DELETE FROM alone WHERE id = 1',
      );
      assert.deepEqual(await check(), []);
      await migrate();
      await source.sql("SET sql_mode = ''", "INSERT INTO odd (id, s) VALUES (4, 'too long')");
      await assertVerified();
      await assertSameAnswers(
        'SELECT * FROM odd',
        'SELECT * FROM alone',
        'SELECT n FROM odd FORCE INDEX (n)',
      );
    });

    it("follow the source's SQL mode, which the readers do not take from its clients", async () => {
      const mode = 'NO_UNSIGNED_SUBTRACTION,NO_ZERO_DATE,NO_ZERO_IN_DATE';
      for (const server of [source, target])
        await server.sql(`SET GLOBAL sql_mode = '${mode}'`, 'SET sql_mode = DEFAULT');
      await source.sql(
        `CREATE TABLE stock (id INT UNSIGNED PRIMARY KEY, s CHAR(10), lack INT AS (id - 5) STORED,
          day DATE AS (CAST(s AS DATE)) STORED)`,
        "INSERT INTO stock (id, s) VALUES (1, '0000-00-00')",
        // MySQL 5.7 computes another value for this row than later series do.
        is57 ? 'DO 0' : "INSERT INTO stock (id, s) VALUES (2, '2024-00-01')",
        'FLUSH LOCAL TABLES',
      );
      assert.deepEqual(await check(), [
        'ExpressionSettingsDiffer: shop.stock (NO_UNSIGNED_SUBTRACTION)',
      ]);
      assert.deepEqual(await check({ config: { sql_mode: mode } }), []);
      await migrate();
      await source.sql('INSERT INTO stock (id) VALUES (3)');
      await assertVerified();
    });

    it('are named by the check if the cluster would compute them with other settings', async () => {
      await source.sql(
        TICKET,
        'CREATE TABLE share (id INT PRIMARY KEY, part DOUBLE AS (id / 3) STORED)',
        'CREATE TABLE soft (id INT PRIMARY KEY, gone TIMESTAMP NULL, live INT AS (IF(gone IS NULL, 1, NULL)), UNIQUE (live))',
      );
      const config = { default_time_zone: '+00:00', div_precision_increment: '6' };
      assert.deepEqual(await check({ config }), [
        'ExpressionSettingsDiffer: shop.share (div_precision_increment); shop.ticket (time_zone)',
      ]);
      // The source logs its zone as SYSTEM, which the applier would take for UTC.
      assert.deepEqual(
        await check({ config: { default_time_zone: ZONE }, systemTimeZone: 'UTC' }),
        ['ExpressionZoneUnnamed: shop.ticket'],
      );
    });

    it('are named if sessions have computed them in several time zones', async () => {
      await source.sql(
        TICKET,
        TICKETS,
        'CREATE TABLE kept (id INT PRIMARY KEY, at TIMESTAMP NULL, h INT AS (HOUR(at)) STORED)',
      );
      await elsewhere(
        source,
        "INSERT INTO ticket (id, at) VALUES (3, '2024-03-01 20:00')",
        "INSERT INTO kept (id, at) VALUES (1, '2024-03-01')",
      );
      assert.deepEqual(await check(), [
        'ExpressionValuesDiffer: shop.kept (column h); shop.ticket (index day)',
      ]);
      await source.sql('ALTER TABLE kept MODIFY h INT');
      await migrate();
      const { verdict, skipped } = await compare();
      assert.deepEqual([verdict, skipped.map(({ name }) => name)], ['incomplete', ['shop.ticket']]);
      assert.match(skipped[0].cause, /index day/);
      await source.sql('ALTER TABLE ticket FORCE, ALGORITHM=COPY');
      assert.deepEqual(await check(), []);
      await assertVerified();
    });

    it('are named if the cluster would reject a row, or an index cannot be read', {
      skip: is57 && 'optional: MySQL 5.7 lacks them',
    }, async () => {
      await source.sql(
        'CREATE TABLE early (at TIMESTAMP, CONSTRAINT morning CHECK (HOUR(at) < 12))',
        'CREATE TABLE hours (at TIMESTAMP, KEY many ((CAST(JSON_ARRAY(HOUR(at)) AS UNSIGNED ARRAY))))',
        'INSERT INTO hours VALUES (NOW())',
        'CREATE TABLE late (s TEXT)',
        "INSERT INTO late VALUES ('{')",
        "ALTER TABLE late ADD a INT AS (s->'$.a')",
      );
      await elsewhere(source, "INSERT INTO early VALUES ('2024-03-01 09:00')");
      assert.deepEqual(await check(), [
        'ExpressionValuesDiffer: shop.early (constraint morning)',
        'ExpressionFails: shop.late (MySQL error 3141)',
        'IndexUnreadable: shop.hours (index many)',
      ]);
    });

    it('are no obstacle if no query can use their part of a key', {
      skip: is57 && 'optional: MySQL 5.7 lacks them',
    }, async () => {
      await source.sql(
        `CREATE TABLE soft (id INT PRIMARY KEY, email VARCHAR(50), deleted_at TIMESTAMP NULL,
          UNIQUE (email, (IFNULL(deleted_at, '1970-01-02 00:00:00'))))`,
        "INSERT INTO soft VALUES (1, 'a', NULL), (2, 'a', NOW()), (3, 'b', NULL)",
      );
      assert.deepEqual(await check(), []);
      await migrate();
      await assertVerified();
    });

    it('are compared by their rows if the lookups take too long', {
      skip: is57 && 'optional: MySQL 5.7 lacks them',
    }, async () => {
      await source.sql(
        'CREATE TABLE big (id INT, s TEXT, KEY ((CRC32(REPEAT(s, 20000)))))',
        'INSERT INTO big WITH RECURSIVE n AS (SELECT 1 i UNION ALL SELECT i + 1 FROM n WHERE i < 900) SELECT i, REPEAT(i, 30) FROM n',
      );
      await migrate();
      const { verdict, skipped } = await compare({ maxStatementMs: 300 });
      assert.deepEqual([verdict, skipped], ['equal', []]);
    });

    it('are copied with a function that was created in a ucs2 connection', async () => {
      await source.sql(
        'SET collation_connection = ucs2_general_ci',
        'CREATE FUNCTION f() RETURNS INT DETERMINISTIC RETURN 1',
        'SET NAMES utf8mb4',
      );
      await migrate();
      await assertSameAnswers('SELECT f()');
    });

    const KEYS = [
      'KEY i (day)',
      'UNIQUE i (day, id)',
      ...(is57
        ? []
        : [
            'KEY i ((DATE(at)))',
            'KEY i (day) INVISIBLE',
            "KEY i (id, (DATE_FORMAT(at, '%d')) DESC)",
          ]),
    ];
    for (const key of KEYS)
      it(`differ if the copy has computed ${key} in another time zone`, async () => {
        await source.sql(TICKET.replace('KEY (day)', key), TICKETS);
        await migrate();
        await assertVerified();
        const right = await fingerprint();
        await elsewhere(
          target,
          'SET sql_log_bin = 0',
          'ALTER TABLE shop.ticket FORCE, ALGORITHM=COPY',
        );
        const { differences } = await compare();
        assert.deepEqual(
          differences.map(({ name, detail }) => `${name}: ${detail}`),
          ['shop.ticket: the index i does not match its rows'],
        );
        assert.deepEqual(fingerprintDifferences(await fingerprint(), right), [
          'table shop.ticket (index i)',
        ]);
      });

    it('differ if an index has kept an entry of a deleted row', async () => {
      await source.sql(TICKET, TICKETS);
      await migrate();
      await target.sql(
        'SET sql_log_bin = 0',
        "INSERT INTO shop.ticket (id, at) VALUES (3, '2024-03-01 00:30')",
      );
      await elsewhere(target, 'DELETE FROM shop.ticket WHERE id = 3');
      assert.deepEqual(
        (await compare()).differences.map(({ name }) => name),
        ['shop.ticket'],
      );
    });

    it('raise no alarm for indexes of any type while clients write', async () => {
      await stage();
      const types = {
        FLOAT: 'id / 7',
        'DECIMAL(4,1)': 'id / 7',
        'BIT(4)': 'id % 9',
        "ENUM('a', 'b')": '1 + id % 2',
        'BINARY(5)': 'id',
        YEAR: 'YEAR(at)',
        'TIME(1)': 'at',
        'TIMESTAMP NULL': 'at',
        'CHAR(9) CHARSET latin1': "IF(id % 2, 'É ', 'é')",
        TEXT: 'NULLIF(id % 3, 0)',
      };
      const columns = Object.entries(types).map(
        ([type, sql], at) =>
          `v${at} ${type.replace(' NULL', '')} AS (${sql}) NULL, KEY (v${at}${type === 'TEXT' ? '(2)' : ''})`,
      );
      await source.sql(
        `CREATE TABLE many (id INT PRIMARY KEY, at TIMESTAMP(3) NULL, ${columns}, u INT AS (NULLIF(id % 2, 0) * id), UNIQUE (u))`,
        'INSERT INTO many (id, at) SELECT * FROM instant',
      );
      assert.deepEqual(await check(), []);
      await migrate();
      let isDone = false;
      const writing = (async () => {
        for (let n = 0; !isDone; n += 1)
          await source.sql(`UPDATE many SET at = at + INTERVAL 7 HOUR WHERE id = ${n % 50}`);
      })();
      try {
        for (let round = 0; round < 3; round += 1) await assertVerified();
      } finally {
        isDone = true;
        await writing;
      }
    });
  });
}
