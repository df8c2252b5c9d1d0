/** The output of `radondb undo`. Pure. */
import type { UndoResult, UndoSample, UndoTable } from '@radondb/api/agent-protocol';
import { printable, quoteName } from '@radondb/mysql/sql';
import { count } from '@radondb/runtime';
import { quote } from '../context.ts';
import { renderTable } from '../output/table.ts';
import { allArguments, selectionArguments, singleOf, type UndoFlags } from './request.ts';

type Subject = Readonly<Record<'command' | 'place' | 'name', string>>;
type Target = NonNullable<UndoResult['objects']>[number];

export function describeRows(flags: UndoFlags, result: UndoResult): string {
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
  ].join('');
}

function titleOf({ gtid }: UndoFlags, { time, transactions, alreadyUndone }: UndoResult): string {
  const { count: selected = 1, first = gtid, last, lastTime } = transactions ?? {};
  const note = alreadyUndone
    ? `Leaving out ${count(alreadyUndone, 'transaction')} that an earlier undo has reverted.\n`
    : '';
  return selected === 1
    ? `${note}Transaction ${first}, committed at ${time}:`
    : `${note}First: ${first} at ${time}\nLast:  ${last} at ${lastTime}\n${count(selected, 'transaction')}:`;
}

function section(title: string, header: readonly string[], rows: readonly string[][]): string {
  if (rows.length === 0) return '';
  const cells = rows.map((row) => row.map((it) => printable(it.replaceAll('\n', '\\n'))));
  return `${[title, ...renderTable(['TABLE', ...header], cells)].join('\n')}\n\n`;
}

export function undoLine({ command, name, place }: Subject, args: readonly string[]): string {
  return `  ${command} undo ${name} ${args.join(' ')}${place}`;
}

export function describeOutcome(subject: Subject, flags: UndoFlags, result: UndoResult): string {
  const { name } = subject;
  const { outcome, tables, time, cause, objects = [], cascadedTo = [] } = result;
  const rows = tables.reduce((sum, it) => sum + it.inserted + it.updated + it.deleted, 0);
  const skipped = tables.reduce((sum, it) => sum + it.conflicts, 0);
  const what = singleOf(flags) ?? 'the selection';
  const refusal = `Cannot undo ${what}: ${cause}. Nothing was changed.`;
  const gtid = result.transactions?.first ?? what;
  const created = objects.map((it) => `  ${nameOf(it)}`);
  const cascades =
    cascadedTo.length === 0
      ? []
      : [
          `This does not include the rows that cascades may have changed in ${cascadedTo.map(nameOf).join(', ')}.`,
          ...restoreAdvice(subject, flags, gtid, [...tables, ...cascadedTo]),
        ];
  const lines: Record<UndoResult['outcome'], readonly string[]> = {
    possible: [
      skipped > 0
        ? `${count(skipped, 'row')} would be skipped. To revert the others, run the command without --dry-run.`
        : `None of these rows has ${flags.merge ? 'a conflict' : 'changed since'}. To revert them, run the command without --dry-run.`,
      ...cascades,
    ],
    undone: [
      skipped > 0
        ? `${name}: Skipped ${count(skipped, 'row')} with conflicts, and reverted all others. These tables have the skipped rows from before and after the changes:`
        : `${name}: Reverted ${count(rows, 'row change')} in ${count(tables.length, 'table')}.`,
      ...created,
      ...cascades,
    ],
    'already-undone': [
      `${name}: ${singleOf(flags) ?? 'The selection'} was already ${result.partlyUndone ? 'partly ' : ''}undone at ${time}. Nothing was changed.`,
    ],
    copied: [
      `${name}: Created these side tables. Drop them after the repair.`,
      ...created,
      ...cascades,
    ],
    conflict: [refusal, ...conflictAdvice(subject, flags, result)],
    refused: [refusal, ...restoreAdvice(subject, flags, gtid, objects)],
  };
  return [...lines[outcome], ...partialNote(result)].map(printable).join('\n');
}

function partialNote({ partlyUndone }: UndoResult): string[] {
  if (!partlyUndone) return [];
  return [
    `The earlier undo of ${count(partlyUndone, 'transaction')} was partial: it skipped rows with conflicts.`,
    'Repair them with SQL from the tables TABLE_skipped_before_N and TABLE_skipped_after_N, which it created beside each affected table.',
  ];
}

function conflictAdvice(subject: Subject, flags: UndoFlags, { tables }: UndoResult): string[] {
  const canMerge =
    !flags.merge && tables.some((it) => it.conflicts > 0 && it.updated + it.inserted > 0);
  const withFlag = (flag: UndoFlags): string =>
    undoLine(subject, allArguments({ ...flags, ...flag }));
  const lines: string[] = [];
  if (canMerge)
    lines.push(
      'To revert only the columns that it changed, and keep later changes to the others, run:',
      withFlag({ merge: true }),
    );
  else if (!flags.skipConflicts)
    lines.push(
      'To revert the other rows, and save those with conflicts, run:',
      withFlag({ skipConflicts: true }),
    );
  return [
    ...lines,
    'To get the earlier rows for a repair with SQL, run:',
    undoLine(subject, [...selectionArguments(flags), '--side-tables']),
  ];
}

/** All tables share one command, because each command restores the whole backup. */
function restoreAdvice(
  { command, name, place }: Subject,
  { identitySecret }: UndoFlags,
  gtid: string,
  objects: readonly Target[],
): string[] {
  if (objects.length === 0) return [];
  const identity =
    identitySecret === undefined ? '' : ` --identity-secret ${quote(identitySecret)}`;
  const line = (what: string, copy: string): string =>
    `  ${command} restore ${name} ${what} --before-gtid ${gtid} ${copy}${identity}${place}`;
  const flagOf = (it: Target): string =>
    `--${it.name === undefined ? 'database' : 'table'} ${quote(nameOf(it))}`;
  const alone = (it: Target): string =>
    line(
      flagOf(it),
      `--as ${quote(nameOf({ schema: `${(it.name ?? it.schema).slice(0, 57)}_before` }))}`,
    );
  const tables = [...new Set(objects.filter((it) => it.name !== undefined).map(flagOf))];
  const lines =
    tables.length > 1
      ? [
          line(tables.join(' '), `--suffix _before_${gtid.split(':').at(-1)}`),
          ...objects.filter((it) => it.name === undefined).map(alone),
        ]
      : objects.map(alone);
  return ['To get the earlier rows from a backup, run:', ...new Set(lines)];
}

/** As `--table` and `--database` accept it. */
function nameOf({ schema, name }: Target): string {
  const parts = name === undefined ? [schema] : [schema, name];
  return parts.map((it) => (/^\w+$/.test(it) ? it : quoteName(it))).join('.');
}
