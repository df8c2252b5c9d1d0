/**
 * The stored format of the binlog archive; see docs/design/binlog-archive.md. Members have only the
 * public encryption key, so everything that planning and retention need is stored unencrypted.
 */
import { isRecord } from '@radondb/api';
import { countGtids, type GtidSet, parseGtidSet, unionGtids } from '@radondb/api/gtid';
import type { Digest } from '../backups/codec.ts';
import { digestOf } from '../backups/records.ts';
import type { StoredObject } from '../store/store.ts';

const FORMAT = 1;
/** Of the GTID counts that a segment's name begins with. */
const COUNT_DIGITS = 16;
/** An encrypted segment of this much binlog has a digest in its header, however it compresses. */
export const DIGESTED_BYTES = 16 * 1024 ** 2;

/** The open primary that vouched for the transactions. Its epoch and UUID are those of `elect`. */
export interface ArchiveWriter {
  /** The site term; 0 in a cluster without a standby site. */
  readonly term: number;
  readonly epoch: number;
  readonly uuid: string;
  /** The GTID set that the primary held when it was elected. */
  readonly base: string;
  /** Set by readers, for a primary that went back in time to `base`. See `resumedSegments`. */
  readonly resumedAtMs?: number;
}

/** The first line of a segment. The rest is a binlog file, compressed and possibly encrypted. */
export interface SegmentHeader {
  readonly writer: ArchiveWriter;
  /** Identifies one member's binlog file. The segment is a contiguous part of that file. */
  readonly source: string;
  /** What must have been applied before the segment. */
  readonly before: GtidSet;
  readonly gtids: GtidSet;
  /** The latest commit time in the segment, in Unix milliseconds. */
  readonly lastCommitMs: number;
  /** The size of the binlog file. */
  readonly bytes: number;
  /** Of the rest, if that is encrypted. It lets a copy be checked without the private key. */
  readonly stored?: Digest;
  /** Replaces `stored` if the digest is under `digestKey`. It is random, which keeps B2. */
  readonly uploadId?: string;
}

/** States that `gtids` has every transaction that was acknowledged before `atMs`. */
export interface Marker {
  readonly writer: ArchiveWriter;
  readonly atMs: number;
  readonly gtids: GtidSet;
}

/** What a listing says about a segment. */
export interface SegmentRef extends Pick<SegmentHeader, 'source' | 'lastCommitMs'> {
  readonly key: string;
  /** The stored size. */
  readonly bytes: number;
  /** The number of GTIDs before and after the segment. They order the search (B4). */
  readonly from: number;
  readonly to: number;
  /** By the store's clock. */
  readonly modifiedMs: number;
  /** A verification or a restore has found its content damaged. */
  readonly isDamaged?: true;
}

/** An object of the archive is truncated, altered, or was written by a later release. */
export class ArchiveDamagedError extends Error {
  override readonly name = 'ArchiveDamagedError';
  readonly code = 'ARCHIVE_DAMAGED';
  readonly key: string;

  constructor(key: string, reason: string, options?: ErrorOptions) {
    super(`Cannot read ${key}: ${reason}`, options);
    this.key = key;
  }
}

const SEGMENT_KEY = /\/(\d{16})-(\d{16})-(\d{8}T\d{9}Z)-([0-9a-f]{12})-[0-9a-f]{32}\.seg$/;
const MARKER_KEY = /\/(\d{10})-(\d{10})-\d{8}T\d{9}Z-[0-9a-f]{32}\.json$/;

/** @param timeline the key prefix of a timeline, which ends with a slash */
export function segmentsPrefix(timeline: string): string {
  return `${timeline}binlog/`;
}

export function markersPrefix(timeline: string): string {
  return `${timeline}markers/`;
}

/** Sorts before the key of every segment that ends with at least this many GTIDs. */
export function keyBefore(timeline: string, gtidCount: number): string {
  return `${segmentsPrefix(timeline)}${padded(gtidCount, COUNT_DIGITS)}`;
}

