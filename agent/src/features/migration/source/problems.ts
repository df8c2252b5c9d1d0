/** What blocks a migration, and what to do about it (I10). Pure. */
import {
  abbreviateGtids,
  countGtids,
  type Finding,
  type GtidSet,
  isEmptyGtids,
  subtractGtids,
} from '@radondb/api';
import type {
  Comparison,
  MigrationProblem,
  SourceFinding,
  TableProgress,
} from '@radondb/api/agent-protocol';
import { MAX_LISTED, type MigrationProgress } from '@radondb/api/v1';
import type { SourceFacts } from '../../../ha/core/migration.ts';
import type { MysqlObservation } from '../../../ha/ports.ts';

export const START_AGAIN = 'delete the MysqlCluster and its volumes, and create it again';
const MAX_CHARACTERS = 1_000;
/** The copy has a longer timeout than replica_net_timeout, so only replication fails. */
const SLOW_GREETING =
  "The source did not answer in time, usually because its reverse DNS lookup of the pod's address is slow. Correct its DNS configuration, or start it with skip_name_resolve. Retrying.";

/** The sets are what the lead had executed or received before and after `source` was read. */
export function problemOfHistory(
  source: SourceFacts,
  before: GtidSet,
  after: GtidSet,
): MigrationProblem | null {
  const lacked = subtractGtids(subtractGtids(before, source.executed), source.owned);
  if (!isEmptyGtids(lacked))
    return {
      reason: 'SourceDiverged',
      message: `The source lacks ${countGtids(lacked)} transaction(s) that this cluster has: ${abbreviateGtids(lacked, MAX_CHARACTERS)}. Check that spec.bootstrap.migrate names the right server. If the source has lost them in a crash or a failover, ${START_AGAIN}.`,
    };
  const purged = subtractGtids(source.purged, after);
  if (!isEmptyGtids(purged))
    return {
      reason: 'SourceBinlogPurged',
      message: `The source has purged binlogs with ${countGtids(purged)} transaction(s) that this cluster needs. Name a replica of the source that still has them, or keep binlogs longer, ${START_AGAIN}.`,
    };
  if (source.filtersBinlog)
    return {
      reason: 'SourceBinlogIncomplete',
      message: `The source does not log all changes: it has binlog-do-db or binlog-ignore-db, or it is a replica without log_replica_updates. Correct that. If rows have changed meanwhile, ${START_AGAIN}.`,
    };
  return null;
}

/** @param hasApplied the lead has just applied a statement instead of rows */
export function problemOfFormat(source: SourceFacts, hasApplied: boolean): MigrationProblem | null {
  if (!source.logsStatements && !hasApplied) return null;
  const cause = source.logsStatements
    ? 'The binlog_format of the source is no longer ROW. Run SET GLOBAL binlog_format=ROW there, add it to my.cnf, and let the application reconnect.'
    : 'A session of the source has logged statements instead of rows. Find the client that sets binlog_format, or that connected while it was not ROW.';
  const message = `${cause} Statements can produce different rows in the cluster, so all rows are compared again.`;
  return { reason: 'BinlogNotRowFormat', message };
}

/** After the cutover. @param written transactions of the source that the cluster lacks */
export function findingOfUse(
  address: string,
  isWritable: boolean,
  written: GtidSet,
): Finding | null {
  const source = `The source of the migration at ${address}`;
  const inUse = { type: 'SourceInUse', status: 'True' } as const;
  if (!isEmptyGtids(written)) {
    const message = `${source} has taken writes since the cutover, and this cluster lacks them. The first are ${abbreviateGtids(written, MAX_CHARACTERS)}. Stop its clients, make it read-only, and recover the writes from its binlog.`;
    return { ...inUse, reason: 'SourceWritten', message };
  }
  const message = `${source} is writable again, and this cluster would not get its writes. Stop whatever has reopened it, and run SET GLOBAL super_read_only=ON there.`;
  return isWritable ? { ...inUse, reason: 'SourceWritable', message } : null;
}

export function problemOfChannel({
  applierError,
  receiverError,
}: Pick<MysqlObservation, 'applierError' | 'receiverError'>): MigrationProblem | null {
  if (applierError !== null)
    return {
      reason: 'ApplyFailed',
      message: `A transaction of the source cannot be applied: ${sentence(applierError)} It is retried and never skipped. If no setting in spec.mysql.config allows it, correct the cause on the source, ${START_AGAIN}.`,
    };
  if (receiverError === null) return null;
  const next = receiverError.includes('waiting for initial communication packet')
    ? SLOW_GREETING
    : 'Retrying.';
  const message = `Cannot replicate from the source: ${sentence(receiverError)} ${next}`;
  return { reason: 'ReceiveFailed', message };
}

/** Only some of MySQL's messages end with a full stop. */
function sentence(error: string): string {
  const text = shorten(error.trimEnd());
  return text.endsWith('.') ? text : `${text}.`;
}

export function problemOfCheck(findings: readonly SourceFinding[]): MigrationProblem | null {
  const errors = findings.filter(({ severity }) => severity === 'error');
  if (errors.length === 0) return null;
  const message = errors.slice(0, MAX_LISTED).map(describeFinding).join(' ');
  return { reason: 'SourceCheckFailed', message };
}

export function describeFinding({ reason, message, fix, config }: SourceFinding): string {
  // On one line, settings can be pasted only as a flow mapping.
  const remedy = config ? `Set in spec.mysql.config: ${JSON.stringify(config)}` : fix;
  return shorten(`${reason}: ${message} ${remedy.replaceAll('\n', ' ')}`.trim());
}

export function differencesOf({ differences, skipped }: Comparison): string[] {
  return [
    ...differences.map(
      ({ kind, name, problem, detail }) => `${kind} ${name}: ${problem}: ${detail}`,
    ),
    ...skipped.map(({ name, cause }) => `${name} could not be compared: ${cause}`),
  ]
    .slice(0, MAX_LISTED)
    .map(shorten);
}

export function progressOf(progress: TableProgress): MigrationProgress {
  const { percent, secondsLeft, tablesDone, tablesTotal, active } = progress;
  const tables = active.slice(0, MAX_LISTED).map(({ table, rows, rowsTotal }) => ({
    name: table,
    rowsDone: Math.round(rows),
    rowsTotal: Math.round(rowsTotal),
  }));
  const left = secondsLeft === null ? {} : { secondsLeft: Math.ceil(secondsLeft) };
  return { percent: Math.floor(percent), ...left, tablesDone, tablesTotal, tables };
}

function shorten(text: string): string {
  return text.length > MAX_CHARACTERS ? `${text.slice(0, MAX_CHARACTERS)}…` : text;
}
