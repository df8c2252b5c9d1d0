/** Files of a log's directory: names, atomic replacement, directory fsync. */
import { Buffer } from 'node:buffer';
import { constants } from 'node:fs';
import { open, readdir, readFile, rename, rm, stat } from 'node:fs/promises';
import path from 'node:path';
import type { Snapshot } from '../core/types.ts';
import { CodecError, encodeSnapshot, Reader, readSnapshot } from '../wire/codec.ts';
import { crc32c } from '../wire/crc32c.ts';
import { FileLogError } from './errors.ts';
import type { SnapshotReference } from './wal-format.ts';

const SEGMENT = /^wal-(\d{12})\.log$/;
const SNAPSHOT = /^snapshot-(\d+)-(\d+)\.bin$/;
export const WATERMARK_NAME = 'watermark';
/** The previous segment's file, which is reused for the next segment. Its content is obsolete. */
const SPARE_NAME = 'spare.tmp';
/** Larger segments are deleted instead of reused, to save disk space. */
const MAX_SPARE_BYTES = 128 * 1024 * 1024;

export function segmentName(sequence: number): string {
  return `wal-${String(sequence).padStart(12, '0')}.log`;
}

export function snapshotName(at: SnapshotReference): string {
  return `snapshot-${at.term}-${at.index}.bin`;
}

/** Makes names (created, renamed, removed) durable: an fsync of the file alone does not. */
export async function syncDirectory(directory: string): Promise<void> {
  await using handle = await open(directory, 'r');
  await handle.sync();
}

/** Writes a file atomically, and resolves once it is durable. */
export async function writeFileAtomically(file: string, bytes: Uint8Array): Promise<void> {
  const temporary = `${file}.tmp`;
  {
    await using handle = await open(temporary, 'w');
    await handle.writeFile(bytes);
    await handle.sync();
  }
  await rename(temporary, file);
  await syncDirectory(path.dirname(file));
}

/**
 * Like `writeFileAtomically`, but reuses the spare file if it exists. Its blocks are already
 * allocated, so later writes need no metadata update. Returns the file's length, which can include
 * stale data after `bytes`.
 */
export async function writeOverSpare(file: string, bytes: Uint8Array): Promise<number> {
  const spare = path.join(path.dirname(file), SPARE_NAME);
  let length: number;
  {
    await using handle = await open(spare, constants.O_RDWR | constants.O_CREAT);
    await handle.writeFile(bytes);
    await handle.sync();
    length = (await handle.stat()).size;
  }
  await rename(spare, file);
  await syncDirectory(path.dirname(file));
  return length;
}

/**
 * Keeps a replaced segment for `writeOverSpare`. The new segment's name must already be durable.
 * This rename need not be, because recovery ignores all but the newest segment.
 */
export async function spareSegment(directory: string, sequence: number): Promise<void> {
  const file = path.join(directory, segmentName(sequence));
  const { size } = await stat(file);
  if (size <= MAX_SPARE_BYTES) await rename(file, path.join(directory, SPARE_NAME));
}

/** Sequence numbers of the segments, ascending. */
export async function listSegments(directory: string): Promise<number[]> {
  const found: number[] = [];
  for (const name of await readdir(directory)) {
    const match = SEGMENT.exec(name);
    if (match !== null) found.push(Number(match[1]));
  }
  return found.sort((a, b) => a - b);
}

/**
 * Removes what a crash or a checkpoint left behind: temporary files, older segments, other
 * snapshots.
 */
export async function removeStale(
  directory: string,
  keep: {
    readonly sequence: number;
    readonly snapshot: SnapshotReference | null;
    /** Keeps the spare file. One left by an earlier process is deleted, since it may be damaged. */
    readonly spare?: boolean;
  },
): Promise<void> {
  const keptSnapshot = keep.snapshot === null ? null : snapshotName(keep.snapshot);
  for (const name of await readdir(directory)) {
    const segment = SEGMENT.exec(name);
    const stale =
      (name.endsWith('.tmp') && !(keep.spare === true && name === SPARE_NAME)) ||
      (segment !== null && Number(segment[1]) < keep.sequence) ||
      (SNAPSHOT.test(name) && name !== keptSnapshot);
    if (stale) await rm(path.join(directory, name), { force: true });
  }
}

export async function saveSnapshot(directory: string, snapshot: Snapshot): Promise<void> {
  const content = encodeSnapshot(snapshot);
  const checksum = Buffer.alloc(4);
  checksum.writeUInt32BE(crc32c(content));
  await writeFileAtomically(
    path.join(directory, snapshotName(snapshot)),
    Buffer.concat([checksum, content]),
  );
}

/** Throws FileLogError if the file is missing or corrupt, and rethrows other system errors. */
export async function loadSnapshot(directory: string, at: SnapshotReference): Promise<Snapshot> {
  const file = path.join(directory, snapshotName(at));
  try {
    const bytes = await readFile(file).catch((error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOENT') throw new CodecError('it is missing');
      throw error;
    });
    const content = bytes.subarray(4);
    if (bytes.length < 4 || crc32c(content) !== bytes.readUInt32BE(0)) {
      throw new CodecError('the checksum differs');
    }
    return readSnapshot(new Reader(content));
  } catch (cause) {
    if (isSystemError(cause)) throw cause;
    throw new FileLogError('RAFT_LOG_CORRUPT', `the snapshot ${file} cannot be used`, {
      file,
      offset: 0,
      cause,
    });
  }
}

/** System errors, such as running out of file descriptors, do not indicate corruption. */
function isSystemError(error: unknown): boolean {
  return error instanceof Error && 'syscall' in error;
}
