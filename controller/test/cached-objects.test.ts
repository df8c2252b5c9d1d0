import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { type KubeObject, type ObjectName, onlyVersion, type Resource } from '@radondb/kube';
import * as resources from '@radondb/kube/resources';
import { cachedPart } from '../src/cached-objects.ts';
import { observe } from '../src/kinds/cluster/observe.ts';
import { planMysqlCluster } from '../src/kinds/cluster/plan.ts';
import { converge, reconcileOnce } from './kinds/cluster/support/reconcile-once.ts';
import { at, OPERATOR, World } from './kinds/cluster/support/world.ts';

type Part = (object: KubeObject, resource: Resource) => unknown;

const NOISE = { managedFields: [{ manager: 'kubelet', fieldsV1: { 'f:status': {} } }] };
const COPY = { 'kubectl.kubernetes.io/last-applied-configuration': '{"spec":{}}' };

/** Adds the fields that other writers would have set on a real API server. */
function noisy(object: KubeObject): KubeObject {
  const { metadata, status } = object;
  const annotations = { ...metadata.annotations, ...COPY };
  return {
    ...object,
    metadata: { ...metadata, ...NOISE, annotations } as KubeObject['metadata'],
    status: { ...(status as object), conditions: [{ type: 'Noise' }] },
  };
}

async function planOf(world: World, part: Part): Promise<unknown> {
  const read = (resource: Resource, name: ObjectName): KubeObject | undefined => {
    const object = world.read(resource, name);
    // The cluster's own status is ours, and has no noise.
    const seen = object && (resource === resources.MYSQL_CLUSTERS ? object : noisy(object));
    return seen && JSON.parse(JSON.stringify(part(seen, resource)));
  };
  const cluster = read(resources.MYSQL_CLUSTERS, { namespace: 'shop', name: 'demo' });
  const { members } = world;
  const deps = { read, members, operator: OPERATOR, now: () => world.nowMs };
  return planMysqlCluster(await observe(deps, cluster!, new AbortController().signal));
}

const asCached: Part = (object, resource) => cachedPart(resource)(object);

/** The cached objects, with one field removed. */
function without(of: Resource, ...path: readonly string[]): Part {
  return (object, resource) => {
    const kept = structuredClone(asCached(object, resource));
    if (resource === of) delete (at(kept, ...path.slice(0, -1)) as never)[path.at(-1) as never];
    return kept;
  };
}

suite('the cached part of objects', () => {
  const changes: Readonly<Record<string, (world: World) => void>> = {
    'at rest': () => {},
    'when a setting asks for a restart': (world) =>
      world.spec({ mysql: { image: 'mysql:other', config: { max_connections: 77 } } }),
    'when it grows': (world) => world.spec({ replicas: 5, storage: { size: '40Gi' } }),
    'when its volumes would shrink': (world) => world.spec({ storage: { size: '1Gi' } }),
    'when somebody has changed a Service': (world) =>
      world.edit(resources.SERVICES, 'demo-primary', { spec: { ports: [] } }),
    'when its ConfigMap is away': (world) => world.remove(resources.CONFIG_MAPS, 'demo-config'),
    'when a pod goes': (world) =>
      world.edit(resources.PODS, 'demo-1', { metadata: { deletionTimestamp: 'now' } }),
  };
  for (const [when, change] of Object.entries(changes)) {
    test(`gives the same plan as the complete objects: ${when}`, async () => {
      const world = new World();
      await converge(world);
      change(world);
      assert.deepEqual(await planOf(world, asCached), await planOf(world, (object) => object));
    });
  }

  const needed: readonly (readonly [Resource, ...string[]])[] = [
    [resources.PODS, 'status', 'podIP'],
    [resources.PODS, 'metadata', 'annotations'],
    [resources.STATEFUL_SETS, 'status', 'observedGeneration'],
    [resources.STATEFUL_SETS, 'spec'],
    [resources.SERVICES, 'spec'],
    [resources.SECRETS, 'data'],
    [resources.CONFIG_MAPS, 'data'],
    [resources.ROLES, 'rules'],
    [resources.ROLE_BINDINGS, 'subjects'],
    [resources.NETWORK_POLICIES, 'spec'],
    [resources.POD_DISRUPTION_BUDGETS, 'spec'],
    [resources.PERSISTENT_VOLUME_CLAIMS, 'spec'],
    [resources.SERVICE_ACCOUNTS, 'metadata', 'labels'],
    [resources.MYSQL_CLUSTERS, 'status'],
  ];
  for (const [resource, ...path] of needed) {
    test(`includes ${resource.kind} ${path.join('.')}, which the plan depends on`, async () => {
      const world = new World();
      world.spec({ networkPolicy: {} });
      await converge(world);
      world.nowMs += 60_000;
      const part = without(resource, ...path);
      const plans = [[await planOf(world, asCached), await planOf(world, part)]];
      // Then a restart is due.
      world.spec({ mysql: { image: 'mysql:other' } });
      await reconcileOnce(world);
      world.tick('stateful-set');
      plans.push([await planOf(world, asCached), await planOf(world, part)]);
      assert.ok(plans.some(([plan, blind]) => !isDeepStrictEqual(plan, blind)));
    });
  }

  test('includes the generation of a StatefulSet, so that a rollout waits until it is observed', async () => {
    const world = new World();
    await converge(world);
    world.spec({ mysql: { image: 'mysql:other' } });
    await reconcileOnce(world);
    const plan = await planOf(world, asCached);
    const blind = await planOf(world, without(resources.STATEFUL_SETS, 'metadata', 'generation'));
    assert.notDeepEqual(blind, plan);
  });

  test('says whether a container runs', async () => {
    const world = new World();
    await converge(world);
    const [pod] = world.all(resources.PODS);
    const status = { containerStatuses: [{ name: 'mysql', imageID: 'x', state: { running: {} } }] };
    const kept = cachedPart(resources.PODS)({ ...pod!, status });
    assert.deepEqual(at(kept, 'status', 'containerStatuses'), [
      { name: 'mysql', state: { running: {} } },
    ]);
  });

  test('includes only the version of a foreign Secret', () => {
    const metadata = { namespace: 'a', name: 'b', uid: 'u', resourceVersion: '7' };
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata, data: { password: 'eA==' } };
    assert.deepEqual(onlyVersion({ ...secret, metadata: { ...metadata, labels: { x: 'y' } } }), {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata,
    });
  });
});
