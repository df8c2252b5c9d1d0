/** What the status says about the binlog archive and the periods that can be restored. */
import { ARCHIVE_INCOMPLETE, type ArchiveReport } from '../agent-protocol/archive.ts';
import type { MemberReport } from '../agent-protocol/member-report.ts';
import { describeForeignHistory, FOREIGN_HISTORY } from '../histories.ts';
import type { MysqlClusterStatus } from '../v1/mysql-cluster.ts';
import { applierErrorOf, type ConditionDraft } from './view.ts';

/** The status has a size limit, and each gap begins another period. */
const MAX_WINDOWS = 20;

export interface ArchiveStatusInput {
  /** Whether the spec asks for an archive, and this site is the one that writes it. */
  readonly isEnabled: boolean;
  readonly cluster: { readonly namespace: string; readonly name: string };
  /** The member that accepts writes. */
  readonly primary: string | undefined;
  readonly reports: ReadonlyMap<string, MemberReport | null>;
  readonly previous: MysqlClusterStatus | undefined;
  /** RFC 3339. */
  readonly now: string;
  /** Formats Unix milliseconds as RFC 3339. */
  timeOf(unixMs: number): string;
}

export interface ArchiveStatus {
  readonly conditions: readonly ConditionDraft[];
  readonly fields: Pick<MysqlClusterStatus, 'recoverable' | 'backupRequest' | 'backupStore'>;
}

export function archiveStatus(input: ArchiveStatusInput): ArchiveStatus {
  const { primary, reports, previous, now } = input;
  if (!input.isEnabled) return { conditions: [], fields: {} };
  const report = reports.get(primary ?? '')?.archive;
  const conditions: ConditionDraft[] = [
    {
      type: 'Archiving',
      ...(incompleteStop(input) ?? foreignHistory(input) ?? conditionOf(primary, report)),
    },
    ...laterWrites(input, report),
  ];
  // Keep the previous values until a primary has read the store.
  if (report?.windows === undefined) {
    const { recoverable, backupRequest } = previous ?? {};
    const fields = { ...(recoverable && { recoverable }), ...(backupRequest && { backupRequest }) };
    return { conditions, fields: { ...fields, ...storeField(input, undefined) } };
  }
  const recoverable = report.windows
    .slice(-MAX_WINDOWS)
    .map(({ fromMs, toMs }) => ({ from: input.timeOf(fromMs), to: input.timeOf(toMs) }));
  const reason = report.backupNeeded ?? (areAppliersStopped(input) ? 'AppliersStopped' : null);
  const known = previous?.backupRequest;
  const backupRequest = reason && (known?.reason === reason ? known : { reason, since: now });
  const store = storeField(input, report.check);
  return { conditions, fields: { recoverable, ...store, ...(backupRequest && { backupRequest }) } };
}

function storeField(
  input: ArchiveStatusInput,
  check: ArchiveReport['check'],
): Pick<MysqlClusterStatus, 'backupStore'> {
  const before = input.previous?.backupStore;
  if (check === undefined) return before ? { backupStore: before } : {};
  const { location, atMs, backups, archiveAtMs } = check;
  // A new primary can need hours for its first round through a large archive.
  const earlier = before?.location === location ? before.archiveCheckedAt : undefined;
  const archiveCheckedAt = archiveAtMs === undefined ? earlier : input.timeOf(archiveAtMs);
  const range = backups && {
    oldestBackup: input.timeOf(backups.fromMs),
    newestBackup: input.timeOf(backups.toMs),
  };
  return {
    backupStore: {
      location,
      checkedAt: input.timeOf(atMs),
      ...range,
      ...(archiveCheckedAt && { archiveCheckedAt }),
    },
  };
}

/** The message is written here, because the archiver does not know the namespace and the name that the command needs. */
function foreignHistory(input: ArchiveStatusInput): Omit<ConditionDraft, 'type'> | null {
  const report = input.reports.get(input.primary ?? '');
  if (report?.archive?.problem?.reason !== FOREIGN_HISTORY) return null;
  const message = `${describeForeignHistory({ ...input.cluster, clusterId: report.clusterId })}.`;
  return { status: 'False', reason: FOREIGN_HISTORY, message };
}

