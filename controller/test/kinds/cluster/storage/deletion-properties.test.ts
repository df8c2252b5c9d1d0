/**
 * Claims are deleted only under the conditions of docs/design/storage.md, however the controller
 * and the members crash and however old the caches are. `STORAGE_SEED=N` replays one run.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ApiError } from '@radondb/kube';
import * as resources from '@radondb/kube/resources';
import { randomFrom } from '../../../../../lib/kube/test/support/random.ts';
import { reconcileOnce } from '../support/reconcile-once.ts';
import { aClusterWithVolumes, deletions, isAtRest, PARTS } from './storage-world.ts';

const RUNS = Number(process.env['STORAGE_RUNS'] ?? 6);
const SEEDS = process.env['STORAGE_SEED']
  ? [Number(process.env['STORAGE_SEED'])]
  : Array.from({ length: RUNS }, (_, index) => index + 1);
const STEPS = 500;
const { PERSISTENT_VOLUME_CLAIMS, PODS, STATEFUL_SETS, MYSQL_CLUSTERS, CONFIG_MAPS } = resources;
const CACHED = [PERSISTENT_VOLUME_CLAIMS, PODS, STATEFUL_SETS, MYSQL_CLUSTERS, CONFIG_MAPS];

/** One random step of the controller, the world, a cache or a fault. */
async function step(world, random) {
  const pick = (list) => list[Math.floor(random() * list.length)];
  const roll = random();
  world.nowMs += 500;
  if (roll < 0.3) {
    const writes = random() < 0.3 ? Math.floor(random() * 3) : undefined;
    await reconcileOnce(world, writes).catch((error) => {
      if (!(error instanceof ApiError)) throw error;
    });
  } else if (roll < 0.85) world.tick(pick(PARTS));
  else if (roll < 0.88) world.freezeCache(pick(CACHED));
  else if (roll < 0.93) world.staleCaches.clear();
  else if (roll < 0.945) world.down.add(pick([world.primary, ...world.running()]));
  else world.down.clear();
}

async function calmDown(world) {
  world.down.clear();
  world.staleCaches.clear();
  await world.run(3);
  await world.until(isAtRest(world));
}

test('a replacement never has fewer complete voters than the spec asks for', async () => {
  let underFaults = 0;
  for (const seed of SEEDS) {
    const random = randomFrom(seed);
    const replicas = [3, 1, 3, 5, 3, 2][seed % 6];
    const storage = { size: '20Gi', storageClassName: 'slow' };
    const world = await aClusterWithVolumes({ replicas, storage });
    world.onDeleteClaim = (member) => {
      if (!world.hasData(member)) return;
      assert.ok(![...world.raft, ...world.wanted].includes(member), `seed ${seed}: ${member}`);
      const serving = world.completeVoters().filter((it) => world.running().includes(it));
      assert.ok(serving.length >= replicas, `seed ${seed}: only ${serving} serve`);
    };
    world.spec({ storage: { size: '5Gi' } });
    for (let index = 0; index < STEPS; index += 1) {
      if (random() < 0.004)
        world.spec({ storage: { storageClassName: random() < 0.5 ? 'slow' : 'fast' } });
      await step(world, random);
      assert.ok(world.completeVoters().length >= replicas, `seed ${seed}, step ${index}`);
    }
    underFaults += deletions(world).length;
    await calmDown(world);
    const { storageClassName } = world.cluster.spec.storage;
    const expected = world.voters.toSorted().map((name) => `${name} 5Gi ${storageClassName}`);
    assert.deepEqual([world.voters.length, world.volumes()], [replicas, expected], `seed ${seed}`);
  }
  assert.ok(underFaults >= SEEDS.length, 'the faults must not prevent every deletion');
});

test('a lost member is replaced alone, after the delay, and with a healthy majority', async () => {
  // In seed 35, a stale cache shows a replaced member with its old claim.
  for (const seed of new Set([...SEEDS, 35])) {
    const random = randomFrom(seed);
    const ha = { replaceLostMembers: { enabled: true, after: '20s' } };
    const world = await aClusterWithVolumes({ replicas: seed % 2 ? 5 : 3, ha });
    const lost = seed % 2 ? ['demo-0', 'demo-3'] : ['demo-0'];
    const lostAtMs = world.nowMs;
    const isGone = (member) => world.goneNodes.has(world.claim(member)?.metadata.uid);
    world.onDeleteClaim = (member) => {
      assert.ok(isGone(member) && world.nowMs - lostAtMs >= 20_000, `seed ${seed}: ${member}`);
      assert.equal(world.completeVoters().length, world.voters.length, `seed ${seed}`);
      const left = world.voters.filter((it) => !isGone(it));
      assert.deepEqual(world.running(), left, `seed ${seed}`);
    };
    for (const member of lost) world.loseNode(member);
    for (let index = 0; index < STEPS / 2; index += 1) await step(world, random);
    await calmDown(world);
    assert.deepEqual(deletions(world).toSorted(), lost, `seed ${seed}`);
  }
});
