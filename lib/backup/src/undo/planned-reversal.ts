/**
 * Reverts changes among which other transactions have written. The log supplies the current rows,
 * and the server confirms them under locks before any is replaced.
 */
import type { UndoOptions, UndoRetry } from '@radondb/api/agent-protocol';
import { isReservedSchema } from '@radondb/api/v1';
import { EVENT_TYPE, type TableRows, withIntValue } from '@radondb/mysql/binlog';
import { quoteName } from '@radondb/mysql/sql';
import { nameOf } from './changes.ts';
import { countCopies, countDifferences, sampleDifferences, staleRowsSql } from './compare.ts';
import { UndoRefusal } from './errors.ts';
import { childrenOfSkippedSql, type ForeignKey, findOrphan, orphanChecks } from './foreign-keys.ts';
import { countByColumn, remedyFor, type TableConflicts } from './remedy.ts';
import {
  CONFLICT_SAMPLES,
  type Reversal,
  type ReversalParts,
  requireNoConflicts,
  requireOwnRecords,
  requireReverted,
  revertRows,
  skippingIn,
} from './reversal.ts';
import type { RowStore } from './row-store.ts';
import type { RowTracker } from './row-tracker.ts';
import { coveredBy, type Scope, WHOLE_ROW } from './scope.ts';
import { BLOCK_BYTES } from './spool.ts';
import {
  createWorkingTables,
  existsIn,
  idIn,
  isIn,
  PLAN_STATES,
  SIDES,
  type StagedTable,
  type State,
} from './staging.ts';

interface PlanParts extends ReversalParts {
  readonly tracker: RowTracker;
  readonly options: UndoOptions;
  /** The changes that the user has named. */
  readonly wanted: Scope;
  /** Reads the log to its end. */
  readonly catchUp: () => Promise<void>;
  /** Waits until the transactions that have been read are visible. */
  readonly untilVisible: () => Promise<void>;
}

const IDS_PER_QUERY = 20_000;
/** The approximate size of a rows event without its rows. */
const EVENT_BYTES = 40;
/** Skipping a row can force the undo to skip others. The rows stay locked meanwhile. */
const MAX_ROUNDS = 20;
const race = (): UndoRefusal =>
  new UndoRefusal(
    'some of its rows changed during the undo. Run the command again',
    'conflict',
    {},
  );

export class PlannedReversal implements Reversal {
  remedy: UndoRetry | undefined;
  readonly #parts: PlanParts;
  readonly #store: RowStore;
  readonly #keyed: readonly StagedTable[];
  readonly #keyless: readonly StagedTable[];

  constructor(parts: PlanParts) {
    this.#parts = parts;
    this.#store = parts.tracker.store;
    this.#keyed = parts.tables.filter(({ key }) => key !== null);
    this.#keyless = parts.tables.filter(({ key }) => key === null);
  }

  /** Call it before the undo takes locks, behind which this DDL could wait. */
  async prepare(): Promise<void> {
    const { loader, tables } = this.#parts;
    for (const state of PLAN_STATES) await createWorkingTables(loader.sql, tables, state);
    for (const side of SIDES) await this.#load(side, this.#keyless);
  }

