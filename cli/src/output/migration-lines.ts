/** `status.migration` as lines of text. Names come from the source, so they are made printable. */

import type { MysqlCluster } from '@radondb/api';
import { isMigrationOver, type MigrationStatus } from '@radondb/api/v1';
import { printable } from '@radondb/mysql/sql';
import { count } from '@radondb/runtime';
import { renderTable } from './table.ts';

const AFTER_CUTOVER = ['SourceInUse', 'SourceWatched', 'AccountsMigrated'];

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
      (account) => `account that cannot log in to the cluster: ${account}`,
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

/** What is wrong after the cutover. These conditions are absent while all is well. */
export function cutOverWarnings({ status }: MysqlCluster): readonly string[] {
  return (status?.conditions ?? [])
    .filter(({ type }) => AFTER_CUTOVER.includes(type))
    .map(({ type, message }) => printable(`${type}: ${message}`));
}

/** For `radondb status`. Empty unless the cluster is migrating. */
export function migrationSummary(status: MigrationStatus | undefined): readonly string[] {
  if (status === undefined || isMigrationOver(status)) return [];
  return [printable(`migration: ${status.phase}. ${status.message}`)];
}
