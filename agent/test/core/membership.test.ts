import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import type { ClusterEntry } from '../../src/ha/core/cluster-log.ts';
import {
  type MembershipView,
  nextMembershipStep,
  type ObservedMember,
  type RaftMember,
} from '../../src/ha/core/membership.ts';
import { anOpenCluster } from './builders.ts';

const wanted = (...names: readonly string[]): ClusterEntry => ({
  kind: 'settings',
  version: 1,
  members: names.map((name) => ({
    ...{ name, raftId: 'ABCDE'.indexOf(name) + 1, host: name },
    ...{ raftPort: 1, apiPort: 2, mysqlPort: 3 },
  })),
});

const inRaft = (name: string, change: Partial<RaftMember> = {}): RaftMember => ({
  ...{ id: 'ABCDE'.indexOf(name) + 1, name, voter: true, connected: true, refused: false },
  ...change,
});

const seen = (change: Partial<ObservedMember> = {}): ObservedMember => ({
  ...{ answers: true, follows: true, receives: true, whole: true, lagMs: 0, acknowledges: true },
  ...{ appliedVersion: 1, silentBefore: null, why: '' },
  ...change,
});

/** A is the open primary and the raft leader. The voters are A, B and C. */
function view(entry: ClusterEntry, change: Partial<MembershipView> = {}): MembershipView {
  return {
    ...{ self: 'A', serves: true, leads: true, waitsFor: 1, actedOn: 1, stuck: false },
    state: anOpenCluster(entry),
    raft: ['A', 'B', 'C'].map((name) => inRaft(name)),
    members: new Map([
      ['B', seen()],
      ['C', seen()],
    ]),
    admitted: new Set(['A', 'B', 'C']),
    replaced: [],
    ...change,
  };
}

function next(entry: ClusterEntry, change: Partial<MembershipView> = {}): string {
  const step = nextMembershipStep(view(entry, change));
  switch (step.do) {
    case 'wait':
      return `wait ${step.reason}`;
    case 'change':
      return `change ${step.change.voters.join('')}${step.unreachable ? ' unreachable' : ''}`;
    case 'hand-over':
      return `hand-over ${step.to}`;
    case 'adopt':
      return `adopt ${step.w}`;
    case 'rest':
    case 'nudge':
      return step.do;
    case 'admit':
    case 'dismiss':
    case 'raft-learner':
    case 'raft-voter':
    case 'raft-remove':
      return `${step.do} ${step.member}`;
  }
}

suite('a voter joins', () => {
  const grow = wanted('A', 'B', 'C', 'D');
  const learner = [...['A', 'B', 'C'].map((n) => inRaft(n)), inRaft('D', { voter: false })];
  const voter = ['A', 'B', 'C', 'D'].map((n) => inRaft(n));
  const everybody = new Set(['A', 'B', 'C', 'D']);
  const withD = (change: Partial<ObservedMember>) =>
    new Map([
      ['B', seen()],
      ['C', seen()],
      ['D', seen({ acknowledges: false, ...change })],
    ]);

  test('becomes a learner, is admitted, catches up, and votes in raft before it is a voter', () => {
    assert.equal(next(grow), 'raft-learner D');
    assert.equal(next(grow, { raft: learner, members: withD({ follows: false }) }), 'admit D');
    const rest = { raft: learner, admitted: everybody };
    assert.equal(
      next(grow, { ...rest, members: withD({ follows: false }) }),
      'wait JoinerCatchesUp',
    );
    assert.equal(next(grow, { ...rest, members: withD({ whole: false }) }), 'wait JoinerCatchesUp');
    assert.equal(next(grow, { ...rest, members: withD({}) }), 'raft-voter D');
    assert.equal(next(grow, { ...rest, raft: voter, members: withD({}) }), 'change ABCD');
  });

  test('voters with stopped appliers count for a joiner, and not for a leaver', () => {
    const members = (change) => withD({}).set('B', seen(change)).set('C', seen(change));
    const rest = { raft: voter, admitted: everybody };
    const stopped = members({ follows: false });
    assert.equal(next(grow, { ...rest, members: stopped }), 'change ABCD');
    assert.equal(next(wanted('A', 'B'), { members: stopped }), 'wait AwaitingVoters');
    const cutOff = members({ follows: false, receives: false });
    assert.equal(next(grow, { ...rest, members: cutOff }), 'wait AwaitingVoters');
  });

  test('is demoted to a raft learner if it fails before it becomes a voter', () => {
    const gone = ['A', 'B', 'C', 'D'].map((n) => inRaft(n, { connected: n !== 'D' }));
    const rest = { raft: gone, admitted: everybody };
    assert.equal(next(grow, { ...rest, members: withD({ answers: false }) }), 'raft-learner D');
  });

  test('is not admitted while it acknowledges or has an old config version', () => {
    const old = withD({ follows: false, appliedVersion: 0 });
    assert.equal(next(grow, { raft: learner, members: old }), 'wait JoinerCatchesUp');
    const acknowledging = withD({ follows: false, acknowledges: true });
    assert.equal(next(grow, { raft: learner, members: acknowledging }), 'wait JoinerCatchesUp');
  });

  test('a lower W applies immediately, and a higher W once enough voters acknowledge', () => {
    const one = { waitsFor: 0, actedOn: 0 };
    assert.equal(next(wanted('A', 'B', 'C'), one), 'adopt 1');
    const silent = new Map([
      ['B', seen({ acknowledges: false })],
      ['C', seen({ acknowledges: false })],
    ]);
    assert.equal(
      next(wanted('A', 'B', 'C'), { ...one, members: silent }),
      'wait AwaitingAcknowledgements',
    );
    assert.equal(
      next(wanted('A', 'B', 'C'), { waitsFor: 2, actedOn: 0, members: silent }),
      'adopt 1',
    );
  });
});

