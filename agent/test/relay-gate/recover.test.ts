import assert from 'node:assert/strict';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { it } from 'node:test';
import { scanRelayLogs } from '@radondb/mysql/binlog';
import * as fc from 'fast-check';
import { LogBuilder, UUID } from '../../../lib/mysql/test/binlog/log-builder.ts';
import { CHECKPOINT_FILE, checkpointText, identityOf } from '../../src/ha/relay-gate/protocol.ts';
import { markComplete, repairRelayLog } from '../../src/ha/relay-gate/recover.ts';
import { aDataFolder } from './a-folder.ts';

const log = new LogBuilder().format().previous([]);
const ENDS = Array.from({ length: 12 }, (_, index) => log.transaction(index + 1).size);
const RUNS = { seed: 1, numRuns: 100 };
const offsets = fc.noBias(fc.integer({ min: ENDS[0], max: ENDS.at(-2) }));
const damages = fc.constantFrom(
  (at) => log.bytes.subarray(0, at),
  (at) => log.bytes.fill(0, at, at + 200),
  (at) => log.bytes.fill(0xa5, at, at + 200),
);

function aRelayLog(t) {
  const { folder, path, index } = aDataFolder(t);
  index(1);
  const repair = (content, bytes, name = 'relay-log.1') => {
    // A new file, as in a copy of the volume.
    rmSync(path(1), { force: true });
    writeFileSync(path(1), content);
    const synced = { identity: identityOf(name, log.bytes), bytes };
    writeFileSync(`${folder}/${CHECKPOINT_FILE}`, checkpointText({ synced }));
    return repairRelayLog(folder);
  };
  return { folder, file: path(1), repair };
}

it('keeps exactly the transactions before any damage of the unsynced tail', async (t) => {
  const { folder, repair } = aRelayLog(t);
  const holds = async (at, unsynced, damage) => {
    await repair(damage(at), at - unsynced);
    assert.equal(await repairRelayLog(folder), 0, 'a second repair finds nothing');
    const count = ENDS.filter((end) => end <= at).length;
    const { content } = await scanRelayLogs(folder, 'relay-log.index');
    assert.equal(String(content), `${UUID}:1${count > 1 ? `-${count}` : ''}`);
  };
  await fc.assert(fc.property(offsets, fc.nat(100), damages, holds), RUNS);
});

it('reports damage of a synced transaction, and leaves the file unchanged', async (t) => {
  const { file, repair } = aRelayLog(t);
  const holds = async (at, damage) => {
    const synced = ENDS.find((end) => end > at);
    await assert.rejects(repair(damage(at), synced), { code: 'BINLOG_CORRUPT' });
    assert.deepEqual(readFileSync(file), damage(at));
  };
  await fc.assert(fc.property(offsets, damages, holds), RUNS);
});

it('ignores the synced length of another file', async (t) => {
  assert.equal(await aRelayLog(t).repair(log.bytes, 2 * log.size, 'relay-log.0'), 0);
});

it('cuts nothing after a clean shutdown', async (t) => {
  const { folder, file, repair } = aRelayLog(t);
  await repair(log.bytes, 0);
  await markComplete(folder);
  writeFileSync(file, log.bytes.fill(0, ENDS[2], ENDS[3]));
  assert.equal(await repairRelayLog(folder), 0);
  await assert.rejects(scanRelayLogs(folder, 'relay-log.index'), { code: 'BINLOG_CORRUPT' });
});

function createdAt(seconds) {
  const { bytes } = log;
  bytes.writeUInt32LE(seconds, 4);
  return bytes;
}

for (const [what, files, isLost] of [
  ['is gone with its line in the index', { 1: createdAt(9) }, true],
  ['is gone, and was created in the same second as the one before', { 4: createdAt(10) }, true],
  ['is gone, and still in the index', { 4: createdAt(9), 5: null }, true],
  ['is empty', { 5: Buffer.alloc(0) }, true],
  [
    'is too short after a rotation',
    { 5: createdAt(10).subarray(0, ENDS[3]), 6: createdAt(11) },
    true,
  ],
  ['was rotated', { 5: createdAt(10), 6: createdAt(11) }, false],
  ['was purged', { 6: createdAt(11) }, false],
  ['was reset in the same second', { 1: createdAt(10), 2: createdAt(10) }, false],
  ['was reset, and its name is used again', { 5: createdAt(11).subarray(0, ENDS[3]) }, false],
  ['was being reset', { 4: null, 5: null }, false],
])
  it(`reports ${isLost ? 'a' : 'no'} loss if the synced file ${what}`, async (t) => {
    const { folder, path, index } = aDataFolder(t);
    index(...Object.keys(files));
    for (const [number, bytes] of Object.entries(files))
      if (bytes) writeFileSync(path(number), bytes);
    const synced = { identity: identityOf('relay-log.5', createdAt(10)), bytes: log.size };
    writeFileSync(`${folder}/${CHECKPOINT_FILE}`, checkpointText({ synced }));
    if (isLost) await assert.rejects(repairRelayLog(folder), { code: 'BINLOG_CORRUPT' });
    else assert.equal(await repairRelayLog(folder), 0);
  });
