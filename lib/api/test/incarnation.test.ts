import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isEarlierIncarnation, nextIncarnation } from '../src/cluster-config.ts';

test('each recovery gives the cluster a new, ordered ID', () => {
  const first = '0b0c9f0e-3c55-4a5b-9d57-2b1f1f9f7a10';
  const second = nextIncarnation(first);
  const third = nextIncarnation(second);
  assert.deepEqual([second, third], [`${first}.1`, `${first}.2`]);
  assert.ok(isEarlierIncarnation(first, second) && isEarlierIncarnation(first, third));
  assert.ok(isEarlierIncarnation(second, third));
  for (const [one, other] of [
    [second, first],
    [second, second],
    [third, second],
    ['another', second],
    ['another', 'another'],
  ] as const)
    assert.ok(!isEarlierIncarnation(one, other), `${one} ${other}`);
  assert.ok(isEarlierIncarnation(`${first}.9`, `${first}.10`), 'by number');
});
