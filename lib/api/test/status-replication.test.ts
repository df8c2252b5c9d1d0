import assert from 'node:assert/strict';
import { test } from 'node:test';
import { computeStatus } from '../src/status.ts';
import { aCluster, aMemberReport, aMysqlReport } from './builders.ts';

const ERROR = "1032: Can't find record in 'line'";

function statusWith(...replicas) {
  const primary = aMemberReport({
    member: 'demo-0',
    role: 'primary',
    state: 'primary',
    mysql: aMysqlReport({ readOnly: false, lagMs: null }),
  });
  const others = replicas.map((it, i) => aMemberReport({ member: `demo-${i + 1}`, ...it }));
  const reports = new Map([primary, ...others].map((it) => [it.member, it]));
  const now = '2026-11-22T10:00:00Z';
  return computeStatus({ cluster: aCluster(), reports, now, previous: null });
}

function conditionsWith(...replicas) {
  return Object.fromEntries(statusWith(...replicas).conditions.map((it) => [it.type, it]));
}

const verdict = ({ status, reason }) => `${status}/${reason}`;

for (const [name, stopped] of [
  ['between two retries', { applierStopped: ERROR }],
  ['of an older agent', { mysql: aMysqlReport({ sqlRunning: false, lastError: ERROR }) }],
]) {
  test(`a stopped applier ${name} makes the cluster neither ready nor redundant`, () => {
    const { Ready, Redundant, Available, ReplicationHealthy } = conditionsWith(stopped, stopped);
    assert.deepEqual([Ready, Redundant, Available, ReplicationHealthy].map(verdict), [
      'False/ApplierStopped',
      'False/ApplierStopped',
      'True/PrimaryOpen',
      'False/ReplicationError',
    ]);
    assert.match(Redundant.message, /demo-1 has stopped replicating \(1032: Can't find record/);
  });
}

test('a replica that cannot connect to the primary does not count as redundancy', () => {
  const mysql = aMysqlReport({ ioRunning: false, lastError: '2003: cannot connect' });
  const { Ready, Redundant, ReplicationHealthy } = conditionsWith({ mysql }, {});
  assert.doesNotMatch(ReplicationHealthy.message, /rebuil/, 'a clone could not connect either');
  assert.deepEqual([Ready, Redundant].map(verdict), [
    'False/MembersNotReady',
    'False/VotersMissing',
  ]);
});

test('lag above maxLag is reported and leaves the cluster ready', () => {
  const lagging = (lagMs) => conditionsWith({ mysql: aMysqlReport({ lagMs }) }, {});
  assert.equal(verdict(lagging(30_000).ReplicationHealthy), 'True/AllFollowing');
  assert.equal(verdict(lagging(38_000).ReplicationHealthy), 'False/ReplicaLagging');
  assert.equal(lagging(38_000).Ready.status, 'True');
});

test('a replica that refuses logins is no redundancy, and no basis for the failover time', () => {
  const backlog = (catchUpMs) => ({ transactions: 0, stalledMs: 0, catchUpMs });
  const logins = { replicas: 'refused', clients: 'unchecked', cause: 'no cipher' };
  const refusing = { logins, backlog: backlog(0) };
  const slow = { backlog: backlog(5_000) };
  const { Ready, Redundant, Stalled, Available } = conditionsWith(refusing, slow);
  assert.deepEqual([Ready, Redundant, Stalled, Available].map(verdict), [
    'False/LoginsRefused',
    'False/LoginsRefused',
    'True/LoginsRefused',
    'True/PrimaryOpen',
  ]);
  assert.match(Stalled.message, /^demo-1 refuses replication logins \(no cipher\)/);
  assert.ok(statusWith(refusing, slow).estimatedFailover.fastestMs > 5_000);
  assert.equal(statusWith(refusing, refusing).estimatedFailover, undefined);
});

test('a replica whose init_connect writes can still take over', () => {
  const logins = { replicas: 'accepted', clients: 'needs-writes', cause: 'read-only' };
  assert.equal(verdict(conditionsWith({ logins }, { logins }).Redundant), 'True/CanLoseOne');
});

test('a stopped applier in a cluster of two asks for a third voter instead of a rebuild', () => {
  const log = { ...aMemberReport().log, voters: ['demo-0', 'demo-1'] };
  const reports = new Map(
    [
      {
        member: 'demo-0',
        role: 'primary',
        state: 'primary',
        mysql: aMysqlReport({ readOnly: false }),
      },
      { member: 'demo-1', applierStopped: ERROR },
    ].map((it) => [it.member, aMemberReport({ ...it, log })]),
  );
  const cluster = aCluster({ replicas: 2 });
  const { conditions } = computeStatus({ cluster, reports, now: '2026-11-22T10:00:00Z' });
  for (const type of ['Ready', 'ReplicationHealthy']) {
    assert.match(conditions.find((it) => it.type === type).message, /set spec\.replicas to 3/);
    assert.doesNotMatch(
      conditionsWith({ applierStopped: ERROR }, {})[type].message,
      /spec\.replicas/,
    );
  }
});
