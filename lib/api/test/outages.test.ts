import assert from 'node:assert/strict';
import { test } from 'node:test';
import { interruptionsField, recentFailovers } from '../src/status/failovers.ts';
import { lastFailover } from '../src/status/last-failover.ts';
import { latestOfEachOutage, withWholeOutages } from '../src/status/outages.ts';

function record(epoch, noticedAtMs, openedAtMs, cause) {
  const times = { noticedAtMs, revokedAtMs: noticedAtMs + 5, electedAtMs: noticedAtMs + 20 };
  return { epoch, kind: 'failover', cause, from: 'a', to: 'b', ...times, openedAtMs, steps: [] };
}

const RECORDS = [
  record(2, 1_000, 1_200, 'an earlier outage'),
  record(3, 50_000, null, 'mysqld of a exited'),
  record(4, 60_000, null, 'b cannot open epoch 3'),
  record(5, 81_200, 81_500, 'c cannot open epoch 4'),
];

test('the status counts an outage from its first revocation, whichever agent reports it', () => {
  for (const failovers of [RECORDS, withWholeOutages(RECORDS)]) {
    const view = { members: new Map([['a', { failovers, raft: { appliedIndex: 1 } }]]) };
    const last = lastFailover(view, undefined);
    assert.equal(last.unavailableMs, 31_500);
    assert.equal(last.cause, 'mysqld of a exited; then c cannot open epoch 4');
    const listed = recentFailovers(view, undefined);
    assert.deepEqual(
      listed.map((it) => it.unavailableMs),
      [31_500, undefined, undefined, 200],
    );
    assert.deepEqual(listed[0].steps.slice(0, 4), [
      { name: 'electionBegun', afterMs: 5 },
      {
        name: 'earlierEpochs',
        afterMs: 10_005,
        detail: 'epoch 3: b was given up, because b cannot open epoch 3',
      },
      {
        name: 'earlierEpochs',
        afterMs: 31_205,
        detail: 'epoch 4: b was given up, because c cannot open epoch 4',
      },
      { name: 'revoked', afterMs: 31_205 },
    ]);
  }
});

test('records are not joined across an epoch that is missing from the history', () => {
  const gapped = [RECORDS[1], RECORDS[3]];
  assert.deepEqual(withWholeOutages(gapped), gapped);
});

const viewOf = (...reports) => ({
  members: new Map(reports.map((it, n) => [`m${n}`, { raft: { appliedIndex: 9 - n }, ...it }])),
});

test('joining changes nothing the second time, even without the first epochs', () => {
  const whole = withWholeOutages(RECORDS);
  for (const from of whole.keys())
    assert.deepEqual(withWholeOutages(whole.slice(from)), whole.slice(from));
});

test('a primary that opened and never accepted clients does not end the outage', () => {
  const failovers = [
    record(3, 10_000, 21_000, 'mysqld of a exited'),
    record(4, 21_300, 32_000, 'b is not accepting clients'),
  ];
  const view = viewOf({ failovers });
  assert.equal(lastFailover(view, undefined).unavailableMs, 22_000);
  assert.deepEqual(
    latestOfEachOutage(recentFailovers(view, undefined)).map((it) => it.epoch),
    [4],
  );
});

test('a failure after stable writes, a switchover, and a crash after a start stand alone', () => {
  const first = record(3, 10_000, 11_000, 'first');
  const soon = record(4, 11_100, 12_000, 'second');
  for (const records of [
    [first, record(4, 12_000, 13_000, 'second')],
    [first, { ...soon, kind: 'switchover' }],
    [{ ...first, kind: 'bootstrap' }, soon],
    [{ ...first, steps: [{ name: 'stopped', atMs: 10_000 }] }, soon],
  ])
    assert.deepEqual(withWholeOutages(records), records);
});

test('an outage lasts until writes are stable, although a member of 0.6.0 does not know', () => {
  const opened = record(3, 10_000, 12_975, 'mysqld of a exited');
  const stable = { ...opened, steps: [{ name: 'stable', atMs: 40_000 }] };
  const view = viewOf({ failovers: [opened] }, { failovers: [stable], interruptions: [] });
  assert.equal(lastFailover(view, undefined).unavailableMs, 30_000);
  assert.equal(recentFailovers(view, undefined)[0].unavailableMs, 30_000);
});

test('a requested stop and start is no failover, however many epochs it takes', () => {
  const stop = {
    ...record(3, 50_000, null, 'stopped'),
    steps: [{ name: 'stopped', atMs: 50_000 }],
  };
  const view = viewOf({ failovers: [RECORDS[0], stop, record(4, 60_000, 61_000, 'b was lost')] });
  assert.deepEqual(
    recentFailovers(view, undefined).map((it) => it.kind),
    ['restart', 'restart', 'failover'],
  );
  assert.equal(lastFailover(view, undefined).cause, 'an earlier outage');
});

test('a stop during a long outage leaves it a failover, unlike one that began it', () => {
  const kindAfter = (atMs) => {
    const stop = { ...record(4, atMs, atMs + 9_000, 'stop'), steps: [{ name: 'stopped', atMs }] };
    return recentFailovers(viewOf({ failovers: [RECORDS[1], stop] }), undefined)[0].kind;
  };
  assert.deepEqual([51_000, 1_250_000].map(kindAfter), ['restart', 'failover']);
});

test('each interruption is listed once with its whole length, also while no member answers', () => {
  const gap = (fromMs, untilMs) => ({ member: 'a', cause: 'a paused', fromMs, untilMs });
  const view = viewOf(
    { interruptions: [gap(0, 600), gap(5_000, 5_700)] },
    { interruptions: [gap(0, 600), gap(5_000, 7_000)] },
  );
  const { interruptions } = interruptionsField(view);
  assert.deepEqual(interruptions, [
    { at: '1970-01-01T00:00:05.000Z', cause: 'a paused', unavailableMs: 2_000 },
    { at: '1970-01-01T00:00:00.000Z', cause: 'a paused', unavailableMs: 600 },
  ]);
  assert.deepEqual(interruptionsField(viewOf(), interruptions), { interruptions });
  assert.deepEqual(interruptionsField(viewOf()), {});
});
