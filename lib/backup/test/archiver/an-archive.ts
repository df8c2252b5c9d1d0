/** A member's data folder with hand-made binlogs, and a volume store to archive them to. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { EMPTY_GTIDS, parseGtidSet, unionGtids } from '@radondb/api/gtid';
import { binlogHead } from '@radondb/mysql/binlog';
import { LogBuilder, UUID } from '../../../mysql/test/binlog/log-builder.ts';
import { archiveGtids } from '../../src/archiver/fill.ts';
import { openSegments } from '../../src/archiver/open-segments.ts';
import { VolumeStore } from '../../src/store/volume-store.ts';

export const TIMELINE = { namespace: 'shop', name: 'demo', clusterId: 'c1' };
export const FOLDER = 'shop/demo/c1/';
export const WRITER = { term: 0, epoch: 1, uuid: UUID, base: '' };
/** Transaction n commits n seconds after this time. */
export const START_MS = Date.UTC(2026, 0, 1);

/** `gtids('1-5:7')` is a set of the default server. */
export const gtids = (numbers) =>
  numbers === '' ? EMPTY_GTIDS : parseGtidSet(`${UUID}:${numbers}`);
export const commitMsOf = (number) => START_MS + number * 1_000;

/** A folder that is removed after the test. */
export function aFolder(t) {
  const folder = mkdtempSync(join(tmpdir(), 'archive-'));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

export const aStore = (t) => new VolumeStore(aFolder(t), '');

/** The bytes of a row transaction. Its rows are filled with the low byte of its number. */
export function aTransaction(number, rowBytes = 90, commitMs = commitMsOf(number), ddl = '') {
  const gtid = Buffer.alloc(49);
  gtid.write(UUID.replaceAll('-', ''), 1, 'hex');
  gtid.writeBigUInt64LE(BigInt(number), 17);
  gtid.writeUInt32LE(number, 34);
  const time = Buffer.alloc(8);
  time.writeBigUInt64LE(BigInt(commitMs) * 1_000n);
  time.copy(gtid, 42, 0, 7);
  if (ddl !== '') return new LogBuilder().event(33, gtid).query(ddl).bytes.subarray(4);
  const rows = Buffer.alloc(rowBytes, number);
  return new LogBuilder().event(33, gtid).query('BEGIN').event(30, rows).xid().bytes.subarray(4);
}

/** @param purged what the member has without a binlog, as after a clone */
export function aMember(t, { name = 'demo-0', purged = EMPTY_GTIDS } = {}) {
  const dataFolder = join(aFolder(t), 'mysql');
  mkdirSync(dataFolder);
  const files: { name: string; previous }[] = [];
  let logged = EMPTY_GTIDS;
  let count = 0;
  const writeIndex = () => {
    const lines = files.map((file) => `./${file.name}\n`);
    writeFileSync(join(dataFolder, 'binlog.index'), lines.join(''));
  };
  const member = {
    name,
    dataFolder,
    purged,
    executed: () => unionGtids(member.purged, logged),
    append: (bytes) => writeFileSync(join(dataFolder, files.at(-1)!.name), bytes, { flag: 'a' }),
    commit(...numbers) {
      for (const number of numbers) member.log(number, aTransaction(number));
      return member;
    },
    log(number, bytes) {
      member.append(bytes);
      logged = unionGtids(logged, gtids(String(number)));
    },
    rotate(previous = logged) {
      count += 1;
      files.push({ name: `binlog.${String(count).padStart(6, '0')}`, previous });
      member.append(binlogHead(new LogBuilder().format().bytes.subarray(4), previous));
      writeIndex();
      return member;
    },
    purgeOldest() {
      rmSync(join(dataFolder, files.shift()!.name));
      member.purged = unionGtids(member.purged, files[0]!.previous);
      writeIndex();
    },
    target: (store, change = {}) => ({
      store,
      timeline: FOLDER,
      recipients: [],
      writer: WRITER,
      member: name,
      dataFolder,
      signal: new AbortController().signal,
      ...change,
    }),
    /** Archives these numbers, one segment for each transaction unless `hole` says otherwise. */
    archive: (store, numbers, hole = {}) =>
      archiveGtids(member.target(store), {
        wanted: gtids(numbers),
        purged: member.purged,
        segmentBytes: 1,
        ...hole,
      }),
  };
  return member.rotate();
}

/** Downloads the segments, and gives the number and the bytes of each transaction in order. */
export async function download(store, segments, options = {}) {
  const found: { number: number; bytes: Buffer }[] = [];
  for await (const { binlog, transactions } of openSegments(store, segments, options)) {
    const bytes = Buffer.concat(await Array.fromAsync(binlog));
    for (const { gtid, offset, end } of transactions)
      found.push({ number: gtid.number, bytes: bytes.subarray(offset, end) });
  }
  return found;
}
