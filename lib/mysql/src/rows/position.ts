/**
 * How far a comparison has come through the tables, in the order of their names. What lies before
 * that point was equal on all servers, so any of them can be the source when it continues. Pure.
 */
import { displayName, type Table } from './catalog.ts';
import { rangeKey, TableScan } from './table-scan.ts';

export interface Position {
  readonly table: string;
  /** The condition for the remaining rows of `table`, which has values of the columns in `key`. */
  readonly rest: string;
  readonly key: string;
  /** The rows that were compared in `table`, and in the equal tables before it. */
  readonly tableRows: number;
  readonly rows: number;
  /** The tables that were not equal everywhere. They are compared again from their start. */
  readonly again: readonly string[];
}

const sortKey = ({ schema, name }: Table): string => `${schema}\0${name}`;
export const byName = (a: Table, b: Table): number => (sortKey(a) < sortKey(b) ? -1 : 1);

export function placeOf(table: Table): Pick<Position, 'table' | 'key'> {
  return { table: sortKey(table), key: JSON.stringify(rangeKey(table)) };
}

/** The rest of a table's work. */
export function scanFrom(from: Position | undefined, table: Table): TableScan {
  if (from === undefined || from.again.includes(displayName(table))) return new TableScan(table);
  const place = placeOf(table);
  if (place.table === from.table && place.key === from.key)
    return Object.assign(new TableScan(table, { rest: from.rest }), { rows: from.tableRows });
  return Object.assign(new TableScan(table), { isExhausted: place.table < from.table });
}
