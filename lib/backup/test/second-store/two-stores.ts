/** Two stores in memory with one clock, and a primary that writes to the first. */
import { zstdCompressSync } from 'node:zlib';
import { restorePointOf } from '@radondb/api';
import { timelineFolder } from '@radondb/api/backup';
import { parseGtidSet, unionGtids } from '@radondb/api/gtid';
import { encodeMarker, encodeSegmentHeader } from '../../src/archiver/format.ts';
import { digestOf } from '../../src/backups/records.ts';
import { readPlan } from '../../src/restore/source.ts';
import { copyCluster } from '../../src/second-store/copy-cluster.ts';
import { commitMsOf, FOLDER, gtids, TIMELINE, WRITER } from '../archiver/an-archive.ts';
import { MemoryStore } from '../archiver/memory-store.ts';

export const DAY = 86_400;
const BODY = zstdCompressSync('binlog');

export const keysOf = (store, pattern = /./) =>
  [...store.objects.keys()].filter((key) => pattern.test(key)).toSorted();

export function flipLastByte(store, key) {
  const content = Buffer.from(store.objects.get(key).content);
  content[content.length - 1] ^= 1;
  store.set(key, content);
}

/** Times are seconds, as in `commitMsOf`. */
export function twoStores(first = new MemoryStore()) {
  const second = new MemoryStore();
  const clock = { second: 1_000 };
  const now = () => commitMsOf(clock.second);
  for (const [index, store] of [first, second].entries()) {
    store.set = (key, content) =>
      store.objects.set(key, {
        key,
        content,
        bytes: content.length,
        modifiedMs: now() + index * 2_000,
      });
  }
  const { signal } = new AbortController();
  return {
    first,
    second,
    clock,
    backUp: (at, last = at, timeline = TIMELINE) =>
      first.addBackup(at, gtids(`1-${last}`), timeline),
    /** One segment with the transactions `from` to `to`. */
    archive(from, to = from, { at = to, writer = WRITER, timeline = TIMELINE, file = 0 } = {}) {
      const { key, line } = encodeSegmentHeader(timelineFolder(timeline), {
        writer,
        source: digestOf(JSON.stringify([writer, file])).slice(0, 12),
        before: gtids(`1-${from - 1}`),
        gtids: gtids(`${from}-${to}`),
        lastCommitMs: commitMsOf(at),
        bytes: 6,
      });
      first.set(key, Buffer.concat([line, BODY]));
      return key;
    },
    mark(at, last) {
      const marker = { writer: WRITER, atMs: commitMsOf(at), gtids: gtids(`1-${last}`) };
      const { key, line } = encodeMarker(FOLDER, marker);
      first.set(key, line);
    },
    copy: (order = {}, job = {}, onInterim = undefined) =>
      copyCluster(
        { store: second, timeline: TIMELINE, signal, report() {}, now, controllerNow: now, ...job },
        { source: first, windowMs: 14 * DAY * 1_000, ...order },
        onInterim,
      ),
    /** The numbers of the transactions that a restore yields. */
    async restored(to = {}, selector = {}, store = second) {
      const plan = await readPlan(store, { ...TIMELINE, ...selector }, restorePointOf(to));
      const all = unionGtids(parseGtidSet(plan.backup.gtids), ...plan.spans.map((it) => it.gtids));
      return String(all).split(':').slice(1).join(':');
    },
  };
}
