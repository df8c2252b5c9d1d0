import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { test } from 'node:test';
import { backupFolder } from '@radondb/api/backup';
import { parseGtidSet } from '@radondb/api/gtid';
import { generateIdentity, identityToRecipient } from 'age-encryption';
import { ArchiveIndex } from '../../src/archiver/archive-index.ts';
import { deleteSegmentsWithin, listSegments, markDamaged } from '../../src/archiver/catalog.ts';
import { archiveGtids } from '../../src/archiver/fill.ts';
import { Merger } from '../../src/archiver/merger.ts';
import { uploadSegment } from '../../src/archiver/upload.ts';
import { listBackups } from '../../src/backups/catalog.ts';
import { AGE_MAGIC } from '../../src/backups/encryption.ts';
import { asJson, markFailed } from '../../src/backups/marks.ts';
import { readRecords, writeRecord } from '../../src/backups/records.ts';
import { StoreError } from '../../src/store/store.ts';
import {
  aMember,
  commitMsOf,
  download,
  FOLDER,
  gtids,
  TIMELINE,
  WRITER,
} from '../archiver/an-archive.ts';
import { DAY, flipLastByte, keysOf, twoStores } from './two-stores.ts';

const timeOf = (second) => new Date(commitMsOf(second)).toISOString();
const range = (from, to) => Array.from({ length: to - from + 1 }, (_, index) => from + index);
const dataOf = ({ id }) => `${backupFolder(TIMELINE, id)}data.tar.zst`;
const NOTHING = { backups: 0, segments: 0, bytes: 0 };

/** A backup with 1-10, and one segment for each of 11 to 15. */
function aCluster() {
  const world = twoStores();
  const backup = world.backUp(10);
  return { ...world, backup, keys: range(11, 15).map((n) => world.archive(n)) };
}

/** One backup and one segment a day. */
function liveUntil({ backUp, archive, clock }, from, to) {
  for (const day of range(from, to)) {
    clock.second = day * DAY + 100;
    backUp(day * DAY, day);
    archive(day + 1, day + 1, { at: day * DAY + 50, file: day });
  }
}

test('the copy restores alone, the first store is only read, and a second pass writes nothing', async () => {
  const { first, second, copy, mark, restored, backup } = aCluster();
  mark(900, 15);
  first.set(`${backupFolder(TIMELINE, backup.id)}hold-9999999999999-a`, Buffer.alloc(0));
  const { moved, ...state } = await copy({ spec: { replicas: 3 } });
  assert.deepEqual(state, {
    backup: backup.id,
    copiedUntilMs: commitMsOf(1_000),
    recoverable: { fromMs: commitMsOf(10), toMs: commitMsOf(900) },
    warnings: [],
  });
  assert.deepEqual([moved.backups, moved.segments, await restored()], [1, 5, '1-15']);
  assert.deepEqual([first.requests.put, first.requests.delete, keysOf(second, /hold/)], [0, 0, []]);
  assert.equal((await readRecords(second, TIMELINE, ['cluster'])).cluster.spec.replicas, 3);
  const again = await second.count(() => copy({ spec: { replicas: 3 } }));
  assert.deepEqual([again.put, again.delete], [0, 0]);
});

test('B11: after a failure of any write the copy restores to its end, and the next pass continues', async () => {
  for (let failing = 1, isDone = false; !isDone; failing += 1) {
    const { second, copy, archive, backUp, mark, restored } = aCluster();
    await copy();
    for (const n of range(16, 26)) archive(n);
    backUp(20);
    mark(900, 26);
    const written = [];
    let puts = 0;
    second.before = (method, key) => {
      if (method === 'put' && ++puts === failing) throw new StoreError('STORE_UNAVAILABLE', 'down');
      if (method === 'put') written.push(key);
    };
    isDone = await copy().then(Boolean, () => false);
    assert.match(await restored(), /^1-\d+$/);
    const had = keysOf(second, /seg$|zst$/);
    written.length = 0;
    await copy();
    assert.equal(await restored({ time: timeOf(900) }), '1-26');
    assert.deepEqual(
      written.filter((it) => had.includes(it)),
      [],
    );
  }
});

