/** An undo accepts the same transactions, whatever the size of their row events. */
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { openUndoServer } from '../../support/backup/undo-server.ts';
import { serverOfSeries } from '../../support/mysql/mysql-series.ts';

/** With 4 bytes for each, these fill more than one event of 1 MiB. */
const ROWS = `WITH RECURSIVE n (i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n WHERE i < 529)
  SELECT a.i * 530 + b.i FROM n a, n b`;

const { installation, skip } = await serverOfSeries('9.7');
describe('undo with row events of 1 MiB and the smallest max_allowed_packet', { skip }, () => {
  let server = null;
  const checksum = () => server.sql.rows('CHECKSUM TABLE t');
  const undone = async (what) => {
    const result = await server.undo(what);
    assert.equal(result.outcome, 'undone', JSON.stringify(result));
    return result;
  };

  before(async () => {
    server = await openUndoServer(installation, [
      'binlog_row_event_max_size=1M',
      'max_allowed_packet=2M',
    ]);
  });
  after(() => server?.close());

  it('reverts a DELETE of narrow rows', async () => {
    await server.run('CREATE TABLE t (id MEDIUMINT PRIMARY KEY)', `INSERT INTO t ${ROWS}`);
    const original = await checksum();
    const { tables } = await undone(await server.run('DELETE FROM t'));
    assert.deepEqual([tables[0].deleted, await checksum()], [530 ** 2, original]);
  });

  it('follows rows without a key through a later large statement', async () => {
    await server.run('DROP TABLE t', 'CREATE TABLE t (n MEDIUMINT)', `INSERT INTO t ${ROWS}`);
    const accident = await server.run('DELETE FROM t WHERE n < 10');
    await server.run('SET binlog_transaction_compression = 1', 'DELETE FROM t');
    await undone(accident);
    assert.equal(String(await server.sql.rows('SELECT COUNT(*), SUM(n) FROM t')), '10,45');
  });

  it('still refuses a single row that a statement cannot hold', async () => {
    await server.run('DROP TABLE t', 'CREATE TABLE t (id INT PRIMARY KEY, v LONGBLOB)');
    const result = await server.undo(await server.run("INSERT t VALUES (1, REPEAT('x', 1500000))"));
    assert.match(result.cause, /a row change of more than 1 MiB/);
  });
});
