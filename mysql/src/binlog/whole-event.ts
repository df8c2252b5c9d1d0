import { crc32 } from 'node:zlib';
import {
  type BinlogEvent,
  CHECKSUM_BYTES,
  EVENT_TYPE,
  HEADER_BYTES,
  readHeader,
} from './event-types.ts';

const NOTHING = Buffer.alloc(0);

/** Types whose content is looked at. Rows, which are nearly all bytes of a file, are checked only. */
const READ = new Set<number>([
  EVENT_TYPE.GTID,
  EVENT_TYPE.GTID_TAGGED,
  EVENT_TYPE.ANONYMOUS_GTID,
  EVENT_TYPE.PREVIOUS_GTIDS,
  EVENT_TYPE.XA_PREPARE,
  EVENT_TYPE.QUERY,
]);

/**
 * The event at `at` of `chunk` if it is all there and nothing about it is unusual; else null, and it is for the reader that takes bytes in
 * any portions. A file of 32 MiB has half a million events, and a member that comes back reads it several times: this way costs a
 * quarter. `body` is a view of `chunk`.
 */
export function readWholeEvent(chunk: Buffer, at: number, offset: number): BinlogEvent | null {
  if (at + HEADER_BYTES > chunk.length) return null;
  const header = readHeader(chunk, at);
  const end = at + header.size;
  const bodyEnd = end - CHECKSUM_BYTES;
  if (end > chunk.length || bodyEnd < at + HEADER_BYTES) return null;
  // Its checksum is made without a flag, and it says whether there are checksums.
  if (header.type === EVENT_TYPE.FORMAT_DESCRIPTION) return null;
  if (chunk.readUInt32LE(bodyEnd) !== checksum(chunk, at, bodyEnd)) return null;
  const body = READ.has(header.type) ? chunk.subarray(at + HEADER_BYTES, bodyEnd) : NOTHING;
  const { type, size, next, flags, timestamp, serverId } = header;
  return { type, size, next, flags, timestamp, serverId, offset, body };
}

/** A plain view is made in half the time of a Buffer's. */
function checksum(chunk: Buffer, from: number, to: number): number {
  return crc32(new Uint8Array(chunk.buffer, chunk.byteOffset + from, to - from));
}
