/** `status.migration` as lines of text. Names come from the source, so they are made printable. */

import { isMigrationOver, type MigrationStatus } from '@radondb/api/v1';
import { printable } from '@radondb/mysql/sql';
import { count } from '../transfer/progress.ts';
import { renderTable } from './table.ts';

export function migrationLines(name: string, status: MigrationStatus): readonly string[] {
  const { phase, reason, message, lead, progress, verification, warnings = [] } = status;
  const { lagSeconds, lagTransactions, accountsWithoutLogin = [] } = status;
  const tables = (progress?.tables ?? []).map(({ name: table, rowsDone, rowsTotal }) => [
    printable(table),
    ...[rowsDone, rowsTotal].map((rows) => rows.toLocaleString('en-US')),
  ]);
  const lag = `lag: ${count(lagTransactions ?? 0, 'transaction')}, ${lagSeconds ?? '?'} s`;
  const lines = [
    `${name}  ${phase}${reason === undefined ? '' : `, blocked (${reason})`}`,
    message,
    ...(lead === undefined ? [] : [`lead: ${lead}`]),
    ...(lagTransactions === undefined ? [] : [lag]),
    ...(tables.length === 0 ? [] : renderTable(['TABLE', 'ROWS', 'OF ABOUT'], tables)),
    ...(verification === undefined ? [] : verificationLines(verification)),
    ...warnings.map((warning) => `warning: ${warning}`),
    ...accountsWithoutLogin.map(
      (account) => `account that is not migrated with its login: ${account}`,
    ),
  ];
  return lines.map(printable);
}

export function verificationLines(
  verification: NonNullable<MigrationStatus['verification']>,
): readonly string[] {
  const { equal, incomplete, rows, tables, at, differences } = verification;
  const compared = `${count(rows, 'row')} in ${count(tables, 'table')} compared at ${at}`;
  const unequal = incomplete
    ? 'no difference was found, but some tables could not be compared'
    : 'the copy differs from the source';
  const summary = `${compared}: ${equal ? 'all are equal' : unequal}`;
  return [summary, ...differences.map((difference) => `  ${printable(difference)}`)];
}

/** For `radondb status`. Empty unless the cluster is migrating. */
export function migrationSummary(status: MigrationStatus | undefined): readonly string[] {
  if (status === undefined || isMigrationOver(status)) return [];
  return [printable(`migration: ${status.phase}. ${status.message}`)];
}
