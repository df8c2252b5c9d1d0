import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite, type TestContext, test } from 'node:test';
import * as fc from 'fast-check';
import {
  amnesiaAfterBoot,
  amnesiaAfterRejoin,
  boundByLog,
  MemberFile,
  MemberFileError,
} from '../../src/ha/disk/member-file.ts';
import { podUidIn } from '../../src/ha/disk/volume.ts';

const identity = { clusterId: 'c', member: 'B', bootId: 'boot-1' };

async function aFolder(t: TestContext): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'member-file-'));
  t.after(async () => await rm(directory, { recursive: true, force: true }));
  return directory;
}

suite('the member file', () => {
  test('survives a restart, including the identity of the disk', async (t) => {
    const directory = await aFolder(t);
    const first = await MemberFile.open({ ...identity, directory });
    await first.update({ promise: 7, inService: 7, lastPrimaryEpoch: 7, hadData: true });
    const second = await MemberFile.open({ ...identity, directory });
    assert.deepEqual(second.record, first.record);
  });

  test('never lowers the promise, even with concurrent updates (I3)', async (t) => {
    const file = await MemberFile.open({ ...identity, directory: await aFolder(t) });
    const higher = file.update({ promise: 3 });
    const lower = file.update({ promise: 2 });
    await higher;
    await assert.rejects(lower, MemberFileError);
    await file.update({ hadData: true });
    assert.deepEqual([file.record.promise, file.record.hadData], [3, true]);
  });

  test('keeps all concurrent updates', async (t) => {
    const directory = await aFolder(t);
    const file = await MemberFile.open({ ...identity, directory });
    await Promise.all([
      file.update({ promise: 2 }),
      file.update({ inService: 2 }),
      file.update({ hadData: true }),
    ]);
    const { promise, inService, hadData } = (await MemberFile.open({ ...identity, directory }))
      .record;
    assert.deepEqual([promise, inService, hadData], [2, 2, true]);
  });

  test('is readable in the older single-slot format', async (t) => {
    const directory = await aFolder(t);
    const { record } = await MemberFile.open({ ...identity, directory });
    const old = JSON.stringify({ ...record, promise: 9 }, null, 1);
    await writeFile(join(directory, 'agent', 'member.json'), `${old}\n`);
    assert.equal((await MemberFile.open({ ...identity, directory })).record.promise, 9);
  });

  for (const [what, text] of [
    ['damaged', '{'],
    ['of a newer format', '{"formatVersion":2}'],
    ['of another member', '{"formatVersion":1,"clusterId":"c","member":"A"}'],
    ['of another cluster', '{"formatVersion":1,"clusterId":"x","member":"B"}'],
  ] as const) {
    test(`a file that is ${what} stops the agent`, async (t) => {
      const directory = await aFolder(t);
      await MemberFile.open({ ...identity, directory });
      await writeFile(join(directory, 'agent', 'member.json'), text);
      await assert.rejects(MemberFile.open({ ...identity, directory }), MemberFileError);
    });
  }
});

suite('amnesia after a boot (I8)', () => {
  const open = async (t: TestContext): Promise<MemberFile> => {
    const file = await MemberFile.open({ ...identity, directory: await aFolder(t) });
    await file.update({ promise: 4, hadData: true });
    return file;
  };

  test('covers every epoch up to the promise', async (t) => {
    const { record } = await open(t);
    assert.deepEqual(amnesiaAfterBoot(record, 'boot-2'), {
      bootId: 'boot-2',
      amnesiaSinceEpoch: 4,
      rebooted: true,
    });
    assert.deepEqual(
      amnesiaAfterBoot({ ...record, amnesiaSinceEpoch: 9 }, 'boot-2').amnesiaSinceEpoch,
      9,
    );
  });

  test('extends to the last opened epoch, because the receiver may have outrun a hung agent', async (t) => {
    const { record } = await open(t);
    const booted = { ...record, ...amnesiaAfterBoot(record, 'boot-2') };
    assert.deepEqual(boundByLog(booted, 6), { rebooted: false, amnesiaSinceEpoch: 6 });
    assert.deepEqual(boundByLog(booted, 3), { rebooted: false, amnesiaSinceEpoch: 4 });
    assert.deepEqual(boundByLog(record, 6), {});
  });

  test('is not set for the same boot, after a clean stop, or on a disk that never had data', async (t) => {
    const { record } = await open(t);
    assert.deepEqual(amnesiaAfterBoot(record, 'boot-1'), {});
    assert.deepEqual(amnesiaAfterBoot({ ...record, stoppedAndSynced: true }, 'boot-2'), {
      bootId: 'boot-2',
    });
    assert.deepEqual(amnesiaAfterBoot({ ...record, hadData: false }, 'boot-2'), {
      bootId: 'boot-2',
    });
  });

  test('is not set with durability: strict', async (t) => {
    const { record } = await open(t);
    const strict = { ...record, syncsRelayLog: true };
    assert.deepEqual(amnesiaAfterBoot(strict, 'boot-2'), { bootId: 'boot-2' });
    const lost = { ...strict, amnesiaSinceEpoch: 3 };
    assert.equal({ ...lost, ...amnesiaAfterBoot(lost, 'boot-2') }.amnesiaSinceEpoch, 3);
  });

  test('is stored when the file is opened, and survives a restart of the agent', async (t) => {
    const directory = await aFolder(t);
    const file = await MemberFile.open({ ...identity, directory });
    await file.update({ promise: 4, hadData: true });
    await MemberFile.open({ ...identity, directory, bootId: 'boot-2' });
    const again = await MemberFile.open({ ...identity, directory, bootId: 'boot-2' });
    assert.equal(again.record.amnesiaSinceEpoch, 4);
  });
});

