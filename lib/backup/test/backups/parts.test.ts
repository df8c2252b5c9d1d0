import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdir, open, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { backupFolder, dataObjectsOf, parseFileList } from '@radondb/api/backup';
import { generateIdentity, identityToRecipient } from 'age-encryption';
import * as fc from 'fast-check';
import { listBackups, readBackup } from '../../src/backups/catalog.ts';
import { listData } from '../../src/backups/data-archive.ts';
import { createEntries, layOut, packRange, unpackRange } from '../../src/backups/tar-ranges.ts';
import { checkDigests, prepareDownload, unpackBackup } from '../../src/backups/unpack-backup.ts';
import { removeBackup } from '../../src/job/delete-backup.ts';
import { KeptCopy } from '../../src/job/kept-copy.ts';
import { aJob, idOf } from './a-backup.ts';
import { aKeptCopy, contentOf, watching } from './a-parted-backup.ts';
import { aFolder, collect, inChunks } from './chunks.ts';

const MAX_PARTS = { minPartBytes: 1 };
const pathOf = ({ store, timeline }, name = '') =>
  join(store.description, backupFolder(timeline, idOf(5)), name);
const killedAt = (job, part) => ({ ...job, store: watching(job.store, part) });

async function aStoredBackup(t, more = {}) {
  const [job, copy] = [await aJob(t), await aKeptCopy(t)];
  return { job, copy, manifest: await copy.upload(job, more), target: await aFolder(t) };
}

test('wherever the stream is cut, its ranges unpack in any order, and tar reads them joined', async (t) => {
  const sizes = fc.array(fc.oneof(fc.constantFrom(0, 511, 512, 513), fc.nat(3_000)), {
    maxLength: 4,
  });
  const cuts = fc.oneof(fc.constantFrom(512, 1_536), fc.integer({ min: 700, max: 5_000 }));
  const property = fc.property(sizes, cuts, fc.nat(100), async (files, partBytes, length) => {
    const [source, target, byTar] = [await aFolder(t), await aFolder(t), await aFolder(t)];
    await mkdir(join(source, 'shop'));
    for (const [index, bytes] of files.entries())
      await writeFile(join(source, `shop/${'ä'.repeat(length)}${index}`), randomBytes(bytes));
    const list = parseFileList(JSON.stringify(layOut(await listData(source), 1_700_000_000)));
    await createEntries(target, list);
    const parts = [];
    for (let to = list.bytes; to > 0; to -= partBytes) {
      const range = { from: Math.max(0, to - partBytes), to };
      parts.unshift(await collect(packRange(source, list, range)));
      assert.ok(await unpackRange(inChunks(parts[0], 300), target, list, range));
    }
    execFileSync('tar', ['-x', '-C', byTar], { input: Buffer.concat(parts) });
    assert.deepEqual(await contentOf(target), await contentOf(source));
    assert.deepEqual(await contentOf(byTar), await contentOf(source));
  });
  await fc.assert(property, { seed: 1, numRuns: 15 });
});

test('tar reads the size of a file of more than 8 GiB', async (t) => {
  const bytes = 2 ** 40 + 1;
  const list = layOut([{ path: 'big.ibd', isFolder: false, bytes, diskBytes: bytes }], 1e9);
  const input = await collect(packRange(await aFolder(t), list, { from: 0, to: 1_536 }));
  const listing = execFileSync('sh', ['-c', 'tar -tv 2>/dev/null; true'], { input });
  assert.match(String(listing), new RegExp(` ${bytes} .* big.ibd`));
});

test('a sparse file keeps its holes, and loses what a killed attempt wrote into one', async (t) => {
  const [source, target] = [await aFolder(t), await aFolder(t)];
  const write = async (folder, flags, text, position) => {
    await using file = await open(join(folder, 't.ibd'), flags);
    await file.write(text, position);
  };
  await write(source, 'w', 'last page', 4_000_000);
  const list = layOut(await listData(source), 0);
  await createEntries(target, list);
  await write(target, 'r+', 'garbage', 1_000_000);
  const range = { from: 0, to: list.bytes };
  await unpackRange(packRange(source, list, range), target, list, range);
  assert.deepEqual(await contentOf(target), await contentOf(source));
  assert.ok((await stat(join(target, 't.ibd'))).blocks * 512 < 100_000);
});

test('a file list with a path outside the folder, or any other content, is refused as such', async () => {
  const listOf = (entry) =>
    JSON.stringify({
      ...{ bytes: 9_000, modifiedAt: 0 },
      entries: [{ path: 'a', isFolder: false, isSparse: false, bytes: 1, offset: 512, ...entry }],
    });
  for (const path of ['../a', '/etc/a', 'a/../../b', ''])
    assert.throws(() => parseFileList(listOf({ path })), /leaves the data directory/);
  assert.throws(() => parseFileList(listOf({ bytes: 9_000 })), /impossible offset/);
  const keys = fc.constantFrom('path', 'isFolder', 'bytes', 'offset');
  const property = fc.property(keys, fc.jsonValue(), (key, value) => {
    try {
      parseFileList(listOf({ [key]: value }));
    } catch (error) {
      assert.equal(error.name, 'BackupFormatError');
    }
  });
  await fc.assert(property, { seed: 1 });
});

