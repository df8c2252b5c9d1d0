/** Divides a rows event into rows and their values, as they are stored. Pure. */
import { EVENT_TYPE } from './event-types.ts';
import { lengthEncoded } from './payload.ts';
import type { ColumnSize } from './table-map.ts';

/** By the column's position. A value is undefined if binlog_row_image has left it out. */
export type RowImage = readonly (Buffer | null | undefined)[];

/** An insert has no image before, and a delete has none after. */
export interface ChangedRow {
  readonly before: RowImage | null;
  readonly after: RowImage | null;
}

/** @throws RangeError if the rows do not fit the columns */
export function readChangedRows(
  { type, body }: { readonly type: number; readonly body: Buffer },
  columns: readonly ColumnSize[],
): ChangedRow[] {
  const { value: width, end: bitmaps } = lengthEncoded(body, 8 + body.readUInt16LE(8));
  const hasBefore = type !== EVENT_TYPE.WRITE_ROWS;
  const hasAfter = type !== EVENT_TYPE.DELETE_ROWS;
  const afterBitmap = bitmaps + (hasBefore && hasAfter ? Math.ceil(width / 8) : 0);
  const isSet = (start: number, bit: number): boolean =>
    (body.readUInt8(start + (bit >> 3)) & (1 << (bit & 7))) !== 0;
  const presentIn = (bitmap: number) =>
    [...columns.entries()].filter(([position]) => position < width && isSet(bitmap, position));
  const [inBefore, inAfter] = [presentIn(bitmaps), presentIn(afterBitmap)];
  const partialBytes = Math.ceil(columns.filter(({ isJson }) => isJson).length / 8);
  let at = afterBitmap + Math.ceil(width / 8);
  const readImage = (present: readonly (readonly [number, ColumnSize])[]): RowImage => {
    if (present.length === 0) throw new RangeError('a row has no columns');
    const nulls = at;
    const image: (Buffer | null)[] = [];
    at += Math.ceil(present.length / 8);
    for (const [index, [position, { bytes, lengthBytes }]] of present.entries()) {
      image[position] = null;
      if (isSet(nulls, index)) continue;
      const start = at + lengthBytes;
      at = start + (lengthBytes === 0 ? bytes : body.readUIntLE(at, lengthBytes));
      image[position] = body.subarray(start, at);
    }
    return image;
  };
  const rows: ChangedRow[] = [];
  do {
    const before = hasBefore ? readImage(inBefore) : null;
    if (type === EVENT_TYPE.PARTIAL_UPDATE_ROWS) at += isSet(at, 0) ? 1 + partialBytes : 1;
    rows.push({ before, after: hasAfter ? readImage(inAfter) : null });
  } while (at < body.length);
  if (at !== body.length) throw new RangeError('the rows of an event do not fit its table');
  return rows;
}
