import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { MemberReport } from '../src/agent-protocol.ts';
import { computeStatus, type StatusInput } from '../src/status.ts';
import type { MysqlClusterStatus } from '../src/v1/mysql-cluster.ts';
import { validateMysqlCluster } from '../src/validate/mysql-cluster.ts';
import { aCluster, aMemberReport, aMysqlReport } from './builders.ts';

const NOW = '2026-11-22T10:00:00Z';
const LATER = '2026-11-22T10:00:05Z';

const primary = (changes: Partial<MemberReport> = {}): MemberReport =>
  aMemberReport({
    member: 'demo-0',
    role: 'primary',
    state: 'primary',
    why: 'Takes writes.',
    mysql: aMysqlReport({ readOnly: false, lagMs: null, semiSyncSource: true }),
    ...changes,
  });
const replica = (ordinal: number, changes: Partial<MemberReport> = {}): MemberReport =>
  aMemberReport({ member: `demo-${ordinal}`, ...changes });

const reportsOf = (...reports: readonly (MemberReport | string)[]): StatusInput['reports'] =>
  new Map(reports.map((it) => (typeof it === 'string' ? [it, null] : [it.member, it])));

const allUp = (): StatusInput['reports'] => reportsOf(primary(), replica(1), replica(2));

function statusOf(changes: Partial<StatusInput> = {}): MysqlClusterStatus {
  return computeStatus({
    cluster: aCluster(),
    reports: allUp(),
    now: NOW,
    previous: undefined,
    ...changes,
  });
}

/** `Ready=True/AllMembersReady` by type. */
function conditionsOf(status: MysqlClusterStatus): Record<string, string> {
  return Object.fromEntries(
    (status.conditions ?? []).map((it) => [it.type, `${it.status}/${it.reason}`]),
  );
}

const messageOf = (status: MysqlClusterStatus, type: string): string =>
  status.conditions?.find((it) => it.type === type)?.message ?? '';

describe('blocked writes', () => {
  it('are reported when no replica acknowledges the commits of an open primary', () => {
    const down = { state: 'following', mysql: null, why: 'its mysqld does not answer' } as const;
    const status = statusOf({
      reports: reportsOf(primary({ commitsHang: true }), replica(1, down), replica(2, down)),
    });
    assert.equal(conditionsOf(status)['Available'], 'False/CommitsHang');
    assert.match(
      messageOf(status, 'Available'),
      /demo-0 .* from 1 of .*demo-1 is following: its mysqld does not answer; demo-2/,
    );
    assert.equal(conditionsOf(status)['Ready'], 'False/CommitsHang');
  });

  it('are reported with the missing disk that the raft leader names (I10)', () => {
    const log = { ...primary().log, phase: 'revoked', primary: null } as const;
    const told = (reason: string) => ({
      ...({
        type: 'Available',
        status: 'False',
        reason,
        message: 'start demo-0, which has them all',
      } as const),
    });
    const closed = { log, state: 'closed', role: 'replica' } as const;
    const of = (reason: string) =>
      statusOf({
        reports: reportsOf(
          'demo-0',
          replica(1, { ...closed, findings: [told(reason)] }),
          replica(2, closed),
        ),
      });
    assert.equal(conditionsOf(of('NoDataQuorum'))['Available'], 'False/NoDataQuorum');
    assert.match(messageOf(of('NoDataQuorum'), 'Available'), /start demo-0, which has them all/);
    assert.equal(conditionsOf(of('MoreAnswers'))['Available'], 'False/FailoverInProgress');
  });
});

