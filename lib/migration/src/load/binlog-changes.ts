/**
 * Finds in binlog events the keys of the rows that have changed, and the tables whose changes the
 * events do not show. It errs toward more of both. Pure.
 */
import {
  type ChangedRow,
  type DumpedEvent,
  decodeTableMap,
  EVENT_TYPE,
  queryLayout,
  type RowImage,
  readChangedRows,
  type TableMap,
} from '@radondb/mysql/binlog';
import { displayName, rangeKey } from '@radondb/mysql/rows';
import { type Named, quoteName } from '@radondb/mysql/sql';
import { type Cascade, cascadesOf } from './cascades.ts';
import { MAX_CONDITION_BYTES } from './checkpoints.ts';
import { keyValue } from './key-values.ts';
import { tablesChangedBy } from './logged-statement.ts';
import type { SourceTable } from './source-schema.ts';

const ROWS: readonly number[] = [
  EVENT_TYPE.WRITE_ROWS,
  EVENT_TYPE.UPDATE_ROWS,
  EVENT_TYPE.DELETE_ROWS,
  EVENT_TYPE.PARTIAL_UPDATE_ROWS,
];
/** Boundaries of files and transactions, heartbeats, and the context or text of a statement. */
const WITHOUT_CHANGES = [3, 5, 13, 14, 16, 27, 28, 29, 33, 35, 36, 37, 38, 41, 42];

/** A table of the snapshot, or the parent of a foreign key outside it. */
interface Watched extends Named {
  readonly table: SourceTable | undefined;
  readonly cascades: Cascade[];
  /** Its rows may have changed in ways that its events do not show. */
  isOpaque: boolean;
}

export class BinlogChanges {
  /** The wanted tables whose keys are incomplete, each with the cause. */
  readonly unknown = new Map<SourceTable, string>();
  readonly #wanted: ReadonlySet<SourceTable>;
  readonly #foldsCase: boolean;
  readonly #watched = new Map<string, Watched>();
  readonly #maps = new Map<number, { map: TableMap; watched: Watched | undefined }>();

  /** @param wanted those of `tables` whose changes are asked for */
  constructor(tables: readonly SourceTable[], wanted: readonly SourceTable[], foldsCase: boolean) {
    this.#wanted = new Set(wanted);
    this.#foldsCase = foldsCase;
    for (const table of tables) this.#watch(table, table);
    for (const cascade of tables.flatMap(cascadesOf))
      this.#watch(cascade.parent).cascades.push(cascade);
    // Nothing is known about the foreign keys of a parent that is not copied.
    for (const watched of this.#watched.values())
      if (watched.table === undefined) this.#obscure(watched, '');
  }

  /** Further events would add nothing. */
  get isAllUnknown(): boolean {
    return this.unknown.size === this.#wanted.size;
  }

  giveUp(cause: string): void {
    for (const table of this.#wanted) this.#lose(table, cause);
  }

  /** Calls `onKey` with a condition for each changed row. @throws RangeError if it is malformed */
  read(event: DumpedEvent, onKey: (table: SourceTable, condition: string) => void): void {
    const { type, body } = event;
    if (event.gtid !== undefined) this.#maps.clear();
    if (type === EVENT_TYPE.QUERY) this.#readStatement(body);
    else if (type === EVENT_TYPE.TABLE_MAP) {
      const map = decodeTableMap(body);
      const watched = this.#watched.get(this.#nameOf({ schema: map.schema, name: map.table }));
      this.#maps.set(body.readUIntLE(0, 6), { map, watched });
    } else if (ROWS.includes(type)) this.#readRows(event, onKey);
    else if (!WITHOUT_CHANGES.includes(type))
      this.giveUp(`the binlog has an event of the unsupported type ${type}`);
  }

  #readStatement(body: Buffer): void {
    const { schemaStart, statementStart } = queryLayout(body);
    const schema = body.toString('utf8', schemaStart, statementStart - 1);
    const changes = tablesChangedBy(body.toString('latin1', statementStart), schema);
    if (changes === 'any') this.giveUp('a change was logged as a statement');
    if (typeof changes === 'string') return;
    for (const watched of this.#watched.values())
      if (changes(watched)) this.#obscure(watched, `DDL has named ${displayName(watched)}`);
  }

  #readRows(event: DumpedEvent, onKey: (table: SourceTable, condition: string) => void): void {
    const mapped = this.#maps.get(event.body.readUIntLE(0, 6));
    if (mapped === undefined) throw new RangeError('a rows event has no table');
    const { map, watched } = mapped;
    if (watched?.table === undefined || watched.isOpaque) return;
    const { table } = watched;
    const isWanted = this.#wanted.has(table) && !this.unknown.has(table);
    if (!isWanted && watched.cascades.length === 0) return;
    const rows = unlessMalformed(() => {
      const columns = map.columns();
      return columns && readChangedRows(event, columns);
    });
    for (const cascade of watched.cascades)
      if (rows === null || rows.some((row) => mayCascade(cascade, table, row)))
        this.#obscure(this.#watch(cascade.child), cascadeFrom(watched));
    if (!isWanted) return;
    const keys = rows && unlessMalformed(() => keysOf(table, rows));
    if (keys === null) this.#lose(table, 'it has changed, and the binlog shows no usable key');
    for (const key of keys ?? []) onKey(table, key);
  }

  #obscure(watched: Watched, cause: string): void {
    if (watched.isOpaque) return;
    watched.isOpaque = true;
    if (watched.table !== undefined) this.#lose(watched.table, cause);
    for (const { child } of watched.cascades)
      this.#obscure(this.#watch(child), cascadeFrom(watched));
  }

