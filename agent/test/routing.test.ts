import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MemberHealth, Route } from '@radondb/api';
import { HealthTable } from '../src/ha/cluster/health-table.ts';
import { Absence, routeOf } from '../src/ha/cluster/routing.ts';
import { aHealth, anOpenCluster } from './core/builders.ts';

const state = anOpenCluster();
/** Primary of `anOpenCluster`. */
const primary = 'A';

function routeWith(health: Partial<MemberHealth>): Route {
  const table = new HealthTable({ monotonicMs: () => 0, unixMs: () => 0 });
  table.hear(aHealth({ member: primary, serving: state.epoch, ...health }));
  const peer = {
    name: primary,
    raftId: 1,
    host: '127.0.0.1',
    raftPort: 1,
    apiPort: 2,
    mysqlPort: 3,
  };
  const peers = [{ ...peer, priority: 0 }];
  return routeOf({ state, peers, health: table, nowMs: 0, caughtUp: true });
}

test('the route to a serving primary is open, without handsOver', () => {
  const route = routeWith({});
  assert.equal(route.open, true);
  assert.ok(!('handsOver' in route));
});

test('the route stays open and sets handsOver before a switchover', () => {
  const { open, handsOver } = routeWith({ handsOver: true });
  assert.deepEqual([open, handsOver], [true, true]);
});

test('the route is closed once the primary stops serving', () => {
  const route = routeWith({ serving: null, handsOver: true });
  assert.deepEqual([route.open, route.primary, 'handsOver' in route], [false, null, false]);
});

test('the route closes when the primary has been silent for a long time', () => {
  let nowMs = 0;
  const table = new HealthTable({ monotonicMs: () => nowMs, unixMs: () => 0 });
  table.hear(aHealth({ member: primary, epoch: state.epoch, serving: state.epoch }));
  const openAt = (atMs: number): boolean => {
    nowMs = atMs;
    return routeOf({ state, peers: [], health: table, nowMs, caughtUp: true }).open;
  };
  assert.deepEqual([openAt(5_000), openAt(20_000)], [true, false]);
});

test('a stalled agent does not count unread reports as silence', () => {
  let nowMs = 0;
  const table = new HealthTable({ monotonicMs: () => nowMs, unixMs: () => 0 });
  table.hear(aHealth({ member: 'B', synced: true }));
  const peers = [
    { name: 'B', raftId: 2, host: '', raftPort: 1, apiPort: 2, mysqlPort: 3, priority: 0 },
  ];
  nowMs = 3_500;
  const readers = (lateMs: number) =>
    routeOf({ state, peers, health: table, nowMs, caughtUp: true, lateMs }).replicas.map((it) =>
      it.draining ? 'keeps its sessions' : 'takes clients',
    );
  assert.deepEqual([readers(0), readers(3_200)], [['keeps its sessions'], ['takes clients']]);
  nowMs = 8_000;
  assert.deepEqual(readers(0), []);
});

test('a suspended process allows time for reports to arrive', () => {
  const absence = new Absence();
  const asked = [0, 500, 20_500, 21_000, 24_000].map((atMs) => absence.lately(atMs));
  assert.deepEqual(asked, [0, 0, 20_000, 20_000, 0]);
});
