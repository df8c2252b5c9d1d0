import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RouteTable } from '@radondb/proxy';
import { HealthTable } from '../src/ha/cluster/health-table.ts';
import { allReplicasLag, FallbackRouter, OVERLAP_MS } from '../src/ha/cluster/read-fallback.ts';
import { routeOf } from '../src/ha/cluster/routing.ts';
import { keepPodRoles } from '../src/ha/kube/pod-roles.ts';
import { aHealth, anOpenCluster, gtids } from './core/builders.ts';
import { aConfig, eventually, SILENT } from './member/fakes/a-member.ts';

const state = anOpenCluster();
const behind = (last) => ({ lagging: true, executed: String(gtids(`1:1-${last}`)) });
const SYNCED = { synced: true };

function aRouter(fallback) {
  let nowMs = 0;
  const health = new HealthTable({ monotonicMs: () => nowMs });
  const router = new FallbackRouter(health);
  return (B, C, afterMs = 0) => {
    nowMs += afterMs;
    for (const [member, fields] of Object.entries({ A: { serving: 1 }, B, C }))
      health.hear(aHealth({ member, synced: false, ...fields }));
    const route = routeOf({ state, peers: aConfig('A').peers, health, nowMs, caughtUp: true });
    return router.apply(route, fallback, nowMs);
  };
}

/** A replica that gets no new clients is in parentheses. */
const names = (targets) => targets.map((it) => (it.draining ? `(${it.member})` : it.member)).join();

test('the freshest replicas serve when all lag, and overlap with their successor', () => {
  const route = aRouter('replica');
  const serving = (...reports) => names(route(...reports).replicas);
  assert.equal(serving(behind(5), SYNCED), 'C');
  assert.equal(serving(behind(5), behind(6)), 'C');
  assert.equal(serving(behind(6), behind(6)), 'B,C');
  assert.equal(serving(behind(7), behind(6)), 'B,(C)');
  assert.equal(serving(behind(7), behind(6), OVERLAP_MS), 'B');
  assert.equal(serving(behind(7), SYNCED), 'C,(B)');
  assert.equal(serving(behind(7), SYNCED, OVERLAP_MS), 'C');
  assert.equal(serving({ ...behind(9), readersLeave: true }, behind(8)), 'C');
  assert.equal(serving(behind(1), { ...behind(8), lagging: false }), 'B');
});

test('with the other settings, lagging replicas get no clients', () => {
  for (const fallback of ['primary', undefined]) {
    const { replicas, lagging, readersReturn } = aRouter(fallback)(behind(5), behind(6));
    assert.deepEqual([replicas, names(lagging), readersReturn], [[], 'B,C', fallback && true]);
  }
});

test('a replica that awaits the election keeps its sessions and gets no new ones', () => {
  assert.equal(names(aRouter('replica')({ awaitsElection: true }, {}).replicas), '(B)');
});

test('the primary joins the read Service when all replicas lag, and leaves it later', async (t) => {
  const route = aRouter('primary');
  const routes = new RouteTable(route(SYNCED, behind(1)));
  const [labels, end] = [[], new AbortController()];
  const running = keepPodRoles({
    cluster: { state },
    routes,
    member: 'A',
    holdsLease: () => true,
    readsFromPrimary: () => allReplicasLag(routes.current()),
    log: SILENT,
    signal: end.signal,
    patch: async (_, { pod, value }) =>
      pod === 'A' && labels.push(value.metadata.labels['radondb.com/reads']),
  });
  t.after(() => Promise.all([end.abort(), running]));
  routes.set(route(behind(1), behind(1)));
  await eventually('it has joined', () => labels.length === 2);
  routes.set(route(SYNCED, behind(1)));
  const now = performance.now.bind(performance);
  t.mock.method(performance, 'now', () => now() + OVERLAP_MS - 200);
  await eventually('it has left', () => labels.at(-1) === null);
  assert.deepEqual(labels.slice(0, 3), [null, 'true', 'true']);
});
