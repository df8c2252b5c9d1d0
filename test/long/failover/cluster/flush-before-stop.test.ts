import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  withoutBothSeries as skip,
  startOnOldSeries,
} from '../../../support/cluster/upgraded-demo.ts';

/** Pages stay dirty, and a flush of them takes minutes. */
const config = {
  innodb_buffer_pool_size: '1G',
  innodb_redo_log_capacity: '2G',
  innodb_adaptive_flushing: 'OFF',
  innodb_idle_flush_pct: '0',
  innodb_io_capacity: '100',
  innodb_max_dirty_pages_pct_lwm: '80',
};
const LIMITS =
  'SELECT @@innodb_max_dirty_pages_pct AS high, @@innodb_max_dirty_pages_pct_lwm AS low';

test('a canceled hibernation undoes its flush, and the next one gets more time', {
  skip,
}, async (t) => {
  const { demo, patch, query, until } = await startOnOldSeries(
    t,
    {},
    { replicas: 1, mysql: { config } },
  );
  const { dataDir } = (await demo.member('demo-0')).local;
  await query('CREATE TABLE big (id SERIAL PRIMARY KEY, pad VARBINARY(7000))');
  for (let round = 0; round < 40; round += 1)
    await query(`INSERT INTO big (pad) WITH RECURSIVE s (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < 1000)
      SELECT REPEAT('x', 7000) FROM s`);
  const limits = async () =>
    Object.values((await query(LIMITS))[0])
      .map(Number)
      .join();
  await patch({ replicas: 0 });
  await demo.eventually('the flush', async () => (await limits()) === '0,0');
  await patch({ replicas: 1 });
  await demo.eventually('the former limits', async () => (await limits()) === '90,80', 120_000);
  await patch({ replicas: 0 });
  await until('hibernation', (it) => it.conditions.some(({ reason }) => reason === 'Hibernated'));
  const log = await readFile(join(dataDir, 'logs/agent.log'), 'utf8');
  assert.match(log, /"outcome":"canceled".*"how":"clean"/s);
  assert.ok(Number(/"seconds":(\d+),"msg":"read the pod/.exec(log)[1]) > 120);
});
