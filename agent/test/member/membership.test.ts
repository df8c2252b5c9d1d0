import assert from 'node:assert/strict';
import { suite, type TestContext, test } from 'node:test';
import { formatGtidSet, type MemberReport } from '@radondb/api';
import type { ClusterEntry, SettingsEntry } from '../../src/ha/core/cluster-log.ts';
import { Membership } from '../../src/ha/member/membership/membership.ts';
import { elect, found, open, revoke } from '../core/builders.ts';
import { aMember, eventually, type Harness } from './fakes/a-member.ts';

const NEVER = { switchover: async () => await Promise.reject(new Error('not asked for')) };

const wanted = (version: number, ...names: readonly string[]): ClusterEntry => ({
  kind: 'settings',
  version,
  members: names.map((name) => ({
    name,
    raftId: 'ABCDE'.indexOf(name) + 1,
    host: name,
    raftPort: 1,
    apiPort: 2,
    mysqlPort: 3,
  })),
});

/** A is the primary. `follows` sets the reports of the others. */
async function aPrimary(t: TestContext, ...voters: readonly string[]): Promise<Harness> {
  const harness = await aMember(t, {
    name: 'A',
    log: [found(...voters), revoke(1), elect(1, 'A'), open(1)].slice(0, 3),
  });
  const { raft, context } = harness;
  await harness.reaches('primary');
  raft.role = 'leader';
  raft.members = voters.map((name) => ({
    id: 'ABCDE'.indexOf(name) + 1,
    context: name,
    voter: true,
  }));
  raft.peers = [1, 2, 3, 4, 5].map((id) => ({ id, connected: true, lastActiveAgoMs: 1 }));
  const end = new AbortController();
  const running = new Membership(context, raft, NEVER).run(end.signal);
  t.after(async () => {
    end.abort(new Error('the test is over'));
    await running;
  });
  return harness;
}

function follows(
  harness: Harness,
  name: string,
  change: { acknowledges?: boolean; hangs?: boolean } = {},
): void {
  const { epoch, config } = harness.cluster.state;
  harness.reports.set(name, {
    member: name,
    state: 'following',
    amnesiac: false,
    why: '',
    log: { epoch, configVersion: config.version },
    mysql: {
      ioRunning: true,
      sqlRunning: true,
      lagMs: 0,
      semiSyncReplica: change.acknowledges ?? true,
      get gtidExecuted() {
        return change.hangs === true ? '' : formatGtidSet(harness.server.executed);
      },
    },
  } as unknown as MemberReport);
}

const voters = ({ cluster }: Harness): string => cluster.state.config.voters.join('');