test('an encrypted upload continues, repeats at most a tenth, and reveals no table name', async (t) => {
  const identities = [await generateIdentity()];
  const recipients = [await identityToRecipient(identities[0])];
  const [job, copy, target] = [await aJob(t), await aKeptCopy(t), await aFolder(t)];
  const [first, second] = [killedAt(job, 40), killedAt(job)];
  await assert.rejects(copy.upload(first, { recipients, ...MAX_PARTS }), /killed/);
  assert.deepEqual((await listBackups(job.store, job.timeline)).backups, []);
  const manifest = await copy.upload(second, { recipients, ...MAX_PARTS });
  assert.equal(manifest.data.parts.length, 80);
  assert.ok(first.store.parts.length + second.store.parts.length <= 88);

  const writes = job.calls.filter((call) => call.startsWith('put '));
  assert.equal(new Set(writes).size, writes.length, 'B2: no key is written twice');
  assert.equal(writes.at(-1), 'put manifest.json');
  const names = [...dataObjectsOf(manifest).map(({ file }) => file), 'manifest.json'];
  assert.deepEqual((await readdir(pathOf(job))).toSorted(), [...names, 'started.json'].toSorted());
  for (const name of names) assert.ok(!(await readFile(pathOf(job, name))).includes('secret_t'));
  await checkDigests(job.store, manifest, {});
  await assert.rejects(unpackBackup(job.store, manifest, target), { code: 'KeyInvalid' });
  await unpackBackup(job.store, manifest, target, { identities });
  assert.deepEqual(await contentOf(target), await contentOf(copy.folder));
});

test('an upload repeats the parts that the store has lost, and all of them for a new key', async (t) => {
  const [job, copy, target] = [await aJob(t), await aKeptCopy(t), await aFolder(t)];
  const first = killedAt(job, 10);
  await assert.rejects(copy.upload(first), /killed/);
  // The kill aborts the parts in transfer, which can include the first one.
  const [lost] = (await readdir(pathOf(job))).filter((it) => it.startsWith('data-')).toSorted();
  await rm(pathOf(job, lost));
  const second = killedAt(job, Number(lost.split('-')[1]) + 1);
  await assert.rejects(copy.upload(second), /killed/);
  assert.ok(second.store.parts.some((name) => name.startsWith(lost.slice(0, 10))));
  const identities = [await generateIdentity()];
  const manifest = await copy.upload(job, {
    recipients: [await identityToRecipient(identities[0])],
  });
  const plain = (await readdir(pathOf(job))).filter((name) => name.endsWith('.zst'));
  assert.deepEqual(plain, []);
  await unpackBackup(job.store, manifest, target, { identities });
  assert.deepEqual(await contentOf(target), await contentOf(copy.folder));
});

test('a Job publishes nothing after another has taken over its volume', async (t) => {
  const [job, copy] = [await aJob(t), await aKeptCopy(t)];
  job.hooks.before = (call) => call.startsWith('put data-0010') && KeptCopy.open(copy.directory);
  await assert.rejects(copy.upload(job), { code: 'Interrupted', message: /taken over/ });
  assert.ok(!job.calls.includes('put manifest.json'));
});

test('deleting an interrupted upload also frees its unfinished parts', async (t) => {
  const [job, copy] = [await aJob(t), await aKeptCopy(t)];
  const killed = killedAt(job, 10);
  await assert.rejects(copy.upload(killed), /killed/);
  const unfinished = killed.store.parts[0].replace(/-\d+-/, '-0013-');
  await writeFile(pathOf(job, `.${unfinished}.part-0123`), 'left by SIGKILL');
  await removeBackup(job, idOf(5));
  assert.deepEqual(await readdir(job.store.description), []);
});

test('a download continues, repeats at most a tenth, and needs only the remaining space', async (t) => {
  const { job, copy, manifest, target } = await aStoredBackup(t, MAX_PARTS);
  const [first, second] = [watching(job.store, 40), watching(job.store)];
  await assert.rejects(unpackBackup(first, manifest, target), /killed/);
  assert.ok((await prepareDownload(manifest, target)) < manifest.data.diskBytes * 0.7);
  const progress = [];
  await unpackBackup(second, manifest, target, { onProgress: (it) => progress.push(it) });
  assert.ok(first.parts.length + second.parts.length <= 88);
  assert.equal(progress.at(-1).bytesDone, manifest.data.storedBytes);
  assert.deepEqual(await contentOf(target), await contentOf(copy.folder));
});

test('a download starts again if its folder has lost a file, or a server may have used it', async (t) => {
  const { job, copy, manifest, target } = await aStoredBackup(t);
  await assert.rejects(unpackBackup(watching(job.store, 10), manifest, target), /killed/);
  await rm(join(target, 'mysql.ibd'));
  await unpackBackup(job.store, manifest, target);
  assert.deepEqual(await contentOf(target), await contentOf(copy.folder));
  await writeFile(join(target, 'mysql.ibd'), randomBytes(5_000));
  await unpackBackup(job.store, manifest, target);
  assert.deepEqual(await contentOf(target), await contentOf(copy.folder));
});

test('a part that is altered, exchanged or missing is named', async (t) => {
  const { job, manifest, target } = await aStoredBackup(t);
  const [one, other] = manifest.data.parts.slice(5).map(({ file }) => file);
  const expected = { code: 'BackupDamaged', message: new RegExp(one) };
  const altered = await readFile(pathOf(job, one));
  altered[100] ^= 1;
  for (const bytes of [altered, await readFile(pathOf(job, other))]) {
    await writeFile(pathOf(job, one), bytes);
    await assert.rejects(unpackBackup(job.store, manifest, target), expected);
    await assert.rejects(checkDigests(job.store, manifest, {}), expected);
  }
  await rm(pathOf(job, one));
  await assert.rejects(unpackBackup(job.store, manifest, target), expected);
  await assert.rejects(readBackup(job.store, job.timeline, manifest.id), expected);
  const data = { ...manifest.data, parts: manifest.data.parts.slice(1) };
  await assert.rejects(unpackBackup(job.store, { ...manifest, data }, target), /do not match/);
});
