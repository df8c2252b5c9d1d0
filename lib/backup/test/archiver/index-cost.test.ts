/** test/long/backup/archive-age.test.ts measures the same with a million segments. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { restorePointOf } from '@radondb/api';
import { unionGtids } from '@radondb/api/gtid';
import { ArchiveIndex } from '../../src/archiver/archive-index.ts';
import { followArchive } from '../../src/archiver/chain.ts';
import { archiveGtids } from '../../src/archiver/fill.ts';
import { ArchiveDamagedError, encodeMarker } from '../../src/archiver/format.ts';
import { historyReader } from '../../src/archiver/history.ts';
import { writeMarker } from '../../src/archiver/markers.ts';
import { describeTimelines } from '../../src/restore/describe.ts';
import { recordFailure } from '../../src/restore/failures.ts';
import { findStatements } from '../../src/restore/find.ts';
import { readPlan, readTimeline } from '../../src/restore/source.ts';
import { StoreError } from '../../src/store/store.ts';
import { anAgedStore, assertSameCosts, measureCosts, upTo } from './an-aged-archive.ts';
import { aMember, commitMsOf, FOLDER, gtids, TIMELINE, WRITER } from './an-archive.ts';
import { MemoryStore } from './memory-store.ts';

const limits = { chapterKeys: 10, fewestKeys: 1 };
const audit = { backedUp: Infinity };
const missingIn = (archive) => followArchive(upTo(1), archive).missing;
const timeOf = (n) => new Date(commitMsOf(n)).toISOString();

/** 40 chapters, and the index of the archiver that has stored them. */
async function anIndexedStore() {
  const { store, keyOf } = anAgedStore(401);
  const backup = store.addBackup(1, upTo(1));
  const index = new ArchiveIndex(store, FOLDER, { limits, saves: true });
  await index.read();
  return { store, keyOf, index, backup };
}

test('no reader makes more requests when the archive is twice as old', async (t) => {
  assertSameCosts(await measureCosts(t, 6_000), await measureCosts(t, 3_000));
});

test('a restore finds a deleted segment at once, and the audit within one turn', async () => {
  const { store, keyOf, index } = await anIndexedStore();
  await store.delete(keyOf(200));
  await assert.rejects(readPlan(store, TIMELINE, restorePointOf({ time: timeOf(210) })), {
    code: 'ArchiveDamaged',
    message: /gap of 1 .*:200\)/,
  });
  const [{ recoverable }] = await describeTimelines(store, TIMELINE);
  assert.deepEqual(recoverable, [{ from: timeOf(1), to: timeOf(199) }]);
  for (let survey = 1; survey < 40 / 4; survey += 1) await index.read({ audit });
  assert.deepEqual(missingIn(await index.read({ audit })), gtids('200'));
  assert.deepEqual(missingIn(await new ArchiveIndex(store, FOLDER).read()), gtids('200'));
});

test('the next survey finds what has gone from either end, or what a restore has marked', async () => {
  const { store, keyOf, index, backup } = await anIndexedStore();
  for (let n = 2; n <= 100; n += 1) await store.delete(keyOf(n));
  for (let n = 350; n <= 401; n += 1) await store.delete(keyOf(n));
  assert.deepEqual(missingIn(await index.read()), gtids('2-100:350-401'));
  const error = new ArchiveDamagedError(keyOf(222), 'it is damaged');
  await recordFailure(store, { timeline: TIMELINE, backup }, error, {});
  assert.deepEqual(missingIn(await index.read()), gtids('2-100:222:350-401'));
});

test('segments in a cold storage class are not claimed, although their listing is the same', async () => {
  const { store, keyOf, index } = await anIndexedStore();
  store.before = (method, key) => {
    if (method === 'get' && key <= keyOf(55) && key.endsWith('.seg'))
      throw new StoreError('STORE_DENIED', 'cold storage');
  };
  assert.deepEqual(missingIn(await index.read()), gtids('2-55'));
  store.before = () => {};
  assert.deepEqual(missingIn(await index.read()), gtids(''));
});

