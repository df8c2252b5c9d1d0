/** Turns the values of a key, as a binlog stores them, into SQL. Pure. */
import type { Column } from '@radondb/mysql/rows';

type Decoder = (value: Buffer, column: Column) => string;

const DATETIME_OFFSET = 0x80_00_00_00_00;

/**
 * Null for a type that is not supported, such as DECIMAL and TIME.
 *
 * @throws RangeError if the value is too short for the type
 */
export function keyValue(column: Column, value: Buffer): string | null {
  return DECODERS.find(([types]) => types.test(column.type))?.[1](value, column) ?? null;
}

const DECODERS: readonly (readonly [RegExp, Decoder])[] = [
  [/^(tiny|small|medium|big)?int$/, integer],
  [/^(var)?char$|^varbinary$/, (value, { charset }) => bytes(value, charset || 'binary')],
  [/^binary$/, paddedBinary],
  [/^year$/, (value) => String(value.readUInt8() === 0 ? 0 : 1900 + value.readUInt8())],
  [/^date$/, date],
  [/^datetime$/, datetime],
  [/^timestamp$/, timestamp],
];

function integer(value: Buffer, { fullType }: Column): string {
  const isUnsigned = fullType.includes('unsigned');
  if (value.length === 8)
    return String(isUnsigned ? value.readBigUInt64LE() : value.readBigInt64LE());
  return String(isUnsigned ? value.readUIntLE(0, value.length) : value.readIntLE(0, value.length));
}

function bytes(value: Buffer, charset: string): string {
  return `_${charset} X'${value.toString('hex')}'`;
}

/** The binlog omits the zero bytes at the end. */
function paddedBinary(value: Buffer, { fullType }: Column): string {
  return bytes(Buffer.concat([value], Number(/\d+/.exec(fullType)?.[0] ?? 1)), 'binary');
}

function date(value: Buffer): string {
  const packed = value.readUIntLE(0, 3);
  return `'${day(packed >> 9, (packed >> 5) & 15, packed & 31)}'`;
}

function datetime(value: Buffer): string {
  const packed = value.readUIntBE(0, 5) - DATETIME_OFFSET;
  const [days, time] = [Math.floor(packed / 2 ** 17), packed % 2 ** 17];
  const months = days >> 5;
  const clock = [time >> 12, (time >> 6) & 63, time & 63].map((it) => digits(it, 2)).join(':');
  const calendar = day(Math.floor(months / 13), months % 13, days & 31);
  return `'${calendar} ${clock}${fraction(value.subarray(5))}'`;
}

/** In UTC, which is the time zone of the copy's sessions. */
function timestamp(value: Buffer): string {
  const seconds = value.readUInt32BE();
  const text = seconds === 0 ? '0000-00-00T00:00:00' : new Date(seconds * 1000).toISOString();
  return `'${text.slice(0, 19).replace('T', ' ')}${fraction(value.subarray(4))}'`;
}

/** Each byte holds two digits. */
function fraction(value: Buffer): string {
  if (value.length === 0) return '';
  return `.${digits(value.readUIntBE(0, value.length), 2 * value.length)}`;
}

function day(year: number, month: number, ofMonth: number): string {
  return `${digits(year, 4)}-${digits(month, 2)}-${digits(ofMonth, 2)}`;
}

function digits(value: number, count: number): string {
  return String(value).padStart(count, '0');
}
