import type { FileHandle } from 'node:fs/promises';
import { pipeline } from 'node:stream/promises';
import { createZstdDecompress, zstdDecompressSync } from 'node:zlib';
import { codeOf } from '@radondb/runtime';
import type { ByteInput } from './byte-input.ts';
import { CHECKSUM_BYTES, EVENT_TYPE, HEADER_BYTES, readHeader } from './event-types.ts';
import type { BinlogTransaction } from './transactions.ts';
import { decodeXaPrepare, type XaChange } from './xa.ts';

/** Fields before the compressed events, each a type, a length and a value. */
const FIELD = { END: 0, COMPRESSION: 2, UNPACKED_SIZE: 3 } as const;
const ZSTD = 0;
/** The size of an XA_prepare event with the longest possible XID. */
const XA_PREPARE_BYTES = HEADER_BYTES + 13 + 128;
/** Enough for the events before the payload, and for the payload's header fields. */
const BEFORE_BYTES = 4_096;
const READ_BYTES = 64 * 1024;
/** Each output chunk costs a round trip to the thread pool, so the default of 16 KiB is slow. */
const UNPACK_BYTES = 256 * 1024;
const MAX_FIELDS_BYTES = 64;
/** A stream costs more than unpacking a transaction of this size at once. */
const SMALL_PAYLOAD_BYTES = 1024 ** 2;

/**
 * Yields the bytes of the events inside a compressed transaction, which have no checksums.
 * @param input is at the body of the payload event, which ends at the position `end`
 * @throws RangeError if the payload is malformed
 */
export async function* unpackPayload(input: ByteInput, end: number): AsyncGenerator<Buffer> {
  const fieldsBytes = Math.min(end - input.position, MAX_FIELDS_BYTES);
  await input.need(fieldsBytes);
  const { isZstd, begin, unpackedBytes } = compressedPart(input.peek(fieldsBytes), 0);
  input.at += begin;
  if (!isZstd) return yield* input.until(end);
  const packedBytes = end - input.position;
  try {
    if (unpackedBytes <= SMALL_PAYLOAD_BYTES && input.has(packedBytes)) {
      yield zstdDecompressSync(input.peek(packedBytes));
      input.position = end;
    } else {
      const events = createZstdDecompress({ chunkSize: UNPACK_BYTES });
      const feeding = pipeline(input.until(end), events);
      // A failure also ends `events`, whose reader reports it.
      feeding.catch(() => {});
      yield* events;
      await feeding;
    }
  } catch (cause) {
    if (!/^(ZSTD|Z)_/.test(codeOf(cause))) throw cause;
    throw new RangeError('a compressed transaction cannot be unpacked', { cause });
  }
}

/**
 * Returns the XA state change of a compressed transaction, or null if it has none.
 * @throws RangeError or a zlib error if the payload is malformed
 */
export async function xaInPayload(
  handle: FileHandle,
  { offset }: Pick<BinlogTransaction, 'offset'>,
): Promise<XaChange | null> {
  const { buffer, bytesRead } = await handle.read(Buffer.alloc(BEFORE_BYTES), { position: offset });
  const bytes = buffer.subarray(0, bytesRead);
  const at = payloadOffset(bytes);
  const { isZstd, begin } = compressedPart(bytes, at + HEADER_BYTES);
  const end = offset + at + readHeader(bytes, at).size - CHECKSUM_BYTES;
  const events = readRange(handle, offset + begin, end);
  // The decompressed payload may not fit in memory, and only its last event is needed.
  let last: Buffer = Buffer.alloc(0);
  const keepLast = async (chunks: AsyncIterable<Buffer>): Promise<void> => {
    for await (const chunk of chunks)
      last = Buffer.concat([last, chunk]).subarray(-XA_PREPARE_BYTES);
  };
  if (isZstd) await pipeline(events, createZstdDecompress(), keepLast);
  else await pipeline(events, keepLast);
  return lastXaPrepare(last);
}

/** Returns the events inside a compressed transaction, or null if they exceed `maxBytes`. */
export function unpackTransaction(bytes: Buffer, maxBytes: number): Buffer | null {
  const payload = compressedPart(bytes, payloadOffset(bytes) + HEADER_BYTES);
  const packed = bytes.subarray(payload.begin, -CHECKSUM_BYTES);
  if (!payload.isZstd) return packed.length > maxBytes ? null : packed;
  return payload.unpackedBytes > maxBytes ? null : zstdDecompressSync(packed);
}

function payloadOffset(transaction: Buffer): number {
  let at = 0;
  while (readHeader(transaction, at).type !== EVENT_TYPE.TRANSACTION_PAYLOAD)
    at += readHeader(transaction, at).size;
  return at;
}

/** A read stream would stay attached to the handle, one for each transaction of the file. */
export async function* readRange(
  handle: FileHandle,
  start: number,
  end: number,
): AsyncGenerator<Buffer> {
  for (let position = start; position < end;) {
    const buffer = Buffer.alloc(Math.min(READ_BYTES, end - position));
    const { bytesRead } = await handle.read(buffer, { position });
    if (bytesRead === 0) return;
    position += bytesRead;
    yield buffer.subarray(0, bytesRead);
  }
}

function compressedPart(
  bytes: Buffer,
  fields: number,
): { readonly isZstd: boolean; readonly begin: number; readonly unpackedBytes: number } {
  let at = fields;
  let compression = ZSTD;
  let unpackedBytes = Number.POSITIVE_INFINITY;
  for (;;) {
    const type = lengthEncoded(bytes, at);
    at = type.end;
    if (type.value === FIELD.END) return { isZstd: compression === ZSTD, begin: at, unpackedBytes };
    const length = lengthEncoded(bytes, at);
    if (type.value === FIELD.COMPRESSION) compression = lengthEncoded(bytes, length.end).value;
    if (type.value === FIELD.UNPACKED_SIZE) unpackedBytes = lengthEncoded(bytes, length.end).value;
    at = length.end + length.value;
  }
}

/**
 * Finds a final XA_prepare event by trying each possible size until a header matches. Events in a
 * payload have no checksums.
 */
function lastXaPrepare(events: Buffer): XaChange | null {
  for (let size = HEADER_BYTES + 13; size <= Math.min(XA_PREPARE_BYTES, events.length); size += 1) {
    const header = readHeader(events, events.length - size);
    if (header.type === EVENT_TYPE.XA_PREPARE && header.size === size)
      return decodeXaPrepare(events.subarray(events.length - size + HEADER_BYTES));
  }
  return null;
}

/** Reads a length-encoded integer: one byte, or a prefix followed by two, three or eight bytes. */
export function lengthEncoded(
  bytes: Buffer,
  at: number,
): { readonly value: number; readonly end: number } {
  const first = bytes.readUInt8(at);
  if (first === 0xfc) return { value: bytes.readUInt16LE(at + 1), end: at + 3 };
  if (first === 0xfd) return { value: bytes.readUIntLE(at + 1, 3), end: at + 4 };
  if (first === 0xfe) return { value: Number(bytes.readBigUInt64LE(at + 1)), end: at + 9 };
  return { value: first, end: at + 1 };
}
