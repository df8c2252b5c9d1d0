import assert from 'node:assert/strict';
import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { openStore } from '../../src/store/open-store.ts';
import { VolumeStore } from '../../src/store/volume-store.ts';
import { aFolder, collect } from './chunks.ts';
import { testStoreContract } from './store-contract.ts';

testStoreContract(async (t) =>
  openStore({ volume: { path: '/team/db/' } }, { volumeDir: await aFolder(t) }),
);

test('a volume that is not mounted is an error, not an empty store', async (t) => {
  const store = await openStore({ volume: {} }, { volumeDir: join(await aFolder(t), 'absent') });
  const expected = { code: 'STORE_MISCONFIGURED', message: /absent does not exist/ };
  await assert.rejects(store.folders(''), expected);
  await assert.rejects(collect(store.get('a')), expected);
  await assert.rejects(store.put('a/b', Buffer.from('x')), expected);
});

test('a path cannot leave the volume', async (t) => {
  const opening = openStore({ volume: { path: 'a/../..' } }, { volumeDir: await aFolder(t) });
  await assert.rejects(opening, /must not contain "\.\."/);
});

test('the temporary file of a killed upload is hidden and can be discarded', async (t) => {
  const volumeDir = await aFolder(t);
  const store = await openStore({ volume: {} }, { volumeDir });
  await mkdir(join(volumeDir, 'a'));
  await writeFile(join(volumeDir, 'a/.data.part-0123'), 'half');
  assert.deepEqual(await Array.fromAsync(store.list('')), []);
  await store.discardUnfinished('a/data');
  assert.deepEqual(await readdir(join(volumeDir, 'a')), []);
});

test('a directory with more names than one reading keeps is listed whole and in order', async (t) => {
  const volumeDir = await aFolder(t);
  const store = new VolumeStore(volumeDir, '', 4);
  const names = Array.from({ length: 24 }, (_, index) => String((index * 7) % 24));
  for (const name of names) await writeFile(join(volumeDir, name), '');
  const listed = await Array.fromAsync(store.list('', { startAfter: '11' }), ({ key }) => key);
  assert.deepEqual(listed, names.filter((name) => name > '11').toSorted());
});