function laterWrites(
  input: ArchiveStatusInput,
  report: ArchiveReport | undefined,
): readonly ConditionDraft[] {
  const sentences = report?.laterWrites?.map(
    ({ timeline, transactions, untilMs, command }) =>
      `The replaced timeline ${timeline} has ${transactions} transaction(s) up to ${input.timeOf(untilMs)} that this cluster lacks. To restore them into another cluster, run "${command}".`,
  );
  const known = input.previous?.conditions?.find(({ type }) => type === 'LaterWritesStored');
  const message = report?.windows === undefined ? known?.message : sentences?.join(' ');
  return message
    ? [{ type: 'LaterWritesStored', status: 'True', reason: 'TimelineReplaced', message }]
    : [];
}

/** The warning of a primary that has stopped stays until another one archives. */
function incompleteStop(input: ArchiveStatusInput): Omit<ConditionDraft, 'type'> | null {
  const { primary, reports, previous } = input;
  if (reports.get(primary ?? '')?.archive !== undefined) return null;
  const problems = [...reports.values()].map((it) => it?.archive?.problem);
  const found = [...problems, ...(previous?.conditions ?? [])].find(
    (it) => it?.reason === ARCHIVE_INCOMPLETE,
  );
  return found ? { status: 'False', reason: found.reason, message: found.message } : null;
}

/** A replay uses the same applier as a replica, so it would stop at the same transaction. */
function areAppliersStopped({ reports, primary }: ArchiveStatusInput): boolean {
  const voters = [...reports.values()].flatMap((it) => (it?.voter ? [it] : []));
  const replicas = voters.filter(({ member }) => member !== primary);
  return replicas.length > 0 && replicas.every((report) => applierErrorOf(report) !== null);
}

function conditionOf(
  primary: string | undefined,
  report: ArchiveReport | undefined,
): Omit<ConditionDraft, 'type'> {
  if (primary === undefined)
    return { status: 'Unknown', reason: 'NoPrimary', message: 'No member accepts writes.' };
  if (report === undefined) {
    const message = `${primary} does not archive its binlog yet. It starts after its next restart.`;
    return { status: 'False', reason: 'ArchiverNotRunning', message };
  }
  if (report.problem !== undefined) return { status: 'False', ...report.problem };
  if (report.windows === undefined)
    return { status: 'Unknown', reason: 'ArchiverStarting', message: 'The store is being read.' };
  if (report.backupNeeded === 'Upgraded') {
    const message =
      'The binlog is archived, but the backups are of the previous MySQL series. Until a new backup has ended, only a cluster of that series can restore them.';
    return { status: 'True', reason: 'AwaitingBackup', message };
  }
  if (report.backupNeeded !== undefined) {
    const message =
      report.windows.length === 0
        ? 'The binlog is archived, but nothing can be restored until a backup has ended.'
        : 'The binlog is archived. Until a backup has ended, a restore starts from a backup of the parent timeline, or from one that precedes discarded transactions.';
    return { status: 'True', reason: 'AwaitingBackup', message };
  }
  const note = report.refusesDeletes
    ? ' The store refuses deletes, so segments are not merged.'
    : '';
  const versions = report.keepsVersions
    ? ' The bucket is versioned or has soft delete, so deleted backups and segments use space until a lifecycle rule or the soft delete period removes them.'
    : '';
  const message = `The binlog is archived.${note}${versions}`;
  return { status: 'True', reason: 'ArchiveCurrent', message };
}

/** One line for people; null for a cluster without an archive. */
export function describeRecoverable(status: MysqlClusterStatus | undefined): string | null {
  if (status?.recoverable === undefined) return null;
  if (status.recoverable.length === 0) return 'nothing until a backup has ended';
  return status.recoverable.map(({ from, to }) => `${from} to ${to}`).join(', ');
}
