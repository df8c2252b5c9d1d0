import assert from 'node:assert/strict';
import { test } from 'node:test';
import { whenStalled } from '../src/processes/when-stalled.ts';

test('a local stop may write for an hour, and ends one period after its last progress', async (t) => {
  t.mock.timers.enable({ apis: ['setInterval'] });
  let minute = 0;
  const stalledAt = [];
  whenStalled(
    120_000,
    async () => Math.min(minute, 60) * 1e8 + minute,
    () => stalledAt.push(minute),
  );
  while (minute < 62) {
    minute += 2;
    t.mock.timers.tick(120_000);
    await new Promise(setImmediate);
  }
  assert.deepEqual(stalledAt, [62]);
});
