/**
 * Follows the affected rows forward through the log, and then works out the steps that take the
 * selected changes out of them, newest first.
 */
import type { UndoOptions } from '@radondb/api/agent-protocol';
import { isReservedSchema } from '@radondb/api/v1';
import { EVENT_TYPE, type PackedRows } from '@radondb/mysql/binlog';
import { RowRules } from './row-rules.ts';
import type { RowStore } from './row-store.ts';
import { type Mask, WHOLE_ROW } from './scope.ts';
import type { StagedTable } from './staging.ts';

const { WRITE_ROWS, UPDATE_ROWS, DELETE_ROWS } = EVENT_TYPE;

/** What a row change does to one key. An update of the key has two effects. */
interface Effect {
  readonly key: Buffer;
  readonly image: Buffer;
  /** 1 if the key gets a row, -1 if it loses one, and 0 if its row is updated. */
  readonly added: number;
}

export interface RowChange {
  readonly from: Buffer | undefined;
  readonly to: Buffer | undefined;
}

export class RowTracker {
  readonly store: RowStore;
  readonly #options: UndoOptions;
  readonly #isNarrow: boolean;
  readonly #rules: RowRules[] = [];
  readonly #alwaysWritten: Mask[] = [];

  /**
   * @param isNarrow whether the undo leaves changes for a later one. An inserted row that is gone is
   * then a conflict, because the later undo may revert the delete and must also revert the insert.
   */
  constructor(store: RowStore, options: UndoOptions, isNarrow: boolean) {
    this.#isNarrow = isNarrow;
    this.store = store;
    this.#options = options;
  }

  addSelected(table: StagedTable, rows: PackedRows): void {
    const rules = this.rulesOf(table);
    // A record of an undo is gone only if a later undo has continued it.
    const canBeGone = !this.#isNarrow && table.key !== null && !isReservedSchema(table.schema);
    for (const change of changesOf(rows)) {
      let written = writtenBy(change, rules);
      const effects = effectsOf(change, rules);
      const [from, to] = effects.map(({ key, image, added }) => {
        const known = this.store.current(table.index, key);
        const copies = table.key === null ? (known?.copies ?? 0) + added : Number(added >= 0);
        const isNew = canBeGone && effects.length === 1 && (known?.isNew ?? added > 0);
        written |= known?.written ?? 0n;
        if (known === undefined)
          return this.store.addCurrent(table.index, key, { image, copies, written, isNew });
        this.store.setCurrent({ id: known.id, image, copies, written, isNew });
        return known.id;
      });
      if (from !== undefined && to !== undefined) this.store.link(from, to);
    }
  }

  /**
   * Finds the conflicts that the values alone would hide, such as a row that was deleted and inserted again.
   * @param cancelledOf the columns of a change that an undo has reverted, or that belong to an undo
   */
  async addOther(
    table: StagedTable,
    rows: PackedRows,
    cancelledOf: (change: RowChange) => Promise<Mask>,
  ): Promise<void> {
    const rules = this.rulesOf(table);
    for (const change of changesOf(rows))
      for (const { key, image, added } of effectsOf(change, rules)) {
        const known = this.store.current(table.index, key);
        if (known === undefined) continue;
        const [written, guarded] =
          added === 0 ? [writtenBy(change, rules), known.written] : [WHOLE_ROW, WHOLE_ROW];
        const overwritten = written & guarded;
        const cause = overwritten && overwritten & ~(await cancelledOf(change));
        if (cause !== 0n) this.store.addConflict(known, cause);
        this.#alwaysWritten[table.index] = this.alwaysWritten(table) & written;
        const copies = table.key === null ? known.copies : Number(added >= 0);
        const isNew = known.isNew && (added === 0 || change.to === undefined);
        this.store.setCurrent({ ...known, image, copies, isNew });
      }
  }

  /** The columns that every update of the affected rows by others has written. */
  alwaysWritten({ index }: StagedTable): Mask {
    return this.#alwaysWritten[index] ?? WHOLE_ROW;
  }

  /** @param inverse of a selected event. They must come newest first. */
  planInverse(table: StagedTable, inverse: PackedRows): void {
    for (const change of changesOf(inverse)) this.#plan(table, change);
  }

  /** Without a key, only the number of copies of each row matters. Deleting first frees unique values. */
  planWithoutKey({ index: table }: StagedTable): void {
    for (const [type, sign] of [
      [DELETE_ROWS, 1],
      [WRITE_ROWS, -1],
    ] as const)
      for (const row of this.store.states(table, 'current')) {
        this.store.setTarget(row);
        for (let copy = 0; copy < sign * row.copies; copy += 1)
          this.store.addStep(row.id, { table, type, images: row.image });
      }
  }

  #plan(table: StagedTable, { from, to }: RowChange): void {
    const { store } = this;
    const rules = this.rulesOf(table);
    const logged = (from ?? to) as Buffer;
    const row = store.target(table.index, rules.keyOf(logged));
    if (row.isGone) return;
    const expected = { id: row.id, image: logged, copies: Number(from !== undefined) };
    // The row that the step leaves: undefined after a delete, and null after a conflict.
    let result: Buffer | null | undefined = to;
    if (row.copies !== expected.copies) result = null;
    else if (from && to) result = rules.revert(row.image, to, from);
    else if (from && !rules.canDelete(row.image, from)) result = null;
    const place = result ? store.target(table.index, rules.keyOf(result)) : row;
    if (result === null || (place.id !== row.id && place.copies > 0)) {
      store.addConflict(expected);
      return;
    }
    if (!result || place.id !== row.id) store.setTarget({ ...row, copies: 0 });
    if (result) store.setTarget({ id: place.id, image: result, copies: 1 });
    const type = from ? UPDATE_ROWS : WRITE_ROWS;
    store.addStep(row.id, {
      table: table.index,
      type: result ? type : DELETE_ROWS,
      images: Buffer.concat([from && row.image, result].filter((it) => it !== undefined)),
    });
  }

  rulesOf(table: StagedTable): RowRules {
    const rules = this.#rules[table.index] ?? new RowRules(table, this.#options);
    this.#rules[table.index] = rules;
    return rules;
  }
}

export function* changesOf({ type, images }: PackedRows): Generator<RowChange> {
  for (let at = 0; at < images.length;)
    yield {
      from: type === WRITE_ROWS ? undefined : images[at++],
      to: type === DELETE_ROWS ? undefined : images[at++],
    };
}

function effectsOf({ from, to }: RowChange, rules: RowRules): Effect[] {
  const removal = from && { key: rules.keyOf(from), image: from, added: -1 };
  const addition = to && { key: rules.keyOf(to), image: to, added: 1 };
  if (addition && removal?.key.equals(addition.key)) return [{ ...addition, added: 0 }];
  return [removal, addition].filter((it) => it !== undefined);
}

function writtenBy({ from, to }: RowChange, rules: RowRules): Mask {
  return from && to ? rules.changed(from, to) & rules.deliberate : rules.deliberate;
}
