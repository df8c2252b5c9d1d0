/** Volumes that may hold rows which no clone would have. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ApiError } from '@radondb/kube';
import { PERSISTENT_VOLUME_CLAIMS as CLAIMS, MYSQL_CLUSTERS } from '@radondb/kube/resources';
import { reporting } from '../support/passing-time.ts';
import { aClusterWithVolumes, deletions, isAtRest } from './storage-world.ts';

const LARGE = { storage: { size: '20Gi' } };
const SMALL = { storage: { size: '5Gi' } };

test('no volume is replaced when a clone leaves tables empty, and the spec can be taken back', async () => {
  const world = await aClusterWithVolumes(LARGE);
  const originals = new Set(world.copies);
  const findings = [
    { type: 'TablesEmptied', status: 'True', reason: 'NonInnodbTables', message: 'app.log' },
  ];
  const isClone = (member) =>
    world.hasData(member) && !originals.has(world.claim(member).metadata.uid);
  reporting(world, ({ member }) => (isClone(member) ? { findings } : {}));
  world.spec(SMALL);
  await world.run(30);
  assert.deepEqual(deletions(world), []);
  assert.match(world.condition('VolumesReplaced').message, /not InnoDB empty on demo-3/);

  world.spec(LARGE);
  await world.until(isAtRest(world));
  assert.deepEqual(deletions(world), ['demo-3']);
});

test('no volume is replaced while the members are known to have different rows', async () => {
  const world = await aClusterWithVolumes(LARGE);
  const at = new Date(world.nowMs).toISOString();
  const difference = { member: 'demo-1', source: 'demo-0', object: 'app.t', detail: 'rows' };
  const verify = { updatedAt: at, differences: [{ ...difference, foundAt: at }], notCompared: [] };
  world.edit(MYSQL_CLUSTERS, 'demo', { status: { verify } });
  world.spec(SMALL);
  await world.run(20);
  assert.deepEqual([deletions(world), world.running().length], [[], 3]);
  assert.match(world.condition('VolumesReplaced').message, /DataConsistent/);
});

for (const [field, source] of [
  ['dataSource', { kind: 'VolumeSnapshot', name: 'yesterday' }],
  ['dataSourceRef', { kind: 'VolumeSnapshot', name: 'yesterday' }],
  ['selector', { matchLabels: { data: 'demo' } }],
])
  test(`an unbound claim with a ${field} is not exchanged for an empty one`, async () => {
    const world = await aClusterWithVolumes({ replicas: 1 });
    world.put(CLAIMS, {
      apiVersion: 'v1',
      kind: 'PersistentVolumeClaim',
      metadata: { name: 'data-demo-1', labels: world.claim('demo-0').metadata.labels },
      spec: { [field]: source, resources: { requests: { storage: '5Gi' } } },
      status: { phase: 'Pending', capacity: {} },
    });
    // Kubernetes does not resize a claim that is not bound.
    const { apply } = world.client;
    world.client.apply = async (resource, object, options) => {
      if (
        object.metadata.name === 'data-demo-1' &&
        object.spec.resources.requests.storage !== '5Gi'
      )
        throw new ApiError({ code: 422, reason: 'Invalid', message: 'spec is immutable' });
      return await apply(resource, object, options);
    };
    world.spec({ replicas: 2 });
    await world.run(8);
    assert.deepEqual(deletions(world), []);
  });
