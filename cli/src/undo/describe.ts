/** The output of `radondb undo`. Pure. */
import type { UndoResult, UndoSample, UndoTable } from '@radondb/api/agent-protocol';
import { printable, quoteName } from '@radondb/mysql/sql';
import { quote } from '../context.ts';
import { renderTable } from '../output/table.ts';
import { count } from '../transfer/progress.ts';

type Subject = Readonly<Record<'command' | 'place' | 'name' | 'gtid', string>>;
type Target = NonNullable<UndoResult['objects']>[number];

export function describeRows(gtid: string, { time, tables }: UndoResult): string {
  if (tables.length === 0) return '';
  const state = (text = '(no row)'): string => text || '(exists)';
  const samples = (of: (table: UndoTable) => readonly UndoSample[]): string[][] =>
    tables.flatMap((it) =>
      of(it).map(({ key, from, to }) => [nameOf(it), key, state(from), state(to)]),
    );
  const counts = tables.map((it) => [
    nameOf(it),
    ...[it.inserted, it.updated, it.deleted].map(String),
  ]);
  const conflicts = samples((it) => it.conflictSamples);
  const total = tables.reduce((sum, it) => sum + it.conflicts, 0);
  return [
    section(
      `Transaction ${gtid}, committed at ${time}:`,
      ['INSERTED', 'UPDATED', 'DELETED'],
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

function section(title: string, header: readonly string[], rows: readonly string[][]): string {
  if (rows.length === 0) return '';
  const cells = rows.map((row) => row.map((it) => printable(it.replaceAll('\n', '\\n'))));
  return `${[title, ...renderTable(['TABLE', ...header], cells)].join('\n')}\n\n`;
}

export function describeOutcome(
  { command, place, name, gtid }: Subject,
  result: UndoResult,
): string {
  const { outcome, tables, time, cause, objects = [] } = result;
  const rows = tables.reduce((sum, it) => sum + it.inserted + it.updated + it.deleted, 0);
  const refusal = `Cannot undo ${gtid}: ${cause}. Nothing was changed.`;
  const restores = objects.map((it) => {
    const copy = nameOf({ schema: `${(it.name ?? it.schema).slice(0, 57)}_before` });
    return `  ${command} restore ${name} --${it.name === undefined ? 'database' : 'table'} ${quote(nameOf(it))} --before-gtid ${gtid} --as ${quote(copy)}${place}`;
  });
  const lines: Record<UndoResult['outcome'], readonly string[]> = {
    possible: [
      'None of these rows has changed since. To revert them, run the command without --dry-run.',
    ],
    undone: [`${name}: Reverted ${count(rows, 'row change')} in ${count(tables.length, 'table')}.`],
    'already-undone': [`${name}: ${gtid} was already undone at ${time}. Nothing was changed.`],
    copied: [
      `${name}: Created these side tables. Drop them after the repair.`,
      ...objects.map((it) => `  ${nameOf(it)}`),
    ],
    conflict: [
      refusal,
      'To get the earlier rows for a repair with SQL, run:',
      `  ${command} undo ${name} --gtid ${gtid} --side-tables${place}`,
    ],
    refused: [
      refusal,
      ...(restores.length > 0 ? ['To get the earlier rows from a backup, run:'] : []),
      ...new Set(restores),
    ],
  };
  return lines[outcome].map(printable).join('\n');
}

/** As `--table` and `--database` accept it. */
function nameOf({ schema, name }: Target): string {
  const parts = name === undefined ? [schema] : [schema, name];
  return parts.map((it) => (/^\w+$/.test(it) ? it : quoteName(it))).join('.');
}