describe('a cluster with a reader', () => {
  const log = { ...primary().log, readers: [{ name: 'demo-reader-0', delaySeconds: 0 }] };
  const reader = aMemberReport({ member: 'demo-reader-0', voter: false, log });
  const cluster = aCluster({ readers: { replicas: 1 } });
  const voters = [primary({ log }), replica(1, { log }), replica(2, { log })] as const;

  it('counts it as a member, but not in the replicas of the scale subresource', () => {
    const status = statusOf({ cluster, reports: reportsOf(...voters, reader) });
    assert.deepEqual([status.readyMembers, status.replicas], ['4/4', 3]);
    assert.equal(status.members?.at(-1)?.role, 'reader');
    assert.equal(conditionsOf(status)['Ready'], 'True/AllMembersReady');
  });

  it('stays redundant when the reader is lost, and reports the loss', () => {
    const status = statusOf({ cluster, reports: reportsOf(...voters, 'demo-reader-0') });
    const { Ready, Redundant, ReplicationHealthy } = conditionsOf(status);
    assert.deepEqual(
      [Ready, Redundant, ReplicationHealthy],
      ['False/MembersNotReady', 'True/CanLoseOne', 'False/NotFollowing'],
    );
  });

  it('is not ready while the reader is joining or leaving', () => {
    const unknown = [primary(), replica(1), replica(2)];
    const joins = statusOf({
      cluster,
      reports: reportsOf(...unknown, { ...reader, log: primary().log }),
    });
    assert.match(messageOf(joins, 'Ready'), /demo-reader-0 is joining/);
    const leaves = statusOf({ reports: reportsOf(...voters, reader) });
    assert.match(messageOf(leaves, 'Ready'), /demo-reader-0 is leaving/);
  });
});

