/** How each column type is read and written so that it loads again exactly. Pure; byte strings. */
import { jsonLiteral } from './json-literal.ts';
import { jsonTypes } from './json-types.ts';
import { quoteName } from './names.ts';
import { double, quote, type Spill } from './scalar-literals.ts';
import type { TupleBuffer } from './tuple-buffer.ts';

export interface ColumnType {
  readonly name: string;
  /** DATA_TYPE and CHARACTER_SET_NAME of information_schema.COLUMNS; the latter may be empty. */
  readonly type: string;
  readonly charset: string;
  /** COLUMN_TYPE, which lists the members of an ENUM or SET. */
  readonly fullType?: string;
}

type Row = readonly (Buffer | null)[];

interface ColumnCodec {
  /** The expression to select, with `character_set_results = binary`. */
  readonly select: string;
  /** Set if the literal is just the value, with or without quotes. */
  readonly verbatim?: 'bare' | 'quoted';
  literal(value: Buffer, spill?: Spill, types?: Buffer | null): string;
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
  const typesOf = (row: Row, at: number) => (typesAt[at] ? row[typesAt[at]] : null);
  const literals = (row: Row, spill?: Spill): string[] =>
    codecs.map((codec, at) => (row[at] ? codec.literal(row[at], spill, typesOf(row, at)) : 'NULL'));
  return {
    names: columns.map(({ name }) => quoteName(name)).join(', '),
    select: selected.join(', ') || '1',
    /** InnoDB rejects an FTS_DOC_ID that is lower than an earlier one. */
    order: columns.some(({ name }) => name === 'FTS_DOC_ID') ? ' ORDER BY FTS_DOC_ID' : '',
    literals,
    tuple: (row: Row): string => `(${literals(row).join(',')})`,
    /** Adds what `tuple` returns, after a comma if it is not the first. Returns its weight. */
    addTuple(row: Row, to: TupleBuffer): number {
      let weight = -to.length;
      if (to.length > 0) to.addCharacter(',');
      to.addCharacter('(');
      for (let at = 0; at < codecs.length; at += 1) {
        const { verbatim, literal } = codecs[at] as ColumnCodec;
        const value = row[at];
        if (at > 0) to.addCharacter(',');
        if (value && verbatim) to.addValue(value, verbatim === 'quoted');
        else {
          const sql = value ? literal(value, undefined, typesOf(row, at)) : 'NULL';
          to.addText(sql);
          weight += weightOf(sql) - sql.length;
        }
      }
      to.addCharacter(')');
      return weight + to.length;
    },
  };
}

/** How much a value or a tuple counts toward the size of a statement. */
export function weightOf(sql: string): number {
  const tables = sql.includes('JSON_TABLE(') ? sql.split('JSON_TABLE(').length - 1 : 0;
  return sql.length + tables * JSON_TABLE_WEIGHT;
}

function codecFor(column: ColumnType, { hasOffsets }: CodecOptions): ColumnCodec {
  const { name, type, charset } = column;
  const select = quoteName(name);
  if (hasAmbiguousMembers(column))
    return { select: `CAST(${select} AS UNSIGNED)`, literal: (it) => it.toString('latin1') };
  if (/^(\w*int|decimal|year)$/.test(type) && !type.endsWith('point'))
    return { select, verbatim: 'bare', literal: (value) => value.toString('latin1') };
  // The server prints a FLOAT with only 6 digits. Every FLOAT is exactly some DOUBLE, and
  // MySQL 5.7 cannot CAST to one.
  if (type === 'float' || type === 'double')
    return { select: `${select} * 1e0`, literal: (it) => double(it.toString('latin1')) };
  // The zero value takes no offset.
  if (type === 'timestamp' && hasOffsets)
    return { select, literal: (it) => quote(it.toString('latin1').replace(/^[^0].*/, '$&+00:00')) };
  if (/^(date|time)/.test(type))
    return { select, verbatim: 'quoted', literal: (it) => quote(it.toString('latin1')) };
  if (type === 'json')
    return {
      select,
      literal: (value, spill, types) =>
        jsonLiteral(value, types ? JSON.parse(String(types)) : null, spill),
    };
  const literal = (value: Buffer, spill?: Spill): string =>
    spill?.(value) ?? stringLiteral(value, charset || 'binary');
  if (type !== 'enum')
    return { select, literal, ...(charset.startsWith('utf8') && { verbatim: 'quoted' }) };
  // The error value, number 0, prints like a member that is the empty string.
  return {
    select: `CONCAT(${select} + 0 = 0, CAST(${select} AS BINARY))`,
    literal: (value) => (value[0] === 0x31 ? '0' : literal(value.subarray(1))),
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

function stringLiteral(value: Buffer, charset: string): string {
  if (charset.startsWith('utf8')) return quote(value.toString('latin1'));
  if (value.length > MAX_HEX_BYTES) return `_${charset} ${quote(value.toString('latin1'))}`;
  if (charset === 'binary') return `X'${value.toString('hex')}'`;
  // Conversion to Unicode and back is not exact in every character set, so the bytes are kept.
  const text = value.toString('latin1');
  const isPlain = !/^(ucs2|utf16|utf32|swe7)/.test(charset) && /^[ -[\]-}]*$/.test(text);
  return isPlain ? quote(text) : `_${charset} X'${value.toString('hex')}'`;
}

/** `innodb_trx.trx_started` is in the time zone of the operating system, not of the session. */
export const INNODB_NOW = "CONVERT_TZ(UTC_TIMESTAMP(6), '+00:00', 'SYSTEM')";