test('small segments wait for their merge for ten minutes, and are not copied twice', async (t) => {
  // The index summarizes segments by their age.
  t.mock.method(Date, 'now', () => commitMsOf(1_000));
  const { first, copy, archive, clock, mark, restored } = aCluster();
  const parts = range(16, 115).map((n) => archive(n, n, { at: 800 + n }));
  mark(990, 115);
  assert.equal((await copy()).copiedUntilMs, commitMsOf(816));
  assert.equal(await restored(), '1-16');
  archive(16, 115, { at: 915 });
  for (const key of parts.slice(0, 50)) await first.delete(key);
  assert.deepEqual([(await copy()).moved.segments, await restored()], [1, '1-115']);
  for (const n of range(116, 150)) archive(n, n, { at: 800 + n });
  assert.deepEqual((await copy()).moved, NOTHING);
  clock.second += 600;
  assert.equal((await copy()).moved.segments, 35);
  archive(116, 150, { at: 950 });
  assert.deepEqual((await copy()).moved, NOTHING);
  for (const n of range(151, 190)) archive(n, n, { at: 1_400 + n });
  assert.equal((await copy({ isComplete: true })).moved.segments, 40);
});

test('a merge during the pass loses nothing', async () => {
  const { first, copy, archive, keys, restored } = aCluster();
  first.before = (method, key) => {
    if (method !== 'get' || key !== keys[2]) return;
    archive(11, 17);
    for (const it of keys) first.objects.delete(it);
  };
  assert.deepEqual([(await copy()).problem, await restored()], [undefined, '1-17']);
});

for (const harm of ['lost', 'truncated']) {
  test(`B11: the copy stops before a ${harm} segment until a backup follows it`, async () => {
    const { first, copy, keys, backUp, mark, restored } = aCluster();
    mark(900, 15);
    if (harm === 'lost') await first.delete(keys[2]);
    else first.set(keys[2], first.objects.get(keys[2]).content.subarray(0, -3));
    const { problem, copiedUntilMs } = await copy();
    assert.deepEqual([problem.reason, copiedUntilMs], ['SourceDamaged', undefined]);
    assert.equal(await restored(), '1-12');
    backUp(14);
    const after = await copy();
    assert.deepEqual([after.problem, after.recoverable.fromMs], [undefined, commitMsOf(14)]);
    assert.equal(await restored(), '1-15');
  });
}

for (const isEncrypted of [false, true]) {
  test(`one changed bit keeps a segment out, ${isEncrypted ? 'with' : 'without'} encryption`, async (t) => {
    const { first, second, copy, backUp } = twoStores();
    const identities = [await generateIdentity()];
    const recipients = isEncrypted ? [await identityToRecipient(identities[0])] : [];
    const target = aMember(t).commit(1, 2, 3, 4).target(first, { recipients });
    const upload = (numbers) =>
      archiveGtids(target, { wanted: gtids(numbers), purged: gtids(''), segmentBytes: 1 });
    const numbers = async () =>
      (await download(second, await listSegments(second, FOLDER), { identities })).map(
        (it) => it.number,
      );
    backUp(1);
    flipLastByte(first, (await upload('2-4'))[1].key);
    assert.match((await copy()).problem.message, /^Cannot read .*seg: it is damaged/);
    assert.deepEqual(await numbers(), [2]);
    await upload('3');
    assert.deepEqual([(await copy()).problem, await numbers()], [undefined, [2, 3, 4]]);
  });
}

test('a large encrypted segment is checked against a digest that is stored beside it', async (t) => {
  const { first, second, copy, backUp } = twoStores();
  const member = aMember(t);
  const end = 17 * 1024 ** 2;
  member.append(randomBytes(end));
  const recipients = [await identityToRecipient(await generateIdentity())];
  const upload = () =>
    uploadSegment(member.target(first, { recipients }), {
      ...{ file: `${member.dataFolder}/binlog.000001`, offset: 0, end, format: Buffer.alloc(120) },
      ...{ source: 'a'.repeat(12), before: gtids('1'), gtids: gtids('2'), lastCommitMs: 1 },
    });
  const archived = (store) => [...store.objects.keys()].filter((it) => it.includes('/binlog/'));
  const { key } = await upload();
  backUp(1);
  flipLastByte(first, key);
  assert.match((await copy()).problem?.message ?? 'copied', /seg: it is damaged/);
  flipLastByte(first, key);

  const digest = first.objects.get(`${key}.digest`).content;
  for (const harmed of [null, '', 'null', '{"bytes":1']) {
    if (harmed === null) await first.delete(`${key}.digest`);
    else first.set(`${key}.digest`, Buffer.from(harmed));
    assert.match((await copy()).problem.message, /seg: its digest is missing or damaged/);
  }
  assert.deepEqual(archived(second), []);

  first.set(`${key}.digest`, digest);
  assert.equal((await copy()).problem, undefined);
  assert.deepEqual(archived(second), [`${key}.digest`, key]);
  assert.ok(second.objects.get(key).content.equals(first.objects.get(key).content));
  assert.notEqual((await upload()).key, key, 'B2: other bytes need another key');
  for (const store of [first, second]) {
    await deleteSegmentsWithin(store, FOLDER, gtids('1-2'));
    assert.deepEqual(archived(store), []);
  }
});

