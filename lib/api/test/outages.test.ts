import assert from 'node:assert/strict';
import { test } from 'node:test';
import { recentFailovers } from '../src/status/failovers.ts';
import { lastFailover } from '../src/status/last-failover.ts';
import { withWholeOutages } from '../src/status/outages.ts';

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
    assert.deepEqual(listed[0].steps.slice(0, 2), [
      { name: 'earlierEpochs', afterMs: 31_200 },
      { name: 'revoked', afterMs: 31_205 },
    ]);
  }
});

test('records are not joined across an epoch that is missing from the history', () => {
  const gapped = [RECORDS[1], RECORDS[3]];
  assert.deepEqual(withWholeOutages(gapped), gapped);
});
