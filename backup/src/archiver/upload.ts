/** Stores a cut of a local binlog file as a segment. */
import { createReadStream } from 'node:fs';
import { binlogHead } from '@radondb/mysql/binlog';
import { encodeObject } from '../backups/codec.ts';
import type { Chunks, Store } from '../store/store.ts';
import type { Cut } from './cursor.ts';
import { type ArchiveWriter, encodeSegmentHeader, type SegmentHeader } from './format.ts';

const CHUNK_BYTES = 256 * 1024;

/** Where a member archives to, and what it reads. */
export interface ArchiveTarget {
  readonly store: Store;
  /** From `timelineFolder`. */
  readonly timeline: string;
  /** age public keys; empty for no encryption. */
  readonly recipients: readonly string[];
  readonly writer: ArchiveWriter;
  /** The name and the data folder of the member whose binlog is read. */
  readonly member: string;
  readonly dataFolder: string;
  readonly signal: AbortSignal;
}

export interface Uploaded {
  readonly key: string;
  readonly header: SegmentHeader;
  readonly storedBytes: number;
}

/** Names the member's files in this epoch; see `CursorOptions.reader`. */
export function readerOf({ member, writer }: ArchiveTarget): string {
  return [member, writer.term, writer.epoch, writer.uuid].join(' ');
}

/**
 * Streams the cut, so a transaction of any size needs little memory.
 * @throws StoreError, or ENOENT when the file has been purged
 */
export async function uploadSegment(target: ArchiveTarget, cut: Cut): Promise<Uploaded> {
  const { store, timeline, recipients, writer, signal } = target;
  const { source, before, gtids, lastCommitMs } = cut;
  const head = binlogHead(cut.format, before);
  const bytes = head.length + cut.end - cut.offset;
  const header = { writer, source, before, gtids, lastCommitMs, bytes };
  const { key, line } = encodeSegmentHeader(timeline, header);
  let storedBytes = line.length;
  async function* body(): Chunks {
    yield line;
    for await (const chunk of encodeObject(binlogOf(head, cut), { recipients })) {
      storedBytes += chunk.length;
      yield chunk;
    }
  }
  await store.put(key, body(), { signal, maxBytes: line.length + bytes * 1.01 });
  return { key, header, storedBytes };
}

async function* binlogOf(head: Buffer, { file, offset, end }: Cut): Chunks {
  yield head;
  const events = createReadStream(file, {
    start: offset,
    end: end - 1,
    highWaterMark: CHUNK_BYTES,
  });
  yield* events;
  if (events.bytesRead !== end - offset) throw new Error(`${file} was truncated during its upload`);
}
