/** Counts conflicts by column, and works out the options that get past them. Pure. */
import type { UndoOptions, UndoRetry } from '@radondb/api/agent-protocol';
import type { Column, Definition } from './definition.ts';
import { bit, type Mask } from './scope.ts';

export interface TableConflicts {
  readonly table: Pick<Definition, 'columns' | 'key'>;
  /** The rows, by the columns that both sides have written. The mask is negative if no column is the cause. */
  readonly groups: readonly { readonly mask: Mask; readonly rows: number }[];
  /** The columns that every later update of the affected rows has written. */
  readonly alwaysWritten: Mask;
  /** The columns that the user wants to have reverted. */
  readonly wanted: Mask;
}

export function countByColumn({ table, groups }: TableConflicts): { name: string; rows: number }[] {
  return table.columns
    .map(({ name }, at) => ({
      name,
      rows: sum(groups.filter(({ mask }) => mask > 0n && (mask & bit(at)) !== 0n)),
    }))
    .filter(({ rows }) => rows > 0)
    .toSorted((a, b) => b.rows - a.rows);
}

/** @param canSkip whether any row is free of conflicts */
export function remedyFor(
  conflicts: readonly TableConflicts[],
  { merge, autoColumns: given = [], skipConflicts }: UndoOptions,
  canSkip: boolean,
): UndoRetry | undefined {
  const autoColumns = new Set(given);
  let [solved, total] = [0, 0];
  for (const found of conflicts) {
    const { table, groups } = found;
    const maskOf = (test: (column: Column, mask: Mask) => boolean): Mask =>
      table.columns.reduce((mask, it, at) => (test(it, bit(at)) ? mask | bit(at) : mask), 0n);
    const automatic = maskOf((it, mask) => it.isAutomatic || isTimestamp(found, it, mask));
    const explained = groups.filter(
      ({ mask }) => (mask & ~automatic) === 0n && !(merge && mask === 0n),
    );
    for (const [at, { name, isAutomatic }] of table.columns.entries())
      if (!isAutomatic && explained.some(({ mask }) => (mask & bit(at)) !== 0n))
        autoColumns.add(name);
    solved += sum(explained);
    total += sum(groups);
  }
  if (solved === 0)
    return canSkip && !skipConflicts ? { options: { skipConflicts: true } } : undefined;
  return {
    options: {
      merge: true,
      ...(autoColumns.size > 0 && { autoColumns: [...autoColumns] }),
      ...(solved < total && { skipConflicts: true }),
    },
  };
}

/**
 * A merge does not revert an automatic column in a row that others have changed. A time such as
 * `expires_at` can be the damage itself, so it needs a usual name, or --column must name another.
 */
function isTimestamp(
  { table, alwaysWritten, wanted }: TableConflicts,
  column: Column,
  mask: Mask,
): boolean {
  if ((wanted & mask) !== 0n || table.key?.columns.includes(column)) return false;
  if (!/^(datetime|timestamp)$/.test(column.type)) return false;
  return (
    /^(last|date)?_?(updated?|modified)_?(at|on|time|date)?$/i.test(column.name) ||
    (wanted !== 0n && (alwaysWritten & mask) !== 0n)
  );
}

function sum(groups: TableConflicts['groups']): number {
  return groups.reduce((total, { rows }) => total + rows, 0);
}
