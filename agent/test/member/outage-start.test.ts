import assert from 'node:assert/strict';
import { test } from 'node:test';
import { clusterStopOf } from '../../src/ha/cluster/cluster-stop.ts';
import { HealthTable } from '../../src/ha/cluster/health-table.ts';
import { coordinate } from '../../src/ha/core/coordinate.ts';
import { aHealth, aLeaderView, aSight } from '../core/builders.ts';

/** A serves, then reports `trouble` every 400 ms. Returns how long ago the leader dates it. */
function noticedAgoMs(trouble, { afterMs, delayMs }) {
  let nowMs = 0;
  const table = new HealthTable({ monotonicMs: () => nowMs });
  table.hear(aHealth({ serving: 1 }));
  const health = aHealth(trouble);
  for (nowMs = 300; nowMs < 300 + afterMs; nowMs += 400) table.hear(health);
  const sight = aSight({
    health,
    notServingMs: table.notServingMs('A', 1),
    outageMs: table.outageMs('A', 1),
  });
  const members = new Map([...aLeaderView().members, ['A', sight]]);
  return coordinate(aLeaderView({ members, failover: { enabled: true, delayMs } })).noticedAgoMs;
}

test('the reported outage includes spec.ha.failover.delay', () => {
  assert.equal(noticedAgoMs({ mysqld: 'exited' }, { afterMs: 6_000, delayMs: 6_000 }), 6_000);
});

test('the reported outage includes the time that it took to detect a hang', () => {
  const hung = { mysqld: 'hung', hungForMs: 3_000 };
  assert.equal(noticedAgoMs(hung, { afterMs: 400, delayMs: 0 }), 3_400);
});

test('an interruption that has ended does not count', () => {
  const table = new HealthTable({ monotonicMs: () => 0 });
  for (const serving of [1, null, 1]) table.hear(aHealth({ serving }));
  assert.equal(table.outageMs('A', 1), 0);
});

/** The table after these reports, each with the time at which it is heard. */
function tableAfter(...reports) {
  let nowMs = 0;
  const table = new HealthTable({ monotonicMs: () => nowMs });
  for (const [atMs, health] of reports) {
    nowMs = atMs;
    table.hear(aHealth(health));
  }
  return table;
}

test('the outage includes a pause before the failure, even if a report is delayed', () => {
  const table = tableAfter(
    [1_000, { epoch: 1, serving: 1, paused: true, outageForMs: 100 }],
    [9_000, { epoch: 1, mysqld: 'exited', outageForMs: 7_000 }],
  );
  assert.equal(table.outageMs('A', 1), 8_100);
});

test('the outage includes the restart of the agent', () => {
  const table = tableAfter([1_000, { serving: 1 }], [3_500, { mysqld: 'exited' }]);
  assert.equal(table.outageMs('A', 1), 2_300);
});

test('the outage includes a freeze before the connection broke', () => {
  const sight = aSight({ silentMs: 5_500, disconnectedMs: 3_000 });
  const members = new Map([...aLeaderView().members, ['A', sight]]);
  assert.equal(coordinate(aLeaderView({ members })).noticedAgoMs, 5_500);
});

test('only a stop of the primary with a majority is a stop of the cluster', () => {
  const { state } = aLeaderView();
  const stopOf = (...names) =>
    clusterStopOf(state, tableAfter(...names.map((member) => [0, { member, leaving: true }])), 7);
  assert.deepEqual(
    [stopOf('A'), stopOf('B', 'C'), stopOf('A', 'B')],
    [undefined, undefined, { epoch: state.epoch, atMs: 7 }],
  );
});

test('a member that left a day before the primary was not stopped with it', () => {
  const leaves = (member) => ({ member, leaving: true });
  const table = tableAfter([0, leaves('B')], [86_400_000, leaves('A')]);
  assert.equal(clusterStopOf(aLeaderView().state, table, 7), undefined);
});

test('a blocked election asks to start only members that are not running', () => {
  const messageWithout = (...absent) => {
    const view = aLeaderView();
    const sights = [...view.members].map(([name, it]) => [
      name,
      { ...it, silentMs: 2_000, disconnectedMs: absent.includes(name) ? 2_000 : null },
    ]);
    const state = { ...view.state, epoch: 2, phase: 'revoked' };
    return coordinate({ ...view, state, promises: [], members: new Map(sights) }).message;
  };
  assert.match(
    messageWithout(),
    /missing: A, B, C\. Connected, but without an answer yet: A, B, C\.$/,
  );
  assert.doesNotMatch(messageWithout('A'), /start/i);
  assert.match(messageWithout('A', 'C'), /yet: B\. Start A or C with/);
});
