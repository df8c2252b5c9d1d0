/** The messages of an import that is running or has stopped early. Pure. */
import { formatBytes } from '@radondb/api';
import { SqlError } from '@radondb/mysql/client';
import { InputError, printable, quoteName } from '@radondb/mysql/sql';
import type { Importer } from './importer.ts';

const DENIED =
  'Import has only the privileges of the application account. If the account may not create the database, declare it as a MysqlDatabase, or load the dump into another one with --database.';
const PACKET = 'Raise spec.mysql.config.max_allowed_packet.';
const FAILOVER = 'The primary is changing. Wait until the cluster is ready.';
/** By MySQL's error number. */
const ADVICE: Readonly<Record<number, string>> = {
  1044: DENIED,
  1064: 'The source may use syntax that this MySQL version does not have, such as a MariaDB sequence or UUID column.',
  1142: DENIED,
  1153: PACKET,
  1227: 'Import has only the privileges of the application account. Remove the statement from the file.',
  1273: 'Replace the collation in the file with one that SHOW COLLATION lists.',
  1290: FAILOVER,
  1301: PACKET,
  1836: FAILOVER,
  6125: 'Add a unique key on the referenced columns, or set spec.mysql.config.restrict_fk_on_non_standard_key to OFF.',
};

export function describeProgress(importer: Importer, size: number | null): string {
  const { phase, bytesRead, line, completedLine, report } = importer;
  const share = size ? ` of ${formatBytes(size)} (${Math.floor((100 * bytesRead) / size)} %)` : '';
  if (phase === 'checking') return `Checking the file: ${formatBytes(bytesRead)}${share}`;
  const table = report.lastTable === null ? '' : `, table ${quoteName(report.lastTable.name)}`;
  return `Importing: ${formatBytes(bytesRead)}${share}, line ${line ?? completedLine}${table}`;
}

/** Names the line, the cause, and what was loaded before it. */
export function describeFailure(importer: Importer, error: Error, isInterrupted: boolean): string {
  const { phase, report, completedLine } = importer;
  const line = (error instanceof InputError ? error.line : null) ?? importer.line;
  const isUnknown = error instanceof SqlError && error.errno === null && phase === 'loading';
  const lines = [
    printable(`${line === null ? '' : `line ${line}: `}${cause(error, isInterrupted)}`),
  ];
  if (isUnknown)
    lines.push('That statement may or may not have been committed, so it was not repeated.');
  if (report.statements === 0 && !isUnknown && !report.hasChanged('replaced'))
    return [...lines, 'Nothing was loaded.'].join('\n');
  const last = report.lastTable;
  lines.push(`Loaded so far, through the statement at line ${completedLine}: ${report.loaded()}.`);
  if (last !== null)
    lines.push(printable(`The table ${quoteName(last.schema, last.name)} may be incomplete.`));
  if (report.hasUncommittedRows && !isUnknown)
    lines.push('The rows of the open transaction were rolled back.');
  lines.push(report.howToStartOver());
  return lines.join('\n');
}

function cause(error: Error, isInterrupted: boolean): string {
  if (error instanceof SqlError && error.errno !== null)
    return `${error.message}. ${ADVICE[error.errno] ?? ''}`.trimEnd();
  if (isInterrupted) return 'The import was interrupted.';
  if (error instanceof SqlError)
    return `The connection to the primary was lost, for example in a failover (${error.message}).`;
  return error.message;
}
