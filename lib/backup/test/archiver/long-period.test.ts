import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { restorePointOf } from '@radondb/api';
import { ArchiveIndex } from '../../src/archiver/archive-index.ts';
import { cutAt } from '../../src/archiver/lineage.ts';
import { readPlan, summarizePlan } from '../../src/restore/source.ts';
import { anAgedStore, upTo } from './an-aged-archive.ts';
import { FOLDER, TIMELINE } from './an-archive.ts';

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc');

async function heapBytes() {
  // Finished zstd streams are released only in a later turn of the event loop.
  await setImmediate();
  collect();
  await setImmediate();
  collect();
  return process.memoryUsage().heapUsed;
}

test('the plan of a long period needs little memory for each segment', async () => {
  const count = 6_000;
  const { store } = anAgedStore(count + 1, { segmentsPerFile: 100 });
  store.addBackup(1, upTo(1));
  await new ArchiveIndex(store, FOLDER, { saves: true }).read();
  const read = () => readPlan(store, TIMELINE, restorePointOf({}));
  const first = await read();
  const before = await heapBytes();
  const plan = await read();
  const inherited = plan.spans.flatMap((span) => cutAt(upTo(count + 1), span));
  const bytesEach = ((await heapBytes()) - before) / count;
  assert.ok(bytesEach < 200, `${bytesEach} bytes`);
  for (const it of [first, plan, { ...plan, spans: inherited }])
    assert.equal(summarizePlan(it).segments, count);
});
