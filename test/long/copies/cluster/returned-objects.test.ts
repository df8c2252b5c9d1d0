/** Objects that are created again without their status and UID, as Velero does, repeat nothing. */
import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import type { Json } from '../../../integration/controller/api-call.ts';
import { DemoCluster } from '../../../support/cluster/radondb-command.ts';
import { exported, lose } from '../../../support/kube/returned.ts';
import { conditionOf, holds, manifest, Site, until } from '../../../support/sites/site.ts';

const ORIGIN = 'radondb.com/origin';
const clusterRef = { name: 'demo' };

describe('objects that return without their status', () => {
  const runtime = new DemoCluster({ RADONDB_LOCAL_BACKUPS: 'manual' });
  const sql = "CREATE TABLE t (id SERIAL, v TEXT); INSERT INTO t (v) VALUES ('init');";
  const spec = { replicas: 1, backup: { automatic: false }, initSql: { sql } };
  const site = new Site('demo', { runtime, spec });
  const insert = (value) => runtime.sql(`INSERT INTO t (v) VALUES ('${value}')`);
  const rows = () => runtime.sql('SELECT GROUP_CONCAT(v ORDER BY id) FROM t');
  const stored = () => globSync(join(runtime.data, 'backups/**/manifest.json'));
  const ready = () => site.waitFor('the cluster is Ready', (it) => holds(it, 'Ready'));
  const reaches = (path, reason) =>
    until(`${path} is ${reason}`, async () => {
      const object = await site.get(path);
      assert.equal(conditionOf(object, 'Ready')?.reason, reason, JSON.stringify(object.status));
      return object;
    });
  async function bringBack(object, reason) {
    const path = await lose(site, object);
    await site.create(exported(object));
    return await reaches(path, reason);
  }
  let running: Json;
  let backup: Json;

  before(async () => {
    await site.up();
    await ready();
    await site.create(manifest('Backup', 'one', { clusterRef, reclaimPolicy: 'Delete' }));
    running = await until('the backup has started', async () => {
      const object = await site.get('backups/one');
      return object.metadata.annotations[ORIGIN].includes('startedAt') && object;
    });
    await reaches('backups/one', 'Completed');
    await insert('later');
    backup = await site.get('backups/one');
  });
  after(() => runtime.close());

  it("a copied Backup leaves the original's data alone", async () => {
    const copy = structuredClone(backup);
    const origin = JSON.parse(copy.metadata.annotations[ORIGIN]);
    copy.metadata.annotations[ORIGIN] = JSON.stringify({ ...origin, home: 'another' });
    await bringBack(copy, 'NotAdopted');
    assert.match(await site.command('backup', 'delete', 'one'), /store is unchanged/);
    assert.deepEqual([await site.get('backups/one'), stored().length], [null, 1]);
  });

  it('a Backup adopts its data, even if it was exported while it ran', async () => {
    const facts = ({ status }) => [
      status.id,
      status.gtids,
      status.consistentAt,
      status.storedBytes,
    ];
    assert.equal(running.status.id, undefined);
    for (const saved of [{ ...running, spec: { clusterRef, verify: false } }, backup]) {
      const adopted = await bringBack(saved, 'Completed');
      assert.deepEqual([facts(adopted), adopted.status.jobs], [facts(backup), 1]);
    }
    assert.equal(stored().length, 1);
  });

  it('a Restore that had begun does not restore', async () => {
    const { clusterId } = (await site.cluster()).status;
    const from = { backupRef: { name: 'one' } };
    await site.create(manifest('Restore', 'begun', { clusterRef, clusterId, from }));
    await bringBack(await reaches('restores/begun', 'Restoring'), 'NotRepeated');
    assert.equal(await rows(), 'init,later');
  });

  it('nothing runs again when all return in alphabetical order', async () => {
    const { clusterId } = (await site.cluster()).status;
    const from = { backupRef: { name: 'one' } };
    await site.create(manifest('Restore', 'done', { clusterRef, clusterId, from }));
    await reaches('restores/done', 'Restored');
    await ready();
    await insert('restored');
    await site.command('rotate-ca', 'demo', '--overlap', '0s');
    await site.create(manifest('BackupSchedule', 'rare', { clusterRef, schedule: '0 2 29 2 *' }));
    await site.change({ bootstrap: { restore: { optional: true } } });
    const ca = site.ca();
    const kinds = ['backups', 'backupschedules', 'mysqlclusters', 'restores'];
    const saved = (await Promise.all(kinds.map(site.list))).flat();
    for (const object of saved) await lose(site, object);
    await until('the pods are gone', async () => (await site.list('pods')).length === 0);
    for (const object of saved) await site.create(exported(object));

    const { status } = await ready();
    assert.equal((await reaches('backups/one', 'Completed')).status.id, backup.status.id);
    await reaches('restores/done', 'Restored');
    await reaches('restores/begun', 'TimelineChanged');
    await reaches('backupschedules/rare', 'Scheduled');
    assert.deepEqual(
      [status.clusterId, status.restore.phase, status.operations.map(({ state }) => state)],
      [`${clusterId}.1`, 'Skipped', ['Refused']],
    );
    assert.deepEqual([await rows(), site.ca(), stored().length], ['init,restored', ca, 1]);
    await site.command('rotate-ca', 'demo', '--overlap', '0s');
  });

  it('a Restore is undone only on a new request', async () => {
    const restore = await site.get('restores/done');
    await bringBack({ ...restore, spec: { ...restore.spec, outcome: 'Undo' } }, 'NotRepeated');
    assert.equal(await rows(), 'init,restored');
    await bringBack(restore, 'Restored');
    await site.patch('restores/done', { spec: { outcome: 'Undo' } });
    await reaches('restores/done', 'Undone');
    await ready();
    assert.equal(await rows(), 'init,later');
  });

  it('an adopted Backup deletes its data, and then cannot return', async () => {
    await site.command('backup', 'delete', 'one');
    await bringBack(backup, 'BackupNotFound');
    assert.deepEqual(stored(), []);
  });
});
