/** Stores a cut of a local binlog file as a segment. */
import { randomUUID } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { binlogHead } from '@radondb/mysql/binlog';
import { encodeObject, measure } from '../backups/codec.ts';
import type { Chunks, Store } from '../store/store.ts';
import type { Cut } from './cursor.ts';
import {
  type ArchiveWriter,
  DIGESTED_BYTES,
  digestKey,
  encodeSegmentHeader,
  type SegmentHeader,
} from './format.ts';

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
  const encoded = encodeObject(binlogOf(head, cut), { recipients });
  const sealed = recipients.length > 0 ? await digested(encoded) : undefined;
  const header = { writer, source, before, gtids, lastCommitMs, bytes, ...sealed?.fields };
  const { key, line } = encodeSegmentHeader(timeline, header);
  let storedBytes = line.length;
  async function* body(): Chunks {
    yield line;
    for await (const chunk of sealed?.chunks ?? encoded) {
      storedBytes += chunk.length;
      yield chunk;
    }
    if (sealed?.fields.uploadId !== undefined)
      await store.put(digestKey(key), Buffer.from(JSON.stringify(sealed.digest())), { signal });
  }
  // What has been read ahead takes the memory of two buffers.
  const memory = recipients.length > 0 && { buffers: 1 };
  try {
    await store.put(key, body(), { signal, maxBytes: line.length + bytes * 1.01, ...memory });
  } finally {
    await encoded[Symbol.asyncIterator]().return?.();
  }
  return { key, header, storedBytes };
}

interface Digested extends ReturnType<typeof measure> {
  readonly fields: Pick<SegmentHeader, 'stored' | 'uploadId'>;
}

/** The header precedes the body, so it has the digest only of a body that fits in memory. */
async function digested(encoded: Chunks): Promise<Digested> {
  const measured = measure(encoded);
  const rest = measured.chunks[Symbol.asyncIterator]();
  const ahead: Uint8Array[] = [];
  async function* chunks(): Chunks {
    for (let chunk = ahead.shift(); chunk !== undefined; chunk = ahead.shift()) yield chunk;
    yield* measured.chunks;
  }
  for (let bytes = 0; bytes <= DIGESTED_BYTES * 1.05;) {
    const next = await rest.next();
    if (next.done === true)
      return { ...measured, chunks: chunks(), fields: { stored: measured.digest() } };
    ahead.push(next.value);
    bytes += next.value.length;
  }
  return { ...measured, chunks: chunks(), fields: { uploadId: randomUUID() } };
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
