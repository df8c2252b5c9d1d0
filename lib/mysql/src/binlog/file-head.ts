/** Writes the events that a binlog or relay log begins with. */
import { crc32 } from 'node:zlib';
import { formatGtidSet, type GtidSet } from '@radondb/api/gtid';
import {
  type BinlogEvent,
  CHECKSUM_BYTES,
  EVENT_TYPE,
  type EventHeader,
  HEADER_BYTES,
  IN_USE_FLAG,
  readHeader,
} from './event-types.ts';

const MAGIC = Buffer.from([0xfe, 0x62, 0x69, 0x6e]);
/** mysqld sets this flag on Previous_gtids events. */
const IGNORABLE_FLAG = 0x80;

/** The magic number, the format description event `format`, and a Previous_gtids event. */
export function binlogHead(format: Buffer, previous: GtidSet): Buffer {
  const body = encodeGtidSet(previous);
  const size = HEADER_BYTES + body.length + CHECKSUM_BYTES;
  const header = {
    ...readHeader(format),
    type: EVENT_TYPE.PREVIOUS_GTIDS,
    size,
    next: MAGIC.length + format.length + size,
    flags: IGNORABLE_FLAG,
  };
  return Buffer.concat([MAGIC, format, eventBytes(header, body)]);
}

/** A format description event as it stands in a file that mysqld has closed. */
export function formatEventBytes(event: BinlogEvent): Buffer {
  return eventBytes({ ...event, flags: event.flags & ~IN_USE_FLAG }, event.body);
}

export function eventBytes(header: EventHeader, body: Buffer): Buffer {
  const bytes = Buffer.alloc(header.size);
  bytes.writeUInt32LE(header.timestamp, 0);
  bytes.writeUInt8(header.type, 4);
  bytes.writeUInt32LE(header.serverId, 5);
  bytes.writeUInt32LE(header.size, 9);
  bytes.writeUInt32LE(header.next, 13);
  bytes.writeUInt16LE(header.flags, 17);
  body.copy(bytes, HEADER_BYTES);
  const end = header.size - CHECKSUM_BYTES;
  bytes.writeUInt32LE(crc32(bytes.subarray(0, end)), end);
  return bytes;
}

/** The inverse of `decodePreviousGtids`. */
function encodeGtidSet(set: GtidSet): Buffer {
  const sources = sourcesOf(set);
  const isTagged = sources.some(({ tag }) => tag !== '');
  const count = BigInt(sources.length);
  const parts = [uint64(isTagged ? (1n << 56n) | (count << 8n) | 1n : count)];
  for (const { uuid, tag, intervals } of sources) {
    parts.push(Buffer.from(uuid.replaceAll('-', ''), 'hex'));
    // A tag has at most 32 characters, so its variable-length size is one byte.
    if (isTagged) parts.push(Buffer.from([tag.length << 1]), Buffer.from(tag));
    parts.push(uint64(BigInt(intervals.length)));
    for (const interval of intervals) {
      const [start = '', end = start] = interval.split('-');
      parts.push(uint64(BigInt(start)), uint64(BigInt(end) + 1n));
    }
  }
  return Buffer.concat(parts);
}

function sourcesOf(set: GtidSet): { uuid: string; tag: string; intervals: string[] }[] {
  return formatGtidSet(set)
    .split(',')
    .flatMap((part) => {
      const [uuid = '', ...pieces] = part.split(':');
      const sources = [{ uuid, tag: '', intervals: [] as string[] }];
      for (const piece of pieces) {
        if (/^\d/.test(piece)) sources.at(-1)?.intervals.push(piece);
        else sources.push({ uuid, tag: piece, intervals: [] });
      }
      return sources.filter(({ intervals }) => intervals.length > 0);
    });
}

function uint64(value: bigint): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64LE(value);
  return bytes;
}
