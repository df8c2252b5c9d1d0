/** The commands that `radondb undo` prints. Pure. */
import type { UndoResult, UndoRetry } from '@radondb/api/agent-protocol';
import { quoteName, withSuffix } from '@radondb/mysql/sql';
import { quote } from '../context.ts';
import { allArguments, selectionArguments, type UndoFlags } from './request.ts';

export type Subject = Readonly<Record<'command' | 'place' | 'name', string>>;
type Target = NonNullable<UndoResult['objects']>[number];

/** It keeps --dry-run and --side-tables, so that following advice changes no more than was asked. */
export function undoLine({ command, name, place }: Subject, flags: UndoFlags): string {
  const args = flags.sideTables
    ? [...selectionArguments(flags), '--side-tables']
    : [...allArguments(flags), ...(flags.dryRun ? ['--dry-run'] : [])];
  return `  ${command} undo ${name} ${args.join(' ')}${place}`;
}

export function sideTablesAdvice(subject: Subject, flags: UndoFlags): string[] {
  return [
    'To get the earlier rows for a repair with SQL, run:',
    undoLine(subject, { ...flags, sideTables: true }),
  ];
}

export function retryAdvice(subject: Subject, flags: UndoFlags, retry?: UndoRetry): string[] {
  if (retry === undefined) return [];
  const { gtids, sinceUs, untilUs, options: { autoColumns, ...options } = {} } = retry;
  const changed = {
    ...flags,
    ...options,
    ...(autoColumns && { autoColumn: autoColumns }),
    ...(gtids !== undefined && { gtid: gtids }),
    ...(sinceUs !== undefined && { since: sinceUs }),
    ...(untilUs !== undefined && { until: untilUs }),
  };
  return [`${purposeOf(flags, retry)}, run:`, undoLine(subject, changed)];
}

function purposeOf(flags: UndoFlags, { gtids, sinceUs, untilUs, options = {} }: UndoRetry): string {
  if (gtids !== undefined) return 'To undo the other transactions';
  if (sinceUs !== undefined) return 'To undo only the transactions from then on';
  if (untilUs !== undefined) return 'To end the period now';
  if (options.ignoreCascades)
    return 'If you know that no cascade changed a row, or to revert only the logged rows';
  if (options.autoColumns && !options.merge) return 'To try without that column';
  if (!options.merge)
    return options.skipConflicts
      ? 'To revert the other rows, and save those with conflicts'
      : 'To try again';
  const added = options.autoColumns?.filter((it) => !flags.autoColumn?.includes(it)) ?? [];
  const merge =
    added.length > 0
      ? `The application seems to set ${added.join(' and ')} in every update. To keep the later values there, and revert the other changes`
      : 'To revert only the columns that it changed, and keep later changes to the others';
  return options.skipConflicts ? `${merge}, except in the rows that still have a conflict` : merge;
}

/** All tables share one command, because each command restores the whole backup. */
export function restoreAdvice(
  { command, name, place }: Subject,
  { identitySecret }: UndoFlags,
  gtid: string | null,
  objects: readonly Target[],
): string[] {
  if (objects.length === 0 || gtid === null) return [];
  const identity =
    identitySecret === undefined ? '' : ` --identity-secret ${quote(identitySecret)}`;
  const line = (what: string, copy: string): string =>
    `  ${command} restore ${name} ${what} --before-gtid ${gtid} ${copy}${identity}${place}`;
  const flagOf = (it: Target): string =>
    `--${it.name === undefined ? 'database' : 'table'} ${quote(nameOf(it))}`;
  const alone = (it: Target): string =>
    line(
      flagOf(it),
      `--as ${quote(nameOf({ schema: withSuffix(it.name ?? it.schema, '_before') }))}`,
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
export function nameOf({ schema, name }: Target): string {
  const parts = name === undefined ? [schema] : [schema, name];
  return parts.map((it) => (/^\w+$/.test(it) ? it : quoteName(it))).join('.');
}
