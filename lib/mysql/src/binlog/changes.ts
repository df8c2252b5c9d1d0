/**
 * Reads the statements of a binlog, and counts the row changes of chosen tables. Its memory depends
 * on neither the size of a transaction nor that of a row. It does not verify checksums.
 */
import { ByteInput } from './byte-input.ts';
import {
  CHECKSUM_BYTES,
  EVENT_TYPE,
  HEADER_BYTES,
  isGtidEvent,
  MAGIC_BYTES,
} from './event-types.ts';
import { isSet } from './packed-rows.ts';
import { lengthEncoded, unpackPayload } from './payload.ts';
import { type ColumnSize, decodeTableMap, type TableMap } from './table-map.ts';

export interface RowChange {
  readonly schema: string;
  readonly table: string;
  readonly kind: 'INSERT' | 'UPDATE' | 'DELETE';
  /** Null if the table has a column of an unknown type. */
  readonly rows: number | null;
}

/** `offset` is where the event's transaction begins in the file. */
export interface ChangeListener {
  /** The body of a Query event, cut if it is long. */
  onQuery(body: Buffer, offset: number): void;
  /** Without it, compressed transactions are not unpacked. They contain no DDL. */
  readonly rows?: {
    isWanted(schema: string, table: string): boolean;
    /** Called for each event. A statement can have many. */
    onChange(change: RowChange, offset: number): void;
  };
}

/** The events of a file, or those inside a compressed transaction. */
interface EventStream {
  readonly input: ByteInput;
  readonly listener: ChangeListener;
  /** The wanted tables by their IDs. */
  readonly tables: Map<number, TableMap>;
  readonly offset: number;
  /** 0 inside a compressed transaction, which has no format description. */
  checksumBytes: number;
}

/** The input is at the start of the event's body, of which `head` is the beginning. */
interface OpenEvent {
  readonly type: number;
  readonly head: Buffer;
  /** The position after the body. */
  readonly end: number;
}

const KINDS: Readonly<Record<number, RowChange['kind']>> = {
  [EVENT_TYPE.WRITE_ROWS]: 'INSERT',
  [EVENT_TYPE.UPDATE_ROWS]: 'UPDATE',
  [EVENT_TYPE.PARTIAL_UPDATE_ROWS]: 'UPDATE',
  [EVENT_TYPE.DELETE_ROWS]: 'DELETE',
};
/** Enough for everything in an event that comes before its rows, or for a statement's beginning. */
const HEAD_BYTES = 0x1_04_00;

/** Reads to the end of `binlog`. @throws RangeError if an event is malformed */
export async function readChanges(
  binlog: AsyncIterable<Buffer>,
  listener: ChangeListener,
): Promise<void> {
  const input = new ByteInput(binlog);
  input.at = MAGIC_BYTES;
  await readEvents(input, listener);
}

async function readEvents(input: ByteInput, listener: ChangeListener, first = 0): Promise<void> {
  const stream = { input, listener, tables: new Map(), offset: first, checksumBytes: 0 };
  while (input.has(HEADER_BYTES) || (await input.fill(HEADER_BYTES))) {
    const { type, size } = input.header(stream.checksumBytes);
    if (isGtidEvent(type)) stream.offset = input.position;
    const next = input.position + size;
    const end = next - stream.checksumBytes;
    input.at += HEADER_BYTES;
    const headBytes = Math.min(end - input.position, HEAD_BYTES);
    if (!input.has(headBytes)) await input.need(headBytes);
    const reading = readEvent(stream, { type, head: input.peek(headBytes), end });
    if (reading !== null) await reading;
    input.position = next;
  }
  if (input.at !== input.bytes.length) throw new RangeError('an event is incomplete');
}

