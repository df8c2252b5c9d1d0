import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { JOB_VARIABLES } from '@radondb/api/backup';
import { MYSQL_CLUSTERS, PODS } from '@radondb/kube/resources';
import { BackupWorld, named, STORE } from './world.ts';

async function started(world, spec) {
  await world.put(MYSQL_CLUSTERS, named('demo'), { spec: { backup: { store: STORE }, ...spec } });
  await world.setCluster({ Available: 'True', Ready: 'True' });
  await world.addBackup('one');
  return world.job('one');
}

describe('the pod of a backup Job', () => {
  for (const [limits, expected] of [
    [{ memory: '4Gi' }, { memory: '4Gi' }],
    [{ memory: '512Mi' }, { memory: '1Gi' }],
    [
      { cpu: '50m', memory: '1Gi' },
      { cpu: '100m', memory: '1Gi' },
    ],
  ]) {
    it(`passes a quota on the limits ${JSON.stringify(limits)} of the members`, async () => {
      await using world = await BackupWorld.start();
      const { pod } = await started(world, { mysql: { resources: { limits } } });
      assert.deepEqual(pod.containers[0].resources.limits, expected);
      assert.deepEqual(Object.keys(pod.initContainers[0].resources.limits), Object.keys(limits));
    });
  }

  it('sizes its server by its request, unless the limit was chosen for it', async () => {
    const resources = { limits: { memory: '64Gi' } };
    for (const [spec, expected] of [
      [{ mysql: { resources } }, String(768 * 2 ** 20)],
      [{ backup: { store: STORE, job: { resources } } }, undefined],
    ]) {
      await using world = await BackupWorld.start();
      const [{ env }] = (await started(world, spec)).pod.containers;
      assert.equal(env.find(({ name }) => name === JOB_VARIABLES.memoryBudget)?.value, expected);
    }
  });

  it('is not evicted by a node autoscaler, even if the members may be', async () => {
    await using world = await BackupWorld.start();
    const evictable = 'cluster-autoscaler.kubernetes.io/safe-to-evict';
    const job = await started(world, { pod: { annotations: { [evictable]: 'true' } } });
    const { annotations } = job.spec.template.metadata;
    assert.deepEqual(
      [annotations[evictable], annotations['karpenter.sh/do-not-disrupt']],
      ['false', 'true'],
    );
  });

  it('may be evicted if spec.backup.job says so, which Spot nodes of Autopilot require', async () => {
    await using world = await BackupWorld.start();
    const evictable = 'cluster-autoscaler.kubernetes.io/safe-to-evict';
    const job = { annotations: { [evictable]: 'true' } };
    const { spec } = await started(world, { backup: { store: STORE, job } });
    assert.equal(spec.template.metadata.annotations[evictable], 'true');
  });

  it('is explained while it does not exist', async () => {
    await using world = await BackupWorld.start();
    const { metadata } = await started(world, {});
    const expected = new RegExp(`kubectl describe job ${metadata.name}.*ResourceQuota`);
    assert.match(world.backup('one').status.progress.message, expected);
  });
});

describe('the zone of a backup Job', () => {
  const ZONE = 'topology.kubernetes.io/zone';
  const replica = (name, lagMs) => ({ name, role: 'replica', lagMs });
  const primary = { name: 'demo-0', role: 'primary' };
  const three = [primary, replica('demo-1', 0), replica('demo-2', 5)];
  for (const [what, members, zones, donors] of [
    ['of a replica', three, 'abc', { b: 'demo-1', c: 'demo-2' }],
    ['of the first replica if pods have no zone label', three, '', { '': 'demo-1' }],
    ['of no unreachable replica', three.with(1, replica('demo-1')), 'abc', { c: 'demo-2' }],
    ['of a single member', [primary, { ...three[1], role: 'reader' }], 'ab', { a: 'demo-0' }],
  ])
    it(`is preferably that ${what}`, async () => {
      await using world = await BackupWorld.start();
      const nodeAffinity = { preferredDuringSchedulingIgnoredDuringExecution: [] };
      const spec = { backup: { store: STORE }, pod: { affinity: { nodeAffinity } } };
      await world.put(MYSQL_CLUSTERS, named('demo'), { spec });
      for (const [n, zone] of [...zones].entries())
        await world.put(PODS, named(`demo-${n}`), {}, { [ZONE]: zone });
      await world.setCluster({ Available: 'True', Ready: 'True' }, { members, primary: 'demo-0' });
      await world.addBackup('one');
      const { affinity, containers } = world.job('one').pod;
      const key = 'statefulset.kubernetes.io/pod-name';
      const matchExpressions = [{ key, operator: 'In', values: Object.values(donors) }];
      const podAffinityTerm = { topologyKey: ZONE, labelSelector: { matchExpressions } };
      assert.deepEqual(affinity, {
        nodeAffinity,
        podAffinity: {
          preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm }],
        },
      });
      const variable = (wanted) => containers[0].env.find(({ name }) => name === wanted);
      assert.deepEqual(JSON.parse(variable(JOB_VARIABLES.donors).value), donors);
      assert.equal(
        variable(JOB_VARIABLES.zone)?.valueFrom.fieldRef.fieldPath,
        zones === '' ? undefined : `metadata.labels['${ZONE}']`,
      );
    });
});