  async check(keys: readonly ForeignKey[]): Promise<void> {
    const { catchUp, untilVisible, options } = this.#parts;
    await catchUp();
    await untilVisible();
    // A row that differs only because it is being written is no conflict, and the log shows which.
    await this.#rejectStaleRows(catchUp);
    await this.#plan();
    await this.#reportConflicts();
    for (let round = 0; options.skipConflicts && round < MAX_ROUNDS; round += 1) {
      if (!(await this.#loadPlan(keys))) return;
      await this.#reportConflicts();
    }
  }

  async effectsOn({ index, key }: StagedTable): ReturnType<Reversal['effectsOn']> {
    return this.#store.countEffects(index, key !== null);
  }

  async apply(keys: readonly ForeignKey[]): Promise<void> {
    const { session, report, catchUp } = this.#parts;
    report('Locking the rows');
    for (const table of this.#keyed) await countDifferences(session.sql, table, 'after', true);
    // A transaction is in the binlog before it releases its locks.
    await catchUp();
    await this.#rejectStaleRows();
    await this.#plan();
    for (let round = 0; round < MAX_ROUNDS; round += 1) if (await this.#attempt(keys)) return;
    throw new UndoRefusal(
      `its conflicts spread through more than ${MAX_ROUNDS} levels of foreign keys and unique values`,
      'conflict',
    );
  }

  /** Finds the changes that are not in the log, such as those of a cascade. */
  async #rejectStaleRows(afterQuery?: () => Promise<void>): Promise<void> {
    const { tables, report } = this.#parts;
    report('Comparing with the current rows');
    this.#store.dropConflictsOfGoneRows();
    await this.#load('current');
    this.#store.startRound();
    for (const table of tables) await this.#reject(staleRowsSql(table), afterQuery);
  }

  async #plan(): Promise<void> {
    const { changes, tables, tracker, report } = this.#parts;
    for await (const block of changes.blocks(true)) {
      report(`Planning the changes: ${block.percent}%`);
      for (const inverse of block.changes) {
        const table = tables[changes.tables.indexOf(inverse.table)] as StagedTable;
        if (table.key !== null) tracker.planInverse(table, inverse);
      }
    }
    for (const table of this.#keyless) tracker.planWithoutKey(table);
  }

  /** Fills the working tables with the planned rows. @returns whether they show more rows to skip */
  async #loadPlan(keys: readonly ForeignKey[]): Promise<boolean> {
    const { tables, options } = this.#parts;
    const known = this.#store.conflicts;
    if (known > 0) await this.#load('current');
    await this.#load('target');
    if (!options.skipConflicts) return false;
    const queries = [
      ...this.#keyed.flatMap(takenValuesSql),
      ...keys.flatMap((it) => childrenOfSkippedSql(it, tables)),
    ];
    for (const query of queries) await this.#reject(query);
    return this.#store.conflicts > known;
  }

  /** Absent if rows are being skipped already. */
  get #skipping(): UndoRetry | undefined {
    return this.#parts.options.skipConflicts ? undefined : skippingIn(this.#parts.tables);
  }

  /** @returns false if it has changed nothing, and found more rows to skip */
  async #attempt(keys: readonly ForeignKey[]): Promise<boolean> {
    const {
      session: { sql },
      tables,
      options: { skipConflicts: skipsConflicts },
    } = this.#parts;
    await this.#reportConflicts();
    const known = this.#store.conflicts;
    if (await this.#loadPlan(keys)) return false;
    if (skipsConflicts) await sql.run('SAVEPOINT attempt');
    await this.#revert();
    for (const check of keys.flatMap((it) =>
      orphanChecks(it, tables, { from: 'current', to: 'target' }),
    )) {
      const cause = await findOrphan(sql, check);
      if (cause === null) continue;
      if (skipsConflicts)
        await this.#reject(`SELECT ${idIn('a')} FROM ${check.from} WHERE ${check.isOrphan}`);
      if (this.#store.conflicts === known) throw new UndoRefusal(cause, 'conflict', this.#skipping);
    }
    if (this.#store.conflicts > known) {
      await sql.run('ROLLBACK TO attempt');
      return false;
    }
    // Rows without a key, and keys without a row, could not be locked in advance.
    await this.#parts.catchUp();
    if (this.#store.conflicts > known) throw race();
    return true;
  }

  async #revert(): Promise<void> {
    const { session, report } = this.#parts;
    const { sql } = session;
    // Without this, the steps could overwrite acknowledged writes.
    for (const table of this.#keyed)
      if ((await countDifferences(sql, table, 'current', true)) > 0) throw race();
    const expected: [StagedTable, State, number][] = [];
    for (const table of this.#keyless)
      for (const [state, sign] of [
        ['current', -1],
        ['target', 1],
      ] as const) {
        const rows = await this.#count(table, state);
        if (rows > 0)
          expected.push([table, state, (await countCopies(sql, table, state)) + sign * rows]);
      }
    let done = 0;
    await revertRows(session, this.#skipping, inBlocks(this.#steps()), (block) => {
      report(`Reverting the rows: ${done.toLocaleString('en-US')} changes`);
      done += block.reduce((sum, it) => sum + it.images.length, 0);
      return block;
    });
    report('Checking the result');
    for (const table of this.#keyed) await requireReverted(sql, table, 'target');
    for (const [table, state, copies] of expected)
      if ((await countCopies(sql, table, state)) !== copies)
        throw new UndoRefusal(
          `${nameOf(table)}, which has no key, would not get exactly its earlier rows`,
          'conflict',
        );
  }

  *#steps(): Generator<TableRows> {
    for (const { table, type, images } of this.#store.steps())
      yield { table: this.#parts.tables[table] as StagedTable, type, images: [images] };
  }

  async #reportConflicts(): Promise<void> {
    const { session, tables, reports, options } = this.#parts;
    if (this.#store.conflicts === 0) return;
    this.#store.spreadConflicts();
    await this.#load('conflicts');
    for (const [table, found] of reports) {
      found.conflicts = this.#store.countConflicts(table.index);
      found.conflictColumns = countByColumn(this.#conflictsIn(table));
      found.conflictSamples = await sampleDifferences(
        session.sql,
        table,
        ['conflicts', 'live'],
        CONFLICT_SAMPLES,
      );
    }
    requireOwnRecords(reports);
    const canSkip = tables.some(
      (it) => !isReservedSchema(it.schema) && this.#store.hasSteps(it.index),
    );
    const conflicts = tables.map((it) => this.#conflictsIn(it));
    this.remedy = remedyFor(conflicts, options, canSkip);
    if (!options.skipConflicts) requireNoConflicts(reports, this.remedy);
    if (!canSkip)
      throw new UndoRefusal(
        'every row has a conflict and would be skipped',
        'conflict',
        this.remedy,
      );
  }

  #conflictsIn(table: StagedTable): TableConflicts {
    const { tracker, wanted } = this.#parts;
    const named = coveredBy(wanted, table, EVENT_TYPE.UPDATE_ROWS);
    return {
      table,
      groups: this.#store.groupConflicts(table.index),
      alwaysWritten: tracker.alwaysWritten(table),
      wanted: named === WHOLE_ROW ? 0n : named,
    };
  }

  /** Makes a conflict of each row whose ID the query returns. */
  async #reject(query: string, afterQuery?: () => Promise<void>): Promise<void> {
    for (let last = 0, count = IDS_PER_QUERY; count === IDS_PER_QUERY;) {
      const ids = await this.#parts.session.sql.rows(
        `SELECT id FROM (${query}) found (id) WHERE id > ${last} ORDER BY id LIMIT ${IDS_PER_QUERY}`,
      );
      await afterQuery?.();
      for (const [id] of ids) this.#store.reject(Number(id));
      [last, count] = [Number(ids.at(-1)), ids.length];
    }
  }

  /** Replaces the content of one working table of each table. */
  async #load(state: State, tables = this.#parts.tables): Promise<void> {
    const { loader } = this.#parts;
    const store = this.#store;
    for (const table of tables) {
      let existing = 0;
      const rows = function* (): Generator<TableRows> {
        for (const { id, image, copies } of store.states(table.index, state)) {
          const exists = table.key === null || copies > 0;
          const marked = withIntValue(image, table.sizes.length, exists ? id : -id);
          for (let left = table.key === null ? copiesIn(state, copies) : 1; left > 0; left -= 1) {
            existing += Number(exists);
            yield { table: table[state], type: EVENT_TYPE.WRITE_ROWS, images: [marked] };
          }
        }
      };
      // TRUNCATE would wait for the undo's transaction, and one large DELETE would delay a crash recovery.
      do await loader.sql.rows(`DELETE FROM ${nameOf(table[state])} LIMIT ${IDS_PER_QUERY}`);
      while ((await loader.sql.value('SELECT ROW_COUNT()')) === String(IDS_PER_QUERY));
      await loader.apply(inBlocks(rows()), (block) => block);
      // A row that another one has replaced here would never be compared.
      if (state !== 'conflicts' && (await this.#count(table, state)) !== existing)
        throw new UndoRefusal(
          `another row has taken the key of a row of ${nameOf(table)} since`,
          'conflict',
        );
    }
  }

  async #count(table: StagedTable, state: State): Promise<number> {
    return Number(
      await this.#parts.loader.sql.value(
        `SELECT SUM(${existsIn('a')}) FROM ${nameOf(table[state])} a`,
      ),
    );
  }
}

/** How often a row without a key appears in a working table. */
function copiesIn(state: State, added: number): number {
  return { before: -added, target: -added, after: added, current: added, conflicts: 1 }[state];
}

/** Queries for the IDs of the rows that need a unique value of a row that the undo leaves alone. */
function takenValuesSql(table: StagedTable): string[] {
  const unreliable = table.columns.filter((it) => it.isVirtual || table.recomputed.has(it));
  return table.unique
    .filter((columns) => !unreliable.some(({ name }) => columns.includes(name)))
    .map((columns) => {
      const same = columns
        .map((it) => `${quoteName('a', it)} = ${quoteName('b', it)}`)
        .join(' AND ');
      return `SELECT ${idIn('a')} FROM ${nameOf(table.target)} a STRAIGHT_JOIN ${nameOf(table)} b ON ${same}
        WHERE ${existsIn('a')} AND NOT ${isIn(table, 'target', 'b')}`;
    });
}

/** Groups single rows into events, and those into statements. */
function* inBlocks(rows: Iterable<TableRows>): Generator<TableRows[]> {
  let block: (TableRows & { images: Buffer[] })[] = [];
  let bytes = 0;
  for (const { table, type, images } of rows) {
    const size = images.reduce((sum, it) => sum + it.length, EVENT_BYTES);
    if (bytes + size > BLOCK_BYTES) {
      yield block;
      [block, bytes] = [[], 0];
    }
    const last = block.at(-1);
    if (last?.table === table && last.type === type) last.images.push(...images);
    else block.push({ table, type, images: [...images] });
    bytes += size;
  }
  yield block;
}