test('an index that is damaged or missing is built again, and a refused one costs only time', async () => {
  const { store } = await anIndexedStore();
  const keys = () => [...store.objects.keys()].filter((key) => key.includes('/index/'));
  const gets = async () => {
    const index = new ArchiveIndex(store, FOLDER, { limits, saves: true });
    const work = async () => assert.deepEqual(missingIn(await index.read()), gtids(''));
    return (await store.count(work)).get > 400 ? 'all' : 'few';
  };
  store.set(keys()[0], Buffer.from('damaged'));
  assert.deepEqual([await gets(), await gets(), keys().length], ['all', 'few', 1]);
  store.objects.delete(keys()[0]);
  store.before = (method) => {
    if (method === 'put') throw new StoreError('STORE_FULL', 'no space');
  };
  assert.deepEqual([await gets(), await gets(), keys().length], ['all', 'all', 0]);
});

test('the markers that a store refuses to delete are not listed again', async () => {
  const store = new MemoryStore();
  const markerAt = (atMs) => ({ writer: WRITER, atMs, gtids: gtids('') });
  for (let minute = 0; minute < 3_000; minute += 1) {
    const { key, line } = encodeMarker(FOLDER, markerAt(commitMsOf(minute * 60)));
    store.set(key, line);
  }
  await new ArchiveIndex(store, FOLDER, { saves: true }).read();
  const newest = markerAt(commitMsOf(3_000 * 60));
  const requests = await store.count(async () => {
    await writeMarker(store, FOLDER, newest);
    assert.deepEqual(await new ArchiveIndex(store, FOLDER).marker(), newest);
  });
  assert.equal(requests.list, 3);
});

test('a survey does not read the manifest of every backup again', async () => {
  const store = new MemoryStore();
  for (let n = 1; n <= 50; n += 1) store.addBackup(n, upTo(n));
  const read = () => history({ spans: [], marker: null });
  const history = historyReader(store, TIMELINE, {});
  await read();
  assert.equal((await store.count(read)).get, 2);
  store.objects.delete([...store.objects.keys()][50]);
  assert.equal((await read()).backups.length, 49);
});

test('a restore of a named backup reads no other timeline', async () => {
  const { store, backup } = await anIndexedStore();
  store.addBackup(500, upTo(500), { ...TIMELINE, clusterId: 'other' });
  const others = [];
  store.before = (_, key) => key.includes('/other/') && others.push(key);
  await readPlan(store, { ...TIMELINE, backup: backup.id }, restorePointOf({}));
  assert.deepEqual(others, [
    `shop/demo/other/snapshots/${backup.id}.json`,
    `shop/demo/other/backups/${backup.id}/`,
  ]);
});

test('a timeline is restored and searched through the summaries of its parent', async (t) => {
  const { store, keyOf } = await anIndexedStore();
  const child = { ...TIMELINE, clusterId: 'c1.1' };
  // After a recovery, the archive begins with transactions from before the fork.
  const member = aMember(t, { purged: upTo(152) }).commit(153, 154, 155);
  for (let n = 501; n <= 560; n += 1) member.commit(n).rotate();
  const writer = { ...WRITER, base: String(upTo(155)) };
  const target = member.target(store, { timeline: 'shop/demo/c1.1/', writer });
  const hole = { wanted: gtids('153-155:501-560'), purged: member.purged, segmentBytes: 1 };
  await archiveGtids(target, hole);
  const { spans } = await readPlan(store, TIMELINE, restorePointOf({}), { limits });
  assert.ok(spans.every(({ segments }) => segments.length > 0));
  assert.deepEqual(unionGtids(...spans.map((it) => it.gtids)), gtids('2-155:501-560'));

  const content = await readTimeline(store, TIMELINE, restorePointOf({}), { limits });
  const read = new Set();
  const get = store.get.bind(store);
  t.mock.method(store, 'get', async function* (key) {
    yield* get(key);
    read.add(key);
  });
  const query = { limit: 9, sinceUs: commitMsOf(140) * 1_000, untilUs: commitMsOf(144) * 1_000 };
  assert.deepEqual((await findStatements(store, content, query, {})).problems, []);
  assert.deepEqual(
    [139, 140, 144, 156].map((n) => read.has(keyOf(n))),
    [false, true, true, false],
  );

  const inherited = async () => {
    const archive = await new ArchiveIndex(store, target.timeline, { limits }).read();
    return (await historyReader(store, child, {})(archive)).inherited;
  };
  assert.deepEqual(await inherited(), [
    { gtids: upTo(155), consistentAtMs: commitMsOf(501), series: '9.7' },
  ]);
  await store.delete(keyOf(77));
  assert.deepEqual(await inherited(), []);
});
