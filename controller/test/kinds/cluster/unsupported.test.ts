/** Members whose agent is older than the previous release. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PODS } from '@radondb/kube/resources';
import {
  REVISION_ANNOTATION,
  STATIC_REVISION_ANNOTATION,
} from '../../../src/kinds/cluster/resources/pod-template.ts';
import { aRunningCluster, ask, condition, restarts } from './support/a-running-cluster.ts';
import { pass, statusOf } from './support/passing-time.ts';
import { converge } from './support/reconcile-once.ts';

const MEMBERS = ['demo-0', 'demo-1', 'demo-2'];

/** Its pods and agents have revisions that this release does not compute. */
async function anUnsupportedCluster() {
  const world = await aRunningCluster();
  const annotations = { [REVISION_ANNOTATION]: 'other', [STATIC_REVISION_ANNOTATION]: null };
  for (const member of MEMBERS) {
    world.edit(PODS, member, { metadata: { annotations } });
    world.started.set(member, 'other');
    world.unsupported.add(member);
  }
  return world;
}

test('they are reported once, and only a requested restart replaces them', async () => {
  const world = await anUnsupportedCluster();
  world.spec({ mysql: { config: { table_open_cache: 1_000 } }, readOnly: false });
  const { status } = await converge(world);
  const [reported, ...others] = status.conditions.filter((it) => it.reason === 'AgentTooOld');
  assert.deepEqual([reported.type, others, restarts(world)], ['ConfigApplied', [], []]);
  assert.match(reported.message, /demo-0, demo-1, demo-2 .* radondb restart demo -n shop$/);

  ask(world, 'restart', 'all');
  await converge(world);
  assert.equal(restarts(world).filter((it) => it.startsWith('delete')).length, 3);
  assert.equal(condition(statusOf(world), 'ConfigApplied'), 'True AllCurrent');
});

test('a pod that Kubernetes has recreated restarts no other', async () => {
  const world = await anUnsupportedCluster();
  world.remove(PODS, 'demo-2');
  await pass(world, 10);
  assert.deepEqual([[...world.unsupported], restarts(world)], [['demo-0', 'demo-1'], []]);
});

test('their pods are not restarted while no member answers', async () => {
  const world = await anUnsupportedCluster();
  world.report = () => null;
  await pass(world, 10, 60_000);
  assert.deepEqual(restarts(world), []);
});

test('the revisions in `online` count, where an agent of 0.6.0 reports them', async () => {
  const world = await aRunningCluster();
  const usual = world.report.bind(world);
  world.report = (member) => {
    const report = usual(member);
    const online = {
      restartRevision: report.restartRevision,
      configRevision: report.configRevision,
    };
    return { ...report, online, restartRevision: 'other', configRevision: 'other' };
  };
  for (const member of MEMBERS)
    world.edit(PODS, member, { metadata: { annotations: { [REVISION_ANNOTATION]: 'other' } } });
  const { status } = await converge(world);
  assert.deepEqual([condition(status, 'ConfigApplied'), world.writes], ['True AllCurrent', []]);
});
