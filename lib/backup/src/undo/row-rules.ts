/** Decides how one logged change is taken out of a row that others may have changed since. Pure. */
import { hash } from 'node:crypto';
import type { UndoOptions } from '@radondb/api/agent-protocol';
import { changedColumns, joinRow, splitRow } from '@radondb/mysql/binlog';
import { quoteName, toBytes } from '@radondb/mysql/sql';
import { type Column, positionOf, storedColumns } from './definition.ts';
import { bit, type Mask } from './scope.ts';
import type { StagedTable } from './staging.ts';

type Table = Pick<StagedTable, 'columns' | 'sizes' | 'key' | 'recomputed'>;

const LONGEST_KEY = 32;

export class RowRules {
  /** The columns that are neither generated nor, in a merge, automatic. */
  readonly deliberate: Mask;
  readonly #table: Table;
  readonly #merges: boolean;
  readonly #stored: Mask;
  readonly #key: Mask;
  readonly #keyPositions: readonly number[];
  /** The ordinary columns on which each generated column depends, directly or not. */
  readonly #inputs = new Map<Column, Mask>();

  constructor(table: Table, { merge = false, autoColumns = [] }: UndoOptions) {
    const { columns } = table;
    const maskOf = (some: readonly Column[]): Mask =>
      some.reduce((mask, it) => mask | bit(columns.indexOf(it)), 0n);
    const key = table.key?.columns ?? storedColumns(table);
    const named = autoColumns.map((it) => columns[positionOf(table, it)]);
    const isAutomatic = (it: Column): boolean =>
      merge && (it.isAutomatic || named.includes(it)) && !key.includes(it);
    this.deliberate = maskOf(columns.filter((it) => it.expression === '' && !isAutomatic(it)));
    this.#table = table;
    this.#merges = merge;
    this.#stored = maskOf(storedColumns(table));
    this.#key = maskOf(key);
    this.#keyPositions = key.map((it) => columns.indexOf(it));
    // A generated column can refer only to those generated columns that precede it.
    for (const column of columns.filter((it) => it.expression !== '')) {
      const used = columns.filter((it) => refersTo(column, it));
      this.#inputs.set(
        column,
        used.reduce((mask, it) => mask | (this.#inputs.get(it) ?? maskOf([it])), 0n),
      );
    }
  }

  /** Identifies a row by the exact bytes of its key, or of all its columns if the table has no key. */
  keyOf(image: Buffer): Buffer {
    const values = splitRow(image, this.#table.sizes);
    const key = joinRow(this.#keyPositions.map((at) => values[at] as Buffer));
    return key.length < LONGEST_KEY ? key : hash('sha256', key, 'buffer');
  }

  /** The stored columns in which two rows differ. */
  changed(a: Buffer, b: Buffer): Mask {
    return (
      changedColumns(a, b, this.#table.sizes).reduce((mask, at) => mask | bit(at), 0n) &
      this.#stored
    );
  }

  /** Whether a row that was inserted can be deleted without losing a later write. */
  canDelete(current: Buffer, inserted: Buffer): boolean {
    return (this.changed(current, inserted) & this.deliberate) === 0n;
  }

  /** The current row without the update from `before` to `after`, or null if a later write would be lost. */
  revert(current: Buffer, before: Buffer, after: Buffer): Buffer | null {
    const later = this.changed(current, after);
    if (later === 0n) return before;
    const own = this.changed(before, after) & this.deliberate;
    if (!this.#merges || (own & later) !== 0n) return null;
    return this.revertColumns(current, before, own);
  }

  /** The current row with the earlier values of some columns, or null if the key prevents that. */
  revertColumns(current: Buffer, before: Buffer, own: Mask): Buffer | null {
    const { columns, sizes, recomputed } = this.#table;
    const kept = this.changed(current, before) & ~own;
    let reverted = own;
    for (const [column, inputs] of this.#inputs) {
      if ((inputs & own) === 0n) continue;
      const mask = bit(columns.indexOf(column));
      if ((inputs & kept) === 0n) reverted |= mask;
      else if ((mask & this.#key) === 0n) recomputed.add(column);
      else return null;
    }
    if ((kept & ~reverted & this.#key) !== 0n) return null;
    const earlier = splitRow(before, sizes);
    return joinRow(
      splitRow(current, sizes).map((value, at) =>
        (reverted & bit(at)) === 0n ? value : (earlier[at] as Buffer),
      ),
    );
  }
}

/** information_schema shows the UTF-8 bytes of an expression as if each were a character. */
function refersTo({ expression }: Column, { name }: Column): boolean {
  return [name, toBytes(name)].some((it) =>
    expression.toLowerCase().includes(quoteName(it).toLowerCase()),
  );
}
