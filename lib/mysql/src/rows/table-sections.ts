/** A `TableScan` finds its ranges by reading them in one thread, so a large table needs several. */
import type { ByteConnection } from '../client/connection.ts';
import { quoteName } from '../sql/names.ts';
import type { Table } from './catalog.ts';
import { fromByKey, rangeKey, TableScan } from './table-scan.ts';

const MIN_SECTION_BYTES = 16 * 1024 ** 2;
const MAX_SECTIONS = 256;

/** The options of each scan. The bounds are ascending rows, so each row is in exactly one section. */
export async function divideTable(reader: ByteConnection, table: Table) {
  const sections: { readonly rest: string; readonly within: string }[] = [];
  let rest = 'TRUE';
  for (const within of await guessBounds(reader, table)) {
    const next = (await new TableScan(table, { rest, within }).next(reader, 1))?.rest ?? 'FALSE';
    if (next === 'FALSE') break;
    sections.push({ rest, within: `NOT (${next})` });
    rest = next;
  }
  return [...sections, { rest, within: 'TRUE' }];
}

/** Assumes evenly spread keys. A wrong guess only makes the sections unequal. */
async function guessBounds(reader: ByteConnection, table: Table): Promise<string[]> {
  // A power of two stays the same when the statistics change a little, so a journal still applies.
  const count = Math.min(MAX_SECTIONS, 2 ** Math.floor(Math.log2(table.bytes / MIN_SECTION_BYTES)));
  const [column] = rangeKey(table);
  if (count < 2 || column === undefined || /^(date|time)/.test(column.type)) return [];
  const [key, isString] = [quoteName(column.name), /char|binary/.test(column.type)];
  const asNumber = (sql: string) => (isString ? `CONV(RPAD(HEX(${sql}), 8, '0'), 16, 10)` : sql);
  const ends = [`MIN(${key})`, `MAX(${key})`].map(asNumber);
  const [row = []] = await reader.rows(`SELECT ${ends} FROM ${fromByKey(table, table)}`);
  const [least = 0, most = 0] = row.map(Number);
  // ASCII can be compared with text of every character set.
  const [charset, mask] = column.charset ? ['ascii', 0x7f7f7f7fn] : ['binary', 0xffffffffn];
  return Array.from({ length: count - 1 }, (_, index) => {
    const value = BigInt(Math.round(least + ((most - least) * (index + 1)) / count));
    const text = `_${charset} X'${(value & mask).toString(16).padStart(8, '0')}'`;
    return `${key} >= ${isString ? text : value}`;
  });
}
