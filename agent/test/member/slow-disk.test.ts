import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pause } from '@radondb/runtime';
import { leaveSlowDisk } from '../../src/ha/member/primary/slow-disk.ts';
import { gtids } from '../core/builders.ts';
import { threeMembers } from './fakes/three-members.ts';

/** Makes the disk of the primary slow, and every switchover fail after `during`. */
async function afterFailedSwitchover(t, during) {
  const { A, B, C, coordinator, pass, primary } = await threeMembers(t);
  const { context } = A;
  const end = new AbortController();
  t.after(() => end.abort());
  void coordinator.run(end.signal);
  const latency = (tookMs, degradedSinceMs) => ({
    samples: [{ tookMs }],
    medianMs: tookMs,
    degradedSinceMs,
  });
  for (const it of [B, C]) it.context.observed.syncLatency = latency(2, null);
  context.observed.syncLatency = latency(2_000, context.clock.monotonicMs());
  context.config.failover = { enabled: true, delayMs: 0, onSlowDisk: true };
  let attempts = 0;
  const switchover = async () => {
    attempts += 1;
    during(context);
    throw new Error('the switchover failed');
  };
  void leaveSlowDisk(context, { switchover }, end.signal);
  await pass(30_000);
  assert.ok(primary(), 'a primary is open');
  const moves = B.context.cluster.state.failovers.filter(({ epoch }) => epoch > 1);
  return { attempts, stays: primary() === A, reasons: moves.map(({ reason }) => reason) };
}

test('a failover follows a switchover that disconnected the clients and failed', async (t) => {
  const result = await afterFailedSwitchover(t, (it) => it.switchoverState.recordAbort());
  assert.deepEqual(result, { attempts: 1, stays: false, reasons: ['SlowDisk'] });
});

test('a refused switchover is repeated without a failover', async (t) => {
  const result = await afterFailedSwitchover(t, () => {});
  assert.deepEqual(result, { attempts: 2, stays: true, reasons: [] });
});

test('the primary stays if its disk recovers during the failed switchover', async (t) => {
  const result = await afterFailedSwitchover(t, ({ observed, switchoverState }) => {
    switchoverState.recordAbort();
    observed.syncLatency = null;
  });
  assert.deepEqual(result, { attempts: 1, stays: true, reasons: [] });
});

test('a voter whose promise was late is awaited, but not elected', async (t) => {
  const { A, B, C, pass, primary } = await threeMembers(t);
  B.server.make('stopReceiver', (signal) => pause(1_500, signal ?? t.signal));
  A.server.tail = gtids('1:11');
  A.server.exit('SIGSEGV');
  await pass(5_000);
  assert.equal(primary()?.context.config.member, C.context.config.member);
});
