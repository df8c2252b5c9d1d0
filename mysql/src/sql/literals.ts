/** How each column type is read and written so that it loads again exactly. Pure; byte strings. */
import { quoteName } from './names.ts';

export interface ColumnType {
  readonly name: string;
  /** DATA_TYPE and CHARACTER_SET_NAME of information_schema.COLUMNS; the latter may be empty. */
  readonly type: string;
  readonly charset: string;
}

interface ColumnCodec {
  /** The expression to select, with `character_set_results = binary`. */
  readonly select: string;
  literal(value: Buffer): string;
}

/** Above this size, hexadecimal would bring a statement too close to max_allowed_packet. */
const MAX_HEX_BYTES = 1024 * 1024;

/** How the rows of a table are selected, and written as the values of an INSERT. */
export function rowCodec(columns: readonly ColumnType[]) {
  const codecs = columns.map(codecFor);
  return {
    names: columns.map(({ name }) => quoteName(name)).join(', '),
    select: codecs.map(({ select }) => select).join(', ') || '1',
    tuple: (row: readonly (Buffer | null)[]): string =>
      `(${codecs.map((codec, at) => (row[at] ? codec.literal(row[at]) : 'NULL')).join(',')})`,
  };
}

function codecFor({ name, type, charset }: ColumnType): ColumnCodec {
  const select = quoteName(name);
  if (/^(\w*int|decimal|year)$/.test(type) && !type.endsWith('point'))
    return { select, literal: (value) => value.toString('latin1') };
  // The server prints a FLOAT with only 6 digits. Every FLOAT is exactly some DOUBLE, and
  // MySQL 5.7 cannot CAST to one.
  if (type === 'float' || type === 'double')
    return { select: `${select} * 1e0`, literal: (it) => double(it.toString('latin1')) };
  if (/^(date|time)/.test(type)) return { select, literal: (it) => quote(it.toString('latin1')) };
  if (type === 'json') return { select, literal: (value) => json(value.toString('latin1')) };
  const literal = (value: Buffer): string => stringLiteral(value, charset || 'binary');
  if (type !== 'enum') return { select, literal };
  // The error value, number 0, prints like a member that is the empty string.
  return {
    select: `CONCAT(${select} + 0 = 0, CAST(${select} AS BINARY))`,
    literal: (value) => (value[0] === 0x31 ? '0' : literal(value.subarray(1))),
  };
}

/** With an exponent the server reads a DOUBLE, which also keeps the sign of zero. */
function double(text: string): string {
  return text.includes('e') ? text : `${text}e0`;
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

const ESCAPES: Readonly<Record<string, string>> = {
  '\0': '\\0',
  '\n': '\\n',
  '\r': '\\r',
  '\x1a': '\\Z',
  "'": "\\'",
  '\\': '\\\\',
};
const ESCAPED = new RegExp(`[${Object.keys(ESCAPES).join('')}\\]`, 'g');

function quote(bytes: string): string {
  return `'${bytes.replace(ESCAPED, (found) => ESCAPES[found] ?? found)}'`;
}

const JSON_TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.e+-]*|[[\]{},]/gs;
/**
 * Fractions with an exponent, more than 15 digits, or a trailing zero as a DECIMAL has it. MySQL
 * 5.7 prints a negative zero without a fraction.
 */
const INEXACT = /^-0$|^(?=-?\d+[.e])(?:.*e|-?[\d.]{17}|.*\.\d+0$)/;

/**
 * The server's JSON parser can miss a long fraction by one bit, and it never produces a DECIMAL.
 * Such numbers are therefore set again from SQL literals.
 */
function json(text: string): string {
  if (!/\d[.e]|-0\b/.test(text)) return quote(text);
  const exact = [...inexactNumbers(text)].join(',');
  return exact === '' ? quote(text) : `JSON_REPLACE(${quote(text)},${exact})`;
}

/** Yields `path,literal` for each. In `path`, the empty string stands for a key yet to be read. */
function* inexactNumbers(text: string): Generator<string> {
  const path: (string | number)[] = [];
  for (const [token] of text.matchAll(JSON_TOKEN)) {
    const last = path.at(-1);
    if (token === '[') path.push(0);
    else if (token === '{') path.push('');
    else if (token === ']' || token === '}') path.pop();
    else if (token === ',') path[path.length - 1] = typeof last === 'number' ? last + 1 : '';
    else if (last === '') path[path.length - 1] = token;
    else if (INEXACT.test(token)) yield `${quote(jsonPath(path))},${jsonNumber(token)}`;
  }
}

function jsonPath(steps: readonly (string | number)[]): string {
  return `$${steps.map((step) => (typeof step === 'number' ? `[${step}]` : `.${step}`)).join('')}`;
}

/** A DOUBLE is printed with the fewest digits that identify it; any other fraction is a DECIMAL. */
function jsonNumber(token: string): string {
  const digits = (text: string): string =>
    text.replaceAll(/e.*|\D/g, '').replaceAll(/^0+|0+$/g, '');
  const isDouble =
    token.includes('e') ||
    (!/\.\d+0$/.test(token) && digits(token) === digits(Number(token).toExponential()));
  return isDouble ? double(token) : token;
}

/** `innodb_trx.trx_started` is in the time zone of the operating system, not of the session. */
export const INNODB_NOW = "CONVERT_TZ(UTC_TIMESTAMP(6), '+00:00', 'SYSTEM')";
