/** A cluster whose claims or namespace are being deleted, and members on a node that has died. */
import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { PERSISTENT_VOLUME_CLAIMS as CLAIMS, NAMESPACES, PODS } from '@radondb/kube/resources';
import { ask, restarts } from '../support/a-running-cluster.ts';
import { reconcileOnce } from '../support/reconcile-once.ts';
import { aClusterWithVolumes, deletions, type StorageWorld } from './storage-world.ts';

const DELETED = { metadata: { deletionTimestamp: '2026-01-01T00:00:00Z' } };
const stall = (world: StorageWorld): string =>
  `${world.condition('Stalled').status} ${world.condition('Stalled').reason}`;

async function withDeletedClaims(members: readonly string[], spec = {}): Promise<StorageWorld> {
  const world = await aClusterWithVolumes(spec);
  for (const member of members) world.edit(CLAIMS, `data-${member}`, DELETED);
  await world.run(2);
  return world;
}

suite('while most claims are terminating', () => {
  test('the status names them, their volumes and the members that still run', async () => {
    const world = await withDeletedClaims(['demo-0', 'demo-2']);
    assert.equal(stall(world), 'True ClaimsTerminating');
    assert.equal(world.condition('Ready').status, 'True');
    const { message } = world.condition('Stalled');
    const volumes = ['demo-0', 'demo-2'].map((it) => world.claim(it).spec.volumeName).join(' ');
    assert.match(message, /data-demo-0, data-demo-2 are being deleted/);
    assert.ok(message.includes(`kubectl patch pv ${volumes} -p`), message);
    assert.match(message, /still answer: demo-0, demo-1, demo-2.*no backup store/);
  });

  for (const replicas of [1, 3])
    for (const [name, change] of Object.entries({
      'a restart': (world) => ask(world, 'restart', 'r1'),
      'a restart of one member': (world) => ask(world, 'restart-member', 'r1 member=demo-0'),
      'a static setting': (world) => world.spec({ mysql: { config: { table_open_cache: 999 } } }),
      hibernation: (world) => world.spec({ replicas: 0 }),
    } satisfies Record<string, (world: StorageWorld) => void>))
      test(`${name} stops none of ${replicas} members`, async () => {
        const members = ['demo-0', 'demo-1', 'demo-2'].slice(0, replicas);
        const world = await withDeletedClaims(members, { replicas });
        const claims = members.map((it) => world.claim(it).metadata.uid);
        change(world);
        await world.run(12);
        assert.deepEqual([restarts(world), deletions(world)], [[], []]);
        assert.deepEqual(
          members.map((it) => world.claim(it)?.metadata.uid),
          claims,
        );
        assert.equal(stall(world), 'True ClaimsTerminating');
        assert.deepEqual(
          world.events.filter(({ reason }) => reason === 'MemberRestarting'),
          [],
        );
      });

  test('scaling down removes no voter', async () => {
    const world = await withDeletedClaims(['demo-0', 'demo-1']);
    world.spec({ replicas: 1 });
    await world.run(12);
    assert.deepEqual(world.running(), ['demo-0', 'demo-1', 'demo-2']);
    assert.deepEqual(world.completeVoters(), ['demo-2']);
    assert.equal(stall(world), 'True ClaimsTerminating');
  });

  test('a pending restart continues once a majority has new volumes', async () => {
    const world = await withDeletedClaims(['demo-0', 'demo-1', 'demo-2']);
    ask(world, 'restart', 'r1');
    world.remove(PODS, 'demo-2');
    await world.until(() => world.completeVoters().length === 1);
    world.writes.length = 0;
    await world.run(5);
    assert.deepEqual(restarts(world), []);
    world.remove(PODS, 'demo-1');
    await world.until(() => world.cluster.status.operations[0].state === 'Done');
    assert.equal(world.completeVoters().length, 3);
    assert.equal(stall(world), 'False Progressing');
  });

  test('a single member can still get two more, which then hold its data', async () => {
    const world = await withDeletedClaims(['demo-0'], { replicas: 1 });
    world.spec({ replicas: 3 });
    await world.until(() => world.completeVoters().length === 2);
    await world.until(() => stall(world) === 'False Progressing');
  });
});

test('one terminating claim of three holds nothing up', async () => {
  const world = await withDeletedClaims(['demo-2']);
  assert.equal(stall(world), 'False Progressing');
  ask(world, 'restart', 'r1');
  await world.until(() => world.cluster.status.operations?.[0].state === 'Done');
});

