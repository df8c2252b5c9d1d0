import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assertInsertsInOrder, replay } from './long/cdc/cluster/change-data-capture/history.ts';

const row = (n: number | null) => (n === null ? null : { id: 1, n });
const change = (from: number | null, to: number | null) => ({
  table: 'counters',
  before: row(from),
  after: row(to),
  gtid: `to ${to}`,
});
const entry = (k: number) => ({ table: 'entries', op: 'c', after: { id: k, k } });
const insert = (key: number, invokedAtNs: number, completedAtNs: number) => ({
  op: { kind: 'insert', key },
  outcome: 'ok',
  invokedAtNs,
  completedAtNs,
});

test('a replay of changes skips and counts those that are delivered again', () => {
  const { rowsOf, repeated } = replay([change(null, 1), change(1, 2), change(1, 2), change(2, 3)]);
  assert.deepEqual([rowsOf('counters'), repeated], [[row(3)], 1]);
});

test('a replay of changes finds a gap, and a change that was rolled back', () => {
  assert.throws(() => replay([change(null, 1), change(2, 3)]), /counters 1 before to 3/);
  assert.throws(() => replay([change(null, 1), change(1, 2), change(1, 5)]), /before to 5/);
});

test('delivered inserts must be complete, and in order unless they overlapped', () => {
  const inserts = [insert(1, 0, 10), insert(2, 5, 15), insert(3, 20, 30)];
  const check = (...keys: number[]) => assertInsertsInOrder(keys.map(entry), inserts);
  assert.equal(check(2, 1, 3), 3);
  assert.throws(() => check(1, 3, 2), /Entry 2 is out of order/);
  assert.throws(() => check(1, 3), /Acknowledged entries are missing/);
});