/** Returns null if the event was handled synchronously from its head, as most are. */
function readEvent(stream: EventStream, event: OpenEvent): Promise<void> | null {
  const { input, listener, tables, offset } = stream;
  const { type, head } = event;
  const { rows } = listener;
  if (type === EVENT_TYPE.QUERY) listener.onQuery(head, offset);
  if (type === EVENT_TYPE.FORMAT_DESCRIPTION) {
    const algorithm = head.at(stream.checksumBytes - CHECKSUM_BYTES - 1);
    stream.checksumBytes = algorithm === 0 ? 0 : CHECKSUM_BYTES;
  }
  if (rows === undefined) return null;
  if (type === EVENT_TYPE.TRANSACTION_PAYLOAD)
    return readEvents(new ByteInput(unpackPayload(input, event.end)), listener, offset);
  if (type === EVENT_TYPE.TABLE_MAP) {
    const map = decodeTableMap(head);
    if (rows.isWanted(map.schema, map.table)) tables.set(tableIdOf(head), map);
    else tables.delete(tableIdOf(head));
  }
  const kind = KINDS[type];
  const map = kind && tables.get(tableIdOf(head));
  if (kind === undefined || map === undefined) return null;
  return countRows(input, event, map.columns()).then((count) =>
    rows.onChange({ schema: map.schema, table: map.table, kind, rows: count }, offset),
  );
}

function tableIdOf(body: Buffer): number {
  return body.readUIntLE(0, 6);
}

/** An event does not say how many rows it has, so this steps over every value. */
async function countRows(
  input: ByteInput,
  { type, head, end }: OpenEvent,
  columns: readonly ColumnSize[] | null,
): Promise<number | null> {
  if (columns === null) return null;
  const { value: width, end: bitmaps } = lengthEncoded(head, 8 + head.readUInt16LE(8));
  const bitmapBytes = Math.ceil(width / 8);
  const partialBytes = Math.ceil(columns.filter(({ isJson }) => isJson).length / 8);
  // An update has the row before and after. With binlog_row_image, each can lack columns.
  const images = (KINDS[type] === 'UPDATE' ? [0, 1] : [0]).map((image) => ({
    present: columns.filter((_, index) => isSet(head, bitmaps + image * bitmapBytes, index)),
    isPartial: image === 1 && type === EVENT_TYPE.PARTIAL_UPDATE_ROWS,
  }));
  if (images.every(({ present }) => present.length === 0)) return null;
  input.at += bitmaps + images.length * bitmapBytes;
  let rows = 0;
  for (; input.position < end; rows += 1)
    for (const { present, isPartial } of images) {
      if (isPartial) await skipPartialBitmap(input, partialBytes);
      const nullBytes = Math.ceil(present.length / 8);
      if (!input.has(nullBytes)) await input.need(nullBytes);
      const image = { present, nulls: input.bytes, nullsAt: input.at, next: 0 };
      input.at += nullBytes;
      for (let bytes = skipValues(input, image); bytes > 0; bytes = skipValues(input, image))
        await input.need(bytes);
    }
  if (input.position !== end) throw new RangeError('the rows of an event do not fit its table');
  return rows;
}

async function skipPartialBitmap(input: ByteInput, bytes: number): Promise<void> {
  await input.need(1);
  input.at += isSet(input.bytes, input.at, 0) ? 1 + bytes : 1;
}

/** Continues at the column `next`. @returns the bytes that it needs first, or 0 after the last column */
function skipValues(
  input: ByteInput,
  image: { present: readonly ColumnSize[]; nulls: Buffer; nullsAt: number; next: number },
): number {
  for (; image.next < image.present.length; image.next += 1) {
    if (isSet(image.nulls, image.nullsAt, image.next)) continue;
    const { bytes, lengthBytes } = image.present[image.next] as ColumnSize;
    if (lengthBytes === 0) input.at += bytes;
    else if (!input.has(lengthBytes)) return lengthBytes;
    else input.at += lengthBytes + input.bytes.readUIntLE(input.at, lengthBytes);
  }
  return 0;
}