test('the verdict on a segment without a digest applies only to the same bytes', async () => {
  const { first, second, copy, keys } = aCluster();
  for (const key of keys) {
    const { content } = first.objects.get(key);
    first.set(key, Buffer.concat([content.subarray(0, content.indexOf('\n') + 1), AGE_MAGIC]));
  }
  await copy();
  flipLastByte(first, keys[1]);
  for (const key of [keys[1], keys[3]]) await markDamaged(first, key, {});
  assert.equal((await copy()).problem.reason, 'CopyDamaged');
  const marked = (await listSegments(second, FOLDER)).filter((it) => it.isDamaged);
  assert.deepEqual(
    marked.map((it) => it.key),
    [keys[3]],
  );
});

test('a damaged backup is reported, not published, and not downloaded in every pass', async () => {
  const { first, second, copy, backUp, backup } = aCluster();
  const damaged = backUp(15);
  flipLastByte(first, dataOf(damaged));
  assert.match((await copy()).problem.message, /digest has changed/);
  first.before = (_method, key) => assert.notEqual(key, dataOf(damaged));
  const again = await copy();
  assert.deepEqual([again.problem.reason, again.backup], ['SourceDamaged', backup.id]);
  assert.equal(second.objects.has(dataOf(damaged)), false);
  first.before = () => {};
  flipLastByte(first, dataOf(damaged));
  assert.equal((await copy({ isComplete: true })).backup, damaged.id);
});

test('a later failure of a backup is copied only if it is about the copied bytes', async () => {
  const { first, second, copy, backUp, backup } = aCluster();
  const other = backUp(15);
  await copy();
  flipLastByte(first, dataOf(backup));
  for (const it of [backup, other]) await markFailed(first, it, 'bad', {});
  const verdicts = async () => {
    await copy();
    return (await listBackups(second, TIMELINE)).backups.map((it) => it.failure ?? !!it.verified);
  };
  assert.deepEqual(await verdicts(), [false, 'In the first store: bad']);
  const folder = backupFolder(TIMELINE, other.id);
  await first.delete(`${folder}failed.json`);
  const verified = { formatVersion: 1, verifiedAt: timeOf(20), gtids: other.gtids, tables: 1 };
  first.set(`${folder}verified.json`, asJson(verified));
  assert.deepEqual(await verdicts(), [false, true]);
});

test('a denied read only postpones the copy of a later failure', async () => {
  const { first, second, copy, backup } = aCluster();
  await copy();
  await markFailed(first, backup, 'bad', {});
  first.before = (_method, key) => {
    if (key === dataOf(backup)) throw new StoreError('STORE_DENIED', 'denied');
  };
  await copy();
  first.before = () => {};
  await copy();
  assert.equal((await listBackups(second, TIMELINE)).backups[0].failure, 'In the first store: bad');
});

test('what the second store has lost is copied again', async () => {
  const { second, copy, backup, keys, restored } = aCluster();
  await copy();
  for (const key of [dataOf(backup), keys[2]]) await second.delete(key);
  assert.deepEqual([(await copy()).problem, await restored()], [undefined, '1-15']);
});

for (const harm of ['emptied', 'overwritten']) {
  test(`B12: a first store that was ${harm} changes nothing in the second`, async () => {
    const world = twoStores();
    const { first, second, copy, clock } = world;
    liveUntil(world, 1, 5);
    await copy();
    const before = new Map(second.objects);
    if (harm === 'emptied') first.objects.clear();
    for (const { key, bytes } of first.objects.values()) first.set(key, randomBytes(bytes));
    clock.second = 100 * DAY;
    assert.equal((await copy({ isComplete: true })).problem.reason, 'SourceDamaged');
    assert.deepEqual(second.objects, before);
  });
}

