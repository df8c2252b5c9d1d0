import assert from 'node:assert/strict';
import fs from 'node:fs';
import { it } from 'node:test';
import { RelayLogSyncer } from '../../src/relay-gate/syncer.ts';
import { aDataFolder } from './a-folder.ts';

function aSyncer(t) {
  const data = aDataFolder(t);
  const synced = [];
  const note = (fd) =>
    synced.push(fs.readlinkSync(`/proc/self/fd/${fd}`).split('relay-log.')[1] ?? 'folder');
  for (const call of ['fsyncSync', 'fdatasyncSync']) t.mock.method(fs, call, note);
  const syncer = new RelayLogSyncer(data.folder);
  const sync = () => {
    syncer.sync();
    return synced
      .splice(0)
      .toSorted((a, b) => a.localeCompare(b))
      .join(' ');
  };
  data.append(1);
  data.index(1);
  assert.equal(sync(), '1 folder index');
  return { ...data, sync, syncer };
}

it('syncs only the newest relay log, and only if it has changed', (t) => {
  const { append, sync, syncer } = aSyncer(t);
  assert.equal(sync(), '');
  append(1);
  assert.equal(sync(), '1');
  assert.equal(syncer.synced.bytes, 10);
});

it('syncs every file that was written across several rotations', (t) => {
  const { append, index, sync } = aSyncer(t);
  for (const number of [1, 2, 3]) append(number);
  index(1, 2, 3);
  assert.equal(sync(), '1 2 3 folder index');
  append(3);
  assert.equal(sync(), '3');
});

it('syncs a new file with the name and size of a deleted one', (t) => {
  const { append, index, path, sync, syncer } = aSyncer(t);
  const { identity } = syncer.synced;
  fs.rmSync(path(1));
  append(1, 'other');
  index(1);
  assert.equal(sync(), '1 folder index');
  assert.notEqual(syncer.synced.identity, identity);
});

it('syncs while mysqld is replacing the index', (t) => {
  const { append, path, sync } = aSyncer(t);
  append(2);
  fs.renameSync(path('index'), path('index_crash_safe'));
  assert.equal(sync(), '2 folder index_crash_safe');
  append(2);
  assert.equal(sync(), '2 folder');
});
