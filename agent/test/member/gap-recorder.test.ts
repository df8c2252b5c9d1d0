import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { GapRecorder } from '../../src/ha/member/report/gap-recorder.ts';
import { anOpenCluster } from '../core/builders.ts';

/** A serving primary whose monotonic and Unix times are equal. */
function aPrimary(state = anOpenCluster()) {
  const mark = { epoch: state.epoch, generation: 1 };
  const recorded = [];
  const time = { nowMs: 10_000, hasQuorum: true };
  const propose = async ({ interruption: { cause, fromMs, untilMs } }) => {
    if (!time.hasQuorum) throw new Error('no leader');
    recorded.push([cause, fromMs, untilMs]);
  };
  const context = {
    config: { member: 'A' },
    clock: { monotonicMs: () => time.nowMs, unixMs: () => time.nowMs },
    log: { debug: () => {} },
    cluster: { state, propose },
    server: { state: 'up', generation: 1 },
    primaryState: { prepared: mark, serving: mark },
    switchoverState: { announced: null },
    supervisor: { isPaused: false, pausedAtMs: 0, exiting: null },
    observed: { commits: null, hungSinceMs: null, space: 'enough' },
  };
  const recorder = new GapRecorder(context);
  const run = async (forMs, { everyMs = 20, lateMs = 0 } = {}) => {
    for (const untilMs = time.nowMs + forMs; time.nowMs < untilMs; await turn()) {
      time.nowMs += everyMs;
      recorder.sample(time.nowMs, lateMs);
    }
  };
  return { ...context, recorder, recorded, time, run };
}

test('a pause counts from its signal, and is recorded when the quorum is back', async () => {
  const { supervisor, recorder, recorded, time, run } = aPrimary();
  await run(100);
  Object.assign(supervisor, { isPaused: true, pausedAtMs: time.nowMs });
  time.hasQuorum = false;
  await run(800, { everyMs: 800, lateMs: 800 });
  assert.deepEqual(recorder.reported, { outageForMs: 800 });
  supervisor.isPaused = false;
  await run(100);
  time.hasQuorum = true;
  await run(2_000);
  assert.deepEqual(recorded, [['A lost its lease, and paused mysqld', 10_100, 10_920]]);
  assert.deepEqual(recorder.reported, {});
});

test('a suspended agent is a gap, and one that waits for CPU time is not', async () => {
  const { recorded, run } = aPrimary();
  await run(100);
  await run(1_500, { everyMs: 1_500, lateMs: 1_400 });
  await run(1_500, { everyMs: 1_500 });
  assert.deepEqual(recorded, [['A was suspended', 11_600, 13_100]]);
});

test('commits count as waiting only while a client has one', async () => {
  const { observed, recorded, time, run } = aPrimary();
  for (const waiting of [[], [7]]) {
    await run(2_000);
    const last = { atMs: time.nowMs, lacksAcknowledgements: true };
    observed.commits = { last, waiting, waitedMs: 1_000 };
    await run(1_000);
    observed.commits = null;
  }
  await run(100);
  assert.deepEqual(recorded, [['A waited for acknowledgements', 14_000, 16_020]]);
});

test('a single commit that waits for its acknowledgement is in no commit stage, and counts', async () => {
  const { observed, recorded, time, run } = aPrimary();
  await run(2_000);
  const last = { atMs: time.nowMs, lacksAcknowledgements: true };
  observed.commits = { last, waiting: [], waitedMs: 1_000 };
  observed.observation = { semiSync: { waitSessions: 1 } };
  await run(1_000);
  observed.commits = null;
  await run(100);
  assert.deepEqual(recorded, [['A waited for acknowledgements', 11_000, 13_020]]);
});

test('nothing is proposed before the epoch is open, which 0.6.0 would take for its open', async () => {
  const open = anOpenCluster();
  const lineage = open.lineage.map((it) => ({ ...it, barrier: null }));
  const { recorded, run } = aPrimary({ ...open, phase: 'elected', lineage });
  await run(100);
  await run(1_500, { everyMs: 1_500 });
  assert.deepEqual(recorded, []);
});
