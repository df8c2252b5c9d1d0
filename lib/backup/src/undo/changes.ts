/** Collects the events of the transactions to undo, and notes why they cannot be undone. */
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
  TABLE_FLAG,
} from '@radondb/mysql/binlog';
import { type Named, quoteName } from '@radondb/mysql/sql';
import { objectsOf } from '../restore/find-table.ts';
import type { Spool } from './spool.ts';

export type SpooledEvent = readonly [table: number, type: number, body: Buffer];

export const LIMITS = {
  rows: 2_000_000,
  bytes: 2 * 1024 ** 3,
  eventBytes: 16 * 1024 ** 2,
  tables: 200,
} as const;

/** An undo begins by adding its GTIDs to it. Undoing that undo removes these rows, like any other. */
export const RECORD_TABLES = {
  undone: quoteName('radondb', 'undone'),
  parts: quoteName('radondb', 'undone_parts'),
  skipped: quoteName('radondb', 'undone_skipped'),
};

export interface ChangedTable extends MappedTable {
  readonly sizes: readonly ColumnSize[];
  readonly counts: { inserted: number; updated: number; deleted: number };
  /** The positions of the columns that an update has changed. */
  readonly updatedColumns: Set<number>;
  /** The types of the events whose cascades, if there were any, are missing from the binlog. */
  readonly unloggedCascades: Set<number>;
  /** Those of them during which a foreign key referred to the table. */
  readonly whileReferenced: Set<number>;
}

export type Change = PackedRows & { readonly table: ChangedTable };

/** Returns the images that are to be undone. */
export type Narrow = (change: Change) => Promise<readonly Buffer[]>;

export interface Block {
  /** Each event is split into rows only when it is reached. */
  readonly changes: Iterable<Change>;
  readonly percent: number;
}

const { WRITE_ROWS, UPDATE_ROWS, DELETE_ROWS, PARTIAL_UPDATE_ROWS } = EVENT_TYPE;
export const ROW_EVENTS: readonly number[] = [
  WRITE_ROWS,
  UPDATE_ROWS,
  DELETE_ROWS,
  PARTIAL_UPDATE_ROWS,
];

export const nameOf = ({ schema, name }: Named): string => quoteName(schema, name);

export const countChanges = ({ counts }: ChangedTable): number =>
  counts.inserted + counts.updated + counts.deleted;

/** Whether the cascades of a rows event, if it had any, are missing from the binlog. */
export const hidesCascades = (body: Buffer): boolean =>
  (body.readUInt16LE(6) & (ROWS_FLAG.NO_FOREIGN_KEY_CHECKS | ROWS_FLAG.SQL_FOREIGN_KEYS)) === 0;

export class Changes {
  readonly tables: ChangedTable[] = [];
  /** What the first statement without rows has changed. */
  readonly named: ReturnType<typeof objectsOf> = [];
  /** The first cause. After it, only the names of the tables are collected. */
  problem: string | null = null;
  readonly maxEventBytes: number;
  readonly #spool: Spool<SpooledEvent>;
  /** A statement also maps the tables that its triggers and cascades leave unchanged. */
  readonly #maps = new Map<number, Buffer>();
  #rows = 0;
  #subject = 'it';

  constructor(spool: Spool<SpooledEvent>, maxAllowedPacket: number) {
    this.#spool = spool;
    // Base64 adds a third, and the table map needs room too.
    this.maxEventBytes = Math.min(LIMITS.eventBytes, maxAllowedPacket / 2);
  }

  /** @param subject names the next transaction in a refusal */
  begin(subject: string): void {
    this.#subject = subject;
    this.#maps.clear();
  }

  /** @param narrow is called with the rows of the event, if it has any and they can be undone */
  async add(type: number, body: Buffer | null, narrow: Narrow): Promise<void> {
    if (body === null) {
      for (const map of this.#maps.values()) this.#tableOf(map);
      this.problem ??= `${this.#subject} has a row change of more than ${this.maxEventBytes / 1024 ** 2} MiB`;
    } else if (type === EVENT_TYPE.TABLE_MAP) this.#maps.set(body.readUIntLE(0, 6), body);
    else if (type === EVENT_TYPE.QUERY) this.#addStatement(body);
    else if (ROW_EVENTS.includes(type)) await this.#addRows(type, body, narrow);
    else
      this.problem ??= `${this.#subject} has an event of type ${type}, which is not a row change`;
  }

  /** The changes, or those that revert them. */
  async *blocks(isInverse: boolean): AsyncGenerator<Block> {
    for await (const { items, percent } of this.#spool.read(isInverse))
      yield { changes: this.#changesIn(items, isInverse), percent };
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
    if (this.problem !== null) return;
    this.named.push(...objectsOf(text, schema));
    // The text is not shown, because that of an account statement has a password hash.
    this.problem = text.startsWith('XA ')
      ? `${this.#subject} is an XA transaction`
      : `${this.#subject} is DDL or another statement for which the binary log has no rows`;
  }

  async #addRows(type: number, body: Buffer, narrow: Narrow): Promise<void> {
    const map = this.#maps.get(body.readUIntLE(0, 6));
    if (map === undefined) throw new RangeError('a rows event has no table map');
    const table = this.#tableOf(map);
    const rows = this.problem === null ? readPackedRows({ type, body }, table.sizes) : null;
    const images = rows && (await narrow({ table, ...rows }));
    if (images?.length === 0) return;
    if (hidesCascades(body)) {
      table.unloggedCascades.add(type);
      if ((layoutOf(map).flags & TABLE_FLAG.IS_REFERENCED) !== 0) table.whileReferenced.add(type);
    }
    if (rows === null || images === null) {
      const setting =
        type === PARTIAL_UPDATE_ROWS ? 'binlog_row_value_options' : 'binlog_row_image';
      this.problem ??= `the binary log has only parts of the rows of ${nameOf(table)}, because of ${setting}`;
      return;
    }
    this.#rows += tally(table, { type, images });
    const kept = images === rows.images ? body : withImages(body, rows, images);
    await this.#spool.add([this.tables.indexOf(table), type, kept], kept.length);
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
      schema,
      name,
      layout: layoutOf(map),
      sizes: sizes ?? [],
      counts: { inserted: 0, updated: 0, deleted: 0 },
      updatedColumns: new Set(),
      unloggedCascades: new Set(),
      whileReferenced: new Set(),
    };
    if (sizes === null) this.problem ??= `${nameOf(table)} has a column of an unknown type`;
    if (isReservedSchema(schema) && !Object.values(RECORD_TABLES).includes(nameOf(table)))
      this.problem ??= `${this.#subject} changed the system table ${nameOf(table)}`;
    if (this.tables.length < LIMITS.tables) this.tables.push(table);
    else this.problem ??= `it changed more than ${LIMITS.tables} tables`;
    return table;
  }
}

/** A rows event with other rows. */
function withImages(body: Buffer, rows: PackedRows, images: readonly Buffer[]): Buffer {
  const header = rows.images.reduce((length, it) => length - it.length, body.length);
  return Buffer.concat([body.subarray(0, header), ...images]);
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