describe('the status of a cluster', () => {
  it('is healthy when all members are healthy', () => {
    const status = statusOf({ credentialsSecret: 'demo-credentials' });
    assert.deepEqual(conditionsOf(status), {
      Ready: 'True/AllMembersReady',
      Reconciling: 'False/UpToDate',
      Stalled: 'False/Progressing',
      Available: 'True/PrimaryOpen',
      Redundant: 'True/CanLoseOne',
      ReplicationHealthy: 'True/AllFollowing',
    });
    const { conditions, members, ...rest } = status;
    assert.deepEqual(rest, {
      observedGeneration: 1,
      primary: 'demo-0',
      epoch: 1,
      replicas: 3,
      readyMembers: '3/3',
      endpoints: { primary: '127.0.0.1:6446', replicas: '127.0.0.1:6447' },
      credentialsSecret: 'demo-credentials',
    });
    assert.ok(
      conditions?.every((it) => it.lastTransitionTime === NOW && it.observedGeneration === 1),
    );
    assert.deepEqual(
      members?.map(({ name, role, state }) => `${name} ${role} ${state}`),
      ['demo-0 primary primary', 'demo-1 replica following', 'demo-2 replica following'],
    );
  });

  it('passes its own schema', () => {
    for (const reports of [allUp(), reportsOf('demo-0', 'demo-1', 'demo-2'), reportsOf()]) {
      const status = statusOf({ reports, local: true });
      assert.deepEqual(validateMysqlCluster({ ...aCluster(), status }).problems, []);
    }
  });

  it('keeps a condition’s time until its status changes, whatever its message', () => {
    const before = statusOf();
    const same = statusOf({ previous: before, now: LATER, cluster: aCluster({}, 2) });
    assert.ok(same.conditions?.every((it) => it.lastTransitionTime === NOW));
    assert.ok(same.conditions?.every((it) => it.observedGeneration === 2));
    assert.equal(same.observedGeneration, 2);
    const reports = reportsOf(primary(), replica(1), 'demo-2');
    const worse = statusOf({ previous: before, now: LATER, reports });
    const changed = worse.conditions?.filter((it) => it.lastTransitionTime === LATER);
    assert.deepEqual(
      changed?.map(({ type }) => type),
      ['Ready', 'Reconciling', 'Redundant', 'ReplicationHealthy'],
    );
    assert.deepEqual(statusOf({ previous: before, now: LATER }), before);
  });

  it('names an unavailable member, and warns that another loss would stop writes', () => {
    const status = statusOf({ reports: reportsOf(primary(), replica(1), 'demo-2') });
    assert.equal(conditionsOf(status)['Available'], 'True/PrimaryOpen');
    assert.equal(conditionsOf(status)['Ready'], 'False/MembersNotReady');
    assert.equal(conditionsOf(status)['Redundant'], 'False/VotersMissing');
    assert.match(messageOf(status, 'Redundant'), /bring back demo-2/);
    assert.equal(status.readyMembers, '2/3');
    assert.deepEqual(status.members?.[2], {
      name: 'demo-2',
      role: 'replica',
      state: 'unreachable',
      why: 'The agent does not answer: check that it is running and reachable.',
      fenced: false,
    });
  });

  it('names the voters to bring back when there is no quorum', () => {
    const fenced = primary({ state: 'fenced', fenced: true, why: 'No lease.' });
    const status = statusOf({ reports: reportsOf(fenced, 'demo-1', 'demo-2') });
    assert.equal(conditionsOf(status)['Available'], 'False/NoQuorum');
    assert.match(messageOf(status, 'Available'), /1 of 3 voters.*2 are needed.*demo-1 or demo-2/);
    assert.equal(status.primary, undefined);
  });

  it('gives the time left of an election, and asks to bring back no running member', () => {
    const during = (phase: 'revoked' | 'elected', elected: Partial<MemberReport> = {}) => {
      const log = { ...primary().log, phase, primary: phase === 'elected' ? 'demo-1' : null };
      const behind = (catchUpMs: number): Partial<MemberReport> => ({
        ...{ log, state: 'fenced' },
        backlog: { transactions: 27, catchUpMs, stalledMs: 0, applyRate: 0, receiveRate: 0 },
      });
      const reports = reportsOf(
        'demo-0',
        replica(1, { ...behind(34_000), ...elected }),
        replica(2, behind(20_000)),
      );
      return statusOf({ reports });
    };
    assert.match(messageOf(during('revoked'), 'Available'), /Estimated time left: 20 s\./);
    assert.match(messageOf(during('elected'), 'Available'), /Estimated time left: 34 s\./);
    const backlog = { transactions: 0, catchUpMs: 0, stalledMs: 0, applyRate: 0, receiveRate: 0 };
    assert.doesNotMatch(messageOf(during('elected', { backlog }), 'Available'), /time left/);
    const starting = during('elected', {
      backlog: undefined,
      mysql: null,
      startMs: 4_200,
    } as object);
    assert.match(messageOf(starting, 'Available'), /last start of its mysqld took 4 s\./);
    assert.match(messageOf(during('revoked'), 'Redundant'), /bring back demo-0 \(/);
  });

  it('reports a primary that was made read-only manually', () => {
    const { mysql } = primary();
    assert.ok(mysql !== null);
    const status = statusOf({
      reports: reportsOf(primary({ mysql: { ...mysql, readOnly: true } }), replica(1), replica(2)),
    });
    assert.equal(conditionsOf(status)['Available'], 'False/PrimaryNotServing');
    assert.match(
      messageOf(status, 'Available'),
      /demo-0 does not accept writes because super_read_only.*switchover/,
    );
  });

  it('believes the member that knows the latest epoch, not an old primary', () => {
    const log = { ...replica(1).log, epoch: 2, primary: 'demo-1' };
    const reports = reportsOf(primary(), primary({ member: 'demo-1', log }), replica(2, { log }));
    const status = statusOf({ reports });
    assert.equal(status.primary, 'demo-1');
    assert.equal(status.epoch, 2);
    assert.equal(status.readyMembers, '2/3');
    const behind = statusOf({
      previous: status,
      reports: reportsOf(primary(), 'demo-1', 'demo-2'),
    });
    assert.equal(behind.epoch, 2);
  });

  it('reports a failover in progress, and its duration afterwards', () => {
    const log = { ...replica(1).log, epoch: 2, phase: 'elected' as const, primary: 'demo-1' };
    const promoting = replica(1, { log, state: 'promoting', why: 'Draining.' });
    const during = statusOf({ reports: reportsOf('demo-0', promoting, replica(2, { log })) });
    assert.equal(conditionsOf(during)['Available'], 'False/FailoverInProgress');
    assert.match(messageOf(during, 'Available'), /promoting demo-1/);
    const record = {
      epoch: 2,
      kind: 'failover' as const,
      cause: 'mysqld exited',
      from: 'demo-0',
      to: 'demo-1',
      noticedAtMs: 1_000,
      revokedAtMs: 1_010,
      electedAtMs: 1_020,
      openedAtMs: 1_250.4,
      steps: [],
    };
    const bootstrap = { ...record, epoch: 3, kind: 'bootstrap' as const };
    const running = { ...record, epoch: 4, openedAtMs: null };
    const after = statusOf({
      reports: reportsOf(primary(), replica(1, { failovers: [record, bootstrap, running] })),
    });
    assert.deepEqual(after.lastFailover, {
      at: '1970-01-01T00:00:01.250Z',
      from: 'demo-0',
      to: 'demo-1',
      cause: 'mysqld exited',
      unavailableMs: 250,
      lostTransactions: 0,
    });
    assert.deepEqual(statusOf({ previous: after }).lastFailover, after.lastFailover);
    const failovers = [{ ...record, recovered: true }];
    const { lostTransactions: _unknown, ...rest } = after.lastFailover;
    assert.deepEqual(statusOf({ reports: reportsOf(primary({ failovers })) }).lastFailover, rest);
  });

  it('does not take the start from a restore for a recovery that may have lost writes', () => {
    const record = {
      ...{ epoch: 2, kind: 'failover', cause: 'recovered', recovered: true, steps: [] },
      ...{ from: 'demo-0', to: 'demo-0', noticedAtMs: 0, revokedAtMs: 0, openedAtMs: 5 },
    };
    const lastOf = (restore, ...failovers) => {
      const reports = reportsOf(primary({ failovers }));
      const { from, cause, lostTransactions } = statusOf({
        reports,
        previous: { restore },
      }).lastFailover;
      return [from, cause, lostTransactions];
    };
    const restore = { phase: 'Restored', restored: { backup: 'B', time: 'T' } };
    const cause = 'the cluster was restored from backup B, with the data up to T';
    assert.deepEqual(lastOf(restore, record), [undefined, cause, 0]);
    const empty = 'the cluster started empty, because the store had nothing to restore';
    assert.deepEqual(lastOf({ reason: 'StoreEmpty' }, record), [undefined, empty, 0]);
    const recovery = ['demo-0', 'recovered', undefined];
    assert.deepEqual(lastOf(restore, { ...record, epoch: 3 }), recovery);
    assert.deepEqual(lastOf({ phase: 'Skipped' }, record), recovery);
  });

  it('orders the steps of a switchover correctly within one millisecond', () => {
    const steps = ['clientsLeft', 'shut', 'targetHasAll'].map((name, i) => ({
      name,
      atMs: Math.min(1_030 + 10 * i, 1_040),
    }));
    const failovers = [
      {
        epoch: 2,
        kind: 'switchover' as const,
        cause: 'asked',
        from: 'demo-0',
        to: 'demo-1',
        noticedAtMs: 1_000,
        revokedAtMs: 1_040,
        electedAtMs: 1_050,
        openedAtMs: 1_060,
        steps: [...steps, { name: 'drained', atMs: 1_050 }, { name: 'barrier', atMs: 1_060 }],
      },
    ];
    const [told] = statusOf({ reports: reportsOf(primary({ failovers })) }).failovers ?? [];
    assert.equal(told?.unavailableMs, 60);
    assert.deepEqual(
      told.steps.map(({ name, afterMs }) => `${name} ${afterMs}`),
      [
        'clientsLeft 30',
        'shut 40',
        'targetHasAll 40',
        'revoked 40',
        'elected 50',
        'drained 50',
        'barrier 60',
        'opened 60',
      ],
    );
  });

  it('lists the latest failovers with their steps, from the most advanced log', () => {
    const record = (epoch: number, openedAtMs: number | null = 1_300) => ({
      epoch,
      kind: 'failover' as const,
      cause: 'mysqld exited',
      from: 'demo-0',
      to: 'demo-1',
      noticedAtMs: 1_000,
      revokedAtMs: 1_010,
      electedAtMs: 1_100,
      openedAtMs,
      steps: [
        { name: 'noticed', atMs: 1_000 },
        { name: 'barrier', atMs: 1_300 },
        { name: 'drained', atMs: 1_150.46 },
      ],
    });
    const raft = { ...replica(1).raft, appliedIndex: 99 };
    const failovers = Array.from({ length: 12 }, (_, index) => record(index + 1));
    const status = statusOf({
      reports: reportsOf(
        primary({ failovers: [record(1)] }),
        replica(1, { raft, failovers: [...failovers, record(13, null)] }),
      ),
    });
    assert.deepEqual(
      status.failovers?.map(({ epoch, unavailableMs }) => [epoch, unavailableMs]),
      [[13, undefined], ...[12, 11, 10, 9, 8, 7, 6, 5, 4].map((epoch) => [epoch, 300])],
    );
    assert.deepEqual(status.failovers?.[1]?.steps, [
      { name: 'revoked', afterMs: 10 },
      { name: 'elected', afterMs: 100 },
      { name: 'drained', afterMs: 150.5 },
      { name: 'barrier', afterMs: 300 },
      { name: 'opened', afterMs: 300 },
    ]);
    const nobody = statusOf({ previous: status, reports: reportsOf('demo-0', 'demo-1', 'demo-2') });
    assert.deepEqual(nobody.failovers, status.failovers);
  });

  it('is stalled, and not reconciling, when a member has failed or the spec is invalid', () => {
    const failed = replica(2, { state: 'failed', why: 'The disk is full: add space.' });
    const status = statusOf({ reports: reportsOf(primary(), replica(1), failed) });
    assert.equal(conditionsOf(status)['Stalled'], 'True/MemberFailed');
    assert.equal(conditionsOf(status)['Reconciling'], 'False/MemberFailed');
    assert.match(messageOf(status, 'Stalled'), /demo-2 has failed: The disk is full: add space/);
    const { problems } = validateMysqlCluster(aCluster({ replicas: 9 }));
    const invalid = statusOf({ problems });
    assert.equal(conditionsOf(invalid)['Stalled'], 'True/InvalidSpec');
    assert.match(messageOf(invalid, 'Stalled'), /spec\.replicas must be 1 to 7 members/);
  });

  it('reports errant transactions and broken replication', () => {
    const errant = statusOf({
      reports: reportsOf(primary(), replica(1), replica(2, { errant: 'x:1' })),
    });
    assert.equal(conditionsOf(errant)['ReplicationHealthy'], 'False/ErrantTransactions');
    assert.equal(errant.members?.[2]?.errant, 'x:1');
    const mysql = aMysqlReport({ sqlRunning: false, lastError: 'Duplicate entry' });
    const broken = statusOf({ reports: reportsOf(primary(), replica(1), replica(2, { mysql })) });
    assert.equal(conditionsOf(broken)['ReplicationHealthy'], 'False/ReplicationError');
    assert.match(messageOf(broken, 'ReplicationHealthy'), /demo-2: Duplicate entry/);
  });

  it('does not count an amnesiac voter as a second copy', () => {
    const reports = reportsOf(primary(), replica(1), replica(2, { amnesiac: true }));
    assert.equal(conditionsOf(statusOf({ reports }))['Redundant'], 'False/VotersMissing');
  });

  it('counts the declared voters before the bootstrap', () => {
    const log = { ...primary().log, epoch: 0, phase: 'none', primary: null, voters: [] };
    const reports = reportsOf(...[0, 1, 2].map((ordinal) => replica(ordinal, { log })));
    assert.equal(conditionsOf(statusOf({ reports }))['Redundant'], 'False/VotersMissing');
  });

  it('of one member is ready but not redundant; of five it survives two losses', () => {
    const one = { ...primary().log, voters: ['demo-0'], w: 0 };
    const single = statusOf({
      cluster: aCluster({ replicas: 1 }),
      reports: reportsOf(primary({ log: one })),
    });
    assert.equal(conditionsOf(single)['Ready'], 'True/AllMembersReady');
    assert.equal(conditionsOf(single)['Redundant'], 'False/TooFewMembers');
    assert.equal(conditionsOf(single)['ReplicationHealthy'], 'True/SingleMember');
    const voters = [0, 1, 2, 3, 4].map((ordinal) => `demo-${ordinal}`);
    const log = { ...primary().log, voters, w: 2 };
    const five = statusOf({
      cluster: aCluster({ replicas: 5 }),
      reports: reportsOf(
        primary({ log }),
        ...[1, 2, 3, 4].map((ordinal) => replica(ordinal, { log })),
      ),
    });
    assert.match(messageOf(five, 'Redundant'), /any 2 more members/);
  });

  it('is not ready while members join or leave', () => {
    const status = statusOf({
      cluster: aCluster({ replicas: 1 }),
    });
    assert.equal(conditionsOf(status)['Ready'], 'False/MembershipChanging');
    assert.match(messageOf(status, 'Ready'), /demo-1 is leaving, demo-2 is leaving/);
    assert.deepEqual(
      status.members?.map(({ name }) => name),
      ['demo-0', 'demo-1', 'demo-2'],
    );
  });

  it('merges findings into one condition per type, without overriding computed conditions', () => {
    const finding = {
      type: 'DiskFull',
      status: 'True' as const,
      reason: 'Soon',
      message: 'Add space.',
    };
    const lie = { ...finding, type: 'Ready' };
    const fine = { ...finding, status: 'False' as const, message: 'Fine.' };
    const status = statusOf({
      reports: reportsOf(
        primary({ findings: [fine] }),
        replica(1, { findings: [finding, lie] }),
        replica(2, { findings: [finding] }),
      ),
    });
    assert.equal(conditionsOf(status)['DiskFull'], 'True/Soon');
    assert.equal(messageOf(status, 'DiskFull'), 'demo-1: Add space.; demo-2: Add space.');
    assert.equal(status.conditions?.filter(({ type }) => type === 'Ready').length, 1);
  });

  it('lists processes only for a local cluster', () => {
    assert.equal(statusOf().members?.[0]?.local, undefined);
    assert.deepEqual(statusOf({ local: true }).members?.[1]?.local, {
      agentPid: 100,
      mysqldPid: 200,
      mysqlPort: 3307,
      mysqlAddress: '127.0.0.1:3307',
      dataDir: '/data',
    });
  });

  it('reports progress before the first election', () => {
    const none = statusOf({ reports: reportsOf('demo-0') });
    assert.equal(conditionsOf(none)['Available'], 'False/NoMemberAnswers');
    assert.equal(none.epoch, undefined);
    const log = { ...primary().log, epoch: 0, phase: 'none' as const, primary: null, voters: [] };
    const starting = statusOf({
      reports: reportsOf(replica(0, { log, state: 'starting', why: 'Makes its data.' })),
    });
    assert.equal(conditionsOf(starting)['Available'], 'False/Starting');
    assert.equal(conditionsOf(starting)['Reconciling'], 'True/Starting');
    assert.match(messageOf(starting, 'Available'), /demo-0 is starting: Makes its data/);
  });
});
