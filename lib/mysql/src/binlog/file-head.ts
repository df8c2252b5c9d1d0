/** Writes the events that a binlog or relay log begins with. */
import { crc32 } from 'node:zlib';
import type { GtidSet } from '@radondb/api/gtid';
import {
  type BinlogEvent,
  CHECKSUM_BYTES,
  EVENT_TYPE,
  type EventHeader,
  HEADER_BYTES,
  IN_USE_FLAG,
  readHeader,
} from './event-types.ts';
import { encodeGtidSet } from './gtid-events.ts';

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