test('a member that rejoined raft is readmitted before its acknowledgements count (X14)', () => {
  const more = { replaced: ['C'], actedOn: 0, waitsFor: 0 };
  assert.equal(next(wanted('A', 'B', 'C'), more), 'admit C');
  assert.equal(next(wanted('A', 'B', 'C'), { ...more, replaced: [] }), 'adopt 1');
});

suite('a voter leaves', () => {
  const shrink = wanted('A', 'B');

  test('an unreachable or idle leaver goes first, and a leaving primary switches over', () => {
    assert.equal(next(shrink), 'change AB');
    const away = new Map([
      ['B', seen({ answers: false })],
      ['C', seen()],
    ]);
    assert.equal(next(wanted('A'), { members: away }), 'change AC unreachable');
    const broken = new Map([
      ['B', seen({ acknowledges: false })],
      ['C', seen()],
    ]);
    assert.equal(next(wanted('A'), { members: broken }), 'change AC', 'nobody has to take over');
    assert.equal(next(wanted('B', 'C')), 'hand-over B');
  });

  test('waits while the remaining voters cannot acknowledge commits', () => {
    const silent = new Map([
      ['B', seen({ acknowledges: false })],
      ['C', seen()],
    ]);
    assert.equal(next(shrink, { members: silent }), 'wait AwaitingVoters');
  });

  test('the change is canceled once if commits block, but not for a missed report', () => {
    const without = (change: Partial<ObservedMember>) =>
      new Map([
        ['B', seen({ answers: false })],
        ['C', seen({ silentBefore: 2, ...change })],
      ]);
    const told = { members: without({ acknowledges: false }) };
    assert.equal(next(shrink, told), 'wait AwaitingVoters');
    assert.equal(next(shrink, { ...told, stuck: true }), 'change ABC');
    // B's mysqld hangs, and its agent still reports the last healthy state.
    const frozen = new Map(told.members).set('B', seen());
    assert.equal(next(shrink, { members: frozen, stuck: true }), 'change ABC');
    const same = { kind: 'members', epoch: 1, version: 2, voters: ['A', 'B', 'C'], w: 1 } as const;
    const back = { state: anOpenCluster(shrink, same), actedOn: 2 };
    assert.equal(next(shrink, { ...back, ...told, stuck: true }), 'wait AwaitingVoters');
    assert.equal(next(shrink, { ...back, members: without({}), stuck: true }), 'nudge');
    assert.equal(next(shrink, { ...back, members: without({}) }), 'wait AwaitingVoters');
  });

  test('is removed from raft after it has left the voter set', () => {
    const left = anOpenCluster(shrink, {
      kind: 'members',
      epoch: 1,
      version: 2,
      voters: ['A', 'B'],
      w: 1,
    });
    assert.equal(next(shrink, { state: left, actedOn: 2 }), 'raft-remove C');
  });

  test('the last replica is disconnected only after W has dropped to 0', () => {
    const one = wanted('A');
    const two = { kind: 'members', epoch: 1, version: 2, voters: ['A', 'B'], w: 1 } as const;
    const state = anOpenCluster(one, two, { ...two, version: 3, voters: ['A'], w: 0 });
    const alone = { state, raft: [inRaft('A')], replaced: ['B'], actedOn: 2 };
    assert.equal(next(one, alone), 'adopt 0');
    const raft = [inRaft('A'), inRaft('B')];
    const counts = { state: anOpenCluster(one, two), raft, replaced: ['B'] };
    assert.equal(next(one, counts), 'admit B', 'first, where acknowledgements count');
  });

  test('an abandoned change ends with its own members entry (I12)', () => {
    const all = wanted('A', 'B', 'C');
    const told = new Map([
      ['B', seen()],
      ['C', seen({ acknowledges: false, silentBefore: 2 })],
    ]);
    assert.equal(next(all, { members: told }), 'change ABC');
    assert.equal(next(all, { waitsFor: 2 }), 'change ABC');
    assert.equal(next(all, { admitted: new Set(['A', 'B']) }), 'change ABC');
    assert.equal(next(all), 'rest');
  });
});

suite('a member that lost its raft directory', () => {
  const all = wanted('A', 'B', 'C');
  const wiped = (change: Partial<RaftMember> = {}) => [
    ...[inRaft('A'), inRaft('B', change), inRaft('C', { connected: false, refused: true })],
  ];

  test('is removed from raft and re-added as a learner if the others have a quorum', () => {
    assert.equal(next(all, { raft: wiped() }), 'raft-remove C');
    assert.equal(next(all, { raft: wiped({ connected: false }) }), 'rest');
    assert.equal(next(all, { raft: [inRaft('A'), inRaft('B')] }), 'raft-learner C');
    const back = [inRaft('A'), inRaft('B'), inRaft('C', { voter: false })];
    assert.equal(next(all, { raft: back }), 'raft-voter C');
  });

  test('is removed by the raft leader, with or without a primary', () => {
    assert.equal(next(all, { raft: wiped(), serves: false }), 'raft-remove C');
    assert.equal(next(all, { raft: wiped(), leads: false }), 'rest');
  });
});
