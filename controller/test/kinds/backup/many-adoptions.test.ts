/** Counts the work of the controller while Velero creates many Backups again. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { keyOf } from '@radondb/kube';
import { BACKUPS, JOBS } from '@radondb/kube/resources';
import { ObjectStore } from '../../../../lib/kube/src/reflector/object-store.ts';
import { silent } from '../../../../lib/kube/test/support/builders.ts';
import { backupKind } from '../../../src/kinds/backup/kind.ts';
import { createBackupReconcile } from '../../../src/kinds/backup/reconcile.ts';
import { mysqlClusterKind } from '../../../src/kinds/cluster-kind.ts';
import { BY_CLUSTER, backupsOf } from '../../../src/kinds/stored-backups.ts';
import { conditionsOf } from '../accounts/world.ts';
import { BackupWorld, named, ORIGIN } from './world.ts';

const context = { signal: new AbortController().signal, logger: silent };
const idOf = (n: number) => `20260101T000000Z-${String(n).padStart(8, '0')}`;

/** The cache, the triggers and the queue of the controller. It counts each read of a Backup. */
async function aController(world) {
  const [store, handlers, queue] = [new ObjectStore(BY_CLUSTER), [], new Set()];
  const counts = { reads: 0, jobs: 0 };
  const cache = (object) => {
    const { uid, resourceVersion } = object.metadata;
    const get = () => {
      counts.reads += 1;
      return object;
    };
    const entry = { key: keyOf(object.metadata), uid, resourceVersion };
    for (const event of store.put(Object.defineProperty(entry, 'object', { get })))
      for (const handler of handlers) handler(event);
  };
  const backups = { store, onEvent: (handler) => handlers.push(handler) };
  const caches = { of: (it) => (it === BACKUPS ? backups : { onEvent() {} }) };
  for (const source of backupKind.triggers(caches)) source.onKey((key) => queue.add(key));
  for (const source of mysqlClusterKind.triggers(caches))
    source.onKey((key) => backupsOf(store, key));
  const patch = async (resource, ...rest) => {
    const object = await world.client.patch(resource, ...rest);
    if (resource === BACKUPS) cache(object);
    return object;
  };
  const get = (client, key) => (key === 'patch' ? patch : client[key].bind(client));
  const deps = await world.deps(new Proxy(world.client, { get }));
  const reconcile = createBackupReconcile({ ...deps, backups: store });
  const polled = new Set();
  /** Lets a second pass. */
  async function run() {
    for (const key of polled) queue.add(key);
    for (const key of queue) {
      queue.delete(key);
      const { requeueAfterMs } = await reconcile(key, context);
      if (requeueAfterMs <= 1_000) polled.add(key);
      else polled.delete(key);
    }
  }
  return { counts, cache, run, polled };
}

/** @param answer what the store has for an ID */
async function adopt(count: number, answer = (_id: string) => [10, true]) {
  await using world = await BackupWorld.start({ proveRecovery: true });
  await world.addBackup('first');
  for (let job = 0; job < 2; job += 1) await world.finish('first');
  const saved = JSON.parse(world.backup('first').metadata.annotations[ORIGIN]);
  const proof = { outcome: 'Proven', message: 'ok', at: world.now, request: '' };
  await world.drop('first');
  const { counts, cache, run, polled } = await aController(world);
  const names = Array.from({ length: count }, (_, n) => `backup-${n}`);
  for (const [n, name] of names.entries()) {
    const startedAt = new Date(n * 3_600_000).toISOString();
    const result = { ...saved.result, id: idOf(n), startedAt, proof };
    const annotations = { [ORIGIN]: JSON.stringify({ ...saved, name, uid: `uid-${n}`, result }) };
    const spec = { clusterRef: { name: 'demo' }, reclaimPolicy: n % 2 ? 'Delete' : 'Retain' };
    await world.put(BACKUPS, named(name), { metadata: { ...named(name), annotations }, spec });
    cache(world.backup(name));
    if (n % 50 === 0) await run();
  }
  for (await run(); polled.size > 0; await run()) {
    for (const { metadata } of await world.all(JOBS)) {
      const { name } = metadata.ownerReferences[0];
      const { id, others = [] } = world.job(name).request.task;
      const backup = { ...saved.result, storedBytes: 10, encrypted: true };
      const { donor, consistentAt, mysqlVersion, bytes, storedBytes, encrypted } = backup;
      await world.endJob(name, {
        backup: { id, donor, consistentAt, mysqlVersion, bytes, storedBytes, encrypted },
        others: Object.fromEntries(others.map((it) => [it.key, answer(it.id)])),
      });
      counts.jobs += 1;
    }
  }
  return { ...counts, backups: names.map((name) => world.backup(name)) };
}

test('Backups are adopted together, with work that grows with their number', async (t) => {
  const count = Number(process.env['ADOPTED_BACKUPS'] ?? 160);
  const { reads, jobs, backups } = await adopt(count);
  t.diagnostic(`${count} Backups: ${jobs} Jobs, ${reads} reads`);
  for (const [n, backup] of backups.entries()) {
    const { id, storedBytes, encrypted } = backup.status;
    assert.deepEqual(
      [conditionsOf(backup).Ready, id, storedBytes, encrypted, backup.metadata.finalizers?.length],
      ['True Completed', idOf(n), 10, true, n % 2 || undefined],
    );
  }
  assert.ok(jobs <= 2 + count / 70, `${jobs} Jobs`);
  // Only a Backup that has a Job reads all the others.
  assert.ok(reads <= count * (40 + 12 * jobs), `${reads} reads`);
});

test('a Backup fails if the Job of another has found it lost, or else gets its own Job', async () => {
  const answers = { [idOf(2)]: null, [idOf(3)]: undefined };
  const { jobs, backups } = await adopt(5, (id) => (id in answers ? answers[id] : [10, true]));
  assert.deepEqual(
    backups.map((backup) => [conditionsOf(backup).Ready, backup.status.jobs]),
    [
      ['True Completed', 1],
      ['True Completed', 1],
      ['False BackupNotFound', undefined],
      ['True Completed', 1],
      ['True Completed', undefined],
    ],
  );
  assert.equal(jobs, 3);
});
