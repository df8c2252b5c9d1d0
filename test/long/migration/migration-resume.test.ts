/** A copy that is interrupted or overtaken by DDL keeps its work, and ends exactly at one GTID set. */
import assert from 'node:assert/strict';
import { after, before, beforeEach, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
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
import { TYPES } from '../../support/workloads/column-values.ts';

const seed = Number(process.env['SEED'] ?? 38);
const newest = await serverOfSeries('9.7');
/** All before the first hook: `after` would otherwise run early if the first suite is left out. */
const sources = {
  '5.7': await serverOfSeries('5.7'),
  '8.4': await serverOfSeries('8.4'),
  '9.7': newest,
};
const ROWS = 2_000;
const BYTES = ROWS * 1_000;
const SLOWLY = { maxBytesPerSecond: 400_000, rangeBytes: 20_000 };
const list = (count, row) => Array.from({ length: count }, (_, at) => `(${row(at)})`).join();
const big = (name, more = '') => [
  `CREATE TABLE ${name} (id INT AUTO_INCREMENT PRIMARY KEY, u INT UNIQUE, n INT, pad TEXT ${more})`,
  `INSERT INTO ${name} VALUES ${list(ROWS, (at) => `${at + 1}, ${at + 1}, ${at + 1}, REPEAT('x', 1000)`)}`,
  `ANALYZE TABLE ${name}`,
];
const small = (name, first = 1) => [
  `CREATE TABLE ${name} (id INT PRIMARY KEY, n INT)`,
  `INSERT INTO ${name} VALUES ${list(5, (at) => `${first + at}, 0`)}`,
];

let target: BareServer;
before(async () => {
  const lazy = '--innodb-flush-log-at-trx-commit=0';
  if (!newest.skip) target = await startBareServer(newest.installation, [...LIKE_A_MEMBER, lazy]);
});
after(() => target?.close());

for (const [series, { installation, skip }] of Object.entries(sources)) {
  describe(`a long copy from MySQL ${series}`, { skip: skip || newest.skip }, () => {
    let source: BareServer;
    let logins: Parameters<typeof copySource>[0];
    let notes: string[];
    const copy = (options = {}) =>
      copySource(logins, { signal: NEVER, onNote: (note) => notes.push(note), ...options });
    /** Ends a copy when it has this many rows. Returns the rows that it began with. */
    const interrupt = async (rows: number, by?: BareServer) => {
      const end = new AbortController();
      let first: number | undefined;
      let killed: Promise<unknown> | undefined;
      const onProgress = (progress) => {
        first ??= progress.rows;
        if (progress.phase !== 'rows' || progress.rows < rows) return;
        if (by === undefined) end.abort();
        killed ??= by?.kill();
      };
      const expected = by === undefined ? { name: 'AbortError' } : { code: 'COPY_FAILED' };
      await assert.rejects(copy({ ...SLOWLY, signal: end.signal, onProgress }), expected);
      await killed;
      await by?.restart();
      return first;
    };
    const assertEqual = async () => {
      const { verdict, differences } = await compareServers(logins, { signal: NEVER });
      assert.deepEqual([verdict, differences], ['equal', []]);
    };
    /** For a source at rest. Nothing replicates, so nothing can cover up a wrong row. */
    const finish = async (options = {}) => {
      const result = await copy({ rangeBytes: 20_000, ...options });
      assert.equal(result.gtids, await source.gtids());
      await target.sql(`SET GLOBAL gtid_purged = '${result.gtids}'`);
      await assertEqual();
      return result;
    };
    const noted = (what: string) =>
      notes.flatMap((it) => new RegExp(`^shop\\.(\\S+) ${what}`).exec(it)?.[1] ?? []).sort();
    const repeating = (t, step) => {
      let isRunning = true;
      const done = (async () => {
        let session = await source.connect();
        for (let turn = 1; isRunning; turn += 1)
          await step((sql) => session.query(sql), turn).catch(async (error) => {
            if (error.errno === 1213) return;
            if (!error.fatal) throw error;
            await sleep(100);
            session = await source.connect().catch(() => session);
          });
      })();
      const stop = () => {
        isRunning = false;
        return done;
      };
      t.after(stop);
      return stop;
    };

    before(async () => {
      source = await startBareServer(installation, ['--max-allowed-packet=64M']);
      logins = { source: await source.migrationAccount(), target: target.root };
    });
    beforeEach(async () => {
      notes = [];
      await target.forgetTransactions();
      await source.sql('DROP DATABASE IF EXISTS shop', 'CREATE DATABASE shop', 'USE shop');
    });
    after(() => source?.close());

    it('continues inside a table after a crash of either side, under a writer', async (t) => {
      await source.sql(
        ...big('big'),
        'CREATE TABLE audit (id SERIAL PRIMARY KEY, was INT)',
        'CREATE TRIGGER audited AFTER UPDATE ON big FOR EACH ROW INSERT INTO audit (was) VALUES (OLD.id)',
      );
      const stop = repeating(t, async (sql, turn) => {
        const id = 1 + ((turn * 7919) % ROWS);
        await sql(`UPDATE shop.big SET n = n + 1 WHERE id = ${id}`);
        // Between the part that is copied and the part that is not, in both directions.
        await sql(`DELETE FROM shop.big WHERE id = ${ROWS + 1 - id}`);
        await sql(`UPDATE shop.big SET id = ${ROWS + 1 - id} WHERE id = ${id}`);
        await sql(`INSERT IGNORE INTO shop.big VALUES (${id}, ${-turn}, 0, REPEAT('y', 1000))`);
        await sleep(40);
      });
      const began = [
        await interrupt(500),
        await interrupt(1_000, source),
        await interrupt(1_500, target),
      ];
      const { gtids, bytes } = await copy();
      await target.follow(logins.source, gtids);
      await stop();
      await assertEqual();
      assert.deepEqual(notes, []);
      assert.ok(began[1] > 250 && began[2] > began[1], `the attempts began with ${began} rows`);
      assert.ok(bytes < BYTES * 0.8, `the last attempt loaded ${bytes} bytes`);
    });

    it('copies only the rows that have changed, also if they swap a unique value', async () => {
      await source.sql(...big('big'), ...small('done'));
      await interrupt(1_000);
      await source.sql(
        'DELETE FROM big WHERE id IN (1, 1999)',
        'UPDATE big SET id = 1 WHERE id = 2000',
        'UPDATE big SET id = 1999 WHERE id = 2',
        'UPDATE big SET u = NULL WHERE id IN (3, 1998)',
        'UPDATE big SET u = 3 WHERE id = 1998',
        'UPDATE done SET n = 1',
        'INSERT INTO big (id) VALUES (5000)',
        'DELETE FROM big WHERE id = 5000',
      );
      const { bytes, rows } = await finish();
      assert.deepEqual([notes, rows], [[], ROWS - 2 + 5]);
      assert.ok(bytes < BYTES * 0.7, `${bytes} bytes`);
      assert.match((await target.sql('SHOW CREATE TABLE shop.big'))[0][1], /AUTO_INCREMENT=5001/);
    });

    for (const image of ['FULL', 'MINIMAL'])
      it(`finds changed keys of every type in ${image} row images (seed ${seed})`, async (t) => {
        const keys = [
          ...TYPES.filter(([type]) => !/BLOB|TEXT|JSON|POINT|GEOM/.test(type)),
          ['TINYINT', fc.integer({ min: -128, max: 127 })],
          ['MEDIUMINT', fc.integer({ min: -8e6, max: 8e6 })],
          ['BIGINT', fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n)],
          ['VARBINARY(300)', fc.constantFrom("''", "X'00'", "X'0000'", "'a '")],
          ['DATETIME', fc.constantFrom("'9999-12-31 23:59:59'", "'2024-02-29 12:34:56'")],
          ['DATETIME(1)', fc.constantFrom("'2024-02-29 00:00:00.5'")],
        ];
        await source.sql("SET sql_mode = 'ALLOW_INVALID_DATES', time_zone = '+05:00'");
        await source.sql(`SET binlog_row_image = ${image}`);
        t.after(() => source.sql('SET sql_mode = DEFAULT, binlog_row_image = FULL'));
        for (const [at, [type, value]] of keys.entries()) {
          const values = await fc.sample(value, { seed, numRuns: 30 });
          await source.sql(
            `CREATE TABLE key${at} (n INT, t TEXT, k ${type.replace(' NULL', " DEFAULT '2001-01-01'")}, id INT, PRIMARY KEY (k, id))`,
            `INSERT INTO key${at} (t, k, id) VALUES ${list(30, (id) => `'t', ${values[id]}, ${id}`)}`,
          );
        }
        await copy();
        for (const [at, [, value]] of keys.entries())
          await source.sql(
            `UPDATE key${at} SET n = 1 WHERE id % 3 = 0`,
            `DELETE FROM key${at} WHERE id % 3 = 1`,
            `UPDATE key${at} SET id = id + 100 WHERE id % 3 = 2`,
            `INSERT INTO key${at} (k, id) VALUES (${await fc.sample(value, { seed, numRuns: 1 })}, 999)`,
          );
        await finish();
        const unusable = /^(FLOAT|DOUBLE|DECIMAL|BIT|ENUM|SET|TIME\()/;
        const expected = keys.flatMap(([type], at) => (unusable.test(type) ? [`key${at}`] : []));
        assert.deepEqual(noted('is compared'), expected.sort());
      });

    it('copies only the tables again that DDL has changed between two attempts', async () => {
      const names = ['cache', 'altered', 'dropped', 'renamed', 'live', 'same'];
      await source.sql(
        ...big('big'),
        ...names.flatMap((name) => small(name)),
        ...small('next', 10),
        'CREATE TABLE keyless (n INT)',
        'CREATE VIEW v AS SELECT * FROM dropped',
        'CREATE PROCEDURE p() DO 1',
      );
      await interrupt(1_000);
      await source.sql(
        'TRUNCATE cache',
        'ALTER TABLE altered ADD m INT DEFAULT 3 FIRST',
        'DROP VIEW v',
        'DROP PROCEDURE p',
        'DROP TABLE dropped',
        'RENAME TABLE renamed TO moved, live TO old, next TO live, old TO next',
        'INSERT INTO keyless VALUES (1), (1)',
        ...small('created'),
      );
      const { bytes } = await finish();
      assert.deepEqual(noted('is copied again'), ['altered', 'cache', 'keyless', 'live', 'next']);
      assert.ok(bytes < BYTES * 0.7, `${bytes} bytes`);
    });

    it('finds the rows that a foreign key has changed, which the binlog does not show', async () => {
      const references = (parent, action) =>
        `, FOREIGN KEY (n) REFERENCES ${parent} (id) ${action}`;
      await source.sql(
        ...big('parent').map((it) => it.replaceAll("'x', 1000", "'x', 0")),
        ...big('child', references('parent', 'ON DELETE CASCADE')),
        ...big('grandchild', references('child', 'ON DELETE SET NULL')),
        ...small('country'),
        `CREATE TABLE city (id INT PRIMARY KEY, n INT ${references('country', 'ON UPDATE CASCADE')})`,
        'INSERT INTO city VALUES (1, 1)',
      );
      await copy();
      await source.sql('UPDATE country SET n = 1', 'UPDATE parent SET n = 0 WHERE id = 1');
      await copy();
      assert.deepEqual(notes, []);
      await source.sql('DELETE FROM parent WHERE id = 7', 'UPDATE country SET id = 9 WHERE id = 1');
      const { bytes } = await finish();
      assert.deepEqual(noted('is compared.*foreign key'), ['child', 'city', 'grandchild']);
      assert.ok(bytes < BYTES * 0.1, `${bytes} bytes`);
    });

    it('continues in a renamed schema, and ignores the changes of an excluded one', async (t) => {
      const schemas = { exclude: ['shop'], renameRadondbTo: 'legacy' };
      await source.sql(...small('a'), 'CREATE DATABASE radondb', 'USE radondb');
      t.after(() => source.sql('DROP DATABASE radondb'));
      await source.sql(...small('a'), ...small('cache'));
      await copy({ schemas });
      await source.sql(
        'UPDATE a SET n = 1 WHERE id = 2',
        'TRUNCATE cache',
        'USE shop',
        'TRUNCATE a',
      );
      await copy({ schemas });
      const rows = (server, schema) =>
        server.sql(`SELECT * FROM ${schema}.a UNION ALL SELECT * FROM ${schema}.cache`);
      assert.deepEqual(await rows(target, 'legacy'), await rows(source, 'radondb'));
      assert.deepEqual(await target.sql("SHOW DATABASES LIKE 'shop'"), []);
      assert.deepEqual(new Set(notes.map((it) => it.split(' ')[0])), new Set(['radondb.cache']));
    });

    const CHANGE = 'UPDATE shop.big SET n = 0 WHERE id = 5';
    const purge = async () => {
      await source.sql('FLUSH LOCAL BINARY LOGS');
      const [newestFile] = (await source.sql('SHOW BINARY LOGS')).at(-1);
      await source.sql(`PURGE BINARY LOGS TO '${newestFile}'`);
    };
    const unlogged = () => source.sql('SET sql_log_bin = 0', CHANGE, 'SET sql_log_bin = 1');
    for (const [cause, change] of Object.entries({
      'no longer has the binlog': () => source.sql(CHANGE).then(purge),
      'logged as a statement': () =>
        source.sql('SET binlog_format = STATEMENT', CHANGE, 'SET binlog_format = ROW'),
      'has lost transactions': () =>
        source.sql(source.is57 ? 'RESET MASTER' : 'RESET BINARY LOGS AND GTIDS', CHANGE),
      'has restarted': async () => {
        await unlogged();
        await source.kill();
        await source.restart();
      },
      'another server': async (t) => {
        const other = await startBareServer(installation);
        const first = [source, logins];
        t.after(() => {
          [source, logins] = first;
          return other.close();
        });
        await other.sql(`SET GLOBAL gtid_purged = '${await source.gtids()}'`);
        await other.sql('CREATE DATABASE shop', 'USE shop', ...big('big'));
        source = other;
        logins = { ...logins, source: await other.migrationAccount() };
        await unlogged();
      },
    }))
      it(`compares the copied rows if the binlog cannot be trusted: ${cause}`, async (t) => {
        await source.sql(
          ...big('big'),
          `SET GLOBAL sync_binlog = ${Number(cause !== 'has restarted')}`,
        );
        await interrupt(1_000);
        await change(t);
        const { bytes } = await finish();
        assert.deepEqual(noted(`is compared.*${cause}`), ['big'], String(notes));
        assert.ok(bytes < BYTES * 0.7, `${bytes} bytes`);
      });

    it('finishes although the application truncates a small table all the time', async (t) => {
      await source.sql(...[1, 2, 3, 4].flatMap((at) => big(`big${at}`)), ...small('cache'));
      const stop = repeating(t, async (sql, turn) => {
        await sleep(1_500);
        await sql('TRUNCATE shop.cache');
        await sql(`INSERT INTO shop.cache VALUES (${turn}, 0)`);
      });
      const { gtids, bytes } = await copy({ maxBytesPerSecond: BYTES });
      await stop();
      await target.follow(logins.source, gtids);
      await assertEqual();
      assert.ok(bytes < 4 * BYTES * 1.1, `${bytes} bytes`);
    });

    it('notices that a table was swapped for its twin while it was read', async () => {
      await source.sql('SET timestamp = 1700000000', ...big('`a-é表`'), ...big('twin'));
      await source.sql('SET timestamp = DEFAULT', 'UPDATE twin SET n = -n');
      let swapped: Promise<unknown> | undefined;
      const onProgress = ({ rows }) => {
        if (rows > 0)
          swapped ??= source.sql('RENAME TABLE `a-é表` TO t, twin TO `a-é表`, t TO twin');
      };
      await finish({ maxBytesPerSecond: BYTES, onProgress });
      await swapped;
      assert.deepEqual(noted('needs another snapshot'), ['a-é表', 'twin']);
    });

    it('takes another snapshot if the binlog after the first is purged meanwhile', async () => {
      await source.sql(...big('big'));
      let purged: Promise<unknown> | undefined;
      const onProgress = ({ rows }) => {
        if (rows > 0) purged ??= source.sql(CHANGE).then(purge);
      };
      await finish({ maxBytesPerSecond: BYTES / 2, onProgress });
      await purged;
      assert.match(notes[0], /has purged binlogs that are newer than the snapshot/);
    });

    it('names a table that DDL overtakes in every snapshot, and keeps the others', async () => {
      await source.sql(...big('big'), ...small('calm'));
      let altered: Promise<unknown> | undefined;
      let columns = 0;
      const onProgress = ({ phase }) => {
        if (phase === 'definitions') {
          altered = undefined;
          columns += 1;
        }
        if (phase === 'rows')
          altered ??= source.sql(`ALTER TABLE big ADD c${columns} INT, ALGORITHM = COPY`);
      };
      await assert.rejects(copy({ maxBytesPerSecond: BYTES / 20, onProgress }), {
        code: 'SOURCE_CHANGED',
        message: /5 snapshots in a row: DDL has changed shop.big\./,
      });
      await altered;
      await finish();
      assert.doesNotMatch(String(notes), /calm/);
    });

    it('reads compressed, tagged and very large transactions', {
      skip: series === '5.7' && 'optional: MySQL 5.7 has no compressed or tagged transactions',
    }, async () => {
      await source.sql(
        'CREATE TABLE doc (j JSON, b LONGBLOB, id INT PRIMARY KEY)',
        `INSERT INTO doc VALUES ${list(5, (id) => `'{"a": "${'x'.repeat(99)}", "n": 1}', '', ${id}`)}`,
      );
      const tagged = (sql) =>
        source.sql("SET gtid_next = 'AUTOMATIC:tag'", sql, "SET gtid_next = 'AUTOMATIC'");
      await tagged('DELETE FROM doc WHERE id = 0');
      await purge();
      await copy();
      await tagged('DELETE FROM doc WHERE id = 1');
      await source.sql(
        "UPDATE doc SET b = REPEAT('x', 17e6) WHERE id = 2",
        "SET binlog_transaction_compression = ON, binlog_row_value_options = 'PARTIAL_JSON'",
        "UPDATE doc SET j = JSON_SET(j, '$.n', 2) WHERE id > 1",
        "SET binlog_transaction_compression = OFF, binlog_row_value_options = ''",
      );
      await finish();
      assert.deepEqual(notes, []);
    });
  });
}
