import assert from 'node:assert/strict';
import { mkdir, readdir, readFile, readlink, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { applyLayer } from '../../src/registry/apply-layer.ts';
import { aFolder } from '../builders.ts';
import { aLayer } from './loopback.ts';

const files = (...names: string[]) => aLayer(...names.map((name) => ({ name })));
const symbolic = (name: string, linkname: string) => ({ name, linkname, type: 'symlink' });
const hard = (name: string, linkname: string) => ({ name, linkname, type: 'link' });
const list = async (root: string) => (await readdir(root, { recursive: true })).toSorted();

async function unpack(t, ...layers: Buffer[]): Promise<string> {
  const folder = await aFolder(t);
  const root = join(folder, 'root');
  await mkdir(root);
  for (const layer of layers) {
    await writeFile(join(folder, 'layer'), layer);
    await applyLayer(join(folder, 'layer'), root, t.signal);
  }
  assert.deepEqual(await readdir(folder), ['layer', 'root']);
  return root;
}

test('whiteouts remove the files of lower layers only', async (t) => {
  const root = await unpack(
    t,
    await files('a/x', 'b/old', 'b/c/old', 'd', 'e'),
    await files('.wh.a', 'b/c/new', 'b/.wh..wh..opq', 'b/z', '.wh.d', 'f', '.wh.f'),
  );
  assert.deepEqual(await list(root), ['b', 'b/c', 'b/c/new', 'b/z', 'e', 'f']);
});

test('links lead to files of the image, and replacing a file leaves its hard link', async (t) => {
  const root = await unpack(
    t,
    await aLayer(
      symbolic('lib', '/usr/lib'),
      { name: './usr/lib/a', text: 'old' },
      hard('b', 'lib/a'),
    ),
    await aLayer({ name: 'lib/a', text: 'new' }, symbolic('lib/c', '/b')),
  );
  assert.equal(await readFile(join(root, 'usr/lib/a'), 'utf8'), 'new');
  assert.equal(await readFile(join(root, 'lib/c'), 'utf8'), 'old');
  assert.equal(await readlink(join(root, 'lib/c')), '../../b');
});

test('no name or link leads out of the root', async (t) => {
  const root = await unpack(
    t,
    await aLayer(
      { name: '.wh...' },
      symbolic('up', '..'),
      symbolic('d/up', '..'),
      hard('moved', 'd/up'),
    ),
    await files('../a', 'up/b', 'moved/c', 'up/.wh.layer'),
  );
  assert.deepEqual(await readdir(root), ['a', 'b', 'c', 'd', 'moved', 'up']);
  await assert.rejects(unpack(t, await aLayer(hard('a', '../layer'))), { code: 'ENOENT' });
});

test('the user can change everything, and no device or setuid program is created', async (t) => {
  const root = await unpack(
    t,
    await aLayer(
      { name: './', type: 'directory' },
      { name: 'bin/', type: 'directory', mode: 0o555 },
      { name: 'bin/su', mode: 0o4111 },
      { name: 'null', type: 'character-device' },
    ),
  );
  assert.deepEqual(await list(root), ['bin', 'bin/su']);
  for (const name of ['bin', 'bin/su'])
    assert.equal((await stat(join(root, name))).mode & 0o4700, 0o700);
});

test('a layer that ends within a file is an error', async (t) => {
  const layer = await aLayer({ name: 'a', text: 'x'.repeat(1_000_000) });
  for (const length of [20, 120, 600])
    await assert.rejects(unpack(t, layer.subarray(0, length)), /unexpected end/i);
});
