/** What every adapter of the store port must do. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { test } from 'node:test';
import { unpackBackup } from '../../src/backups/unpack-backup.ts';
import { removeBackup } from '../../src/job/delete-backup.ts';
import { readObject } from '../../src/store/store.ts';
import { aJob } from './a-backup.ts';
import { aKeptCopy, contentOf, watching } from './a-parted-backup.ts';
import { aFolder, collect, inChunks } from './chunks.ts';

const keysOf = async (objects) => (await Array.fromAsync(objects)).map(({ key }) => key);

/** @param open returns an empty store */
export function testStoreContract(open, options = {}) {
  test('objects of any size are read back as they were written', options, async (t) => {
    const store = await open(t);
    for (const size of [0, 5, 8 * 1024 ** 2, 33 * 1024 ** 2 + 1]) {
      const bytes = randomBytes(size);
      await store.put(`a/${size}`, inChunks(bytes, 1_000_003));
      assert.ok((await collect(store.get(`a/${size}`))).equals(bytes), `${size} bytes`);
    }
  });

  test('a missing object is reported, and deleting it succeeds', options, async (t) => {
    const store = await open(t);
    await store.put('a/b/c', Buffer.from('x'));
    for (let turn = 0; turn < 2; turn += 1) await store.delete('a/b/c');
    await assert.rejects(collect(store.get('a/b/c')), { code: 'STORE_NOT_FOUND' });
    assert.equal(await readObject(store, 'a/b/c'), null);
    assert.deepEqual(await store.folders(''), []);
  });

  test('an upload that fails or is aborted leaves no object', options, async (t) => {
    const store = await open(t);
    const failure = Object.assign(new Error('the source failed'), { code: 'ENOSPC' });
    const stop = new AbortController();
    async function* body(end) {
      yield Buffer.alloc(9 * 1024 ** 2);
      assert.deepEqual(await keysOf(store.list('')), []);
      end();
      yield Buffer.alloc(1);
    }
    const failing = body(() => assert.fail(failure));
    await assert.rejects(store.put('a/x', failing), failure);
    const aborted = body(() => stop.abort(failure));
    await assert.rejects(store.put('a/x', aborted, { signal: stop.signal }), failure);
    await store.discardUnfinished('a/x');
    assert.deepEqual(await keysOf(store.list('')), []);
  });

  test('a backup in parts is interrupted, continued, restored and deleted', options, async (t) => {
    const job = { ...(await aJob(t)), store: await open(t) };
    // Two parts need a multipart upload, and the third does not.
    const copy = await aKeptCopy(t, { bytes: 20 * 1024 ** 2, minPartBytes: 9 * 1024 ** 2 });
    await assert.rejects(copy.upload({ ...job, store: watching(job.store, 2) }), /killed/);
    const [manifest, target] = [await copy.upload(job), await aFolder(t)];
    await assert.rejects(unpackBackup(watching(job.store, 2), manifest, target), /killed/);
    await unpackBackup(job.store, manifest, target);
    assert.deepEqual(await contentOf(target), await contentOf(copy.folder));
    await removeBackup(job, manifest.id);
    assert.deepEqual(await keysOf(job.store.list('')), []);
  });

  test('listings are sorted by key and can start after a key', options, async (t) => {
    const store = await open(t);
    const keys = ['n/id.1/x', 'n/id/a b+c', 'n/id/b/y', 'n/id/c'];
    for (const key of [...keys.toReversed(), 'n2/z']) await store.put(key, Buffer.from('12'));
    assert.deepEqual(await keysOf(store.list('n/')), keys);
    assert.deepEqual(await keysOf(store.list('n/', { startAfter: keys[1] })), keys.slice(2));
    assert.deepEqual(await keysOf(store.list('none/')), []);
    assert.deepEqual(await store.folders('n/'), ['id.1', 'id']);
    const [{ bytes, modifiedMs }] = await Array.fromAsync(store.list('n2/'));
    assert.equal(bytes, 2);
    assert.ok(Math.abs(Date.now() - modifiedMs) < 600_000);
  });
}
