/** Buffer pool warming against one real server of each series. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Sessions } from '@radondb/mysql/client';
import { keyOf } from '../../../agent/src/features/warming/core/warming.ts';
import { IndexCursor, readSources } from '../../../agent/src/features/warming/index-cursor.ts';
import { readHotTables, readLocalPages } from '../../../agent/src/features/warming/survey.ts';
import { Warmer } from '../../../agent/src/features/warming/warmer.ts';
import { startBareServer } from '../../support/mysql/bare-server.ts';
import { serverOfSeries } from '../../support/mysql/mysql-series.ts';

const ROWS = 6_000;
const ODD = '`Odd ``é#p#/.x`';
const numbers = (count) =>
  `WITH RECURSIVE s(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < ${count})`;
const SCHEMA = [
  'CREATE DATABASE `a/b-c`',
  'USE `a/b-c`',
  'SET cte_max_recursion_depth = 1000000, sql_mode = ""',
  `CREATE TABLE ${ODD} (s VARCHAR(40) COLLATE utf8mb4_0900_ai_ci, \`i\`\`d\` INT, e ENUM('z', 'a', 'it''s'),
    b BIT(8), n INT, f FLOAT, d DATETIME(3), ts TIMESTAMP NULL, bin VARBINARY(16), l VARCHAR(9) CHARSET latin1,
    dec1 DECIMAL(30, 10), j JSON, tx TEXT, g POINT NOT NULL SRID 0, st SET('x', 'y'),
    PRIMARY KEY (s, \`i\`\`d\` DESC), KEY enum_key (e, n), KEY enum_desc (e DESC), KEY bits (b), KEY mixed (n DESC, l),
    KEY hidden (f) INVISIBLE, KEY times (d, ts), UNIQUE KEY bytes (bin), KEY decimals (dec1),
    KEY prefix (tx(5)), KEY functional ((n + 1)), KEY sets (st),
    KEY multi ((CAST(j AS UNSIGNED ARRAY))), FULLTEXT KEY words (tx), SPATIAL KEY places (g))`,
  `INSERT INTO ${ODD} ${numbers(ROWS)} SELECT CONCAT(ELT(1 + i % 3, 'Secret', 'sécret', 'secret'), i % 500), i,
    IF(i % 9 = 0, NULL, 1 + i % 3), i % 200, IF(i % 7 = 0, NULL, i % 100), i / 7,
    IF(i % 5 = 0, 0, '2020-01-01' + INTERVAL i % 50 DAY), FROM_UNIXTIME(1e9 + i),
    IF(i % 4 = 0, NULL, UNHEX(LEFT(SHA2(i, 256), 32))), IF(i % 11 = 0, NULL, CONCAT('é', i % 13)),
    1e19 + i, JSON_ARRAY(i), SHA2(i, 256), POINT(i, i), i % 4 FROM s`,
  'CREATE TABLE keyless (a INT, pad CHAR(200), KEY (a))',
  `INSERT INTO keyless ${numbers(ROWS)} SELECT i % 10, 'x' FROM s`,
  `CREATE TABLE parts (a INT PRIMARY KEY, pad CHAR(200)) PARTITION BY RANGE (a) SUBPARTITION BY HASH (a)
    SUBPARTITIONS 2 (PARTITION \`P-0\` VALUES LESS THAN (3001), PARTITION p1 VALUES LESS THAN MAXVALUE)`,
  `INSERT INTO parts ${numbers(ROWS)} SELECT i, 'x' FROM s`,
  'CREATE TABLE blobs (a INT PRIMARY KEY, pad CHAR(200), body LONGBLOB)',
  `INSERT INTO blobs ${numbers(ROWS)} SELECT i, 'x', REPEAT('b', IF(i % 400, 0, 20000)) FROM s`,
  `ANALYZE TABLE ${ODD}, keyless, parts, blobs`,
];

for (const series of ['8.4', '9.7'] as const) {
  const { installation, skip } = await serverOfSeries(series);

  describe(`warming on MySQL ${series}`, { skip }, () => {
    let server: Awaited<ReturnType<typeof startBareServer>>;
    let sessions: Sessions;
    /** What the pool held when each table had just been loaded. */
    let hot = [];
    const use = (work) => sessions.use({ what: 'test', deadlineMs: 300_000 }, work);
    const named = (name) => hot.find((it) => it.name === name);
    const fill = async (name, pages) => {
      await server.sql(
        `CREATE TABLE ${name} (a INT PRIMARY KEY, pad VARCHAR(7000))`,
        `INSERT INTO ${name} ${numbers(2 * pages)} SELECT i, REPEAT('x', 7000) FROM s`,
        `ANALYZE TABLE ${name}`,
      );
      return { schema: 'a/b-c', name, cachedPages: pages, indexes: ['PRIMARY'], pages };
    };
    /** Reads a table twice, so that it displaces even pages that were in regular use. */
    const readOften = async (name) => {
      await server.sql('SET GLOBAL innodb_old_blocks_time = 0');
      for (const _ of [1, 2]) await server.sql(`SELECT SUM(a) FROM ${name}`);
      await server.sql('SET GLOBAL innodb_old_blocks_time = 100');
    };
    const warm = (tables, { withReaders = false } = {}) =>
      use(async (session) => {
        const skipped = [];
        const clock = { monotonicMs: () => performance.now() };
        const warmer = new Warmer(session, { clock, log: { debug: (it) => skipped.push(it) } });
        if (withReaders) await warmer.lookForReaders();
        await warmer.plan(tables);
        let pages = 0;
        for (; warmer.hasWork; await sleep(10)) {
          pages += await warmer.step();
          if (!warmer.hasWork) await warmer.plan(tables);
        }
        assert.deepEqual(skipped, []);
        return { pages, ...warmer.report(), local: await readLocalPages(session) };
      });

    before(async () => {
      server = await startBareServer(installation, [
        '--innodb-lru-scan-depth=100',
        '--innodb-flush-log-at-trx-commit=0',
        '--innodb-doublewrite=OFF',
        '--log-output=TABLE',
      ]);
      await server.sql('SET sql_log_bin = 0', ...SCHEMA);
      const { host, port, user, password } = server.root;
      sessions = new Sessions({ host, port, user, password });
      await server.sql('FLUSH TABLES parts FOR EXPORT', 'UNLOCK TABLES');
      hot = await use(readHotTables);
    });
    after(async () => {
      sessions?.close();
      await server?.close();
    });

    it('lists cached tables and partitions by name', () => {
      assert.deepEqual(hot.map(keyOf).sort(), [
        'a/b-c/Odd `é#p#/.x',
        'a/b-c/blobs',
        'a/b-c/keyless',
        'a/b-c/parts#p#p-0#sp#p-0sp0',
        'a/b-c/parts#p#p-0#sp#p-0sp1',
        'a/b-c/parts#p#p1#sp#p1sp0',
        'a/b-c/parts#p#p1#sp#p1sp1',
      ]);
    });

    it('visits every row of every B-tree index, and resumes by key where it can', async () => {
      const STEP = 250;
      const restarts = [];
      const seen = await use(async (session) => {
        const examined = async () => {
          const rows = await session.rows("SHOW SESSION STATUS LIKE 'Handler_read%next'");
          return rows.reduce((sum, row) => sum + Number(row.Value), 0);
        };
        const names = [];
        for (const table of [named('Odd `é#p#/.x'), named('keyless')]) {
          for (const source of await readSources(session, table)) {
            const name = /INDEX \(`?(.*?)`?\)$/.exec(source.from)[1];
            const [cursor, start] = [new IndexCursor(source, 'test'), await examined()];
            let steps = 1;
            while (steps < 100 && (await cursor.advance(session, STEP))) steps += 1;
            // Rows with the same key as a position are read again.
            assert.ok(steps >= ROWS / STEP && steps < (2 * ROWS) / STEP, `${name}: ${steps} steps`);
            if ((await examined()) - start > 2 * ROWS) restarts.push(name);
            names.push(name);
          }
        }
        return names;
      });
      assert.equal(
        seen.sort().join(' '),
        ' PRIMARY a bits bytes decimals enum_desc enum_key functional hidden mixed prefix sets times',
      );
      // The equal keys of `a` have no primary key to tell them apart.
      assert.deepEqual(restarts.sort(), ['', 'a', 'functional', 'prefix', 'sets']);
    });

    it('fills a pool that is full of other data, without BLOBs and without logging', async () => {
      const large = await fill('large', 2_400);
      await fill('other', 4_500);
      await readOften('other');
      const logs = 'slow_query_log = ON, general_log = ON, log_queries_not_using_indexes = ON';
      await server.sql(`SET GLOBAL ${logs.replaceAll(', ', ', GLOBAL ')}`);
      const { pages, percent, warmingForMs, local } = await warm([...hot, large]);
      await server.sql('SET GLOBAL slow_query_log = OFF, GLOBAL general_log = OFF');
      assert.ok(percent >= 90, `${percent}% warm`);
      assert.equal(warmingForMs, undefined);
      for (const table of [...hot, large].filter((it) => !it.isPartition))
        assert.ok(local.get(keyOf(table)) >= 0.8 * table.cachedPages, keyOf(table));
      const wanted = [...hot, large].reduce((sum, it) => sum + it.cachedPages, 0);
      assert.ok(pages < wanted + 500, `${pages} pages read for ${wanted}`);
      const [[partitionPages]] = await server.sql(
        "SELECT COUNT(*) FROM information_schema.INNODB_BUFFER_PAGE WHERE TABLE_NAME LIKE '%`parts`%'",
      );
      assert.ok(Number(partitionPages) >= 80, `${partitionPages} pages of partitions`);
      const [[blobPages]] = await server.sql(
        `SELECT COUNT(*) FROM information_schema.INNODB_BUFFER_PAGE JOIN information_schema.INNODB_TABLESPACES_BRIEF
          USING (SPACE) WHERE NAME = 'a/b-c/blobs' AND PAGE_TYPE LIKE 'LOB%'`,
      );
      assert.equal(Number(blobPages), 0);
      for (const log of ['slow_log', 'general_log']) {
        const logged = await server.sql(`SELECT * FROM mysql.${log} WHERE user_host LIKE 'root%'`);
        const scans = logged.filter((row) => row.some((it) => String(it).includes('OFFSET')));
        assert.deepEqual(scans, []);
      }
    });

    it("evicts nothing for a replica's readers", async () => {
      await readOften('other');
      const large = { ...named('blobs'), name: 'large', cachedPages: 2_400, pages: 2_400 };
      const { pages, percent, warmingForMs } = await warm([large], { withReaders: true });
      assert.deepEqual({ pages, warmingForMs }, { pages: 0, warmingForMs: undefined });
      assert.ok(percent < 50);
    });

    it('fills the pool with part of a larger table, and then rests', async () => {
      await readOften('large');
      const other = { ...named('blobs'), name: 'other', cachedPages: 4_000, pages: 4_500 };
      const { pages, percent, warmingForMs } = await warm([other]);
      assert.ok(pages > 1_000 && pages < other.pages, `${pages} pages read`);
      assert.ok(percent >= 75, `${percent}% warm`);
      assert.equal(warmingForMs, undefined);
    });

    it('tries again later if a table has been renamed', async () => {
      const { pages, percent, warmingForMs } = await warm([
        { ...named('blobs'), name: 'gone', cachedPages: 99 },
      ]);
      assert.equal(percent, 0);
      assert.notEqual(warmingForMs, undefined);
      assert.ok(pages < 10);
    });
  });
}