  #lose(table: SourceTable, cause: string): void {
    if (this.#wanted.has(table) && !this.unknown.has(table)) this.unknown.set(table, cause);
  }

  #watch({ schema, name }: Named, table?: SourceTable): Watched {
    const key = this.#nameOf({ schema, name });
    const fresh = { schema, name, table, cascades: [], isOpaque: false };
    return this.#watched.getOrInsert(key, fresh);
  }

  #nameOf({ schema, name }: Named): string {
    const quoted = quoteName(schema, name);
    return this.#foldsCase ? quoted.toLowerCase() : quoted;
  }
}

function cascadeFrom(parent: Named): string {
  return `a foreign key may have cascaded from ${displayName(parent)}`;
}

/** An event from before an ALTER TABLE does not fit the present definition. */
function unlessMalformed<T>(read: () => T): T | null {
  try {
    return read();
  } catch (error) {
    if (error instanceof RangeError) return null;
    throw error;
  }
}

function mayCascade(cascade: Cascade, parent: SourceTable, row: ChangedRow): boolean {
  const { before, after } = row;
  if (before === null) return false;
  if (after === null) return cascade.onDelete;
  const hasChanged = (column: string): boolean => {
    const at = parent.columns.findIndex(({ name }) => name.toLowerCase() === column.toLowerCase());
    if (at < 0) return true;
    const [old, now] = [before[at], after[at]];
    return now !== undefined && old !== null && !(old && now?.equals(old));
  };
  return cascade.onUpdate && cascade.columns.some(hasChanged);
}

/** The conditions for each row's key before and after its change. Null if one is unknown. */
function keysOf(table: SourceTable, rows: readonly ChangedRow[]): string[] | null {
  const key = rangeKey(table).map((column) => ({ column, at: table.columns.indexOf(column) }));
  const conditionOf = (image: RowImage, before: RowImage | null): string | null => {
    const parts = key.map(({ column, at }) => {
      const stored = image[at] === undefined ? before?.[at] : image[at];
      const value = stored ? keyValue(column, stored) : null;
      return value && `${quoteName(column.name)}=${value}`;
    });
    const condition = parts.includes(null) ? '' : parts.join(' AND ');
    return condition !== '' && Buffer.byteLength(condition) <= MAX_CONDITION_BYTES
      ? condition
      : null;
  };
  const conditions = rows.flatMap(({ before, after }) =>
    [before, after].flatMap((image) => (image === null ? [] : [conditionOf(image, before)])),
  );
  return conditions.every((it) => it !== null) ? [...new Set(conditions)] : null;
}
