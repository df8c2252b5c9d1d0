import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { statefulSetName } from '@radondb/api';
import { parseJobRequest } from '@radondb/api/backup';
import { ApiError } from '@radondb/kube';
import {
  BACKUPS,
  PERSISTENT_VOLUME_CLAIMS as CLAIMS,
  JOBS,
  MYSQL_CLUSTERS,
  NAMESPACES,
} from '@radondb/kube/resources';
import { Crash, forEachCrashPoint } from '../../../../lib/kube/test/support/crashing-client.ts';
import { conditionsOf, messageOf } from '../accounts/world.ts';
import { BackupWorld, named, STORE } from './world.ts';

const KEY = 'age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p';
const failure = (reason) => ({ failure: { reason, message: `it said ${reason}` } });
const readyOf = (world, name = 'one') => conditionsOf(world.backup(name)).Ready;
const secretsOf = ({ pod }) => pod.volumes.flatMap(({ secret }) => secret?.secretName ?? []);

describe('a Backup', () => {
  it('is taken by one Job and verified by another, and both are deleted', async () => {
    const encryption = { recipients: [KEY], identitySecret: 'private-key' };
    await using world = await BackupWorld.start({ encryption, job: { maxBandwidth: '5Mi' } });
    await world.addBackup('one');
    const { request } = world.job('one');
    assert.deepEqual(parseJobRequest(request).timeline, { ...named('demo'), clusterId: 'first' });
    assert.deepEqual(
      [request.task.recipients, request.task.maxBytesPerSecond],
      [[KEY], 5 * 2 ** 20],
    );
    assert.deepEqual(secretsOf(world.job('one')), ['keys', 'demo-tls']);
    assert.equal(world.job('one').pod.automountServiceAccountToken, false);

    world.progress = { phase: 'Uploading', bytesDone: 5, bytesTotal: 9, secondsLeft: 2 };
    await world.setContainer('one', { running: {} });
    await world.settle();
    assert.deepEqual(world.backup('one').status.progress, world.progress);

    await world.finish('one');
    assert.equal(readyOf(world), 'False Verifying');
    assert.deepEqual(secretsOf(world.job('one')), ['keys', 'private-key']);
    await world.finish('one');
    assert.equal(readyOf(world), 'True Completed');
    assert.equal(conditionsOf(world.backup('one')).Verified, 'True Verified');
    assert.deepEqual(await world.names(JOBS), []);
  });

  it('runs each Job once wherever the controller is killed', async () => {
    const writes = await forEachCrashPoint(async (wrap) => {
      await using world = await BackupWorld.start();
      await world.put(BACKUPS, named('one'), { spec: { clusterRef: { name: 'demo' } } });
      const client = wrap(world.client);
      const uids = new Set();
      for (let step = 0; step < 3; step += 1) {
        await world.settle(client).catch((error) => assert.ok(error instanceof Crash, error));
        await world.settle();
        for (const { metadata } of await world.all(JOBS)) uids.add(metadata.uid);
        if (world.job('one')) await world.endJob('one');
      }
      assert.deepEqual([readyOf(world), uids.size], ['True Completed', 2]);
      assert.deepEqual(await world.names(CLAIMS), []);
      assert.deepEqual(await world.names(JOBS), []);
    });
    assert.ok(writes >= 8);
  });

  it('is retried when its Job is killed, and fails after three attempts', async () => {
    await using world = await BackupWorld.start();
    await world.addBackup('one');
    for (const expected of ['False Retrying', 'False Retrying', 'False JobFailed']) {
      await world.setContainer('one', { terminated: { exitCode: 137, reason: 'OOMKilled' } });
      await world.settle();
      assert.equal(readyOf(world), expected);
      assert.equal(world.job('one'), undefined);
      world.nowMs += 60_000;
      await world.settle();
    }
    assert.match(messageOf(world.backup('one')), /ran out of memory/);
    assert.deepEqual(await world.names(CLAIMS), []);
    assert.equal((await world.names(JOBS)).length, 1, 'the last Job stays for its log');
  });

  it('gives all its Jobs one claim, and deletes it when nothing is left to do', async () => {
    await using world = await BackupWorld.start({ job: { storageClassName: 'scratch' } });
    await world.addBackup('one');
    const [{ metadata, spec }] = await world.all(CLAIMS);
    assert.equal(spec.storageClassName, 'scratch');
    assert.equal(metadata.ownerReferences[0].uid, world.backup('one').metadata.uid);
    for (const result of [failure('Interrupted'), undefined, failure('Interrupted'), undefined]) {
      const data = world.job('one').pod.volumes.find(({ name }) => name === 'data');
      assert.equal(
        world.read(CLAIMS, named(data.persistentVolumeClaim.claimName)).metadata.uid,
        metadata.uid,
      );
      await world.finish('one', result);
      world.nowMs += 60_000;
      await world.settle();
    }
    assert.deepEqual([readyOf(world), await world.names(CLAIMS)], ['True Completed', []]);
  });

  it('says why its claim is refused, and creates it later', async () => {
    await using world = await BackupWorld.start();
    await world.put(BACKUPS, named('one'), { spec: { clusterRef: { name: 'demo' } } });
    const create = (resource, ...rest) =>
      resource === CLAIMS
        ? Promise.reject(
            new ApiError({ code: 403, reason: 'Forbidden', message: 'exceeded quota' }),
          )
        : world.client.create(resource, ...rest);
    const get = (client, key) => (key === 'create' ? create : client[key].bind(client));
    await world.settle(new Proxy(world.client, { get }));
    assert.match(world.backup('one').status.progress.message, /Cannot create the volume.*quota/);
    world.nowMs += 31 * 60_000;
    await world.settle(new Proxy(world.client, { get }));
    assert.match(messageOf(world.backup('one')), /did not start.*Cannot create the volume.*quota/);
    world.nowMs += 60_000;
    await world.settle();
    assert.equal((await world.names(CLAIMS)).length, 1);
  });

  it('fails at once when another attempt is pointless', async () => {
    await using world = await BackupWorld.start();
    await world.addBackup('one');
    await world.finish('one', failure('StoreCredentialsRejected'));
    assert.equal(conditionsOf(world.backup('one')).Stalled, 'True StoreCredentialsRejected');
  });

  it('gives up on a pod that never starts', async () => {
    await using world = await BackupWorld.start();
    await world.addBackup('one');
    await world.setContainer('one', { waiting: { message: 'image not found' } });
    world.nowMs += 31 * 60_000;
    await world.settle();
    assert.match(
      messageOf(world.backup('one')),
      /did not start within 30 minutes. image not found/,
    );
    assert.deepEqual(await world.names(CLAIMS), [], 'its node may be lost');
  });

  it('ignores a pod that only carries the label of its Job', async () => {
    await using world = await BackupWorld.start();
    await world.addBackup('one');
    const terminated = { exitCode: 0, message: JSON.stringify(world.successOf('one')) };
    await world.setContainer('one', { terminated }, { uid: 'another' });
    await world.settle();
    assert.equal(world.backup('one').status.id, undefined);
  });

  it('never reaches a cluster in another namespace', async () => {
    await using world = await BackupWorld.start();
    const other = { namespace: 'bank', name: 'ledger' };
    await world.put(MYSQL_CLUSTERS, other, { spec: { backup: { store: STORE } } });
    await world.addBackup('one', { clusterRef: other });
    assert.deepEqual([readyOf(world), await world.names(JOBS)], ['False ClusterNotFound', []]);
  });

  it('says when the cluster has no store', async () => {
    await using world = await BackupWorld.start(null);
    await world.addBackup('one');
    assert.equal(conditionsOf(world.backup('one')).Stalled, 'True BackupNotConfigured');
  });

  it('says on a standby that it waits until the site is active, and then starts', async () => {
    await using world = await BackupWorld.start();
    const standby = { type: 'Available', status: 'False', reason: 'Standby', message: 'Reads.' };
    await world.setCluster({}, { conditions: [standby] });
    await world.addBackup('one');
    assert.equal(readyOf(world), 'False WaitingForCluster');
    const { message } = world.backup('one').status.conditions.find((it) => it.type === 'Ready');
    assert.match(message, /starts when this site becomes active.* at the active site/);
    await world.setCluster({ Available: 'True' });
    await world.settle();
    assert.equal(readyOf(world), 'False BackingUp');
  });

  it('waits for the cluster, for a rolling restart, and for an earlier Backup', async () => {
    await using world = await BackupWorld.start();
    await world.setCluster({ Available: 'False' });
    await world.addBackup('one', { verify: false });
    await world.addBackup('two');
    assert.equal(readyOf(world), 'False WaitingForCluster');
    await world.setCluster({ Available: 'True', PendingRestart: 'True' });
    await world.settle();
    assert.equal(readyOf(world), 'False WaitingForCluster');
    world.nowMs += 16 * 60_000;
    await world.settle();
    assert.deepEqual([readyOf(world), readyOf(world, 'two')], ['False BackingUp', 'False Queued']);
    await world.finish('one');
    assert.deepEqual(
      [readyOf(world), readyOf(world, 'two')],
      ['True Completed', 'False BackingUp'],
    );
  });

  it('stays failed after a failed verification until another one passes', async () => {
    await using world = await BackupWorld.start();
    const verify = async (request, result) => {
      const metadata = { annotations: { 'radondb.com/verify': request } };
      await world.patch(BACKUPS, named('one'), { metadata });
      await world.settle();
      await world.finish('one', result);
      return readyOf(world);
    };
    await world.addBackup('one', { verify: false });
    await world.finish('one');
    assert.equal(await verify('a', failure('BackupDamaged')), 'False VerificationFailed');
    assert.equal(await verify('b', failure('VolumeTooSmall')), 'False VerificationFailed');
    assert.equal(await verify('c'), 'True Completed');
  });
});

