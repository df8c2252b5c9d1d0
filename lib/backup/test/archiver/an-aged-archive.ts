/** An archive of any size in which each binlog file is one segment, and what its readers cost. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { zstdCompressSync } from 'node:zlib';
import { restorePointOf } from '@radondb/api';
import { countGtids, parseGtidSet, unionGtids } from '@radondb/api/gtid';
import { binlogHead } from '@radondb/mysql/binlog';
import { LogBuilder, UUID } from '../../../mysql/test/binlog/log-builder.ts';
import { readArchiveAfter } from '../../src/archiver/archive-index.ts';
import { Archiver } from '../../src/archiver/archiver.ts';
import { followArchive } from '../../src/archiver/chain.ts';
import { encodeMarker, encodeSegmentHeader, segmentsPrefix } from '../../src/archiver/format.ts';
import { NO_STATE } from '../../src/archiver/health.ts';
import { historyReader } from '../../src/archiver/history.ts';
import { TimelineReader } from '../../src/archiver/timeline-reader.ts';
import { writeRecord } from '../../src/backups/records.ts';
import { checkSegments, gapsAround, periodAround } from '../../src/job/check-archive.ts';
import { retain } from '../../src/job/retain.ts';
import { findStatements } from '../../src/restore/find.ts';
import { readPlan, readTimeline } from '../../src/restore/source.ts';
import { aMember, aTransaction, commitMsOf, FOLDER, gtids, TIMELINE } from './an-archive.ts';
import { MemoryStore } from './memory-store.ts';

const EPOCH_SEGMENTS = 2_000;
const RECENT_HEADERS = 600;
const FORMAT = new LogBuilder().format().bytes.subarray(4);
/** One transaction of each of five earlier primaries. */
const EARLIER = parseGtidSet([...'bcdef'].map((it) => `${it}${UUID.slice(1)}:1`).join());
const OFFSET = countGtids(EARLIER);
const binlogOf = (n) => Buffer.concat([binlogHead(FORMAT, upTo(n - 1)), aTransaction(n)]);

export const upTo = (n) => unionGtids(EARLIER, gtids(`1-${n}`));
const writerOf = (epoch, base) => ({ term: 0, epoch, uuid: UUID, base: String(upTo(base)) });

/** Segment n, from 2 to `last`, has transaction n. It was stored when that committed. */
export function anAgedStore(last, { segmentsPerFile = 1 } = {}) {
  const bytes = binlogOf(2).length;
  const prefix = segmentsPrefix(FOLDER);
  let writer = writerOf(0, 1);
  const encode = (n) => {
    const epoch = Math.floor(n / EPOCH_SEGMENTS);
    if (writer.epoch !== epoch) writer = writerOf(epoch, Math.max(1, epoch * EPOCH_SEGMENTS - 1));
    const source = Math.floor(n / segmentsPerFile)
      .toString(16)
      .padStart(12, '0');
    const content = { before: upTo(n - 1), gtids: gtids(`${n}`), lastCommitMs: commitMsOf(n) };
    return { n, ...encodeSegmentHeader(FOLDER, { writer, source, ...content, bytes }) };
  };
  // A header is usually read soon after its key was listed.
  const recent = [];
  const headerOf = (n) => {
    if (recent[n % RECENT_HEADERS]?.n !== n) recent[n % RECENT_HEADERS] = encode(n);
    return recent[n % RECENT_HEADERS];
  };
  const numberOf = (key) => Number(key.slice(prefix.length).slice(0, 16).padEnd(16, '0')) - OFFSET;
  const store = new MemoryStore({
    *from(start) {
      if (start > prefix && !start.startsWith(prefix)) return;
      for (let n = start > prefix ? Math.max(2, numberOf(start)) : 2; n <= last; n += 1) {
        const { key } = headerOf(n);
        if (key >= start) yield { key, bytes: 1_000, modifiedMs: commitMsOf(n) };
      }
    },
    get(key) {
      const n = numberOf(key);
      const header = key.startsWith(prefix) && n >= 2 && n <= last ? headerOf(n) : null;
      if (header?.key !== key) return undefined;
      return (function* () {
        yield header.line;
        yield zstdCompressSync(binlogOf(n));
      })();
    },
  });
  headerOf(last);
  const marker = encodeMarker(FOLDER, { writer, atMs: commitMsOf(last), gtids: upTo(last) });
  store.set(marker.key, marker.line);
  return { store, keyOf: (n) => headerOf(n).key };
}

