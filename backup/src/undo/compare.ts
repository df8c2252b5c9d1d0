/** Compares a working table, as `a`, with the other one or with the live table, as `b`. */
import type { UndoSample } from '@radondb/api/agent-protocol';
import type { ByteConnection } from '@radondb/mysql/client';
import { exactHash } from '@radondb/mysql/rows';
import { quoteName } from '@radondb/mysql/sql';
import { type Column, EXISTS, type Side, type StagedTable, storedColumns } from './staging.ts';
import { nameOf } from './transaction.ts';

type States = readonly [Side, Side | 'live'];

const SHOWN = { characters: 40, columns: 8 } as const;
const SPATIAL = /geom|point|linestring|polygon/;

/** @param locks whether the live rows stay locked until the transaction ends */
export async function countDifferences(
  sql: ByteConnection,
  table: StagedTable,
  side: Side,
  locks = false,
): Promise<number> {
  const { from, differs } = comparison(table, [side, 'live']);
  // A WHERE clause would release the locks of the rows that it rejects.
  return Number(
    await sql.value(`SELECT SUM(${differs}) FROM ${from} ${locks ? 'FOR UPDATE OF b' : ''}`),
  );
}

export async function sampleDifferences(
  sql: ByteConnection,
  table: StagedTable,
  states: States,
  limit: number,
): Promise<UndoSample[]> {
  const { from, differs, exists } = comparison(table, states);
  const columns = storedColumns(table);
  const values = columns.flatMap((it) => [isSame(it), shown('a', it), shown('b', it)]);
  const rows = await sql.rows(
    `SELECT a.${EXISTS}, ${exists}, ${values.join()} FROM ${from} WHERE ${differs} LIMIT ${limit}`,
  );
  return rows.map(([inA, inB, ...cells]) => {
    const cell = (column: Column, offset: number) => cells[3 * columns.indexOf(column) + offset];
    const text = (some: readonly Column[], offset: number): string =>
      some
        .slice(0, SHOWN.columns + 1)
        .map((it, at) => (at < SHOWN.columns ? `${it.name}=${cell(it, offset)}` : '...'))
        .join(', ');
    const telling = columns.filter((it) =>
      inA === inB ? cell(it, 0) !== '1' : !table.key.columns.includes(it),
    );
    return {
      key: text(table.key.columns, 1),
      ...(inA === '1' && { from: text(telling, 1) }),
      ...(inB === '1' && { to: text(telling, 2) }),
    };
  });
}

/** Joins `a` and `b` by the table's key. */
export function sameKey({ key }: StagedTable): string {
  return key.columns
    .map(({ name }) => `${quoteName('a', name)} = ${quoteName('b', name)}`)
    .join(' AND ');
}

function comparison(
  table: StagedTable,
  [a, b]: States,
): Record<'from' | 'exists' | 'differs', string> {
  const {
    index,
    columns: [first],
  } = table.key;
  const [other, exists] =
    b === 'live'
      ? [
          `${nameOf(table)} b FORCE INDEX (${quoteName(index)})`,
          `(${quoteName('b', first?.name ?? '')} IS NOT NULL)`,
        ]
      : [`${nameOf(table[b])} b FORCE INDEX (PRIMARY)`, `(b.${EXISTS} IS TRUE)`];
  const same = storedColumns(table).map(isSame).join(' AND ');
  return {
    from: `${nameOf(table[a])} a LEFT JOIN ${other} ON ${sameKey(table)}`,
    exists,
    differs: `IF(a.${EXISTS}, NOT (${exists} AND ${same}), ${exists})`,
  };
}

/** Unlike `=`, it ignores neither case, trailing spaces nor the sign of a zero. */
function isSame({ name, type }: Column): string {
  const by = (form: (value: string) => string): string =>
    `${form(quoteName('a', name))} <=> ${form(quoteName('b', name))}`;
  const [plain, bytes] = [by((it) => it), by((it) => `CAST(${it} AS BINARY)`)];
  if (/^(enum|set|bit)$/.test(type)) return by((it) => `CAST(${it} AS UNSIGNED)`);
  if (type === 'json')
    return `(${exactHash([{ name, type }], 'a')} = ${exactHash([{ name, type }], 'b')})`;
  if (/^(float|double)$/.test(type)) return `(${plain} AND ${bytes})`;
  return /^((tiny|small|medium|big)?int|decimal|date|datetime)$/.test(type) ? plain : bytes;
}

function shown(alias: string, { name, type }: Column): string {
  const value = quoteName(alias, name);
  const most = SHOWN.characters;
  let text = `CONVERT(LEFT(${SPATIAL.test(type) ? `ST_AsText(${value})` : value}, ${most + 1}) USING utf8mb4)`;
  if (/binary|blob|bit|vector/.test(type))
    text = `CONCAT('0x', HEX(LEFT(CAST(${value} AS BINARY), ${most})))`;
  const cut = `IF(CHAR_LENGTH(${text}) > ${most}, CONCAT(LEFT(${text}, ${most}), '...'), ${text})`;
  return /char|text|enum|set|date|time/.test(type) ? `QUOTE(${cut})` : `IFNULL(${cut}, 'NULL')`;
}
