import assert from 'node:assert/strict';
import { test } from 'node:test';
import { computeStatus } from '../src/status.ts';
import { aCluster, aMemberReport, aMysqlReport } from './builders.ts';

const behind = (catchUpMs, mysql = {}) => ({
  backlog: { transactions: 9, catchUpMs, stalledMs: 0, applyRate: 9, receiveRate: 9 },
  mysql: aMysqlReport(mysql),
});

function statusWith(replicas, { primary = {}, ha = {} } = {}) {
  const mysql = aMysqlReport({ readOnly: false, lagMs: null });
  const members = [{ role: 'primary', state: 'primary', mysql, ...primary }, ...replicas];
  const reports = new Map(
    members.map((it, i) => [`demo-${i}`, it && aMemberReport({ member: `demo-${i}`, ...it })]),
  );
  const base = aCluster();
  const cluster = { ...base, spec: { ...base.spec, ha } };
  return computeStatus({ cluster, reports, now: '2026-11-22T10:00:00Z', previous: null });
}

test('throttling is a condition of a cluster that stays Ready', () => {
  const conditionsWith = (primary) =>
    statusWith([behind(500), behind(600)], { primary })
      .conditions.filter(({ type }) => ['Ready', 'ReplicasKeepingUp'].includes(type))
      .map(({ type, status, reason }) => `${type}=${status} ${reason}`);
  assert.deepEqual(conditionsWith({ throttleDelayMs: 40 }), [
    'Ready=True AllMembersReady',
    'ReplicasKeepingUp=False WritesThrottled',
  ]);
  assert.deepEqual(conditionsWith({}), ['Ready=True AllMembersReady']);
});

test('the estimated failover time spans the replicas and includes the failover delay', () => {
  const replicas = [behind(12_020), behind(480)];
  assert.deepEqual(statusWith(replicas).estimatedFailover, { fastestMs: 800, slowestMs: 12_300 });
  const delayed = statusWith(replicas, { ha: { failover: { delay: '5s' } } });
  assert.deepEqual(delayed.estimatedFailover, { fastestMs: 5_800, slowestMs: 17_300 });
  const immediate = statusWith(replicas, {
    ha: { failover: { delay: '5s' } },
    primary: { crashDelayMs: 0 },
  });
  assert.deepEqual(immediate.estimatedFailover, { fastestMs: 800, slowestMs: 12_300 });
});

test('a long statement counts in full, unless the primary can restart sooner', () => {
  const { backlog, mysql } = behind(400);
  const altering = { mysql, backlog: { ...backlog, drainMs: 24_000 } };
  const { estimatedFailover } = statusWith([altering, altering], { primary: { startMs: 1_500 } });
  assert.deepEqual(estimatedFailover, { fastestMs: 3_300, slowestMs: 24_300 });
});

test('there is no estimate when it is unknown or no failover is possible', () => {
  const stopped = behind(0, { sqlRunning: false });
  for (const replicas of [
    [behind(0), {}],
    [behind(0), null],
    [stopped, stopped],
    [{ ...behind(0), fencedByHand: true }, stopped],
  ])
    assert.equal(statusWith(replicas).estimatedFailover, undefined);
  const ha = { failover: { enabled: false } };
  assert.equal(statusWith([behind(0), behind(0)], { ha }).estimatedFailover, undefined);
});