/** Runs a newly elected primary's archiver. @returns the requests up to each of its surveys */
async function surveysOf(t, store, last, { surveys }) {
  const member = aMember(t, { purged: upTo(last) });
  const stop = new AbortController();
  const writer = writerOf(last, last);
  const readHistory = historyReader(store, TIMELINE, {});
  const costs = [];
  let state = NO_STATE;
  const archiver = new Archiver(
    {
      target: member.target(store, { writer, signal: stop.signal }),
      async readHistory(archive) {
        const history = await readHistory(archive);
        if (costs.push({ ...store.requests }) === surveys + 1) stop.abort();
        await store.count(async () => {});
        return history;
      },
      onState: (next) => (state = next),
      times: { housekeepingMs: 1, eagerMs: 10 },
    },
    { gtids: upTo(last), purged: upTo(last), atMs: commitMsOf(last), monotonicMs: 0 },
  );
  await store.count(async () => {});
  const ended = archiver.run();
  while (!stop.signal.aborted && !state.error) await sleep(5);
  stop.abort();
  await ended;
  assert.equal(state.error, null);
  return { costs: costs.slice(0, surveys), state };
}

/** Each reader does the same work at every size, and its result is checked. */
export async function measureCosts(t, last, afterArchivers = () => {}) {
  const { store } = anAgedStore(last);
  const middle = last / 2;
  const backups = [1, 600, middle, last - 300].map((n) => store.addBackup(n, upTo(n)));
  await surveysOf(t, store, last, { surveys: 1 });
  const { costs, state } = await surveysOf(t, store, last, { surveys: 2 });
  assert.deepEqual(
    [state.archived, state.survey.windows],
    [String(upTo(last)), [{ fromMs: commitMsOf(1), toMs: commitMsOf(last) }]],
  );
  afterArchivers();
  const job = { store, timeline: TIMELINE, signal: new AbortController().signal, report() {} };
  const restore = (to, first, end) => async () => {
    const { spans } = await readPlan(store, TIMELINE, restorePointOf(to));
    const planned = unionGtids(...spans.map((it) => it.gtids));
    assert.deepEqual(planned, gtids(`${first}-${end}`));
    assert.equal(spans.flatMap((it) => it.segments).length, end - first + 1);
  };
  const time = new Date(commitMsOf(middle + 100)).toISOString();
  const readers = {
    restoreToEnd: restore({}, last - 299, last),
    restoreToTime: restore({ time }, middle + 1, middle + 101),
    restoreToGtid: restore({ afterGtid: `${UUID}:${middle + 100}` }, middle + 1, middle + 100),
    async standby() {
      const archive = await readArchiveAfter(store, FOLDER, upTo(last - 10));
      const { spans } = followArchive(upTo(last - 10), archive);
      assert.equal(spans.flatMap((it) => it.segments).length, 10);
    },
    async find() {
      const content = await readTimeline(store, TIMELINE, restorePointOf({ time }));
      const [sinceUs, untilUs] = [middle + 90, middle + 100].map((n) => commitMsOf(n) * 1_000);
      const answer = await findStatements(store, content, { limit: 9, sinceUs, untilUs }, {});
      assert.deepEqual(answer.problems, []);
    },
    async retention() {
      const keepers = { 'schedule-daily': backups.map(({ id }) => id) };
      const policy = { schedules: [{ name: 'daily', last: 3, forMs: 0 }], keepers };
      assert.deepEqual(await retain(job, { policy }), { deleted: [backups[0].id] });
      assert.ok(store.requests.delete >= 599);
    },
    async verification() {
      const manifest = store.addBackup(last - 100, upTo(last - 100));
      // A verification goes back an hour before the last one.
      const checks = { untilMs: commitMsOf(last - 200 + 3_600), replayFailures: [] };
      await writeRecord(store, TIMELINE, ['checks', checks]);
      const reader = new TimelineReader(store, { saves: TIMELINE });
      const checked = await checkSegments(job, [], reader.index(TIMELINE));
      assert.deepEqual(checked, { segments: 200, problems: [] });
      const period = periodAround(await reader.own(TIMELINE), manifest);
      assert.deepEqual(gapsAround(await reader.within(TIMELINE, period), manifest), []);
    },
  };
  const result = { newPrimary: costs[0], survey: costs[1] };
  for (const [name, work] of Object.entries(readers)) result[name] = await store.count(work);
  return result;
}

/** Where a period lies among the chapters makes a difference of a few listings. */
export function assertSameCosts(large, small) {
  for (const [reader, requests] of Object.entries(large)) {
    for (const [method, count] of Object.entries(requests)) {
      const expected = small[reader][method];
      assert.ok(count <= expected + 10, `${reader}: ${count} ${method} instead of ${expected}`);
    }
  }
}
