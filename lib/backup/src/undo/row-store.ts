/** Keeps the state of each affected row in a temporary SQLite file, so that memory does not grow with them. */
import { randomUUID } from 'node:crypto';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  DatabaseSync,
  type SQLInputValue,
  type SQLOutputValue,
  type StatementSync,
} from 'node:sqlite';
import { noteGarbage } from '@radondb/mysql/sql';
import { type Mask, WHOLE_ROW } from './scope.ts';
import { OVERHEAD_BYTES } from './spool.ts';
import type { State } from './staging.ts';

export interface RowState {
  readonly id: number;
  /** If no row exists, an earlier one that supplies the key. */
  readonly image: Buffer;
  /** 1 or 0. Without a key: how many such rows the selected transactions have added, or if negative, removed. */
  readonly copies: number;
}

export interface TrackedRow extends RowState {
  /** The columns that the selected transactions have written. */
  readonly written: Mask;
  /** They have created the row, and no other row has had its key since. */
  readonly isNew: boolean;
}

/** One row change of the undo. For an update, `images` is the row before and after. */
export interface Step {
  readonly table: number;
  readonly type: number;
  readonly images: Buffer;
}

const SCHEMA = `PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF; PRAGMA cache_size = -8192; BEGIN;
  CREATE TABLE current (id INTEGER PRIMARY KEY, tab, key, copies, written, new, round, image);
  CREATE UNIQUE INDEX by_key ON current (tab, key);
  CREATE INDEX by_table ON current (tab);
  CREATE TABLE target (id INTEGER PRIMARY KEY, copies, image);
  CREATE TABLE conflicts (position INTEGER PRIMARY KEY, id INTEGER UNIQUE, copies, image);
  CREATE TABLE causes (id INTEGER, mask, PRIMARY KEY (id, mask)) WITHOUT ROWID;
  CREATE TABLE skipped (list, digest, PRIMARY KEY (list, digest)) WITHOUT ROWID;
  CREATE TABLE links (a INTEGER, b INTEGER, PRIMARY KEY (a, b)) WITHOUT ROWID;
  CREATE TABLE steps (id INTEGER, tab, type, images);`;
const NO_CONFLICT = 'id NOT IN (SELECT id FROM conflicts)';
/** The row is already as the undo wants it, such as a job that a worker has taken from a queue. */
const IS_GONE = 'new AND copies = 0';
const CONFLICTS = 'current CROSS JOIN conflicts s USING (id) WHERE tab = ?';
/** Where the rows of each working table come from, as `s`. */
const SOURCES: Readonly<Record<State, string>> = {
  before: 'current s WHERE tab = ?',
  after: 'current s WHERE tab = ?',
  current: `current s WHERE tab = ? AND ${NO_CONFLICT}`,
  target: `current CROSS JOIN target s USING (id) WHERE tab = ? AND ${NO_CONFLICT}`,
  conflicts: CONFLICTS,
};

type Row = Record<string, SQLOutputValue>;

export class RowStore implements Disposable {
  /** The number of rows that have a conflict. */
  conflicts = 0;
  readonly #db: DatabaseSync;
  readonly #statements = new Map<string, StatementSync>();
  #round = 0;
  #spread = 0;

  /** The file has no name, so even a killed process leaves nothing behind. */
  constructor(folder: string) {
    const path = join(folder, `undo-${randomUUID()}`);
    writeFileSync(path, '', { flag: 'wx', mode: 0o600 });
    try {
      this.#db = new DatabaseSync(path);
      this.#db.exec(SCHEMA);
    } finally {
      rmSync(path);
    }
  }

