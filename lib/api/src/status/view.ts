import type { SiteReport } from '../agent-protocol/sites.ts';
import type { LogReport, MemberReport } from '../agent-protocol.ts';
import type { ConditionType } from '../condition-types.ts';
import { applyDefaults } from '../defaults/mysql-cluster.ts';
import { parseDurationMs } from '../duration.ts';
import { memberNames, readerNames } from '../names.ts';
import type { MysqlCluster } from '../v1/mysql-cluster.ts';
import { DURATION_PATTERN } from '../v1/values.ts';
import { diskFaultOf } from './disk.ts';

/** A condition without `lastTransitionTime` and `observedGeneration`. */
export interface ConditionDraft {
  readonly type: ConditionType;
  readonly status: 'True' | 'False' | 'Unknown';
  readonly reason: string;
  readonly message: string;
}

/** Returns a function that creates conditions of one type. */
export function draftsOf(
  type: ConditionType,
): (status: ConditionDraft['status'], reason: string, message: string) => ConditionDraft {
  return (status, reason, message) => ({ type, status, reason, message });
}

/** A summary of the members' reports, from which the conditions are derived. */
export interface ClusterView {
  /** The members that the spec declares: voters first, then readers. */
  readonly declared: readonly string[];
  readonly declaredVoters: readonly string[];
  /** The declared members, then any others. The report is null if the member does not answer. */
  readonly members: ReadonlyMap<string, MemberReport | null>;
  /** The most advanced cluster log; null when nobody answers. */
  readonly log: LogReport | null;
  /** The declared members that are the primary or a healthy replica in the current epoch. */
  readonly ready: readonly string[];
  /** The voters of the cluster log that meet the same condition. */
  readonly readyVoters: readonly string[];
  /** The ready voters, and those whose applier has stopped but that still acknowledge commits. */
  readonly receivingVoters: readonly string[];
  /** Declared members that are further behind than `spec.ha.maxLag`, other than delayed readers. */
  readonly lagging: readonly string[];
  /** The primary accepts writes; on a standby, the lead is up. */
  readonly open: boolean;
  /** From the same report as `log`. Null unless this cluster is one of two sites. */
  readonly site: SiteReport | null;
  readonly maxLagMs: number;
}

export function viewCluster(
  cluster: MysqlCluster,
  reports: ReadonlyMap<string, MemberReport | null>,
): ClusterView {
  const { replicas, readers, ha } = applyDefaults(cluster).spec;
  const declaredVoters = memberNames(cluster, replicas);
  // `replicas: 0` hibernates the readers too.
  const declared = [
    ...declaredVoters,
    ...(replicas === 0 ? [] : readerNames(cluster, readers.replicas)),
  ];
  const members = new Map<string, MemberReport | null>();
  for (const name of [...declared, ...[...reports.keys()].sort()]) {
    members.set(name, reports.get(name) ?? null);
  }
  const latest = latestReport(members.values());
  const log = latest?.log ?? null;
  const primary = members.get(log?.primary ?? '');
  const maxLagMs = durationOrNever(ha.maxLag);
  const works = (name: string): boolean => isWorking(members.get(name) ?? null, log);
  const receives = (name: string): boolean => isReceiving(members.get(name) ?? null, log);
  const isDelayed = (name: string): boolean =>
    log?.readers?.some((it) => it.name === name && it.delaySeconds > 0) === true;
  const lags = (name: string): boolean =>
    name !== log?.primary && (members.get(name)?.mysql?.lagMs ?? 0) > maxLagMs;
  return {
    declared,
    declaredVoters,
    members,
    log,
    ready: declared.filter(works),
    readyVoters: (log?.voters ?? []).filter(works),
    receivingVoters: (log?.voters ?? []).filter((name) => works(name) || receives(name)),
    lagging: declared.filter((name) => lags(name) && !isDelayed(name)),
    open: log?.primary !== null && log?.phase === 'open' && works(log.primary),
    site: (primary?.log.epoch === log?.epoch ? primary : latest)?.site ?? null,
    maxLagMs,
  };
}

/** The report with the most advanced log, so that a stale one cannot name a former primary. */
export function latestReport(reports: Iterable<MemberReport | null>): MemberReport | undefined {
  return [...reports]
    .filter((report) => report !== null)
    .toSorted((a, b) => b.log.epoch - a.log.epoch || b.raft.appliedIndex - a.raft.appliedIndex)[0];
}

function isWorking(report: MemberReport | null, log: LogReport | null): boolean {
  if (report === null || log === null || report.mysql === null) return false;
  if (report.log.epoch !== log.epoch) return false;
  // A standby's lead counts as ready even while the link to the other site is down.
  if (report.member === log.primary && report.site?.role === 'standby')
    return report.state === 'following';
  if (report.fenced) return false;
  return report.member === log.primary
    ? report.state === 'primary' && !report.mysql.offline && !report.mysql.readOnly
    : report.state === 'following' && replicationErrorOf(report) === null;
}

function isReceiving(report: MemberReport | null, log: LogReport | null): boolean {
  if (report === null || applierErrorOf(report) === null || diskFaultOf(report) !== null)
    return false;
  return report.log.epoch === log?.epoch && report.mysql?.ioRunning === true;
}

/** The stored spec may be invalid; the condition Stalled reports that. */
function durationOrNever(text: string): number {
  return new RegExp(DURATION_PATTERN).test(text) ? parseDurationMs(text) : Number.POSITIVE_INFINITY;
}

/** The error at which a replica's applier has stopped. */
export function applierErrorOf({ applierStopped, mysql, role }: MemberReport): string | null {
  if (mysql === null || role === 'primary') return null;
  return applierStopped ?? (mysql.sqlRunning ? null : mysql.lastError);
}

/** The error at which a replica's applier or receiver has stopped. */
export function replicationErrorOf(report: MemberReport): string | null {
  const { mysql, state } = report;
  const isCutOff = state === 'following' && mysql?.ioRunning === false;
  return applierErrorOf(report) ?? (isCutOff ? mysql.lastError : null);
}

const STATE_PHRASES: Partial<Record<MemberReport['state'], string>> = {
  closed: 'is not accepting clients',
  'catching-up': 'is catching up',
  promoting: 'is being promoted',
  failed: 'has failed',
};

/** `demo-1 is cloning: 40 % done; demo-2 does not answer` — for messages. */
export function describeMembers(view: ClusterView, names: readonly string[]): string {
  return names
    .map((name) => {
      const report = view.members.get(name) ?? null;
      if (report === null) return `${name} does not answer`;
      const fault = diskFaultOf(report);
      if (fault !== null) return `${name}: ${fault.message}`;
      const error = replicationErrorOf(report);
      // No receiver can connect while the elected member is still starting.
      if (error !== null && (view.log?.phase === 'open' || applierErrorOf(report) !== null))
        return `${name} has stopped replicating (${error})`;
      const state = `${name} ${STATE_PHRASES[report.state] ?? `is ${report.state}`}`;
      if (report.state === 'promoting' && report.why.startsWith('being promoted'))
        return `${name} is ${report.why}`;
      return report.why === '' ? state : `${state}: ${report.why}`;
    })
    .map((text) => text.replace(/[.\s]+$/, ''))
    .join('; ');
}

/** Raft's majority. */
export function quorumOf(voters: number): number {
  return Math.floor(voters / 2) + 1;
}
