/** Readers replicate, but never vote, acknowledge commits or become primary. */
import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { choosePrimary } from '../../src/ha/core/choose.ts';
import {
  applyEntry,
  type ClusterEntry,
  type ClusterState,
  delayOf,
  isReader,
  wantedVoters,
} from '../../src/ha/core/cluster-log.ts';
import { coordinate } from '../../src/ha/core/coordinate.ts';
import { nextMemberStep } from '../../src/ha/core/member-step.ts';
import {
  type MembershipView,
  nextMembershipStep,
  type ObservedMember,
  type RaftMember,
} from '../../src/ha/core/membership.ts';
import { acknowledges } from '../../src/ha/core/voter-change.ts';
import {
  aHealth,
  aLeaderView,
  aMemberView,
  anOpenCluster,
  aPromise,
  aSight,
  elect,
  revoke,
} from './builders.ts';

const address = (name: string) => ({
  ...{ name, raftId: 'ABCDR'.indexOf(name) + 1, host: name },
  ...{ raftPort: 1, apiPort: 2, mysqlPort: 3 },
});

const settings = (
  version: number,
  voters: string,
  readers: Readonly<Record<string, number>> = {},
): ClusterEntry => ({
  ...{ kind: 'settings', version, members: voters.split('').map(address) },
  readers: Object.entries(readers).map(([name, delaySeconds]) => ({
    ...address(name),
    delaySeconds,
  })),
});

/** A, B and C vote, A is open; R reads. */
const withReader = (delaySeconds = 0, ...more: readonly ClusterEntry[]): ClusterState =>
  anOpenCluster(settings(1, 'ABC', { R: delaySeconds }), ...more);

suite('a reader in the cluster log', () => {
  test('has an address and a delay, and is not a voter', () => {
    const state = withReader(60);
    assert.deepEqual(
      [isReader(state, 'R'), delayOf(state, 'R'), delayOf(state, 'A')],
      [true, 60, 0],
    );
    assert.deepEqual(wantedVoters(state), ['A', 'B', 'C']);
    assert.ok(state.settings?.directory.some(({ name }) => name === 'R'));
    assert.equal(isReader(withReader(0, settings(2, 'ABC')), 'R'), false);
  });

  test('gets no delay while it is still a voter, because that would slow failovers', () => {
    const state = anOpenCluster(settings(1, 'AB', { C: 60 }));
    assert.deepEqual([isReader(state, 'C'), delayOf(state, 'C')], [false, 0]);
  });

  test('shares no name and no raft id with a voter', () => {
    const twice = applyEntry(anOpenCluster(), settings(1, 'ABC', { A: 0 }));
    assert.match(twice.applied ? '' : twice.reason, /same name/);
  });

  test('never acknowledges (I2)', () => {
    const record = { configVersion: 0, silence: null };
    assert.equal(acknowledges('R', withReader(), record), false);
    assert.equal(acknowledges('B', withReader(), record), true);
  });
});

suite('a reader when a primary is chosen', () => {
  const revoked = withReader(0, revoke(2));

  test('does not count toward the quorum, and is not elected even with the most transactions', () => {
    const ahead = aPromise('R', '1:1-9');
    const alone = choosePrimary(revoked, [aPromise('B', '1:1-5'), ahead]);
    assert.equal(alone.kind === 'wait' && alone.reason, 'NoFenceQuorum');
    const choice = choosePrimary(revoked, [aPromise('B', '1:1-5'), aPromise('C', '1:1-5'), ahead]);
    assert.ok(choice.kind === 'elect');
    assert.equal(choice.member, 'B');
    assert.equal(applyEntry(revoked, elect(2, 'R')).applied, false);
  });

  test('does not delay the election', () => {
    const members = new Map(
      ['B', 'C', 'R'].map((member) => [member, aSight({ health: aHealth({ member }) })]),
    );
    const promises = [aPromise('B', ''), aPromise('C', '')];
    const decision = coordinate(
      aLeaderView({ state: revoked, members, promises, choosableForMs: 0 }),
    );
    assert.equal(decision.do, 'elect');
  });
});

suite('a reader among the members', () => {
  const member = (name: string, change: Partial<RaftMember> = {}): RaftMember => ({
    ...{ id: address(name).raftId, name, voter: true, connected: true, refused: false },
    ...change,
  });
  const seen: ObservedMember = {
    ...{ answers: true, follows: true, receives: true, whole: true, lagMs: 0, acknowledges: true },
    ...{ appliedVersion: 1, silentBefore: null, why: '' },
  };
  const silent = { ...seen, acknowledges: false };
  const voters = ['A', 'B', 'C'].map((name) => member(name));
  const learner = [...voters, member('R', { voter: false })];
  const next = (state: ClusterState, change: Partial<MembershipView>) => {
    const step = nextMembershipStep({
      ...{ self: 'A', serves: true, leads: true, waitsFor: 1, actedOn: 1, stuck: false, state },
      raft: learner,
      members: new Map([...['B', 'C'].map((name) => [name, seen] as const), ['R', silent]]),
      admitted: new Set(['A', 'B', 'C', 'R']),
      replaced: [],
      ...change,
    });
    return 'member' in step ? `${step.do} ${step.member}` : step.do;
  };

  test('remains a raft learner even when it has caught up', () => {
    assert.equal(next(withReader(), { raft: voters }), 'raft-learner R');
    assert.equal(next(withReader(), {}), 'rest');
  });

  test('is admitted once it reports that it does not acknowledge', () => {
    const admitted = new Set(['A', 'B', 'C']);
    assert.equal(next(withReader(), { admitted }), 'admit R');
    const members = new Map(['B', 'C', 'R'].map((name) => [name, seen]));
    assert.equal(next(withReader(), { admitted, members }), 'rest');
  });

  test('leaves without a barrier, whether it answers or not', () => {
    const gone = withReader(0, settings(2, 'ABC'));
    const members = new Map(['B', 'C'].map((name) => [name, seen]));
    assert.equal(next(gone, { members }), 'raft-remove R');
    assert.equal(next(gone, { members, raft: voters }), 'dismiss R');
    const admitted = new Set(['A', 'B', 'C']);
    assert.equal(next(gone, { members, raft: voters, admitted }), 'rest');
  });

  test('serves reads without first becoming intact', () => {
    const cloned = { self: 'R', amnesiaSinceEpoch: 1, readable: false };
    const step = (state: ClusterState) => nextMemberStep(aMemberView({ ...cloned, state })).do;
    assert.equal(step(withReader(3_600)), 'open-for-reads');
    assert.equal(step(anOpenCluster()), 'become-whole');
  });
});
