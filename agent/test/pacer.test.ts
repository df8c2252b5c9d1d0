import assert from 'node:assert/strict';
import { it } from 'node:test';
import { pacer } from '../src/tasks/pacer.ts';

const pauses = (...seconds: number[]): number[] =>
  seconds
    .map((it) => it * 1_000)
    .map(pacer())
    .map((it) => it / 1_000);

it('keeps looking for primary keys every ten seconds after a slow check', () => {
  assert.deepEqual(pauses(3, 0, 1, 0), [10, 10, 10, 10]);
});

it('spends a hundredth of the time on checks that stay slow, with pauses of up to ten minutes', () => {
  assert.deepEqual(pauses(3, 3, 3, 3, 3, 100, 0), [10, 10, 280, 300, 300, 600, 10]);
});

it('pauses for hours after a check that takes an hour', () => {
  assert.deepEqual(pauses(3_600, 0), [35_400, 10]);
});
