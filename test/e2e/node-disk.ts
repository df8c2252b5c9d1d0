/** A member fills the disk of its node, whose kubelet has the default eviction thresholds. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { spaceOf } from '@radondb/runtime/files';
import { scrape } from '../support/monitoring/exposition.ts';
import { createConnection } from '../support/mysql/mysql2.ts';
import { SteadyWriter } from '../support/workloads/steady-writer.ts';
import { runOnNodes, until } from './production-sample.ts';
import { say } from './progress.ts';

/** The kubelet checks its thresholds every 10 s. */
const KUBELET_MS = 30_000;

await runOnNodes({ nodes: 1, diskSize: '4G', withinMs: 900_000 }, async (shop) => {
  const [{ folder, place }] = shop.nodes.nodes;
  const condition = (status, type) => status.conditions.find((it) => it.type === type);
  const hasPressure = async () =>
    condition((await shop.get('node', place.name)).status, 'DiskPressure').status === 'True';
  await shop.create({ replicas: 1 });
  await shop.condition('Ready');
  const [pod] = await shop.pods();
  const { freeBytes, totalBytes } = await spaceOf(folder);
  const filler = Math.round(freeBytes - 0.25 * totalBytes);
  execFileSync('fallocate', ['-l', String(filler), join(folder, 'filler')]);

  const login = await shop.login('shop-primary');
  await shop.sql(login, 'CREATE TABLE IF NOT EXISTS steady (n INT PRIMARY KEY, b MEDIUMBLOB)');
  const writer = new SteadyWriter({
    connect: () => createConnection(login),
    write: (session, n) => session.query(`INSERT INTO steady VALUES (${n}, REPEAT('x', 500000))`),
    pauseMs: 100,
    retryMs: 500,
  });
  for (const reason of ['DiskNearlyFull', 'DiskFull']) {
    const { message } = await until(reason, async () => {
      const found = condition(await shop.status(), 'DiskSpace');
      return found?.reason === reason && found;
    });
    say(message);
  }
  await sleep(KUBELET_MS);
  assert.match([...writer.errors].join(), /read-only option/);
  assert.deepEqual([await hasPressure(), await shop.pods()], [false, [pod]]);
  writer.assertStored(await shop.sql(login, 'SELECT n FROM steady'));
  const metrics = await scrape(`http://${pod.ip}:9104/metrics`);
  assert.equal(metrics.get('radondb_volume_on_node_disk'), 1);
  assert.ok(
    metrics.get('radondb_binlog_purged_files_total{needed="false"}') > 0,
    'nothing was purged',
  );
  say(
    `reads continue with ${((100 * (await spaceOf(folder)).freeBytes) / totalBytes).toFixed(1)}% free`,
  );

  await shop.patch({ storage: { nodeReservePercent: 0 } });
  await writer.writes(5);
  await until('without the reserve, the node is under pressure', hasPressure);
  await until('and the member is evicted', async () => (await shop.pods())[0]?.uid !== pod.uid);
});
