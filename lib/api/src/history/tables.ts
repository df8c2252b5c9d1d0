/** The words and tables of a load report, which the command line and the status page share. */
import { formatBytes } from '../quantity.ts';
import type { HistoryEvent } from './events.ts';
import type { WaitKind } from './period.ts';
import type { BlockerReport, LoadReport, StatementReport, Step } from './report.ts';

export interface HistoryReport extends LoadReport {
  readonly events: readonly HistoryEvent[];
  /** Why the history of a member is missing or incomplete. */
  readonly warnings: readonly string[];
}

export type ReportTable = readonly [
  name: string,
  header: readonly string[],
  rows: readonly (readonly string[])[],
];

export const WAIT_NAMES: Readonly<Record<WaitKind, string>> = {
  running: 'CPU or disk',
  commit: 'commit',
  rowLock: 'row lock',
  metadataLock: 'metadata lock',
  client: 'client',
  login: 'login',
  applier: 'replication',
};

export function formatMs(ms: number): string {
  if (ms === 0) return '0';
  if (ms < 1_000) return `${ms.toFixed(ms < 10 ? 1 : 0)}ms`;
  return ms < 600_000 ? `${(ms / 1_000).toFixed(1)}s` : `${Math.round(ms / 60_000)}m`;
}

export function formatLoad(load: number): string {
  return load.toFixed(load < 10 ? 2 : 0);
}

export function formatQueries({ queriesPerSecond }: Step): string {
  return queriesPerSecond === null ? '-' : String(Math.round(queriesPerSecond));
}

/** A time in UTC, with its date if the report covers more than one day. */
export function shortTime({ since, until }: LoadReport, time: string, seconds = false): string {
  const isOneDay = since.slice(0, 10) === until.slice(0, 10);
  return time.slice(isOneDay ? 11 : 5, seconds ? 19 : 16).replace('T', ' ');
}

export function summaryOf(report: HistoryReport): readonly string[] {
  const { total, before, connectionPeak: peak, deadlockTables, undigestedCalls } = report;
  if (total.recordedSeconds === 0) return ['No load was recorded in this period.'];
  const earlier = (text: (step: Step) => string | number): string =>
    before === null ? '' : ` (before: ${text(before)})`;
  const accounts = peak?.accounts.map(({ user, connections }) => `${connections} of ${user}`) ?? [];
  return [
    `Load: ${formatLoad(total.load)} active sessions on average${earlier((it) => formatLoad(it.load))}, ${formatQueries(total)} queries/s${earlier(formatQueries)}, up to ${formatBytes(total.memoryBytes)} of memory`,
    peak !== null &&
      accounts.length > 0 &&
      `Connections: up to ${peak.connections}${earlier((it) => it.maxConnections)}, at ${shortTime(report, peak.at)}, with ${accounts.join(', ')}`,
    total.refusedLogins > 0 && `${total.refusedLogins} logins were refused at max_connections.`,
    total.deadlocks > 0 &&
      `Deadlocks: ${total.deadlocks}${earlier((it) => it.deadlocks)}${deadlockTables.length > 0 ? `, in ${deadlockTables.join(', ')}` : ''}`,
    before === null && 'The period before was not recorded, so there is no comparison.',
    undigestedCalls > 0 &&
      `MySQL did not count ${undigestedCalls} calls by statement, so those statements appear with their load only. Either performance_schema_digests_size is too small, or they were short-lived prepared statements on MySQL 8.4.`,
  ].filter((line) => line !== false);
}

export function reportTables(report: HistoryReport): readonly ReportTable[] {
  const time = (at: string): string => shortTime(report, at, true);
  const events = [
    ...report.events,
    ...report.gaps.map(({ since, until }) => ({
      at: since,
      kind: 'gap',
      message: `Nothing was recorded until ${time(until)}`,
    })),
  ].sort((a, b) => a.at.localeCompare(b.at));
  return [
    [
      'Top statements',
      'LOAD CHANGE CALLS AVERAGE LONGEST ROWS/CALL FIRST PEAK SCHEMA STATEMENT'.split(' '),
      report.statements.map((it) => statementRow(it, report)),
    ],
    [
      'Lock holders',
      'FROM UNTIL MEMBER ID USER LOCK WAITERS WAITED STATE STATEMENT'.split(' '),
      report.blockers.map((it) => [time(it.since), time(it.until), ...blockerCells(it)]),
    ],
    [
      'Events',
      ['TIME', 'EVENT', 'DETAILS'],
      events.map((it) => [time(it.at), it.kind, it.message]),
    ],
  ];
}

function statementRow(row: StatementReport, report: LoadReport): readonly string[] {
  const { load, calls, averageMs, longestMs, before, change } = row;
  const wasMs = change === 'slower' ? (before?.averageMs ?? null) : null;
  return [
    formatLoad(load),
    wasMs === null ? (change ?? '-') : `slower, was ${formatMs(wasMs)}`,
    calls === 0 ? '-' : String(calls),
    averageMs === null ? '-' : formatMs(averageMs),
    longestMs < 1_000 ? '-' : formatMs(longestMs),
    String(row.rowsExaminedPerCall ?? '-'),
    shortTime(report, row.firstAt),
    shortTime(report, row.peakAt),
    row.schema ?? '-',
    row.statement,
  ];
}

function blockerCells(blocker: BlockerReport): readonly string[] {
  const { member, id, user, lock, maxWaiters, waitedMs, wasIdle, statement } = blocker;
  return [
    member,
    String(id ?? 'no session'),
    user || '-',
    lock,
    String(maxWaiters),
    formatMs(waitedMs),
    wasIdle ? 'idle in transaction' : 'running',
    statement,
  ];
}
