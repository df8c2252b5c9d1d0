import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { mkdir, open, readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { pack } from 'tar-stream';
import { unpackData } from '../../src/backups/data-archive.ts';
import { aFolder, collect, inChunks } from './chunks.ts';
import { packData } from './format-1.ts';

async function aDataFolder(t, names) {
  const folder = await aFolder(t);
  for (const name of names) {
    await mkdir(dirname(join(folder, name)), { recursive: true });
    await writeFile(join(folder, name), randomBytes(70_000));
  }
  return folder;
}

test('the data is restored exactly, without the identity, keys and logs of the server', async (t) => {
  const kept = ['#innodb_redo/#ib_redo7', 'binlog/auto.cnf.ibd', `shop/${'@00e4'.repeat(40)}.ibd`];
  const own = ['auto.cnf', 'binlog.000001', 'private_key.pem', '#innodb_redo/#ib_redo8_tmp'];
  const source = await aDataFolder(t, [...kept, ...own]);
  await mkdir(join(source, 'empty_schema'));
  const target = await aFolder(t);
  await unpackData(packData(source), target);
  const folders = ['#innodb_redo', 'binlog', 'empty_schema', 'shop'];
  assert.deepEqual(
    (await readdir(target, { recursive: true })).sort(),
    [...kept, ...folders].sort(),
  );
  for (const name of kept) {
    assert.deepEqual(await readFile(join(target, name)), await readFile(join(source, name)));
  }
});

test('a sparse file keeps its holes, and a file of written zeros gets none', async (t) => {
  const [source, target] = [await aFolder(t), await aFolder(t)];
  const file = await open(join(source, 'sparse.ibd'), 'w');
  for (let page = 0; page < 100; page += 1)
    await file.write(randomBytes(900), 0, 900, page * 16_384);
  await file.truncate(4 * 1024 ** 2);
  await file.close();
  await writeFile(join(source, 'zeros.ibd'), Buffer.alloc(1024 ** 2));
  const tar = await collect(packData(source));
  await unpackData(inChunks(tar, 10_001), target);
  for (const name of ['sparse.ibd', 'zeros.ibd']) {
    const [before, after] = [join(source, name), join(target, name)];
    assert.deepEqual(await readFile(after), await readFile(before));
    assert.ok(Math.abs((await stat(after)).blocks - (await stat(before)).blocks) <= 32, name);
  }
});

test('links, paths that leave the folder and a truncated archive are refused', async (t) => {
  const root = await aFolder(t);
  const cases = [
    [{ name: 'a/../../outside' }, /leaves the data directory/],
    [{ name: join(root, 'outside') }, /leaves the data directory/],
    [{ name: 'link', type: 'symlink', linkname: root }, /is a symlink/],
    [{ name: 'link', type: 'link', linkname: '../outside' }, /is a link/],
  ] as const;
  for (const [header, message] of cases) {
    const archive = pack();
    archive.entry({ ...header }, '');
    archive.finalize();
    await assert.rejects(unpackData(archive, join(root, 'data')), {
      code: 'BackupDamaged',
      message,
    });
  }
  assert.deepEqual(await readdir(root, { recursive: true }), ['data']);
  const source = await aDataFolder(t, ['a.ibd']);
  const tar = await collect(packData(source));
  await assert.rejects(unpackData(inChunks(tar.subarray(0, 9_000)), join(root, 'data')), {
    code: 'BackupDamaged',
  });
});

test('a failure of the source reaches the caller, even after the last entry', async (t) => {
  const source = await aDataFolder(t, ['a.ibd', 'b.ibd']);
  const tar = await collect(packData(source));
  const failure = new Error('wrong digest');
  for (const end of [9_000, tar.length]) {
    async function* failing() {
      yield tar.subarray(0, end);
      throw failure;
    }
    await assert.rejects(unpackData(failing(), await aFolder(t)), failure);
  }
});
