import assert from 'node:assert/strict';
import { it } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { renderMetrics } from '../src/standalone/metrics.ts';

async function secondsOf(kind: 'busy' | 'cpu'): Promise<number> {
  const cluster = { hasPrimary: false, connected: [] };
  const page = await renderMetrics({ proxies: {}, disconnections: { totals: [] }, cluster });
  return Number(new RegExp(`^radondb_proxy_${kind}_seconds_total (.+)$`, 'm').exec(page)?.[1]);
}

it('counts a stalled event loop as busy, although it uses no CPU', async () => {
  await nextTurn();
  const before = await secondsOf('busy');
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50);
  const added = (await secondsOf('busy')) - before;
  assert.ok(added >= 0.04 && added <= process.uptime(), `${added} s`);
});

it('reports CPU time in seconds', async () => {
  const before = process.cpuUsage();
  const seconds = await secondsOf('cpu');
  const after = process.cpuUsage();
  assert.ok(seconds >= (before.user + before.system) / 1e6);
  assert.ok(seconds <= (after.user + after.system) / 1e6);
});
