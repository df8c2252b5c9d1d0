/** Collects the events of the transaction to undo, and notes why it cannot be undone. */
import { isReservedSchema } from '@radondb/api/v1';
import {
  type ColumnSize,
  changedColumns,
  decodeTableMap,
  EVENT_TYPE,
  inverseOf,
  layoutOf,
  type MappedTable,
  type PackedRows,
  ROWS_FLAG,
  readPackedRows,
  readStatement,
} from '@radondb/mysql/binlog';
import { type Named, quoteName } from '@radondb/mysql/sql';
import { objectsOf } from '../restore/find-table.ts';
import type { Spool, SpooledEvent } from './spool.ts';

export const LIMITS = {
  rows: 2_000_000,
  bytes: 2 * 1024 ** 3,
  eventBytes: 16 * 1024 ** 2,
  tables: 200,
} as const;

/** An undo adds a row to it. Undoing that undo removes the row, like any other. */
export const RECORD = quoteName('radondb', 'undone');

export interface ChangedTable extends MappedTable {
  readonly sizes: readonly ColumnSize[];
  readonly counts: { inserted: number; updated: number; deleted: number };
  /** The positions of the columns that an update has changed. */
  readonly updatedColumns: Set<number>;
  /** The types of the events whose cascades, if there were any, are missing from the binlog. */
  readonly unloggedCascades: Set<number>;
}

export interface Block {
  /** Each event is split into rows only when it is reached. */
  readonly changes: Iterable<PackedRows & { readonly table: ChangedTable }>;
  readonly percent: number;
}

const { WRITE_ROWS, UPDATE_ROWS, DELETE_ROWS, PARTIAL_UPDATE_ROWS } = EVENT_TYPE;
const ROW_EVENTS: readonly number[] = [WRITE_ROWS, UPDATE_ROWS, DELETE_ROWS, PARTIAL_UPDATE_ROWS];
const HARMLESS: readonly number[] = [EVENT_TYPE.XID, EVENT_TYPE.ROWS_QUERY];

export const nameOf = ({ schema, name }: Named): string => quoteName(schema, name);

export class Transaction {
  readonly tables: ChangedTable[] = [];
  /** What its statement has changed, if it has one. */
  named: ReturnType<typeof objectsOf> = [];
  /** The first cause. After it, only the names of the tables are collected. */
  problem: string | null = null;
  readonly maxEventBytes: number;
  readonly #spool: Spool;
  /** A statement also maps the tables that its triggers and cascades leave unchanged. */
  readonly #maps = new Map<number, Buffer>();
  #rows = 0;

  constructor(spool: Spool, maxAllowedPacket: number) {
    this.#spool = spool;
    // Base64 adds a third, and the table map needs room too.
    this.maxEventBytes = Math.min(LIMITS.eventBytes, maxAllowedPacket / 2);
  }

  async add(type: number, body: Buffer | null): Promise<void> {
    if (HARMLESS.includes(type)) return;
    if (body === null) {
      for (const map of this.#maps.values()) this.#tableOf(map);
      this.problem ??= `it has a row change of more than ${this.maxEventBytes / 1024 ** 2} MiB`;
    } else if (type === EVENT_TYPE.TABLE_MAP) this.#maps.set(body.readUIntLE(0, 6), body);
    else if (type === EVENT_TYPE.QUERY) this.#addStatement(body);
    else if (ROW_EVENTS.includes(type)) await this.#addRows(type, body);
    else this.problem ??= `it has an event of type ${type}, which is not a row change`;
  }

  /** Its changes, or those that revert it. */
  async *blocks(isInverse: boolean): AsyncGenerator<Block> {
    for await (const { events, percent } of this.#spool.read(isInverse))
      yield { changes: this.#changesIn(events, isInverse), percent };
  }

  *#changesIn(events: readonly SpooledEvent[], isInverse: boolean): Block['changes'] {
    for (const [index, type, body] of events) {
      const table = this.tables[index];
      const rows = table && readPackedRows({ type, body }, table.sizes);
      if (!table || !rows) throw new RangeError('the temporary file of the undo is damaged');
      yield { table, ...(isInverse ? inverseOf(rows) : rows) };
    }
  }

  #addStatement(body: Buffer): void {
    const { schema, text } = readStatement(body);
    if (/^(BEGIN$|COMMIT$|SAVEPOINT )/.test(text) || this.problem !== null) return;
    this.named = objectsOf(text, schema);
    // The text is not shown, because that of an account statement has a password hash.
    this.problem = text.startsWith('XA ')
      ? 'it is an XA transaction'
      : 'it is DDL or another statement for which the binary log has no rows';
  }

  async #addRows(type: number, body: Buffer): Promise<void> {
    const map = this.#maps.get(body.readUIntLE(0, 6));
    if (map === undefined) throw new RangeError('a rows event has no table map');
    const table = this.#tableOf(map);
    if (this.problem !== null) return;
    const rows = readPackedRows({ type, body }, table.sizes);
    if (rows === null) {
      const setting =
        type === PARTIAL_UPDATE_ROWS ? 'binlog_row_value_options' : 'binlog_row_image';
      this.problem = `the binary log has only parts of the rows of ${nameOf(table)}, because of ${setting}`;
      return;
    }
    const areLogged = ROWS_FLAG.NO_FOREIGN_KEY_CHECKS | ROWS_FLAG.SQL_FOREIGN_KEYS;
    if ((body.readUInt16LE(6) & areLogged) === 0) table.unloggedCascades.add(type);
    this.#rows += tally(table, rows);
    await this.#spool.add([this.tables.indexOf(table), type, body]);
    if (this.#rows > LIMITS.rows)
      this.problem = `it has more than ${LIMITS.rows.toLocaleString('en-US')} row changes`;
    if (this.#spool.bytes > LIMITS.bytes)
      this.problem = `it has more than ${LIMITS.bytes / 1024 ** 3} GiB of row changes`;
  }

  #tableOf(map: Buffer): ChangedTable {
    const decoded = decodeTableMap(map);
    const { schema, table: name } = decoded;
    const known = this.tables.find((it) => it.schema === schema && it.name === name);
    if (known !== undefined) return known;
    const sizes = decoded.columns();
    const table: ChangedTable = {
      ...{ schema, name, layout: layoutOf(map), sizes: sizes ?? [] },
      counts: { inserted: 0, updated: 0, deleted: 0 },
      updatedColumns: new Set(),
      unloggedCascades: new Set(),
    };
    if (sizes === null) this.problem ??= `${nameOf(table)} has a column of an unknown type`;
    if (isReservedSchema(schema) && nameOf(table) !== RECORD)
      this.problem ??= `it changed the system table ${nameOf(table)}`;
    if (this.tables.length < LIMITS.tables) this.tables.push(table);
    else this.problem ??= `it changed more than ${LIMITS.tables} tables`;
    return table;
  }
}

/** @returns the number of rows */
function tally(table: ChangedTable, { type, images }: PackedRows): number {
  if (type !== UPDATE_ROWS) {
    table.counts[type === WRITE_ROWS ? 'inserted' : 'deleted'] += images.length;
    return images.length;
  }
  for (let at = 0; at < images.length; at += 2)
    for (const it of changedColumns(images[at] as Buffer, images[at + 1] as Buffer, table.sizes))
      table.updatedColumns.add(it);
  table.counts.updated += images.length / 2;
  return images.length / 2;
}
