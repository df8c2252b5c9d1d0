import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commitWaitOf, watchCommits } from '../../src/ha/core/commit-watch.ts';
import { PauseShare } from '../../src/ha/core/pause-share.ts';
import { gtids } from './builders.ts';

const MIB = 1024 ** 2;

/** The first second at which commits are overdue. By default, connection 7 is stuck from second 1. */
function overdueAt(change = () => ({})) {
  let watch = null;
  for (let second = 0; second < 1_000; second += 1) {
    watch = watchCommits(watch, {
      ...{ atMs: second * 1_000, executed: gtids('1:1'), committing: second > 0 ? [7] : [] },
      ...{ lacksAcknowledgements: false, binlogBytes: 1, disk: 'idle', ...change(second) },
    });
    if (commitWaitOf(watch)?.isOverdue) return second;
  }
  return 'never';
}

for (const [what, change, expected] of [
  ['a stuck commit', undefined, 11],
  ['a stuck commit among reads', (s) => ({ committing: [7, 100 + s] }), 10],
  ['missing replicas', () => ({ committing: [], lacksAcknowledgements: true }), 10],
  ['an idle or locked server', () => ({ committing: [] }), 'never'],
  ['reads alone', (s) => ({ committing: [s] }), 'never'],
  ['slow commits', (s) => ({ executed: gtids(`1:1-${1 + Math.floor(s / 8)}`) }), 'never'],
  ['a growing binlog', (s) => ({ binlogBytes: 1 + 2 * s * MIB }), 'never'],
  ['new commits that queue up behind a stuck sync', (s) => ({ binlogBytes: 1 + s * 500 }), 11],
  ['a disabled instrument', () => ({ binlogBytes: 0 }), 'never'],
  ['a saturated disk', () => ({ disk: 'blocked' }), 'never'],
  ['a busy device', () => ({ disk: 'busy' }), 70],
  ['a pause of the agent', (s) => ({ atMs: s * 1_000 + (s > 2 ? 60_000 : 0) }), 10],
  ['400 MiB', (s) => ({ binlogBytes: 1 + (s > 0 ? 400 * MIB : 0) }), 401],
  [
    '400 MiB that were written before two other commits finished',
    (s) => ({
      binlogBytes: 1 + (s > 0 ? 400 * MIB : 0),
      executed: gtids(`1:1-${Math.max(1, Math.min(3, s))}`),
    }),
    403,
  ],
])
  test(`commits are overdue with ${what}: ${expected}`, () => {
    assert.equal(overdueAt(change), expected);
  });

test('pauses count when they take more than half of 30 s', () => {
  const after = (seconds, pausedMsAt) => {
    const share = new PauseShare();
    return Array.from({ length: seconds + 1 }, (_, s) => share.note(s * 1_000, pausedMsAt(s))).at(
      -1,
    );
  };
  assert.equal(
    after(300, (s) => s * 400),
    null,
  );
  assert.equal(
    after(20, (s) => s * 800),
    16_200,
  );
  assert.equal(
    after(50, (s) => Math.min(20, s) * 800),
    null,
  );
  assert.equal(
    after(21, (s) => (s > 20 ? null : s * 800)),
    null,
  );
});