suite('a disk that rejoins raft (X14)', () => {
  test('is amnesiac in the current epoch, because another disk may have acknowledged for it', async (t) => {
    const file = await MemberFile.open({ ...identity, directory: await aFolder(t) });
    assert.deepEqual(amnesiaAfterRejoin(file.record, 57, 6), { memberSince: 57 });
    await file.update({ promise: 4, hadData: true });
    const rejoined = { memberSince: 57, amnesiaSinceEpoch: 6 };
    assert.deepEqual(amnesiaAfterRejoin(file.record, 57, 6), rejoined);
    assert.deepEqual(amnesiaAfterRejoin({ ...file.record, amnesiaSinceEpoch: 9 }, 57, 6), {
      memberSince: 57,
      amnesiaSinceEpoch: 9,
    });
    assert.deepEqual(
      amnesiaAfterRejoin({ ...file.record, ...rejoined }, 57, 7),
      {},
      'recorded once',
    );
    assert.deepEqual(amnesiaAfterRejoin(file.record, 0, 6), {}, 'there from the beginning');
  });
});

suite('a new mount without a reboot (I8)', () => {
  const mount = { podUid: 'a', mountId: '1' };
  for (const [what, before, now, lostIn] of [
    ['a container restart', {}, mount, null],
    ['a new pod', {}, { ...mount, podUid: 'b' }, 3],
    ['a new mount', {}, { ...mount, mountId: '2' }, 3],
    ['a new pod after a clean stop', { stoppedAndSynced: true }, { podUid: 'b' }, null],
    ['a new pod with durability: strict', { syncsRelayLog: true }, { podUid: 'b' }, null],
    ['a pod after an older agent', { podUid: undefined, mountId: undefined }, mount, 3],
    ['a local upgrade', { podUid: undefined, mountId: undefined }, { mountId: '1' }, null],
  ])
    test(`${what} ${lostIn ? 'may lose writes' : 'loses nothing'}`, async (t) => {
      const directory = await aFolder(t);
      const first = await MemberFile.open({ ...identity, directory, mount });
      await first.update({ promise: 3, hadData: true, ...before });
      const { record } = await MemberFile.open({ ...identity, directory, mount: now });
      assert.partialDeepStrictEqual(record, { amnesiaSinceEpoch: lostIn, ...now });
    });

  test('the UID is that of the own pod, and not of a mount point on a node', async () => {
    const roots = fc.constantFrom('/var/lib/kubelet/pods', '/pods', '');
    const files = fc.constantFrom('etc-hosts', 'containers/mysql/0a1b');
    const holds = (own, other, root, file) => {
      const node = `30 1 8:1 / ${root}/${other}/${file} rw - ext4 /dev/sda1 rw\n`;
      assert.equal(podUidIn(node), undefined);
      assert.equal(podUidIn(`${node}31 1 8:1 ${root}/${own}/${file} /etc/hosts rw\n`), own);
    };
    await fc.assert(fc.property(fc.uuid(), fc.uuid(), roots, files, holds), { seed: 1 });
  });
});