test('in a terminating namespace, the status says what is left, and nothing is changed', async () => {
  const backup = { store: { s3: { bucket: 'backups' } } };
  const world = await aClusterWithVolumes({ deletionProtection: true, backup });
  const read = world.readCached;
  const namespace = { metadata: { name: 'shop', uid: 'n', ...DELETED.metadata } };
  world.readCached = (resource, name) =>
    resource === NAMESPACES ? namespace : read(resource, name);
  ask(world, 'restart', 'r1');
  assert.deepEqual((await reconcileOnce(world)).actions, []);
  assert.equal(stall(world), 'True NamespaceTerminating');
  assert.match(world.condition('Stalled').message, /kubectl patch pv \S+ \S+ \S+ -p/);
  for (const resource of [PODS, CLAIMS])
    for (const { metadata } of world.all(resource)) world.remove(resource, metadata.name);
  assert.deepEqual((await reconcileOnce(world)).actions, []);
  for (const type of ['Stalled', 'Ready'])
    assert.match(
      world.condition(type).message,
      /namespace shop is being deleted.*spec\.deletionProtection.*backups in the store.*No volume claim is left/,
    );
});

suite('a pod that does not go', () => {
  async function overdue(byMs: number, metadata = {}): Promise<StorageWorld> {
    const world = await aClusterWithVolumes({});
    world.down.add('demo-2');
    const deletionTimestamp = new Date(world.nowMs - byMs).toISOString();
    world.edit(PODS, 'demo-2', {
      metadata: { deletionTimestamp, ...metadata },
      spec: { nodeName: 'node-b' },
    });
    await reconcileOnce(world);
    return world;
  }

  test('is explained with its node, the taint, and what the taint assumes', async () => {
    const world = await overdue(61_000);
    assert.equal(stall(world), 'True NodeUnresponsive');
    const { message } = world.condition('PodsStuck');
    assert.equal(world.condition('Stalled').message, message);
    assert.match(message, /demo-2 .*node-b.*corrupt.*powered off/);
    assert.ok(
      message.includes(
        'kubectl taint nodes node-b node.kubernetes.io/out-of-service=nodeshutdown:NoExecute',
      ),
    );
    await world.run(1);
    world.down.clear();
    await world.until(() => world.condition('Ready').status === 'True');
    assert.deepEqual(
      [world.condition('PodsStuck'), stall(world)],
      [undefined, 'False Progressing'],
    );
  });

  test('gets no such advice while its agent answers', async () => {
    const world = await aClusterWithVolumes({});
    const report = world.report('demo-2');
    const usual = world.report.bind(world);
    world.report = (member) => (member === 'demo-2' ? report : usual(member));
    const deletionTimestamp = new Date(world.nowMs - 61_000).toISOString();
    world.edit(PODS, 'demo-2', { metadata: { deletionTimestamp } });
    await reconcileOnce(world);
    const { message } = world.condition('PodsStuck');
    assert.match(message, /still answers/);
    assert.doesNotMatch(message, /kubectl taint/);
  });

  test('gets no such advice while another member on its node answers', async () => {
    const world = await overdue(61_000);
    world.edit(PODS, 'demo-0', { spec: { nodeName: 'node-b' } });
    await reconcileOnce(world);
    const { message } = world.condition('PodsStuck');
    assert.match(message, /A member on node-b still answers/);
    assert.doesNotMatch(message, /kubectl taint/);
  });

  test('is told to give up its claim only while another member is primary', async () => {
    assert.match((await overdue(61_000)).condition('PodsStuck').message, /claim deleted/);
    const world = await aClusterWithVolumes({ replicas: 1 });
    world.down.add('demo-0');
    const deletionTimestamp = new Date(world.nowMs - 61_000).toISOString();
    world.edit(PODS, 'demo-0', { metadata: { deletionTimestamp } });
    await reconcileOnce(world);
    const { message } = world.condition('PodsStuck');
    assert.doesNotMatch(message, /claim deleted/);
    assert.match(message, /Do not delete a claim/);
    assert.equal(stall(world), 'True NodeUnresponsive');
  });

  test('is not reported within its grace period, or if only a finalizer keeps it', async () => {
    const finalized = { finalizers: ['example.com/hold'], deletionGracePeriodSeconds: 0 };
    for (const world of [
      await overdue(-600_000),
      await overdue(30_000),
      await overdue(1e6, finalized),
    ])
      assert.equal(world.condition('PodsStuck'), undefined);
  });

  test('leaves the advice for a lost majority in Stalled', async () => {
    const world = await overdue(61_000);
    world.down.add('demo-1');
    world.elect();
    await reconcileOnce(world);
    assert.equal(world.condition('PodsStuck').status, 'True');
    assert.notEqual(world.condition('Stalled').reason, 'NodeUnresponsive');
  });
});
