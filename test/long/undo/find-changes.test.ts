/** The changes of a table are found in the archive of a real server. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { restorePointOf } from '@radondb/api';
import * as fc from 'fast-check';
import { searchInPages } from '../../../cli/src/find/pages.ts';
import { inherit } from '../../../lib/backup/src/archiver/lineage.ts';
import { findStatements } from '../../../lib/backup/src/restore/find.ts';
import { readTimeline } from '../../../lib/backup/src/restore/source.ts';
import { openBackedUpServer } from '../../support/backup/backed-up-server.ts';
import { findRealMysqld } from '../../support/mysql/mysqld-sandbox.ts';
import { TYPES } from '../../support/workloads/column-values.ts';

const found = await findRealMysqld();
const SESSIONS = [
  "binlog_row_image = 'FULL'",
  "binlog_row_image = 'MINIMAL', binlog_row_value_options = 'PARTIAL_JSON'",
  "binlog_row_image = 'NOBLOB', binlog_transaction_compression = ON",
  "binlog_row_image = 'FULL', binlog_row_value_options = 'PARTIAL_JSON', binlog_transaction_compression = ON",
];

describe('backup find --table', { skip: 'reason' in found && found.reason }, () => {
  let source = null;
  const search = async (query) => {
    const timeline = await readTimeline(source.store, source.timeline, restorePointOf({}));
    return await findStatements(source.store, timeline, query, {});
  };
  const queryOf = (name, more = {}) => ({ table: { schema: 'shop', name }, limit: 100, ...more });
  const summary = ({ changes, problems }) => {
    assert.deepEqual(problems, []);
    return changes.map(({ kind, rows = '-' }) => `${kind} ${rows}`).join(', ');
  };

  before(async () => {
    source = await openBackedUpServer(found.installation);
  });
  after(() => source?.sandbox.close());

  it('counts rows with every column type, row image and compression', async () => {
    const others = ['TINYINT', 'SMALLINT', 'MEDIUMINT', 'CHAR(100)', 'VARCHAR(300)', 'TINYBLOB'];
    const types = [...TYPES, ...[...others, 'DECIMAL(7,2)'].map((it) => [it, fc.nat(99)])];
    if (found.installation.version >= '9')
      types.push(['VECTOR(2)', fc.constant("TO_VECTOR('[1,2]')")]);
    const columns = types.map(([type], n) => `c${n} ${type}`);
    const row = fc.tuple(...types.map(([, value]) => fc.option(value, { nil: 'NULL' })));
    const rows = await fc.sample(row, { seed: 1, numRuns: 60 });
    const values = rows.map(
      (it, id) => `(${id}, JSON_OBJECT('a', REPEAT('x', 99), 'z', JSON_ARRAY(1)), ${it})`,
    );
    for (const [n, session] of SESSIONS.entries()) {
      await source.write(
        `SET sql_mode = 'ALLOW_INVALID_DATES', ${session}`,
        `CREATE TABLE shop.t${n} (id INT PRIMARY KEY, j JSON, ${columns}, g INT AS (id + 1),
          KEY ((id * 2)), KEY ((CAST(j->'$.z' AS UNSIGNED ARRAY))))`,
        `INSERT INTO shop.t${n} (id, j, ${types.map((_, c) => `c${c}`)}) VALUES ${values}`,
        `UPDATE shop.t${n} SET j = JSON_REPLACE(j, '$.a', 'y') WHERE id < 41`,
        `DELETE FROM shop.t${n} WHERE id >= 43`,
      );
      await source.archive();
      assert.equal(
        summary(await search(queryOf(`t${n}`))),
        'CREATE -, INSERT 60, UPDATE 41, DELETE 17',
        session,
      );
    }
  });

  it('finds an UPDATE without WHERE in a large compressed transaction', async () => {
    await source.write(
      "SET binlog_transaction_compression = ON, binlog_row_image = 'FULL'",
      'CREATE TABLE shop.orders (id INT PRIMARY KEY, v LONGBLOB)',
      `INSERT INTO shop.orders WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 900)
        SELECT i, IF(i = 5, REPEAT('x', 3000000), RANDOM_BYTES(1000)) FROM n`,
      'FLUSH BINARY LOGS',
    );
    const mistake = await source.write(
      ...['BEGIN', 'DELETE FROM shop.t0', "UPDATE shop.orders SET v = ''"],
      ...['DELETE FROM shop.orders WHERE id = 1', 'DELETE FROM shop.orders WHERE id = 2', 'COMMIT'],
    );
    await source.write('FLUSH BINARY LOGS', 'TRUNCATE shop.orders');
    await source.write('FLUSH BINARY LOGS', 'DROP DATABASE shop');
    await source.archive();
    const all = await search(queryOf('orders'));
    assert.equal(summary(all), 'CREATE -, INSERT 900, UPDATE 900, DELETE 2, TRUNCATE -, DROP -');
    assert.equal(all.changes[2].gtid, String(mistake));
    const large = await search(queryOf('orders', { minRows: 3, limit: 3 }));
    assert.deepEqual([summary(large), large.isLimited], ['UPDATE 900, TRUNCATE -, DROP -', true]);
  });

  it('searches the parent of a timeline only up to the fork point', async () => {
    const parent = await readTimeline(source.store, source.timeline, restorePointOf({}));
    const { changes } = await search(queryOf('orders'));
    const origin = { forkGtids: changes[0].gtid.replace(':', ':1-'), atMs: Date.now() };
    const child = { ...parent, origin, archive: { spans: [], marker: null } };
    const query = queryOf('orders', { sinceUs: 1_000_000 });
    const answer = await findStatements(source.store, inherit(child, parent), query, {});
    assert.equal(summary(answer), 'CREATE -');
  });

  it('gives the same answer in pages', async () => {
    let pages = 1;
    const ask = (query) => search({ ...query, searchMs: 0 });
    const paged = await searchInPages(queryOf('orders'), ask, () => (pages += 1));
    assert.deepEqual(paged, await search(queryOf('orders')));
    assert.ok(pages >= 4, `${pages} pages`);
  });
});
