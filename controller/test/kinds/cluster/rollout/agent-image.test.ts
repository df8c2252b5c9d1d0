import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { PODS, STATEFUL_SETS } from '@radondb/kube/resources';
import { cachedPart } from '../../../../src/cached-objects.ts';
import { restarts } from '../support/a-running-cluster.ts';
import { converge } from '../support/reconcile-once.ts';
import { OPERATOR, World } from '../support/world.ts';

const RELEASED = 'radondb/mysql-agent:0.1.0';
const DEFAULT = 'registry.invalid/mysql-agent:0.2.0';

async function upgraded(from: string, to: string): Promise<World> {
  const world = new World();
  world.operator = { ...OPERATOR, agentImage: from };
  await converge(world);
  world.operator = { ...OPERATOR, agentImage: to };
  await converge(world);
  return world;
}

const imageOf = (world: World) =>
  world.get(STATEFUL_SETS, 'demo').spec.template.spec.initContainers[0].image;

suite('after an upgrade of the operator, the StatefulSet', () => {
  for (const [what, from, to, expected] of [
    ['keeps its agent image if the operator has the default name', RELEASED, DEFAULT, RELEASED],
    ['gets an agent image that the user configured', RELEASED, 'mine/agent:2', 'mine/agent:2'],
    ['follows the default name', 'registry.invalid/mysql-agent:0.1.0', DEFAULT, DEFAULT],
  ])
    test(`${what}, and no pod restarts`, async () => {
      const world = await upgraded(from, to);
      assert.equal(imageOf(world), expected);
      assert.deepEqual(restarts(world), []);
    });

  test('keeps its agent image when it is recreated to grow the volumes', async () => {
    const world = await upgraded(RELEASED, DEFAULT);
    const { uid } = world.get(STATEFUL_SETS, 'demo').metadata;
    world.spec({ storage: { size: '400Gi' } });
    await converge(world);
    assert.notEqual(world.get(STATEFUL_SETS, 'demo').metadata.uid, uid);
    assert.equal(imageOf(world), RELEASED);
    const cached = cachedPart(PODS)(world.get(PODS, 'demo-0'));
    assert.equal(cached.spec.initContainers[0].image, RELEASED);
  });
});
