/** Reads Table_map events, which say how long the values in the rows of a table are. Pure. */
import { lengthEncoded } from './payload.ts';

/** A value has `bytes` bytes, or begins with its length in `lengthBytes` bytes. */
export interface ColumnSize {
  readonly bytes: number;
  readonly lengthBytes: number;
  readonly isJson: boolean;
}

export interface TableMap {
  readonly schema: string;
  readonly table: string;
  /** Null if a column has an unknown type. */
  columns(): readonly ColumnSize[] | null;
}

/** The numbers of `enum_field_types`. */
const TYPE = Object.freeze({
  TINY: 1,
  SHORT: 2,
  LONG: 3,
  FLOAT: 4,
  DOUBLE: 5,
  LONGLONG: 8,
  INT24: 9,
  DATE: 10,
  YEAR: 13,
  VARCHAR: 15,
  BIT: 16,
  TIMESTAMP2: 17,
  DATETIME2: 18,
  TIME2: 19,
  VECTOR: 242,
  JSON: 245,
  NEWDECIMAL: 246,
  ENUM: 247,
  SET: 248,
  BLOB: 252,
  STRING: 254,
  GEOMETRY: 255,
});

/** How many bytes of metadata a type has, and the size of a value given the first two of them. */
type Layout = readonly [number, (first: number, second: number) => ColumnSize];

const fixed = (bytes: number): ColumnSize => ({ bytes, lengthBytes: 0, isJson: false });
const prefixed = (lengthBytes: number): ColumnSize => ({ bytes: 0, lengthBytes, isJson: false });
const plain = (bytes: number): Layout => [0, () => fixed(bytes)];
const temporal = (bytes: number): Layout => [1, (digits) => fixed(bytes + Math.ceil(digits / 2))];
const decimalBytes = (digits: number): number =>
  Math.floor(digits / 9) * 4 + Math.ceil((digits % 9) / 2);

const LAYOUTS: Readonly<Record<number, Layout>> = {
  [TYPE.TINY]: plain(1),
  [TYPE.SHORT]: plain(2),
  [TYPE.INT24]: plain(3),
  [TYPE.LONG]: plain(4),
  [TYPE.LONGLONG]: plain(8),
  [TYPE.YEAR]: plain(1),
  [TYPE.DATE]: plain(3),
  [TYPE.FLOAT]: [1, fixed],
  [TYPE.DOUBLE]: [1, fixed],
  [TYPE.TIME2]: temporal(3),
  [TYPE.TIMESTAMP2]: temporal(4),
  [TYPE.DATETIME2]: temporal(5),
  [TYPE.NEWDECIMAL]: [2, (all, scale) => fixed(decimalBytes(all - scale) + decimalBytes(scale))],
  [TYPE.BIT]: [2, (bits, bytes) => fixed(bytes + Math.ceil(bits / 8))],
  [TYPE.VARCHAR]: [2, (_low, high) => prefixed(high === 0 ? 1 : 2)],
  [TYPE.STRING]: [2, stringSize],
  [TYPE.BLOB]: [1, prefixed],
  [TYPE.GEOMETRY]: [1, prefixed],
  [TYPE.VECTOR]: [1, prefixed],
  [TYPE.JSON]: [1, (lengthBytes) => ({ ...prefixed(lengthBytes), isJson: true })],
};

/** A CHAR of more than 255 bytes keeps the high bits of its length in those of the type. */
function stringSize(realType: number, length: number): ColumnSize {
  if (realType === TYPE.ENUM || realType === TYPE.SET) return fixed(length);
  return prefixed(realType === TYPE.STRING ? 1 : 2);
}

/** @throws RangeError if the event is shorter than it says */
export function decodeTableMap(body: Buffer): TableMap {
  const schemaEnd = 9 + body.readUInt8(8);
  const tableEnd = schemaEnd + 2 + body.readUInt8(schemaEnd + 1);
  return {
    schema: body.toString('utf8', 9, schemaEnd),
    table: body.toString('utf8', schemaEnd + 2, tableEnd),
    columns: () => columnsAt(body, tableEnd + 1),
  };
}

function columnsAt(body: Buffer, start: number): readonly ColumnSize[] | null {
  const { value: count, end: types } = lengthEncoded(body, start);
  let at = lengthEncoded(body, types + count).end;
  const columns: ColumnSize[] = [];
  for (const type of body.subarray(types, types + count)) {
    const layout = LAYOUTS[type];
    if (layout === undefined) return null;
    const [metadataBytes, sizeOf] = layout;
    columns.push(sizeOf(body[at] ?? 0, body[at + 1] ?? 0));
    at += metadataBytes;
  }
  return columns;
}
