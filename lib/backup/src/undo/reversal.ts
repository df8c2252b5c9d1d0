/** Reverts one transaction whose rows nobody has changed since, by applying its inverse events. */
import type { UndoRetry, UndoTable } from '@radondb/api/agent-protocol';
import { isReservedSchema } from '@radondb/api/v1';
import type { TableRows } from '@radondb/mysql/binlog';
import { type ByteConnection, SqlError } from '@radondb/mysql/client';
import { type Changes, countChanges, nameOf } from './changes.ts';
import { countDifferences, countEffects, sampleDifferences } from './compare.ts';
import { UndoRefusal } from './errors.ts';
import { type ForeignKey, findOrphan, orphanChecks } from './foreign-keys.ts';
import { type ApplierSession, FOR_COMPARING, FOR_WRITING } from './session.ts';
import type { StagedTable, State } from './staging.ts';

export interface ReversalParts {
  readonly session: ApplierSession;
  /** Uses the working tables, outside the undo's transaction and the binlog. */
  readonly loader: ApplierSession;
  readonly changes: Changes;
  readonly tables: readonly StagedTable[];
  /** The reversal adds the conflicts. */
  readonly reports: ReadonlyMap<StagedTable, UndoTable>;
  readonly report: (progress: string) => void;
}

/** Both methods throw an UndoRefusal for a conflict. */
export interface Reversal {
  /** Looks for conflicts without locking rows. */
  check(keys: readonly ForeignKey[]): Promise<void>;
  /** Locks, compares, reverts and verifies the rows in the session's transaction. */
  apply(keys: readonly ForeignKey[]): Promise<void>;
  /** After either of them. */
  effectsOn(table: StagedTable): Promise<Record<'deletes' | 'updates' | 'inserts', number>>;
  /** How a later undo can revert rows that this one skips. */
  readonly remedy?: UndoRetry | undefined;
}

export const CONFLICT_SAMPLES = 10;
const CONFLICT_ERRORS: Readonly<Record<number, string>> = {
  1032: 'a row has been changed or deleted since',
  1062: 'another row has taken a unique value since',
  3819: 'a reverted row would violate a constraint',
};

export function exactReversal({
  session,
  loader,
  changes,
  tables,
  reports,
  report,
}: ReversalParts): Reversal {
  const { sql } = session;
  const effects = new Map<StagedTable, ReturnType<Reversal['effectsOn']>>();
  const effectsOn: Reversal['effectsOn'] = (table) =>
    effects.getOrInsertComputed(table, () => countEffects(loader.sql, table));
  /** Without this, the inverse events would overwrite acknowledged writes. */
  const requireUnchanged = async (locks: boolean): Promise<void> => {
    report('Comparing with the current rows');
    // The other session counts meanwhile. A failure is reported when the numbers are needed.
    for (const table of reports.keys()) effectsOn(table).catch(() => {});
    for (const [table, found] of reports) {
      found.conflicts = await countDifferences(sql, table, 'after', locks);
      if (found.conflicts > 0)
        found.conflictSamples = await sampleDifferences(
          sql,
          table,
          ['after', 'live'],
          CONFLICT_SAMPLES,
        );
    }
    requireOwnRecords(reports);
    requireNoConflicts(reports);
  };
  const apply: Reversal['apply'] = async (keys) => {
    await requireUnchanged(true);
    const skipping = skippingIn(tables);
    await revertRows(session, skipping, changes.blocks(true), (block) => {
      report(`Reverting the rows: ${block.percent}%`);
      return block.changes;
    });
    report('Checking the result');
    for (const table of tables) await requireReverted(sql, table, 'before');
    for (const check of keys.flatMap((it) =>
      orphanChecks(it, tables, { from: 'after', to: 'before' }),
    )) {
      const cause = await findOrphan(sql, check);
      if (cause !== null) throw new UndoRefusal(cause, 'conflict', skipping);
    }
  };
  return { check: () => requireUnchanged(false), apply, effectsOn };
}

/** The advice for a row that breaks a foreign or unique key, unless it is the only one. */
export function skippingIn(tables: readonly StagedTable[]): UndoRetry | undefined {
  const changes = tables.reduce((sum, it) => sum + countChanges(it), 0);
  return changes > 1 ? { options: { skipConflicts: true } } : undefined;
}

/** The records of an undo must not be skipped, or they would no longer describe the rows. */
export function requireOwnRecords(reports: ReversalParts['reports']): void {
  if ([...reports.values()].some((it) => isReservedSchema(it.schema) && it.conflicts > 0))
    throw new UndoRefusal(
      'it is an undo that a later one has continued. Undo that one first',
      'conflict',
    );
}

export function requireNoConflicts(reports: ReversalParts['reports'], remedy?: UndoRetry): void {
  const total = [...reports.values()].reduce((sum, it) => sum + it.conflicts, 0);
  if (total > 0)
    throw new UndoRefusal(
      `${total.toLocaleString('en-US')} of its rows ${total === 1 ? 'has' : 'have'} changed since`,
      'conflict',
      remedy,
    );
}

export async function revertRows<Block>(
  session: ApplierSession,
  ifDuplicate: UndoRetry | undefined,
  blocks: AsyncIterable<Block> | Iterable<Block>,
  changesOf: (block: Block) => Iterable<TableRows>,
): Promise<void> {
  await session.sql.run(`SET ${FOR_WRITING}`);
  try {
    await session.apply(blocks, changesOf);
  } catch (error) {
    if (!(error instanceof SqlError)) throw error;
    const cause = CONFLICT_ERRORS[error.errno ?? 0];
    const retry = error.errno === 1062 ? ifDuplicate : undefined;
    throw cause ? new UndoRefusal(`${cause} (${error.message})`, 'conflict', retry) : error;
  }
  await session.sql.run(`SET ${FOR_COMPARING}`);
}

export async function requireReverted(
  sql: ByteConnection,
  table: StagedTable,
  state: State,
): Promise<void> {
  const [wrong] = await sampleDifferences(sql, table, [state, 'live'], 1);
  if (wrong === undefined) return;
  const { key, from = 'no row', to = 'no row' } = wrong;
  throw new UndoRefusal(
    `the server would store ${to} instead of ${from} for ${key} in ${nameOf(table)}`,
    'conflict',
  );
}
