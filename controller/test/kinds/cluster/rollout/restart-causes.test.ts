/** Each cause of a restart, outside and inside the maintenance window. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PERSISTENT_VOLUME_CLAIMS as CLAIMS, PODS } from '@radondb/kube/resources';
import { aClusterWithVolumes } from '../storage/storage-world.ts';
import { aRunningCluster, ask, restarts } from '../support/a-running-cluster.ts';
import { notesOf, pass } from '../support/passing-time.ts';
import type { World } from '../support/world.ts';

/** The world starts at 08:00. */
const WINDOWS = {
  inside: { schedule: '0 7 * * *', duration: '3h' },
  outside: { schedule: '0 2 * * *', duration: '1h' },
};
const STATIC = { mysql: { config: { table_open_cache: 1_000 } } };

const running = (change: (world: World) => void) => async (spec: Record<string, unknown>) => {
  const world = await aRunningCluster(spec);
  change(world);
  return world;
};

async function resizing(spec: object) {
  const world = await aClusterWithVolumes({ ...spec, storage: { size: '10Gi' } });
  const time = new Date(world.nowMs).toISOString();
  const creationTimestamp = new Date(world.nowMs - 1_000).toISOString();
  world.edit(PODS, 'demo-1', { metadata: { creationTimestamp } });
  world.resizes = false;
  world.edit(CLAIMS, 'data-demo-1', {
    spec: { resources: { requests: { storage: '12Gi' } } },
    status: {
      conditions: [{ type: 'FileSystemResizePending', status: 'True', lastTransitionTime: time }],
    },
  });
  world.nowMs += 301_000;
  return world;
}

const CASES = [
  {
    note: 'demo-2 because its configuration or image has changed',
    waits: true,
    arrange: running((world) => world.spec(STATIC)),
  },
  {
    note: 'demo-1 because it started with an outdated ConfigMap',
    waits: true,
    arrange: running((world) => world.started.set('demo-1', 'outdated')),
  },
  { note: 'demo-1 to resize its file system', waits: false, arrange: resizing },
  {
    note: 'demo-1 on request',
    waits: false,
    arrange: running((world) => ask(world, 'restart-member', 'one member=demo-1')),
  },
  {
    note: 'demo-2 on request',
    waits: false,
    arrange: running((world) => ask(world, 'restart', 'all')),
  },
];

for (const { note, waits, arrange } of CASES)
  for (const [when, maintenance] of Object.entries(WINDOWS)) {
    const isDeferred = waits && when === 'outside';
    test(`restarting ${note} ${isDeferred ? 'waits' : 'starts'} ${when} the window`, async () => {
      const world = await arrange({ maintenance });
      await pass(world, 4);
      assert.deepEqual(
        [restarts(world)[0], notesOf(world, 'MemberRestarting')[0]],
        isDeferred
          ? [undefined, undefined]
          : [`delete Pod ${note.split(' ')[0]}`, `Restarting ${note}`],
      );
    });
  }

test('a cause that waits for the window does not hold back one that does not', async () => {
  const world = await resizing({ maintenance: WINDOWS.outside });
  world.spec(STATIC);
  await pass(world, 4);
  assert.deepEqual(notesOf(world, 'MemberRestarting'), [
    'Restarting demo-1 to resize its file system',
  ]);
});
