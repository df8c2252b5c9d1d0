/** How each column type is read and written so that it loads again exactly. Pure; byte strings. */
import { addJson, type Spill } from './json-literal.ts';
import { jsonTypes } from './json-types.ts';
import { quoteName } from './names.ts';
import { type ByteRange, rangeOf, TupleBuffer } from './tuple-buffer.ts';

export interface ColumnType {
  readonly name: string;
  /** DATA_TYPE and CHARACTER_SET_NAME of information_schema.COLUMNS; the latter may be empty. */
  readonly type: string;
  readonly charset: string;
  /** COLUMN_TYPE, which lists the members of an ENUM or SET. */
  readonly fullType?: string;
}

type Row = readonly (Buffer | null)[];
type Ranges = readonly (ByteRange | null)[];

interface ColumnCodec {
  /** The expression to select, with `character_set_results = binary`. */
  readonly select: string;
  /** Adds the literal of a value. For JSON, it returns how many JSON_TABLEs that has. */
  add(to: TupleBuffer, value: ByteRange, spill?: Spill, types?: ByteRange | null): unknown;
}

export interface CodecOptions {
  /** Keeps the types inside JSON documents. MySQL 5.7 cannot list them. */
  readonly hasJsonTypes?: boolean;
  /** A TIMESTAMP that was read in UTC loads in any time zone. */
  readonly hasOffsets?: boolean;
}

/** Above this size, hexadecimal would bring a statement too close to max_allowed_packet. */
const MAX_HEX_BYTES = 1024 * 1024;
/** The server reserves 2 MiB for each JSON_TABLE, so a statement may have only a few dozen. */
const JSON_TABLE_WEIGHT = 16 * 1024;

/** How the rows of a table are selected, and written as the values of an INSERT. */
export function rowCodec(columns: readonly ColumnType[], options: CodecOptions = {}) {
  const codecs = columns.map((it) => codecFor(it, options));
  const selected = codecs.map(({ select }) => select);
  const typesAt = columns.map(({ name, type }) =>
    type === 'json' && options.hasJsonTypes ? selected.push(jsonTypes(quoteName(name))) - 1 : 0,
  );
  const addColumn = (row: Ranges, at: number, to: TupleBuffer, spill?: Spill): number => {
    const [value, types] = [row[at], typesAt[at] ? row[typesAt[at]] : null];
    const tables = value ? codecs[at]?.add(to, value, spill, types) : to.addText('NULL');
    return typeof tables === 'number' ? tables * JSON_TABLE_WEIGHT : 0;
  };
  /** Adds the row's values in parentheses, after the separator. Returns the weight of both. */
  const addRanges = (row: Ranges, to: TupleBuffer, separator: string): number => {
    let weight = -to.length;
    to.addText(separator);
    to.addText('(');
    for (let at = 0; at < codecs.length; at += 1) {
      if (at > 0) to.addText(',');
      weight += addColumn(row, at, to);
    }
    to.addText(')');
    return weight + to.length;
  };
  return {
    names: columns.map(({ name }) => quoteName(name)).join(', '),
    select: selected.join(', ') || '1',
    /** InnoDB rejects an FTS_DOC_ID that is lower than an earlier one. */
    order: columns.some(({ name }) => name === 'FTS_DOC_ID') ? ' ORDER BY FTS_DOC_ID' : '',
    literals: (row: Row, spill?: Spill): string[] => {
      const ranges = rangesOf(row);
      return codecs.map((_, at) => textOf((to) => addColumn(ranges, at, to, spill)));
    },
    tuple: (row: Row): string => textOf((to) => addRanges(rangesOf(row), to, '')),
    addTuple: (row: Row, to: TupleBuffer): number =>
      addRanges(rangesOf(row), to, to.length > 0 ? ',' : ''),
    addRanges,
  };
}

const rangesOf = (row: Row): Ranges => row.map((it) => it && rangeOf(it));
const decode = ({ bytes, start, length }: ByteRange, as: BufferEncoding = 'latin1'): string =>
  bytes.toString(as, start, start + length);
const bufferOf = ({ bytes, start, length }: ByteRange): Buffer =>
  bytes.subarray(start, start + length);

function textOf(write: (to: TupleBuffer) => void): string {
  const text = new TupleBuffer();
  write(text);
  return text.take();
}

