/** The messages of an import that is running or has stopped early. Pure. */
import { formatBytes } from '@radondb/api';
import { SqlError } from '@radondb/mysql/client';
import { InputError, printable, quoteName } from '@radondb/mysql/sql';
import { withAdvice } from './advice.ts';
import type { Importer } from './importer.ts';
import { IncompleteError, RefusedFileError } from './problems.ts';

export function describeProgress(importer: Importer, size: number | null): string {
  const { phase, bytesDone, line, report, isWaiting } = importer;
  const share = size ? ` of ${formatBytes(size)} (${Math.floor((100 * bytesDone) / size)} %)` : '';
  if (phase === 'checking') return `Checking the file: ${formatBytes(bytesDone)}${share}`;
  const table = report.lastTable === null ? '' : `, table ${quoteName(report.lastTable.name)}`;
  const waits = isWaiting ? ', waiting for the replicas' : '';
  return `Importing: ${formatBytes(bytesDone)}${share}, line ${line ?? report.completedLine}${table}${waits}`;
}

/** Names the line, the cause, and what was loaded before it. */
export function describeFailure(importer: Importer, error: Error, isInterrupted: boolean): string {
  if (error instanceof RefusedFileError) return `${error.message}\nNothing was loaded.`;
  const { phase, report } = importer;
  const failures = [...report.failures.values()].map((it) => `  ${it}`);
  if (failures.length > 0) failures.unshift('These objects are missing, incomplete or different:');
  if (error instanceof IncompleteError)
    return [
      ...failures,
      `Everything else was loaded. In all: ${report.loaded()}.`,
      'After you have corrected a cause, dump that table or database alone, and import it with --overwrite.',
    ].join('\n');
  const line = (error instanceof InputError ? error.line : null) ?? importer.line;
  const isUnknown = error instanceof SqlError && error.errno === null && phase === 'loading';
  const lines = [
    printable(`${line === null ? '' : `line ${line}: `}${cause(error, isInterrupted)}`),
    ...failures,
  ];
  if (isUnknown)
    lines.push('That statement may or may not have been committed, so it was not repeated.');
  lines.push(...report.afterFailure.map(printable));
  if (report.statements === 0 && !isUnknown && !report.hasChanged('replaced'))
    return [...lines, 'Nothing was loaded.'].join('\n');
  const last = report.lastTable;
  lines.push(
    `Loaded so far, through the statement at line ${report.completedLine}: ${report.loaded()}.`,
  );
  if (last !== null)
    lines.push(printable(`The table ${quoteName(last.schema, last.name)} may be incomplete.`));
  if (report.hasUncommittedRows && !isUnknown)
    lines.push('The rows of the open transaction were rolled back.');
  lines.push(report.howToStartOver());
  if (!importer.hasFirstPass && !isInterrupted && !isUnknown)
    lines.push(
      'A pipe can be read only once, so it was not checked in advance. Import a file to have its problems listed before anything is loaded.',
    );
  return lines.join('\n');
}

function cause(error: Error, isInterrupted: boolean): string {
  if (error instanceof SqlError && error.errno !== null) return withAdvice(error);
  if (isInterrupted) return 'The import was interrupted.';
  if (error instanceof SqlError)
    return `The connection to the primary was lost, for example in a failover (${error.message}).`;
  return error.message;
}
