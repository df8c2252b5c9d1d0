import { crc32 } from 'node:zlib';
import {
  type BinlogEvent,
  CHECKSUM_BYTES,
  EVENT_TYPE,
  HEADER_BYTES,
  readHeader,
} from './event-types.ts';

const EMPTY_BODY = Buffer.alloc(0);

/** Types whose body is returned. Row events, the bulk of a file, are only verified. */
const PARSED_TYPES = new Set<number>([
  EVENT_TYPE.GTID,
  EVENT_TYPE.GTID_TAGGED,
  EVENT_TYPE.ANONYMOUS_GTID,
  EVENT_TYPE.PREVIOUS_GTIDS,
  EVENT_TYPE.XA_PREPARE,
  EVENT_TYPE.QUERY,
]);

/**
 * The fast path of BinlogEventReader, for a valid event that lies entirely within `chunk`. It
 * returns null for anything else. It is four times as fast, which matters because a restarting
 * member reads half a million events per 32 MiB several times. `body` is a view of `chunk`.
 */
export function readWholeEvent(chunk: Buffer, at: number, offset: number): BinlogEvent | null {
  if (at + HEADER_BYTES > chunk.length) return null;
  const header = readHeader(chunk, at);
  const end = at + header.size;
  const bodyEnd = end - CHECKSUM_BYTES;
  if (end > chunk.length || bodyEnd < at + HEADER_BYTES) return null;
  // This event sets the checksum algorithm, and its own checksum excludes the in-use flag.
  if (header.type === EVENT_TYPE.FORMAT_DESCRIPTION) return null;
  if (chunk.readUInt32LE(bodyEnd) !== checksum(chunk, at, bodyEnd)) return null;
  const body = PARSED_TYPES.has(header.type)
    ? chunk.subarray(at + HEADER_BYTES, bodyEnd)
    : EMPTY_BODY;
  const { type, size, next, flags, timestamp, serverId } = header;
  return { type, size, next, flags, timestamp, serverId, offset, body };
}

/** Creating a Uint8Array view takes half as long as Buffer.subarray. */
function checksum(chunk: Buffer, from: number, to: number): number {
  return crc32(new Uint8Array(chunk.buffer, chunk.byteOffset + from, to - from));
}
