import assert from 'node:assert/strict';
import { test } from 'node:test';
import { choosePrimary } from '../../../agent/src/ha/core/choose.ts';
import { anOpenCluster, aPromise, gtids, revoke } from '../../../agent/test/core/builders.ts';
import { computeStatus } from '../src/status.ts';
import { aCluster, aMemberReport, aMysqlReport } from './builders.ts';

const now = '2026-11-22T10:00:00Z';
const log = {
  ...aMemberReport().log,
  voters: ['A', 'B', 'C'],
  epoch: 2,
  phase: 'revoked',
  primary: null,
};
const EMPTIED = {
  promise: 0,
  log: { ...log, epoch: 0, phase: 'none' },
  mysql: null,
  disk: { hasData: false },
};
const CANNOT = {
  findings: [{ type: 'Redundant', status: 'False', reason: 'CannotPromise', message: 'ENOSPC' }],
};
const FROM_C = /C reports the most transactions.* recover demo C --accept-data-loss$/;
const NO_FAILOVER = { ha: { failover: { enabled: false } } };

/** What the real raft leader says about these promises. */
function leaderSays(names, change = {}, contentOf = () => '1:1-9') {
  const promises = names.map((name) => aPromise(name, contentOf(name), change));
  return choosePrimary(anOpenCluster(revoke(2)), promises);
}

/** A was the primary, and C has received more than B. A null member does not answer. */
function stalledWith({ says, spec, previous = null, ...members }) {
  const reports = new Map(
    log.voters.map((member, index) => {
      const mysql = aMysqlReport({ gtidRetrieved: String(gtids(`1:1-${index + 100}`)) });
      const findings =
        says && member === 'C' ? [{ type: 'Available', status: 'False', ...says }] : [];
      const own = { member, log, promise: 2, state: 'closed', mysql, findings, ...members[member] };
      return [member, members[member] === null ? null : aMemberReport(own)];
    }),
  );
  const { conditions } = computeStatus({ cluster: aCluster(spec), reports, now, previous });
  return conditions.find(({ type }) => type === 'Stalled');
}

const amnesia = leaderSays(['B', 'C'], { whole: false });
const noCandidate = leaderSays(['B', 'C'], { candidate: false });
const apart = (name) => `1:1-9 ${log.voters.indexOf(name) + 4}:1`;
const disabled = {
  says: { reason: 'FailoverDisabled', message: '' },
  B: { log: { ...log, phase: 'open', primary: 'A' } },
};

for (const [what, outage, message] of [
  ['a power loss has emptied the primary', { says: amnesia, A: EMPTIED }, FROM_C],
  [
    'every voter has answered, and none is whole',
    { says: leaderSays(log.voters, { whole: false }) },
    FROM_C,
  ],
  ['all voters have diverged', { says: leaderSays(log.voters, {}, apart) }, FROM_C],
  [
    'the content of a voter is unknown',
    { says: amnesia, A: EMPTIED, C: { mysql: null } },
    /transactions of C are unknown.* recover demo MEMBER /,
  ],
  ['most volumes are empty', { A: EMPTIED, B: EMPTIED }, FROM_C],
  [
    'most voters cannot promise',
    { says: leaderSays(['C']), A: EMPTIED, B: CANNOT },
    /ENOSPC. Repair/,
  ],
  ['the only whole voter cannot promise', { says: amnesia, A: CANNOT }, /ENOSPC. Repair/],
  [
    'the candidate is fenced',
    { says: noCandidate, A: EMPTIED, C: { fencedByHand: true } },
    /unfence demo C$/,
  ],
  [
    'the applier has stopped',
    { says: noCandidate, A: EMPTIED, C: { applierStopped: '1032' } },
    /force-apply demo/,
  ],
  ['failover is off and the primary is empty', { ...disabled, A: EMPTIED }, /patch myc demo/],
  [
    'only the empty primary may be elected',
    { says: noCandidate, A: EMPTIED, spec: NO_FAILOVER },
    /patch myc demo/,
  ],
])
  test(`the cluster is stalled if ${what}`, () => {
    const stalled = stalledWith(outage);
    assert.deepEqual([stalled.status, stalled.reason], ['True', 'ElectionBlocked']);
    assert.match(stalled.message, message);
  });

for (const [what, outage, message] of [
  ['the primary may return', { says: amnesia, A: null }, /waiting for A\./],
  ['the primary still scans its files', { says: amnesia, A: { state: 'down' } }, /waiting for A\./],
  [
    'its agent has just started',
    { says: amnesia, A: { ...EMPTIED, startedAtMs: Date.parse(now) } },
    /waiting for A\./,
  ],
  [
    'the voter that has not diverged is late',
    { says: leaderSays(['B', 'C'], {}, apart) },
    /waiting for A\./,
  ],
  ['the majority may return', { A: null, B: null }, FROM_C],
  [
    'a candidate is starting',
    { says: noCandidate, A: { state: 'starting' } },
    /cannot be promoted now/,
  ],
  ['failover is off and the primary may return', { ...disabled, A: null }, /patch myc demo/],
  [
    'the policy will recover it',
    { A: EMPTIED, B: EMPTIED, spec: { ha: { quorumLossPolicy: 'degrade' } } },
    FROM_C,
  ],
  [
    'a recovery is running',
    {
      A: EMPTIED,
      B: EMPTIED,
      previous: { operations: [{ operation: 'recover', state: 'Running' }] },
    },
    /No manual/,
  ],
  ['promises are on their way', { says: leaderSays(['C']) }, /No manual/],
  [
    'an ordinary failover has lost only the primary',
    { says: leaderSays(['C']), A: null },
    /No manual/,
  ],
])
  test(`the cluster is not stalled if ${what}`, () => {
    const stalled = stalledWith(outage);
    assert.equal(stalled.status, 'False');
    assert.match(stalled.message, message);
  });

test('lost XA transactions come with their steps, unless another member may have the rows', () => {
  const held = { lostXa: { gtids: 'u:7', folder: '/saved' } };
  const says = noCandidate;
  const all = stalledWith({ says, A: held, B: held, C: held, spec: NO_FAILOVER });
  assert.equal(all.reason, 'ElectionBlocked');
  assert.match(
    all.message,
    /transactions u:7,.* C:\/saved .* recover demo C -n \S+ --accept-data-loss\n/su,
  );
  const waiting = stalledWith({ says, A: null, B: held, C: held });
  assert.equal(waiting.status, 'False');
  assert.match(waiting.message, /A does not answer and may have them/u);
  assert.match(stalledWith({ says, A: held, spec: NO_FAILOVER }).message, /failover is off/u);
  assert.match(stalledWith({ says, A: held, B: { fencedByHand: true } }).message, /unfence/u);
});

test('lost XA transactions are applied to the last primary, where no later change follows them', () => {
  const times = { noticedAtMs: 1, revokedAtMs: 2, electedAtMs: 3, openedAtMs: 4 };
  const failovers = [{ epoch: 1, kind: 'bootstrap', from: null, to: 'B', ...times, steps: [] }];
  const held = (last, lastPrimaryEpoch) => ({
    lostXa: { gtids: `u:${last}`, folder: '/saved' },
    mysql: aMysqlReport({ gtidRetrieved: String(gtids('1:1-100')) }),
    disk: { hasData: true, lastPrimaryEpoch },
    failovers,
  });
  const members = { A: held(97, null), B: held(100, 1), C: held(98, null) };
  const { message } = stalledWith({ says: noCandidate, ...members });
  assert.match(message, /--include-gtids=u:100 .* recover demo B /su);
  assert.match(message, /can include intact/u);
});