const addBare: ColumnCodec['add'] = (to, value) => to.addValue(value, false);
const addQuoted: ColumnCodec['add'] = (to, value) => to.addValue(value, true);

/** With an exponent the server reads a DOUBLE, which also keeps the sign of zero. */
function addDouble(to: TupleBuffer, value: ByteRange): void {
  to.addValue(value, false);
  const { bytes, start, length } = value;
  for (let at = start; at < start + length; at += 1) if (bytes[at] === 0x65) return;
  to.addText('e0');
}

/** The zero value takes no offset. */
function addUtc(to: TupleBuffer, value: ByteRange): void {
  to.addText(`'${decode(value).replace(/^[^0].*/, '$&+00:00')}'`);
}

/** How much a value or a tuple counts toward the size of a statement. */
export function weightOf(sql: string): number {
  const tables = sql.includes('JSON_TABLE(') ? sql.split('JSON_TABLE(').length - 1 : 0;
  return sql.length + tables * JSON_TABLE_WEIGHT;
}

function codecFor(column: ColumnType, { hasOffsets }: CodecOptions): ColumnCodec {
  const { name, type, charset } = column;
  const select = quoteName(name);
  if (hasAmbiguousMembers(column)) return { select: `CAST(${select} AS UNSIGNED)`, add: addBare };
  if (/^(\w*int|decimal|year)$/.test(type) && !type.endsWith('point'))
    return { select, add: addBare };
  // The server prints a FLOAT with only 6 digits. Every FLOAT is exactly some DOUBLE, and
  // MySQL 5.7 cannot CAST to one.
  if (type === 'float' || type === 'double') return { select: `${select} * 1e0`, add: addDouble };
  if (type === 'timestamp' && hasOffsets) return { select, add: addUtc };
  if (/^(date|time)/.test(type)) return { select, add: addQuoted };
  if (type === 'json')
    return {
      select,
      add: (to, value, spill, types) =>
        addJson(to, bufferOf(value), types ? JSON.parse(decode(types)) : null, spill),
    };
  const addString = charset.startsWith('utf8') ? addQuoted : bytesIn(charset || 'binary');
  const add: ColumnCodec['add'] = (to, value, spill) => {
    const spilled = spill?.(bufferOf(value));
    return spilled === undefined ? addString(to, value) : to.addText(spilled);
  };
  if (type !== 'enum') return { select, add };
  // The error value, number 0, prints like a member that is the empty string.
  return {
    select: `CONCAT(${select} + 0 = 0, CAST(${select} AS BINARY))`,
    add: (to, { bytes, start, length }) =>
      bytes[start] === 0x31
        ? to.addText('0')
        : add(to, { bytes, start: start + 1, length: length - 1 }),
  };
}

/**
 * Whether only its number identifies a value. Outside strict mode, MySQL accepts members that are
 * equal in the column's collation. An empty member of a SET prints like none.
 */
function hasAmbiguousMembers({ type, fullType = '' }: ColumnType): boolean {
  if (type !== 'enum' && type !== 'set') return false;
  const { compare } = new Intl.Collator('en', { sensitivity: 'base' });
  const members = [...(fullType.match(/'(?:[^']|'')*'/g) ?? []), ...(type === 'set' ? ["''"] : [])];
  return members.sort(compare).some((it, at) => at > 0 && compare(it, members[at - 1] ?? '') === 0);
}

/** Conversion to Unicode and back is not exact in every character set, so the bytes are kept. */
function bytesIn(charset: string): ColumnCodec['add'] {
  const hasAscii = !/^(binary|ucs2|utf16|utf32|swe7)/.test(charset);
  return (to, value) => {
    const isLong = value.length > MAX_HEX_BYTES;
    const isPlain = !isLong && hasAscii && /^[ -[\]-}]*$/.test(decode(value));
    if (isLong || !(isPlain || charset === 'binary')) to.addText(`_${charset} `);
    if (isLong || isPlain) to.addValue(value, true);
    else to.addText(`X'${decode(value, 'hex')}'`);
  };
}

/** `innodb_trx.trx_started` is in the time zone of the operating system, not of the session. */
export const INNODB_NOW = "CONVERT_TZ(UTC_TIMESTAMP(6), '+00:00', 'SYSTEM')";
