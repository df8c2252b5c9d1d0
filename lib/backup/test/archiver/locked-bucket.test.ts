/** A locked bucket refuses to replace an object, even by the same content. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { markDamaged } from '../../src/archiver/catalog.ts';
import { writeMarker } from '../../src/archiver/markers.ts';
import { markFailed } from '../../src/backups/marks.ts';
import { StoreError } from '../../src/store/store.ts';
import { aMember, FOLDER, gtids, START_MS, TIMELINE, WRITER } from './an-archive.ts';
import { MemoryStore } from './memory-store.ts';

const WRITES = {
  'the marker of an archiver that has fallen behind': (store) =>
    writeMarker(store, FOLDER, { writer: WRITER, atMs: START_MS, gtids: gtids('1') }),
  'the mark of a damaged segment': (store, segment) => markDamaged(store, segment, {}),
  'the mark of a failed backup': (store) =>
    markFailed(store, { timeline: TIMELINE, id: '20260101T000000Z-00000bad' }, 'damaged', {}),
};

for (const [name, write] of Object.entries(WRITES))
  test(`${name} can be repeated, but a denied first write fails`, async (t) => {
    const store = new MemoryStore();
    const [{ key: segment }] = await aMember(t).commit(1).archive(store, '1');
    let isReadOnly = true;
    store.before = (method, key) => {
      if (method === 'put' && (isReadOnly || store.objects.has(key)))
        throw new StoreError('STORE_DENIED', 'locked');
    };
    await assert.rejects(write(store, segment), { code: 'STORE_DENIED' });
    isReadOnly = false;
    await write(store, segment);
    await write(store, segment);
    assert.equal(store.objects.size, 2);
  });