suite('the open primary', () => {
  test('adds a third voter while the applier of the second has stopped', async (t) => {
    const harness = await aPrimary(t, 'A', 'B');
    follows(harness, 'B');
    follows(harness, 'C', { acknowledges: false });
    const stopped = harness.reports.get('B');
    stopped.state = 'catching-up';
    stopped.mysql.sqlRunning = false;
    const barriers = harness.server.calls('barrier');
    harness.raft.commit(wanted(1, 'A', 'B', 'C'));
    await eventually('C votes', () => voters(harness) === 'ABC');
    assert.equal(harness.server.calls('barrier'), barriers + 1, 'B has acknowledged the change');
  });

  test('removes a voter in order: stop acknowledging, barrier, members entry, leave raft', async (t) => {
    const harness = await aPrimary(t, 'A', 'B', 'C');
    const { raft, server, marks, journal, cluster } = harness;
    follows(harness, 'B');
    follows(harness, 'C');
    const barriers = server.calls('barrier');
    raft.commit(wanted(1, 'A', 'B'));
    await eventually('C is out', () => raft.members.length === 2);
    assert.equal(voters(harness), 'AB');
    assert.deepEqual(marks, ['silence C 1 2']);
    assert.equal(server.calls('barrier'), barriers + 2, 'before and after C is silenced');
    assert.deepEqual(raft.memberships, ['remove 3']);
    await eventually('locked out', () => journal.includes('admitReplicas u_1,u_2'));
    assert.equal(cluster.state.config.w, 1);
  });

  test('logs a step that keeps failing once', async (t) => {
    const harness = await aPrimary(t, 'A', 'B');
    const logs = [
      t.mock.method(harness.context.log, 'info'),
      t.mock.method(harness.context.log, 'warn'),
    ];
    const change = t.mock.method(harness.raft, 'changeMembership', () =>
      Promise.reject(new Error('full')),
    );
    harness.raft.commit(wanted(1, 'A', 'B', 'C'));
    for (const name of 'BC') follows(harness, name);
    await eventually('three attempts', () => change.mock.callCount() >= 3);
    const lines = logs.flatMap(({ mock }) => mock.calls.map((it) => it.arguments[1]));
    assert.deepEqual(
      lines.filter((it) => it.startsWith('changing the cluster')),
      ['changing the cluster membership', 'changing the cluster membership failed; retrying'],
    );
  });

  test('does not remove a voter until the remaining one receives new writes', async (t) => {
    const harness = await aPrimary(t, 'A', 'B', 'C');
    const { raft, context } = harness;
    follows(harness, 'B', { hangs: true });
    follows(harness, 'C');
    raft.commit(wanted(1, 'A', 'B'));
    const reason = (): unknown => context.findings.get('MembersAsWanted')?.reason;
    await eventually('waits', () => reason() === 'AwaitingVoters');
    assert.deepEqual([harness.marks, voters(harness)], [[], 'ABC']);
    follows(harness, 'B');
    await eventually('C is out', () => voters(harness) === 'AB');
  });

  test('locks out an unreachable departing voter before the barrier', async (t) => {
    const harness = await aPrimary(t, 'A', 'B', 'C');
    const { raft, journal } = harness;
    follows(harness, 'B');
    raft.commit(wanted(1, 'A', 'B'));
    await eventually('C is being removed from the voters', () => voters(harness) === 'AB');
    assert.deepEqual(harness.marks, []);
    const locked = journal.indexOf('admitReplicas u_1,u_2');
    assert.ok(locked > 0 && locked < journal.lastIndexOf('barrier 1'), journal.join('; '));
  });

  test('waits for a second voter only once that voter acknowledges', async (t) => {
    const harness = await aPrimary(t, 'A');
    const { raft, server, context } = harness;
    follows(harness, 'B', { acknowledges: false });
    raft.commit(wanted(1, 'A', 'B'));
    await eventually('B votes', () => voters(harness) === 'AB');
    assert.deepEqual(raft.memberships, ['add-learner 2', 'add-voter 2']);
    assert.equal(server.wait, 0);
    follows(harness, 'B');
    await eventually('W is 1', () => server.wait === 1);
    await eventually('and known', () => context.primaryState.waitsFor === 1);
    follows(harness, 'B');
    raft.commit(wanted(2, 'A'));
    await eventually('W is 0', () => server.wait === 0 && voters(harness) === 'A');
  });

  test('ignores unacknowledged commits that began before W rose from 0', async (t) => {
    const harness = await aPrimary(t, 'A');
    const { raft, server, context } = harness;
    follows(harness, 'B');
    const { barrier } = server.sql;
    t.mock.method(server.sql, 'barrier', async (epoch: number, deadlineMs: number) => {
      // Earlier commits finish before the barrier, and count as unacknowledged.
      server.unacknowledged += 3;
      return await barrier(epoch, deadlineMs);
    });
    raft.commit(wanted(1, 'A', 'B'));
    await eventually('W is known', () => context.primaryState.waitsFor === 1);
    assert.equal(context.primaryState.prepared?.unacknowledgedBefore, 3);
  });

  test('adds and removes a reader as a raft learner, without a barrier or a change of W', async (t) => {
    const harness = await aPrimary(t, 'A', 'B');
    const { raft, server, journal } = harness;
    follows(harness, 'B');
    follows(harness, 'C', { acknowledges: false });
    const entry = wanted(1, 'A', 'B') as SettingsEntry;
    const { members } = wanted(1, 'C') as SettingsEntry;
    const barriers = server.calls('barrier');
    raft.commit({ ...entry, readers: members.map((it) => ({ ...it, delaySeconds: 0 })) });
    const since = (): unknown => raft.members.find(({ id }) => id === 3)?.since;
    await eventually('let in', () => journal.at(-1) === `admitReplicas u_1,u_2,u_3@c/${since()}`);
    raft.commit({ ...entry, version: 2 });
    await eventually('out', () => journal.at(-1) === 'admitReplicas u_1,u_2');
    assert.deepEqual(raft.memberships, ['add-learner 3', 'remove 3']);
    assert.deepEqual([server.calls('barrier'), server.wait, voters(harness)], [barriers, 1, 'AB']);
  });

  test('cancels an abandoned change with a new members entry (I12)', async (t) => {
    const harness = await aPrimary(t, 'A', 'B', 'C');
    const { raft, server, cluster } = harness;
    follows(harness, 'B');
    follows(harness, 'C');
    server.make('barrier', () => {
      if (harness.marks.length > 0) throw new Error('no barrier');
    });
    raft.commit(wanted(1, 'A', 'B'));
    await eventually('silent', () => harness.marks.length > 0);
    const report = harness.reports.get('C');
    harness.reports.set('C', { ...report, silentBefore: 2 } as never);
    raft.commit(wanted(2, 'A', 'B', 'C'));
    await eventually('taken back', () => cluster.state.config.version === 2);
    assert.equal(voters(harness), 'ABC');
  });
});

test('the refusal of a replaced disk is remembered when the old pod disconnects', async (t) => {
  const harness = await aPrimary(t, 'A', 'B', 'C');
  const { raft } = harness;
  follows(harness, 'B');
  raft.changed({ type: 'peer-refused', id: 3, incarnation: 'new', replaces: ['old'] });
  raft.changed({ type: 'peer', id: 3, connected: false });
  await eventually(
    'in again',
    () => raft.memberships.join() === 'remove 3,add-learner 3 on new,add-voter 3',
  );
});

test('a departed member is removed from raft although its address is unknown', async (t) => {
  const { raft } = await aPrimary(t, 'A', 'B', 'C');
  raft.members = [...raft.members, { id: 101, voter: false, context: 'R' }];
  raft.changed({ type: 'membership' });
  await eventually('removed', () => raft.memberships.includes('remove 101'));
});

test('a disk that raft has removed is locked out, and only its replacement is admitted (X14)', async (t) => {
  const harness = await aPrimary(t, 'A', 'B', 'C');
  const { raft, journal } = harness;
  follows(harness, 'B');
  follows(harness, 'C');
  const [a, b, c] = raft.members;
  assert.ok(a !== undefined && b !== undefined && c !== undefined);
  raft.role = 'follower';
  raft.members = [a, b];
  raft.changed({ type: 'membership' });
  await eventually('locked out', () => journal.at(-1) === 'admitReplicas u_1,u_2');
  raft.members = [a, b, { ...c, since: 57 }];
  raft.changed({ type: 'membership' });
  await eventually(
    'its successor is in',
    () => journal.at(-1) === 'admitReplicas u_1,u_2,u_3@c/57',
  );
});
