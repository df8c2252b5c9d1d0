import assert from 'node:assert/strict';
import fs from 'node:fs';
import { it } from 'node:test';
import { RelayLogSyncer } from '../../src/ha/relay-gate/syncer.ts';
import { aDataFolder } from './a-folder.ts';

async function aSyncer(t) {
  const data = aDataFolder(t);
  const synced = [];
  const note = (fd, done) => {
    synced.push(fs.readlinkSync(`/proc/self/fd/${fd}`).split('relay-log.')[1] ?? 'folder');
    done(null);
  };
  for (const call of ['fsync', 'fdatasync']) t.mock.method(fs, call, note);
  const syncer = new RelayLogSyncer(data.folder);
  const sync = async () => {
    await syncer.sync();
    return synced
      .splice(0)
      .toSorted((a, b) => a.localeCompare(b))
      .join(' ');
  };
  data.append(1);
  data.index(1);
  assert.equal(await sync(), '1 folder index');
  return { ...data, sync, syncer };
}

it('syncs only the newest relay log, and only if it has changed', async (t) => {
  const { append, sync, syncer } = await aSyncer(t);
  assert.equal(await sync(), '');
  append(1);
  assert.equal(await sync(), '1');
  assert.equal(syncer.synced.bytes, 10);
});

it('syncs every file that was written across several rotations', async (t) => {
  const { append, index, sync } = await aSyncer(t);
  for (const number of [1, 2, 3]) append(number);
  index(1, 2, 3);
  assert.equal(await sync(), '1 2 3 folder index');
  append(3);
  assert.equal(await sync(), '3');
});

it('syncs a new file with the name and size of a deleted one', async (t) => {
  const { append, index, path, sync, syncer } = await aSyncer(t);
  const { identity } = syncer.synced;
  fs.rmSync(path(1));
  append(1, 'other');
  index(1);
  assert.equal(await sync(), '1 folder index');
  assert.notEqual(syncer.synced.identity, identity);
});

it('syncs while mysqld is replacing the index', async (t) => {
  const { append, path, sync } = await aSyncer(t);
  append(2);
  fs.renameSync(path('index'), path('index_crash_safe'));
  assert.equal(await sync(), '2 folder index_crash_safe');
  append(2);
  assert.equal(await sync(), '2 folder');
});

it('makes callers that arrive during a sync share the next one', async (t) => {
  const { append, sync, syncer } = await aSyncer(t);
  // The head of a shorter file is read again after each sync, which takes an unknown time.
  append(1);
  await sync();
  const running = [];
  fs.fdatasync.mock.mockImplementation((_fd, done) => running.push(done));
  const finished = [];
  for (const caller of [1, 2, 3]) {
    append(1);
    void syncer.sync().then(() => finished.push(caller));
    await new Promise(setImmediate);
  }
  for (const expected of [
    [[1], 15],
    [[1, 2, 3], 25],
  ]) {
    assert.equal(running.length, 1);
    running.pop()(null);
    await new Promise(setImmediate);
    assert.deepEqual([finished, syncer.synced.bytes], expected);
  }
});

it('never succeeds after a failure, because Linux reports a write error only once', async (t) => {
  const { append, sync } = await aSyncer(t);
  fs.fdatasync.mock.mockImplementationOnce((_fd, done) => done(new Error('EIO')));
  append(1);
  await assert.rejects(sync(), /EIO/);
  await assert.rejects(sync(), /EIO/);
});
