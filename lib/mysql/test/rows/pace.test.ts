import assert from 'node:assert/strict';
import { syncBuiltinESMExports } from 'node:module';
import { test } from 'node:test';
import timers from 'node:timers/promises';
import { Pace } from '../../src/rows/pace.ts';

test('a comparison works 5% of the time while any server has clients, and otherwise always', async (t) => {
  let nowMs = 0;
  t.mock.method(performance, 'now', () => nowMs);
  t.mock.method(timers, 'setTimeout', async (ms) => (nowMs += ms));
  syncBuiltinESMExports();
  t.after(() => {
    t.mock.restoreAll();
    syncBuiltinESMExports();
  });
  const questions = [0, 0, 0];
  const servers = questions.map((_, at) => ({ rows: async () => [['0', `${questions[at]}`, '']] }));
  const pace = new Pace({ load: 0.05, usesIdleTime: true }, () => servers);
  const pauseAfter = async (workMs: number) => {
    nowMs += workMs;
    // The wait for a replica is no load.
    await pace.waiting(async () => (nowMs += 7_000));
    const beforeMs = nowMs;
    await pace.rest();
    return Math.round(nowMs - beforeMs);
  };
  await pace.begin();
  assert.deepEqual([await pauseAfter(100), await pauseAfter(3_600_000)], [0, 0]);
  for (const at of questions.keys()) {
    questions[at] += 1;
    assert.deepEqual(
      [await pauseAfter(20), await pauseAfter(80), await pauseAfter(100)],
      [0, 1_900, 0],
    );
  }
});
