import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PODS, STATEFUL_SETS } from '@radondb/kube/resources';
import { aRunningCluster } from '../support/a-running-cluster.ts';
import { converge } from '../support/reconcile-once.ts';

const ZONE = 'topology.kubernetes.io/zone';

for (const [zones, expected] of [
  ['aab', 'demo-0, demo-1 run in the zone a'],
  ['bbb', 'demo-0, demo-1, demo-2 run in the zone b'],
  ['abc'],
  ['aabbc'],
  ['---'],
  ['a'],
]) {
  test(`SharedZone with voters in the zones ${zones}`, async () => {
    const world = await aRunningCluster({ replicas: zones.length });
    for (const [index, zone] of zones.split('').entries())
      world.edit(PODS, `demo-${index}`, { spec: { nodeName: `${index}${zone}` } });
    world.client.list = async (_nodes, { fieldSelector }) => {
      if (fieldSelector.endsWith('-')) throw new Error('403');
      return { items: [{ metadata: { labels: { [ZONE]: fieldSelector.at(-1) } } }] };
    };
    const { conditions } = (await converge(world)).status;
    const shared = conditions.find(({ type }) => type === 'SharedZone');
    assert.equal(shared?.message.split(', so')[0], expected);
  });
}

test('minDomains reaches the pods', async () => {
  const spread = {
    topologyKey: ZONE,
    whenUnsatisfiable: 'DoNotSchedule',
    maxSkew: 1,
    minDomains: 3,
  };
  const world = await aRunningCluster({ pod: { topologySpreadConstraints: [spread] } });
  const { spec } = world.get(STATEFUL_SETS, 'demo').spec.template;
  assert.equal(spec.topologySpreadConstraints[0].minDomains, 3);
});
