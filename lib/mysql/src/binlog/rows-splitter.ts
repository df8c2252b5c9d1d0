/**
 * Divides large rows events into events of MySQL's default size. An event of 1 MiB can have half a
 * million rows, whose decoded form would not fit a worker's heap. Pure.
 */
import { EVENT_TYPE } from './event-types.ts';
import { imageEnd, isSet } from './packed-rows.ts';
import { lengthEncoded } from './payload.ts';
import { decodeTableMap } from './table-map.ts';

const PIECE_BYTES = 8192;
const { TABLE_MAP, XID, WRITE_ROWS, UPDATE_ROWS, DELETE_ROWS } = EVENT_TYPE;
const SPLIT_TYPES: readonly number[] = [WRITE_ROWS, UPDATE_ROWS, DELETE_ROWS];

export class RowsSplitter {
  readonly #maps = new Map<number, Buffer>();

  /**
   * Call it with every event of a transaction. Each piece has the event's flags and whole rows.
   * @throws RangeError if the event is malformed
   */
  *split(type: number, body: Buffer): Generator<Buffer> {
    if (type === XID) this.#maps.clear();
    if (type === TABLE_MAP) this.#maps.set(body.readUIntLE(0, 6), body);
    const isLarge = body.length > PIECE_BYTES && SPLIT_TYPES.includes(type);
    const map = isLarge && this.#maps.get(body.readUIntLE(0, 6));
    const columns = map && decodeTableMap(map).columns();
    if (!columns) return yield body;
    const { value: width, end: bitmaps } = lengthEncoded(body, 8 + body.readUInt16LE(8));
    const bitmapBytes = Math.ceil(width / 8);
    // An update has the row before and after. With binlog_row_image, each can lack columns.
    const images = (type === UPDATE_ROWS ? [bitmaps, bitmaps + bitmapBytes] : [bitmaps]).map((at) =>
      columns.filter((_, position) => isSet(body, at, position)),
    );
    if (images.every((present) => present.length === 0)) return yield body;
    const head = body.subarray(0, bitmaps + images.length * bitmapBytes);
    let start = head.length;
    for (let at = start, end = start; at < body.length; at = end) {
      for (const present of images) end = imageEnd(body, end, present);
      if (at === start || head.length + end - start <= PIECE_BYTES) continue;
      yield Buffer.concat([head, body.subarray(start, at)]);
      start = at;
    }
    yield start === head.length ? body : Buffer.concat([head, body.subarray(start)]);
  }
}