describe('deleting a Backup', () => {
  async function stored(reclaimPolicy) {
    const world = await BackupWorld.start();
    await world.addBackup('one', { verify: false, reclaimPolicy });
    await world.finish('one');
    return world;
  }
  async function remove(world) {
    await world.delete(BACKUPS, named('one'));
    await world.settle();
  }

  it('leaves the store alone by default', async () => {
    await using world = await stored('Retain');
    await remove(world);
    assert.deepEqual([await world.names(), await world.names(JOBS)], [[], []]);
  });

  it('deletes the data with reclaimPolicy Delete, even after the cluster is gone', async () => {
    await using world = await stored('Delete');
    await world.delete(MYSQL_CLUSTERS, named('demo'));
    await remove(world);
    const { request, pod } = world.job('one');
    const { id } = world.backup('one').status;
    assert.deepEqual(request.task, { kind: 'delete', id, timelineEnded: true });
    assert.deepEqual([pod.containers[0].image, pod.serviceAccountName], ['agent:1', undefined]);
    await world.finish('one');
    assert.deepEqual(await world.names(), []);
  });

  it('keeps the pull secrets and the IDs of a cluster that is gone', async () => {
    await using world = await stored('Delete');
    const imagePullSecrets = [{ name: 'registry' }];
    const settings = { imagePullSecrets, securityContext: { omitDefaultIds: true } };
    await world.patch(MYSQL_CLUSTERS, named('demo'), { spec: { pod: settings } });
    await world.settle();
    if (world.backup('one').status.job !== undefined) await world.finish('one');
    await world.delete(MYSQL_CLUSTERS, named('demo'));
    await remove(world);
    const { pod } = world.job('one');
    assert.deepEqual(pod.imagePullSecrets, imagePullSecrets);
    assert.equal(pod.securityContext.runAsUser, undefined);
  });

  it('gives every Job the workload identity, and says when that is gone', async () => {
    const store = { azure: { account: 'shop', container: 'backups' } };
    await using world = await BackupWorld.start({ store });
    await world.addBackup('one', { reclaimPolicy: 'Delete' });
    for (const task of ['backup', 'verify']) {
      const { spec, pod, request } = world.job('one');
      const label = spec.template.metadata.labels['azure.workload.identity/use'];
      assert.deepEqual([request.task.kind, label], [task, 'true']);
      assert.equal(pod.serviceAccountName, statefulSetName('demo'));
      await world.finish('one');
    }
    await world.delete(MYSQL_CLUSTERS, named('demo'));
    await remove(world);
    await world.finish('one', failure('StoreCredentialsRejected'));
    assert.match(messageOf(world.backup('one'), 'Stalled'), /are gone.*backup delete --store/);
  });

  it('stays while the store refuses, until the policy is Retain', async () => {
    await using world = await stored('Delete');
    await remove(world);
    assert.equal(world.job('one').request.task.timelineEnded, false);
    await world.finish('one', failure('StoreAccessDenied'));
    assert.match(messageOf(world.backup('one'), 'Stalled'), /StoreAccessDenied.*Retain/);
    await world.patch(BACKUPS, named('one'), { spec: { reclaimPolicy: 'Retain' } });
    await world.settle();
    assert.deepEqual(await world.names(), []);
  });

  it('does not block the deletion of its namespace', async () => {
    await using world = await stored('Delete');
    await world.put(NAMESPACES, { name: 'shop' });
    await world.patch(NAMESPACES, { name: 'shop' }, { metadata: { finalizers: ['kubernetes'] } });
    await world.delete(NAMESPACES, { name: 'shop' });
    await remove(world);
    assert.deepEqual([await world.names(), await world.names(JOBS)], [[], []]);
  });
});