test('B12: a cluster that started empty under the same name never expires the real data', async () => {
  const world = twoStores();
  const { first, second, copy, clock, restored } = world;
  liveUntil(world, 1, 5);
  await copy();
  const before = keysOf(second);
  first.objects.clear();
  const timeline = { ...TIMELINE, clusterId: 'c2' };
  for (const day of [6, 30, 60, 90]) {
    clock.second = day * DAY;
    first.addBackup(day * DAY, parseGtidSet(`f${WRITER.uuid.slice(1)}:1-${day}`), timeline);
    await copy({}, { timeline });
  }
  assert.deepEqual(keysOf(second, /\/c1\//), before);
  assert.equal(keysOf(second, /c2.*manifest/).length, 2);
  await assert.rejects(restored(), { code: 'TimelineAmbiguous' });
});

test('the copy has its own window, whatever one clock says, and does not fetch expired data again', async () => {
  const world = twoStores();
  const { second, copy } = world;
  const order = { windowMs: 3 * DAY * 1_000 };
  liveUntil(world, 1, 10);
  assert.equal((await copy(order)).moved.backups, 4);
  liveUntil(world, 11, 12);
  assert.equal((await copy(order)).recoverable.fromMs, commitMsOf(9 * DAY));
  const kept = keysOf(second, /manifest|seg$/);
  assert.equal(kept.length, 8);
  for (const clock of ['now', 'controllerNow']) {
    for (const day of [1, 60]) {
      await copy({ ...order, isComplete: true }, { [clock]: () => commitMsOf(day * DAY) });
      assert.deepEqual(keysOf(second, /manifest|seg$/), kept);
    }
  }
});

test('a full second store is pruned, and one that refuses deletes is still current', async () => {
  for (const [refused, code] of [
    ['put', 'STORE_FULL'],
    ['delete', 'STORE_DENIED'],
  ]) {
    const world = twoStores();
    liveUntil(world, 1, 5);
    await world.copy();
    liveUntil(world, 6, 6);
    world.second.before = (method) => {
      if (method === refused) throw new StoreError(code, 'refused');
    };
    const outcome = await world.copy({ windowMs: 1 }).catch((error) => error);
    assert.deepEqual(
      [
        outcome.code ?? outcome.problem ?? outcome.retentionProblem,
        keysOf(world.second, /manifest/).length,
      ],
      refused === 'put' ? [code, 2] : ['refused', 6],
    );
  }
});

test('a timeline without a backup restores through its parent, which expires for good', async () => {
  const { first, second, copy, archive, backUp, clock, restored } = aCluster();
  const timeline = { ...TIMELINE, clusterId: 'c1.1' };
  const origin = { parent: TIMELINE, forkGtids: String(gtids('1-13')), atMs: commitMsOf(100) };
  await writeRecord(first, timeline, ['origin', origin]);
  await writeRecord(first, TIMELINE, ['cluster', { spec: { replicas: 5 }, recipients: [] }]);
  archive(14, 14, { at: 110, timeline });
  const { problem, recoverable } = await copy({}, { timeline });
  assert.deepEqual([problem, recoverable.fromMs], [undefined, origin.atMs]);
  assert.deepEqual([await restored(), await restored({}, { timeline: 'c1' })], ['1-14', '1-15']);
  assert.equal((await readRecords(second, TIMELINE, ['cluster'])).cluster.spec.replicas, 5);
  for (const day of [1, 20]) backUp(day * DAY, 14, timeline);
  clock.second = 21 * DAY;
  await copy({}, { timeline });
  assert.deepEqual([(await copy({}, { timeline })).moved, keysOf(second, /\/c1\//)], [NOTHING, []]);
});

test('a replaced timeline keeps its later writes in the copy', async () => {
  const { first, copy, backUp, clock, restored } = aCluster();
  const timeline = { ...TIMELINE, clusterId: 'c2' };
  await writeRecord(first, timeline, ['replacement', { replaces: 'c1', atMs: commitMsOf(100) }]);
  for (const day of [1, 20, 40]) {
    clock.second = day * DAY;
    backUp(day * DAY, 12, timeline);
    await copy({}, { timeline });
  }
  assert.deepEqual([await restored(), await restored({}, { timeline: 'c1' })], ['1-12', '1-15']);
});

for (const writer of [WRITER, { ...WRITER, epoch: 2, base: String(gtids('1-12')) }]) {
  test(`both histories of a fork in epoch ${writer.epoch} are copied, although they share GTIDs`, async () => {
    const { first, second, copy, archive, restored } = aCluster();
    await copy();
    for (const n of [13, 14]) archive(n, n, { at: 200 + n, writer });
    await copy();
    assert.deepEqual(keysOf(second, /seg$/), keysOf(first, /seg$/));
    await assert.rejects(restored(), { code: 'HistoryForked' });
    assert.equal(await restored({ time: timeOf(214) }), '1-14');
    assert.equal(await restored({ time: timeOf(15) }), '1-15');
  });
}

test('the archive is copied while a backup takes long', async () => {
  const { second, copy, archive, backUp, restored } = aCluster();
  await copy();
  const slow = dataOf(backUp(15));
  const interim = Promise.withResolvers();
  let endPause = () => {};
  const pause = (signal) =>
    new Promise((resolve, reject) => {
      endPause = resolve;
      signal.addEventListener('abort', reject);
    });
  const put = second.put.bind(second);
  let during = [];
  second.put = async (key, body) => {
    if (key === slow) {
      archive(16);
      endPause();
      during = [(await interim.promise).recoverable.toMs, await restored()];
    }
    await put(key, body);
  };
  await copy({ pause }, {}, interim.resolve);
  assert.deepEqual(during, [commitMsOf(16), '1-16']);
});

test('two names of one store are refused', async () => {
  const { first, copy } = aCluster();
  const before = keysOf(first);
  await assert.rejects(copy({}, { store: first }), /are the same place/);
  assert.deepEqual(keysOf(first), before);
});

test('a pass over 14 days of archive costs as many requests as one over 7', async (t) => {
  const costs = [];
  for (const last of [7 * 144, 14 * 144]) {
    const { first, second, copy, archive, backUp, clock } = twoStores();
    backUp(1);
    for (const n of range(2, last)) archive(n, n, { at: n * 600, file: n });
    clock.second = last * 600;
    await new ArchiveIndex(first, FOLDER, { saves: true }).read();
    for (const { key, content } of first.objects.values()) second.set(key, content);
    await copy();
    archive(last + 1, last + 1, { at: clock.second });
    let requests = 0;
    first.before = second.before = () => (requests += 1);
    assert.equal((await copy()).moved.segments, 1);
    costs.push(requests);
  }
  t.diagnostic(`requests: ${costs}`);
  // The newest segments, of which there are up to 50 in each store, are not in the index.
  assert.ok(costs[1] <= costs[0] + 30 && costs[1] < 150, String(costs));
});

test('old objects in a cold storage class do not keep newer ones from being copied', async () => {
  const { first, copy, backUp, backup, keys, restored } = aCluster();
  backUp(14);
  first.before = (method, key) => {
    if (method === 'get' && [dataOf(backup), keys[1]].includes(key))
      throw new StoreError('STORE_DENIED', 'cold');
  };
  const { problem, warnings } = await copy();
  assert.deepEqual([problem, warnings.length, await restored()], [undefined, 2, '1-15']);
});

test('a merged encrypted segment stays small enough for a digest', async (t) => {
  const [{ first }, member, mib] = [twoStores(), aMember(t), 1024 ** 2];
  member.append(Buffer.alloc(20 * mib));
  const recipients = [await identityToRecipient(await generateIdentity())];
  const merger = new Merger(member.target(first, { recipients }), Infinity);
  const log = { file: `${member.dataFolder}/binlog.000001`, format: Buffer.alloc(120) };
  for (const n of range(1, 18)) {
    const place = { source: 'a'.repeat(12), offset: n * mib, end: (n + 1) * mib };
    const content = { before: gtids(`1-${n}`), gtids: gtids(`${n + 1}`), lastCommitMs: n };
    merger.add({ ...log, ...place, ...content }, `part-${n}`);
  }
  await merger.mergeDue();
  const [{ from, to }] = await listSegments(first, FOLDER);
  assert.equal(to - from, 16);
});
