import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { openStore } from '@radondb/backup/store';
import { aFolder } from '../../../../lib/backup/test/archiver/an-archive.ts';
import { startsEmpty } from '../../../src/features/backup/restore/empty-start.ts';

async function check(volumeDir, { path, bootstrap = { mayStartEmpty: true } } = {}) {
  const store = { volume: { claimName: 'nfs', path } };
  const request = { bootstrap, source: { store, namespace: 'shop', name: 'db' } };
  const access = { volumeDir, signal: new AbortController().signal };
  return await startsEmpty(await openStore(store, access), request, access);
}

describe('an optional restore', () => {
  it('starts empty if the store has only other clusters', async (t) => {
    const volume = aFolder(t);
    for (const other of ['shop/db2/c', 'other/db/c'])
      mkdirSync(join(volume, other), { recursive: true });
    assert.equal(await check(volume), true);
    assert.equal(await check(volume, { bootstrap: {} }), false);
  });

  it('does not start empty if the store has anything of the cluster', async (t) => {
    const [withFolder, withFile] = [aFolder(t), aFolder(t)];
    mkdirSync(join(withFolder, 'shop/db/c'), { recursive: true });
    mkdirSync(join(withFile, 'shop/db'), { recursive: true });
    writeFileSync(join(withFile, 'shop/db/unknown'), '');
    assert.deepEqual([await check(withFolder), await check(withFile)], [false, false]);
  });

  it('does not take a missing mount or directory for an empty store', async (t) => {
    const volume = aFolder(t);
    const code = 'STORE_MISCONFIGURED';
    await assert.rejects(check(undefined), { code, message: /is not mounted/ });
    await assert.rejects(check(join(volume, 'gone')), { code, message: /volume .* not exist/ });
    await assert.rejects(check(volume, { path: 'mysql' }), { code, message: /directory mysql/ });
    mkdirSync(join(volume, 'mysql'));
    assert.equal(await check(volume, { path: 'mysql' }), true);
  });
});
