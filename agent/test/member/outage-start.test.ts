import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HealthTable } from '../../src/cluster/health-table.ts';
import { coordinate } from '../../src/core/coordinate.ts';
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