  /** The row at the end of the log that has been read. */
  current(table: number, key: Buffer): TrackedRow | undefined {
    const row = this.#prepared(
      'SELECT id, copies, written, new, image FROM current WHERE tab = ? AND key = ?',
    ).get(table, key);
    return (
      row && { ...stateOf(row), written: BigInt(String(row['written'])), isNew: row['new'] === 1 }
    );
  }

  /** @returns the ID of the row */
  addCurrent(
    table: number,
    key: Buffer,
    { image, copies, written, isNew }: Omit<TrackedRow, 'id'>,
  ): number {
    const insert = this.#prepared('INSERT INTO current VALUES (NULL, ?, ?, ?, ?, ?, ?, ?)');
    return Number(
      insert.run(table, key, copies, String(written), Number(isNew), this.#round, image)
        .lastInsertRowid,
    );
  }

  setCurrent({ id, image, copies, written, isNew }: TrackedRow): void {
    this.#run(
      'UPDATE current SET copies = ?, written = ?, new = ?, round = ?, image = ? WHERE id = ?',
      copies,
      String(written),
      Number(isNew),
      this.#round,
      image,
      id,
    );
  }

  /** The row after the steps so far. */
  target(table: number, key: Buffer): RowState & { readonly isGone: boolean } {
    const row = this.#prepared(
      `SELECT id, IFNULL(t.copies, c.copies) copies, IFNULL(t.image, c.image) image, gone
       FROM (SELECT *, ${IS_GONE} gone FROM current) c LEFT JOIN target t USING (id) WHERE tab = ? AND key = ?`,
    ).get(table, key);
    if (row === undefined) throw new RangeError('the temporary file of the undo lacks a row');
    return { ...stateOf(row), isGone: row['gone'] === 1 };
  }

  setTarget({ id, copies, image }: RowState): void {
    this.#run('INSERT OR REPLACE INTO target VALUES (?, ?, ?)', id, copies, image);
  }

  addStep(id: number, { table, type, images }: Step): void {
    this.#run('INSERT INTO steps VALUES (?, ?, ?, ?)', id, table, type, images);
  }

  /** An update has moved a row between the two keys, so they are reverted or skipped together. */
  link(a: number, b: number): void {
    this.#run('INSERT OR IGNORE INTO links VALUES (?, ?), (?, ?)', a, b, b, a);
  }

  /**
   * Takes the state that the undo would have needed.
   * @param cause the columns that another transaction has overwritten
   */
  addConflict({ id, copies, image }: RowState, cause: Mask = 0n): void {
    this.conflicts += this.#run(
      'INSERT OR IGNORE INTO conflicts VALUES (NULL, ?, ?, ?)',
      id,
      copies,
      image,
    );
    if (cause !== 0n) this.#addCause(id, cause);
  }

  /** Call it before the first `spreadConflicts`. */
  dropConflictsOfGoneRows(): void {
    this.conflicts -= this.#run(
      `DELETE FROM conflicts WHERE EXISTS (SELECT 1 FROM current WHERE id = conflicts.id AND ${IS_GONE})`,
    );
  }

  /** From now on, `reject` ignores the rows that change. */
  startRound(): void {
    this.#round += 1;
  }

  /** Adds a conflict that the server has found. */
  reject(id: number): void {
    const added = this.#run(
      'INSERT OR IGNORE INTO conflicts SELECT NULL, id, copies, image FROM current WHERE id = ? AND round < ?',
      id,
      this.#round,
    );
    this.conflicts += added;
    if (added > 0) this.#addCause(id, WHOLE_ROW);
  }

  /** Extends the conflicts to all linked keys. */
  spreadConflicts(): void {
    const next = this.#prepared(
      'SELECT position, id FROM conflicts WHERE position > ? ORDER BY position LIMIT 1',
    );
    for (let from = next.get(this.#spread); from !== undefined; from = next.get(this.#spread)) {
      this.#spread = Number(from['position']);
      const id = Number(from['id']);
      const linked = this.#prepared(
        'SELECT s.id, s.copies, s.image FROM links CROSS JOIN current s ON s.id = b WHERE a = ?',
      ).iterate(id);
      for (const row of linked) {
        const state = stateOf(row);
        this.addConflict(state);
        this.#run(
          'INSERT OR IGNORE INTO causes SELECT ?, mask FROM causes WHERE id = ?',
          state.id,
          id,
        );
      }
    }
  }

  /** The number of rows for each combination of causes. */
  groupConflicts(table: number): { mask: Mask; rows: number }[] {
    return this.#prepared(
      `SELECT (SELECT group_concat(mask) FROM causes WHERE id = s.id) masks, COUNT(*) n FROM ${CONFLICTS} GROUP BY 1`,
    )
      .all(table)
      .map(({ masks, n }) => ({
        mask: String(masks ?? 0)
          .split(',')
          .reduce((all, it) => all | BigInt(it), 0n),
        rows: Number(n),
      }));
  }

  *conflictKeys(table: number): Generator<Buffer> {
    for (const row of this.#prepared(`SELECT key FROM ${CONFLICTS}`).iterate(table))
      yield bytesOf(row['key']);
  }

  /** Notes a row that an earlier undo has skipped. */
  addSkipped(list: string, digest: string): void {
    this.#run('INSERT INTO skipped VALUES (?, ?)', list, digest);
  }

  wasSkipped(list: string, digest: string): boolean {
    const query = this.#prepared('SELECT 1 FROM skipped WHERE list = ? AND digest = ?');
    return query.get(list, digest) !== undefined;
  }

  /** The rows that the planned steps change. Without a key, an update is a delete and an insert. */
  countEffects(table: number, hasKey: boolean): Record<'deletes' | 'updates' | 'inserts', number> {
    const removed = hasKey ? 'c.copies - t.copies' : 'c.copies';
    const row = this.#prepared(
      `SELECT TOTAL(MAX(${removed}, 0)) deletes, TOTAL(MAX(-(${removed}), 0)) inserts,
         TOTAL(c.copies > 0 AND t.copies > 0 AND c.image <> t.image) updates
       FROM current c CROSS JOIN target t USING (id) WHERE tab = ? AND ${NO_CONFLICT}`,
    ).get(table);
    const count = (name: string): number => Number(row?.[name]);
    return { deletes: count('deletes'), updates: count('updates'), inserts: count('inserts') };
  }

  countConflicts(table: number): number {
    return Number(this.#prepared(`SELECT COUNT(*) n FROM ${CONFLICTS}`).get(table)?.['n']);
  }

  /** The keys without a row come first, because a collation can make one equal to a key that has a row. */
  *states(table: number, state: State): Generator<RowState> {
    for (const sign of ['<=', '>'])
      for (const row of this.#prepared(
        `SELECT id, s.copies, s.image FROM ${SOURCES[state]} AND s.copies ${sign} 0`,
      ).iterate(table))
        yield stateOf(row);
  }

  /** Whether the undo would change any row of the table. */
  hasSteps(table: number): boolean {
    return (
      this.#prepared(`SELECT 1 FROM steps WHERE tab = ? AND ${NO_CONFLICT} LIMIT 1`).get(table) !==
      undefined
    );
  }

  /** In order, without those of the rows that have a conflict. */
  *steps(): Generator<Step> {
    for (const row of this.#prepared(
      `SELECT * FROM steps WHERE ${NO_CONFLICT} ORDER BY rowid`,
    ).iterate())
      yield {
        table: Number(row['tab']),
        type: Number(row['type']),
        images: bytesOf(row['images']),
      };
  }

  [Symbol.dispose](): void {
    this.#db.close();
  }

  #addCause(id: number, cause: Mask): void {
    this.#run('INSERT OR IGNORE INTO causes VALUES (?, ?)', id, String(cause));
  }

  #run(sql: string, ...values: SQLInputValue[]): number {
    return Number(this.#prepared(sql).run(...values).changes);
  }

  #prepared(sql: string): StatementSync {
    return this.#statements.getOrInsertComputed(sql, () => this.#db.prepare(sql));
  }
}

function stateOf({ id, copies, image }: Row): RowState {
  return { id: Number(id), copies: Number(copies), image: bytesOf(image) };
}

function bytesOf(blob: SQLOutputValue | undefined): Buffer {
  const { buffer, byteOffset, length } = blob as Uint8Array;
  noteGarbage(length + OVERHEAD_BYTES);
  return Buffer.from(buffer, byteOffset, length);
}
