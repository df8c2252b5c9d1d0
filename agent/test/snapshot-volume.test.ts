import assert from 'node:assert/strict';
import { mkdir, mkdtemp, readdir, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, it } from 'node:test';
import { removeUnusedSnapshot } from '../src/features/backup/restore/snapshot.ts';
import { MemberFile } from '../src/ha/disk/member-file.ts';
import { dropDonorIdentity, readSnapshotData } from '../src/ha/disk/snapshot-volume.ts';

const DONOR = { member: 'demo-1', clusterId: 'c' };
const NEW = { member: 'demo-3', clusterId: 'c' };
const FILES = ['mysql/ibdata1', 'mysql/auto.cnf', 'raft/log', 'mysql.undo/x', 'agent/restore.json'];

async function aVolume(t, record = {}, more = []) {
  const directory = await mkdtemp(join(tmpdir(), 'radondb-snapshot-'));
  t.after(() => rm(directory, { recursive: true }));
  const file = await MemberFile.open({ directory, ...DONOR, bootId: 'b' });
  await file.update({ promise: 7, hadData: true, ...record });
  await file.update({});
  for (const name of [...FILES, ...more]) {
    await mkdir(dirname(join(directory, name)), { recursive: true });
    await writeFile(join(directory, name), '{}');
  }
  return directory;
}

const filesOf = async (directory) => (await readdir(directory, { recursive: true })).toSorted();
const KEPT = [
  'agent',
  'mysql.snapshot',
  'mysql.snapshot/ibdata1',
  'mysql.snapshot/radondb-snapshot.json',
];

describe('a volume from a snapshot', () => {
  it("loses the donor's raft log, member file and server UUID", async (t) => {
    for (const self of [NEW, { ...DONOR, clusterId: 'another' }]) {
      const directory = await aVolume(t);
      assert.equal(await dropDonorIdentity(directory, self), true);
      assert.deepEqual(await filesOf(directory), KEPT);
      const folder = join(directory, 'mysql.snapshot');
      assert.deepEqual(await readSnapshotData(directory), { ...DONOR, problem: null, folder });
      const { record } = await MemberFile.open({ directory, ...self, bootId: 'b' });
      assert.deepEqual([record.promise, record.hadData], [0, false]);
    }
  });

  it("is left alone once it is the member's own, in any timeline of its cluster", async (t) => {
    const directory = await aVolume(t, { clusterId: 'c.1' });
    const before = await filesOf(directory);
    for (const clusterId of ['c', 'c.1', 'c.2'])
      assert.equal(await dropDonorIdentity(directory, { ...DONOR, clusterId }), false);
    assert.deepEqual(await filesOf(directory), before);
  });

  it('keeps its data if the agent is killed after the rename', async (t) => {
    const directory = await aVolume(t, {}, ['mysql/radondb-snapshot.json']);
    await rm(join(directory, 'mysql/auto.cnf'));
    await rename(join(directory, 'mysql'), join(directory, 'mysql.snapshot'));
    assert.equal(await dropDonorIdentity(directory, NEW), true);
    assert.deepEqual(await filesOf(directory), KEPT);
  });

  it('loses its data only if a backup from the store is restored instead', async (t) => {
    const directory = await aVolume(t);
    await dropDonorIdentity(directory, NEW);
    await removeUnusedSnapshot(directory, { snapshot: 's' });
    assert.deepEqual(await filesOf(directory), KEPT);
    await removeUnusedSnapshot(directory, {});
    assert.deepEqual(await filesOf(directory), ['agent']);
  });

  it('says if the data of the donor was not sound at that moment', async (t) => {
    for (const [record, files, problem] of [
      [{ unsound: 'an XA transaction was lost' }, [], /XA/],
      [{ outdated: true }, [], /being replaced/],
      [{}, ['agent/mysqld-swap.json'], /being replaced/],
      [{}, ['mysql/radondb-rewind.json'], /being rewound/],
    ]) {
      const directory = await aVolume(t, record, files);
      await dropDonorIdentity(directory, NEW);
      assert.match((await readSnapshotData(directory)).problem, problem);
    }
  });
});
