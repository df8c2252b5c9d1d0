/** The output of `radondb undo`. Pure. */
import type { UndoResult, UndoSample, UndoTable } from '@radondb/api/agent-protocol';
import { printable } from '@radondb/mysql/sql';
import { count } from '@radondb/runtime';
import { renderTable } from '../output/table.ts';
import {
  nameOf,
  restoreAdvice,
  retryAdvice,
  type Subject,
  sideTablesAdvice,
  undoLine,
} from './advice.ts';
import { describeEffects } from './effects.ts';
import { singleOf, type UndoFlags } from './request.ts';

export function describePlan(subject: Subject, flags: UndoFlags, result: UndoResult): string {
  const { tables } = result;
  if (tables.length === 0) return '';
  const state = (text = '(no row)'): string => text || '(exists)';
  const samples = (of: (table: UndoTable) => readonly UndoSample[]): string[][] =>
    tables.flatMap((it) =>
      of(it).map(({ key, from, to }) => [nameOf(it), key, state(from), state(to)]),
    );
  const isSet = singleOf(flags) === null;
  const counts = tables.map((it) => [
    nameOf(it),
    ...[it.inserted, it.updated, it.deleted].map(String),
    ...(isSet ? [it.updatedColumns?.join(', ') || '-'] : []),
  ]);
  const effects = [
    ...describeEffects(subject, flags, result),
    ...(result.outcome === 'possible' ? planNotes(subject, flags, result) : []),
  ];
  const conflicts = samples((it) => it.conflictSamples);
  const total = tables.reduce((sum, it) => sum + it.conflicts, 0);
  return [
    section(
      titleOf(flags, result),
      ['INSERTED', 'UPDATED', 'DELETED', ...(isSet ? ['UPDATED COLUMNS'] : [])],
      counts,
    ),
    section(
      'Sample rows:',
      ['KEY', 'BEFORE', 'AFTER'],
      samples((it) => it.samples),
    ),
    section(
      `Rows that have changed since (${conflicts.length} of ${total}):`,
      ['KEY', 'AFTER', 'NOW'],
      conflicts,
    ),
    section(
      'Conflicts by column:',
      ['COLUMN', 'ROWS'],
      tables.flatMap((it) =>
        (it.conflictColumns ?? []).map(({ name, rows }) => [nameOf(it), name, String(rows)]),
      ),
    ),
    effects.length > 0 ? `${effects.map(printable).join('\n')}\n\n` : '',
  ].join('');
}

/** What the user must know before the question. */
function planNotes(subject: Subject, flags: UndoFlags, result: UndoResult): string[] {
  const skipped = skippedIn(result);
  return [
    ...(skipped > 0 ? [`${count(skipped, 'row')} with conflicts would be skipped.`] : []),
    ...retryAdvice(subject, flags, result.retry),
    ...cascadeNote(subject, flags, result),
  ];
}

function titleOf({ gtid }: UndoFlags, result: UndoResult): string {
  const { time, transactions, alreadyUndone, resumed } = result;
  const { count: selected = 1, first = gtid, last, lastTime } = transactions ?? {};
  const note = [
    alreadyUndone
      ? `Leaving out ${count(alreadyUndone, 'transaction')} that an earlier undo has reverted.\n`
      : '',
    resumed
      ? `Continuing with ${count(resumed, 'transaction')} that an earlier undo has reverted in part.\n`
      : '',
  ].join('');
  return selected === 1
    ? `${note}Transaction ${first}, committed at ${time}:`
    : `${note}First: ${first} at ${time}\nLast:  ${last} at ${lastTime}\n${count(selected, 'transaction')}:`;
}

function section(title: string, header: readonly string[], rows: readonly string[][]): string {
  if (rows.length === 0) return '';
  const cells = rows.map((row) => row.map((it) => printable(it.replaceAll('\n', '\\n'))));
  return `${[title, ...renderTable(['TABLE', ...header], cells)].join('\n')}\n\n`;
}

/** Whether the command has changed nothing, although rows are still wrong. */
export function isRefusal({ outcome, cause, partlyUndone }: UndoResult): boolean {
  return cause !== undefined || (outcome === 'already-undone' && partlyUndone !== undefined);
}

export function describeOutcome(subject: Subject, flags: UndoFlags, result: UndoResult): string {
  const { name } = subject;
  const { outcome, tables, time, cause, objects = [], retry } = result;
  const rows = tables.reduce((sum, it) => sum + it.inserted + it.updated + it.deleted, 0);
  const skipped = skippedIn(result);
  const refusal = `Cannot undo ${singleOf(flags) ?? 'the selection'}: ${cause}. Nothing was changed.`;
  const created = objects.map((it) => `  ${nameOf(it)}`);
  const cascades = cascadeNote(subject, flags, result);
  const partial = partialNote(subject, flags, result);
  const again = retryAdvice(subject, flags, retry);
  const restore = restoreAdvice(subject, flags, restorePoint(flags, result), objects);
  const lines: Record<UndoResult['outcome'], readonly string[]> = {
    possible: [
      ...partial,
      skipped > 0
        ? 'To revert the rows without conflicts, run:'
        : `None of these rows has ${flags.merge || flags.onlySelected ? 'a conflict' : 'changed since'}. To revert them, run:`,
      undoLine(subject, { ...flags, dryRun: false }),
    ],
    undone: [
      skipped > 0
        ? `${name}: Skipped ${count(skipped, 'row')} with conflicts, and reverted all others. These tables have the skipped rows from before and after the changes:`
        : `${name}: Reverted ${count(rows, 'row change')} in ${count(tables.length, 'table')}.`,
      ...created,
      ...again,
      ...cascades,
      ...partial,
    ],
    'already-undone': [
      `${name}: ${singleOf(flags) ?? 'The selection'} was already ${result.partlyUndone ? 'partly ' : ''}undone at ${time}. Nothing was changed.`,
      ...partial,
    ],
    copied: [
      `${name}: Created these side tables. Drop them after the repair.`,
      ...created,
      ...cascades,
    ],
    conflict: [refusal, ...retryAdvice(subject, flags, retry), ...sideTablesAdvice(subject, flags)],
    // Ignoring a cascade can leave rows lost, so it is not the first choice.
    refused: [
      refusal,
      ...(retry?.options?.ignoreCascades ? [...restore, ...again] : [...again, ...restore]),
    ],
  };
  return lines[outcome].map(printable).join('\n');
}

function skippedIn({ tables }: UndoResult): number {
  return tables.reduce((sum, it) => sum + it.conflicts, 0);
}

function restorePoint(flags: UndoFlags, result: UndoResult): string | null {
  return result.restoreBefore ?? result.transactions?.first ?? singleOf(flags);
}

function cascadeNote(subject: Subject, flags: UndoFlags, result: UndoResult): string[] {
  const { tables, cascadedTo = [] } = result;
  if (cascadedTo.length === 0) return [];
  return [
    `This does not include the rows that cascades may have changed in ${cascadedTo.map(nameOf).join(', ')}.`,
    ...restoreAdvice(subject, flags, restorePoint(flags, result), [...tables, ...cascadedTo]),
  ];
}

function partialNote(subject: Subject, flags: UndoFlags, { partlyUndone }: UndoResult): string[] {
  if (!partlyUndone) return [];
  return [
    `The earlier undo of ${count(partlyUndone, 'transaction')} was partial: it skipped rows with conflicts, and release 0.4.0 did not record which.`,
    'They are in the tables TABLE_skipped_before_N and TABLE_skipped_after_N, which it created beside each affected table.',
    ...sideTablesAdvice(subject, flags),
  ];
}