/** B2: the header determines the content, and the key ends with the digest of the header. */
export function encodeSegmentHeader(timeline: string, header: SegmentHeader): StoredLine {
  const { writer, source, before, gtids, lastCommitMs, bytes, stored, uploadId } = header;
  const line = lineOf({ writer, source, before, gtids, lastCommitMs, bytes, stored, uploadId });
  const counts = [unionGtids(before, gtids), before].map((set) =>
    padded(countGtids(set), COUNT_DIGITS),
  );
  const name = [...counts, compactTime(lastCommitMs), source, digestOf(line)].join('-');
  return { key: `${segmentsPrefix(timeline)}${name}.seg`, line };
}

export function encodeMarker(timeline: string, { writer, atMs, gtids }: Marker): StoredLine {
  const line = lineOf({ writer, atMs, gtids });
  const order = [padded(writer.term, 10), padded(writer.epoch, 10), compactTime(atMs)];
  return { key: `${markersPrefix(timeline)}${order.join('-')}-${digestOf(line)}.json`, line };
}

interface StoredLine {
  readonly key: string;
  /** JSON and a newline. */
  readonly line: Buffer;
}

/** Null for an object that is not a segment. */
export function parseSegmentKey({ key, bytes, modifiedMs }: StoredObject): SegmentRef | null {
  const [, to, from, time = '', source] = SEGMENT_KEY.exec(key) ?? [];
  if (source === undefined) return null;
  const iso = time.replace(/^(....)(..)(..T..)(..)(..)/, '$1-$2-$3:$4:$5.');
  const counts = { from: Number(from), to: Number(to) };
  return { key, bytes, modifiedMs, source, ...counts, lastCommitMs: Date.parse(iso) };
}

/** The key prefix of the timeline that a segment is in. */
export function timelineOfSegment(key: string): string {
  return key.replace(/[^/]+\/[^/]+$/, '');
}

/** An empty object that marks a segment as damaged. It does not apply to a new upload of the key. */
export function damageKey({ key, modifiedMs }: StoredObject): string {
  return `${key}.damaged-${Math.floor(modifiedMs)}`;
}

/** The object with the `stored` of a segment that has an `uploadId`. It is written first. */
export function digestKey(key: string): string {
  return `${key}.digest`;
}

/** Null for an object that is not a marker. */
export function parseMarkerKey(key: string): Pick<ArchiveWriter, 'term' | 'epoch'> | null {
  const [, term, epoch] = MARKER_KEY.exec(key) ?? [];
  return epoch === undefined ? null : { term: Number(term), epoch: Number(epoch) };
}

/** @throws ArchiveDamagedError */
export function decodeSegmentHeader(key: string, line: Buffer): SegmentHeader {
  const { before, gtids, ...rest } = checkedJson<SegmentHeader>(key, line);
  return { ...rest, before: parseGtidSet(String(before)), gtids: parseGtidSet(String(gtids)) };
}

/** @throws ArchiveDamagedError */
export function decodeMarker(key: string, line: Buffer): Marker {
  const { gtids, ...rest } = checkedJson<Marker>(key, line);
  return { ...rest, gtids: parseGtidSet(String(gtids)) };
}

/** The digest proves that the line is what an archiver wrote, so its shape needs no check. */
function checkedJson<Value>(key: string, line: Buffer): Value {
  if (!key.includes(`-${digestOf(line)}.`))
    throw new ArchiveDamagedError(key, 'its header is truncated or has been altered');
  const value: unknown = JSON.parse(line.toString());
  if (!isRecord(value) || value['format'] !== FORMAT)
    throw new ArchiveDamagedError(key, 'it was written in the format of a later release');
  const { format: _format, ...fields } = value;
  return fields as Value;
}

function lineOf(fields: object): Buffer {
  return Buffer.from(`${JSON.stringify({ format: FORMAT, ...fields })}\n`);
}

function padded(value: number, digits: number): string {
  return String(value).padStart(digits, '0');
}

/** As 20261225T233313042Z, which every file system accepts in a name. */
function compactTime(unixMs: number): string {
  return new Date(unixMs).toISOString().replaceAll(/[-:.]/g, '');
}
