/** A channel with GTID_ONLY stores no relay log position, and refuses statements. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { countGtids, subtractGtids } from '@radondb/api';
import { isPermanent } from '../../../agent/src/ha/core/repair.ts';
import { serverOfSeries } from '../../support/mysql/mysql-series.ts';
import { eventually, openMysqldSandbox } from '../../support/mysql/mysqld-sandbox.ts';
import { adminOf, answerOf } from '../../support/mysql/statement.ts';

const GTID_ONLY = 'SELECT GTID_ONLY FROM performance_schema.replication_connection_configuration';
const ROWS = 'SELECT COUNT(*) FROM shop.t';

for (const [series, setting] of [
  ['8.4', 'sync_relay_log=1'],
  ['9.7', 'sync_relay_log=10000'],
]) {
  const { installation, skip } = await serverOfSeries(series);
  test(`a replica of MySQL ${series} with ${setting}`, { skip }, async (t) => {
    const myCnf = [setting, 'max_relay_log_size=16384'];
    const sandbox = await openMysqldSandbox(installation, { myCnf });
    t.after(() => sandbox.close());
    const [primary, replica] = await sandbox.cluster(['a', 'b']);
    const { server } = replica;
    const admin = await adminOf(sandbox, primary);
    await admin.query('CREATE TABLE shop.t (id SERIAL PRIMARY KEY, b BLOB)');
    const insert = () => admin.query("INSERT INTO shop.t (b) VALUES (REPEAT('x', 3000))");
    const follow = () => server.sql.follow(primary.source, { acknowledge: true });
    const ask = async (sql) => {
      const connection = await adminOf(sandbox, replica);
      return Number(await answerOf(connection, sql).finally(() => connection.destroy()));
    };
    const hasRows = (count) =>
      eventually(`${count} rows`, async () => (await ask(ROWS).catch(() => 0)) === count);

    await t.test('applies its relay logs after a crash, without a source (I5)', async () => {
      assert.equal(await ask(GTID_ONLY), 1);
      for (let i = 0; i < 15; i += 1) await insert();
      await hasRows(15);
      await server.sql.stopApplier();
      for (let i = 0; i < 25; i += 1) await insert();
      await server.kill();
      await server.start(t.signal);
      assert.equal(await ask(ROWS), 15);
      await server.sql.startApplier();
      await hasRows(40);
    });

    await t.test('stops its applier at a statement, which it keeps', async () => {
      await follow();
      await admin.query('SET SESSION binlog_format = STATEMENT');
      await insert();
      const error = await eventually(
        'it stops',
        async () => (await server.sql.observe()).applierError,
      );
      assert.ok(isPermanent(error), error);
      const { executed, retrieved } = await server.sql.content();
      assert.equal(countGtids(subtractGtids(retrieved, executed)), 1);
    });
  });
}
