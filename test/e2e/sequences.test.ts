import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sequencesOf } from './sequences.ts';

test('scenarios stay together within a group, and until the cluster has three members again', () => {
  const sizes = [undefined, 5, undefined, 3, undefined, undefined, undefined];
  const all = sizes.map((members, index) => ({ members, index }));
  const sequences = sequencesOf(all, [all.slice(4, 6)]);
  assert.deepEqual(
    sequences.map((it) => it.map(({ index }) => index)),
    [[0], [1, 2, 3], [4, 5], [6]],
  );
});
