/** The queries that hash the rows of a range. Pure. */
import { jsonTypes } from '../sql/json-types.ts';
import { quoteName } from '../sql/names.ts';
import type { Column, Table } from './catalog.ts';

const LARGE = /blob$|text$|^geom|point$|linestring$|polygon$|^vector$/;
const WITHOUT_COMMAS = /^((tiny|small|medium|big)?int|decimal|year|date|datetime|time|timestamp)$/;
const STRING = /^(var)?(char|binary)$/;
/** A range with more rows than this is narrowed down to groups of rows instead of single rows. */
const MAX_SINGLE_ROWS = 50_000;
const GROUPS = 32_768;

export interface HashOptions {
  /** MySQL 5.7 prints the JSON number 1.0 as 1, and cannot list the types inside JSON. */
  readonly hasMysql57: boolean;
  /** Listing JSON types is several times slower, and only a logical copy can change them. */
  readonly ignoresJsonTypes?: boolean | undefined;
}

export class RowHash {
  readonly #hash: string;
  readonly #identity: string;
  readonly #hasTypes: boolean;

  constructor({ columns, primaryKey }: Table, { hasMysql57, ignoresJsonTypes }: HashOptions) {
    const cells = (of: readonly Column[]): string[] =>
      of.map((it) => flatCell(quoteName(it.name), it.type, hasMysql57));
    // Unlike a literal, the cast outranks the collations of columns, so nothing is converted.
    const text = (of: readonly string[]): string =>
      `CONCAT_WS(',', CAST('' AS BINARY), ${of.join(', ') || "''"})`;
    const stored = columns.filter(({ generated }) => generated !== 'virtual');
    const key = primaryKey.map(({ column }) => column);
    const types = stored
      .filter(({ type }) => type === 'json' && !hasMysql57 && ignoresJsonTypes !== true)
      .map(({ name }) => cell(jsonTypes(quoteName(name)), 'json', false));
    this.#hash = `CAST(CONV(LEFT(SHA2(${text([...cells(stored), ...types])}, 256), 16), 16, 10) AS UNSIGNED)`;
    this.#identity = `CRC32(${text(cells(key.length > 0 ? key : stored))})`;
    this.#hasTypes = types.length > 0;
  }

  /**
   * Returns the number of rows and their hash. A sum ignores their order and, unlike XOR, sees
   * duplicates.
   */
  total(range: string): string {
    return `SELECT COUNT(*), SUM(${this.#hash}) FROM ${range}`;
  }

  /** Returns a number that identifies each row or group, then its count and hash. */
  byRow(range: string, rows: number, only: readonly string[] | null): string {
    const group = rows > MAX_SINGLE_ROWS ? `${this.#identity} % ${GROUPS}` : this.#identity;
    const filter = only === null ? '' : ` AND ${group} IN (${only.map(Number).join(',')})`;
    if (!this.#hasTypes)
      return `SELECT ${group}, COUNT(*), SUM(${this.#hash}) FROM ${range}${filter} GROUP BY 1`;
    // In a query with GROUP BY, MySQL fails with "Incorrect arguments to JSON_TABLE".
    const hashes = `SELECT ${group} AS item, ${this.#hash} AS hash FROM ${range}${filter}`;
    return `SELECT /*+ NO_MERGE(hashes) */ item, COUNT(*), SUM(hash) FROM (${hashes}) AS hashes GROUP BY 1`;
  }
}

/**
 * SQL for a SHA-256 of some columns of a row, in hexadecimal. It is equal only for the same values,
 * including the types inside JSON, and does not depend on collations or on the session's time zone.
 *
 * @param alias of the table, if the query has several
 */
export function exactHash(
  columns: readonly Pick<Column, 'name' | 'type'>[],
  alias?: string,
): string {
  const cells = columns.map(({ name, type }) => {
    const column = alias === undefined ? quoteName(name) : quoteName(alias, name);
    if (type === 'timestamp') return `IFNULL(UNIX_TIMESTAMP(${column}), 'N')`;
    const values = type === 'json' ? [column, jsonTypes(column)] : [column];
    return values.map((value) => cell(value, type, false)).join(', ');
  });
  return `SHA2(CONCAT_WS(',', ${["_binary ''", ...cells].join(', ')}), 256)`;
}

/**
 * Like `cell`, but the common types need no CONCAT and CAST, which cost more than the hash.
 * CONCAT_WS skips a string that is NULL, and the length before it says so.
 */
function flatCell(column: string, type: string, hasMysql57: boolean): string {
  if (hasMysql57) return cell(column, type, true);
  if (WITHOUT_COMMAS.test(type)) return `IFNULL(${column}, 'N')`;
  return STRING.test(type) ? `IFNULL(LENGTH(${column}), -1), ${column}` : cell(column, type, false);
}

/**
 * A cell as text that is never NULL and cannot run into its neighbor. Large values are hashed
 * first, because a longer result than max_allowed_packet would become NULL.
 */
function cell(column: string, type: string, hasMysql57: boolean): string {
  const framed = (value: string): string =>
    `IFNULL(CONCAT(LENGTH(${value}), ':', CAST(${value} AS BINARY)), 'N')`;
  const hashed = (value: string): string => `IFNULL(SHA2(${value}, 256), 'N')`;
  if (type === 'json') return hashed(hasMysql57 ? wholeNumbers(column) : column);
  if (LARGE.test(type)) return hashed(column);
  // A FLOAT is printed with only 6 digits, and a DOUBLE differently by each series.
  // A point contains the number's bits.
  if (type === 'float' || type === 'double') return `IFNULL(HEX(POINT(${column}, 0)), 'N')`;
  if (type === 'bit') return framed(`${column} + 0`);
  // The error value of an ENUM prints like a member that is the empty string.
  if (type === 'enum' || type === 'set') return `${framed(`${column} + 0`)}, ${framed(column)}`;
  return framed(column);
}

function wholeNumbers(json: string): string {
  return [',', ']', '}'].reduce(
    (text, end) => `REPLACE(${text}, '.0${end}', '${end}')`,
    `CONCAT(CAST(${json} AS BINARY), ',')`,
  );
}
