import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MoveQueue } from '../src/move-queue.ts';

test('the limit for idle sessions does not hold back one that gets a command', () => {
  let [limit, used] = [0, -1];
  const [queue, begun] = [new MoveQueue(() => limit), []];
  for (let id = 0; id < 9; id += 1)
    queue.add(
      id,
      () => id === used,
      () => begun.push(id),
    );
  used = 7;
  queue.advance();
  assert.deepEqual(begun, [7]);
  limit = 3;
  queue.advance();
  assert.deepEqual(begun, [7, 0, 1]);
});

test('64 sessions move at once, and one with a command is the next', async () => {
  const [queue, begun] = [new MoveQueue(), []];
  for (let id = 0; id < 100; id += 1)
    queue.add(
      id,
      () => id === 90,
      () => begun.push(id),
    );
  assert.equal(begun.length, 64);
  for (const id of [64, 0, 1]) queue.delete(id);
  await Promise.resolve();
  assert.deepEqual([begun.slice(64), queue.size], [[90, 65], 97]);
});
