/** Turns the members' histories into the report of `radondb top --since`. It is also the JSON output. */
import { formatTimeUs } from '../restore-point.ts';
import {
  type Blocker,
  EMPTY_PERIOD,
  endOf,
  type HistoryEntry,
  isPeriod,
  LONGEST_SAMPLE_MS,
  loadOf,
  MINUTE_MS,
  OTHER_STATEMENTS,
  type Period,
  type StatementUse,
  sumOf,
  WAIT_KINDS,
  type WaitKind,
} from './period.ts';

export interface MemberHistory {
  readonly member: string;
  /** In the order of time. */
  readonly entries: readonly HistoryEntry[];
}

export interface TimeRange {
  readonly sinceMs: number;
  readonly untilMs: number;
}

export interface ReportOptions extends TimeRange {
  /** The member that was the primary at each time, all others, or one member. */
  readonly of: 'primary' | 'replicas' | { readonly member: string };
  /** The most entries in each list. */
  readonly limit: number;
  readonly maxSteps: number;
}

export interface Step {
  readonly at: string;
  /** The part of the step for which there are samples. If it is zero, the figures are too. */
  readonly recordedSeconds: number;
  /** The average number of active sessions, in total and by what they waited for. */
  readonly load: number;
  readonly waits: Readonly<Record<WaitKind, number>>;
  /** Null for the current minute, and for one that a crash has ended. */
  readonly queriesPerSecond: number | null;
  readonly maxConnections: number;
  readonly logins: number;
  readonly refusedLogins: number;
  readonly deadlocks: number;
  readonly memoryBytes: number;
  /** The highest of all replicas, without an intended delay. Null if none is known. */
  readonly lagMs: number | null;
  readonly topStatement: string | null;
}

export interface StatementFigures {
  readonly load: number;
  /** The finished calls that MySQL has counted. Without any, the averages are null. */
  readonly calls: number;
  readonly averageMs: number | null;
  readonly rowsExaminedPerCall: number | null;
}

export interface StatementReport extends StatementFigures {
  readonly schema: string | null;
  readonly statement: string;
  /** The longest call that a sample saw, even if it never finished. */
  readonly longestMs: number;
  readonly firstAt: string;
  readonly peakAt: string;
  /** Null if it was not among the top statements of the period before. */
  readonly before: StatementFigures | null;
  /** Null also if the period before was not recorded. */
  readonly change: 'new' | 'slower' | 'more calls' | 'more load' | null;
}

export interface BlockerReport extends Pick<Blocker, 'user' | 'host' | 'lock' | 'maxWaiters'> {
  readonly member: string;
  readonly id: number | null;
  readonly since: string;
  readonly until: string;
  readonly waitedMs: number;
  /** For most of that time, it ran no statement. */
  readonly wasIdle: boolean;
  readonly statement: string;
}

export interface LoadReport {
  readonly since: string;
  readonly until: string;
  readonly total: Step;
  /** The equally long period before. Null if none of it was recorded. */
  readonly before: Step | null;
  readonly stepSeconds: number;
  readonly steps: readonly Step[];
  /** The times without samples. */
  readonly gaps: readonly { readonly since: string; readonly until: string }[];
  readonly statements: readonly StatementReport[];
  readonly blockers: readonly BlockerReport[];
  readonly connectionPeak: {
    readonly at: string;
    readonly connections: number;
    readonly accounts: readonly { readonly user: string; readonly connections: number }[];
  } | null;
  readonly deadlockTables: readonly string[];
  /** Calls that MySQL has not counted by statement. */
  readonly undigestedCalls: number;
}

const STEP_MINUTES = [1, 2, 5, 10, 15, 30, 60, 120, 180, 360, 720];
/** By this factor, a statement's time, calls or load must have grown to be marked. */
const NOTABLE = 2;
/** Below this load, a statement's time varies too much to be marked. */
const NOTABLE_LOAD = 0.005;

/** History is stored by the minute, so a period is widened to whole minutes. */
export function wholeMinutes({ sinceMs, untilMs }: TimeRange, nowMs: number): TimeRange {
  return {
    sinceMs: Math.floor(sinceMs / MINUTE_MS) * MINUTE_MS,
    untilMs: Math.min(nowMs, Math.ceil(untilMs / MINUTE_MS) * MINUTE_MS),
  };
}

/** The range that a report reads: its own period and the one before. */
export function withPeriodBefore({ sinceMs, untilMs }: TimeRange): TimeRange {
  return { sinceMs: 2 * sinceMs - untilMs, untilMs };
}

export function loadReportOf(
  histories: readonly MemberHistory[],
  options: ReportOptions,
): LoadReport {
  const { sinceMs, untilMs, limit } = options;
  const earlier = { ...options, ...withPeriodBefore(options), untilMs: sinceMs };
  const [periods, periodsBefore] = [periodsOf(histories, options), periodsOf(histories, earlier)];
  const [total, before] = [sumOf(periods), sumOf(periodsBefore)];
  const lags = lagsOf(histories, options);
  const stepMs = stepMsOf(options);
  const peak = periods.find((it) => it.maxConnections === total.maxConnections);
  const [byStep, lagsByStep] = [grouped(periods, stepMs), grouped(lags, stepMs)];
  const steps: Step[] = [];
  for (let atMs = Math.floor(sinceMs / stepMs) * stepMs; atMs < untilMs; atMs += stepMs)
    steps.push(
      stepOf(Math.max(atMs, sinceMs), sumOf(byStep.get(atMs) ?? []), lagsByStep.get(atMs) ?? []),
    );
  return {
    since: timeOf(sinceMs),
    until: timeOf(untilMs),
    total: stepOf(sinceMs, total, lags),
    before: before.ms === 0 ? null : stepOf(earlier.sinceMs, before, lagsOf(histories, earlier)),
    stepSeconds: stepMs / 1_000,
    steps,
    gaps: gapsOf(periods, options),
    statements: statementsOf(periods, total, before, limit),
    blockers: blockersOf(histories, options),
    connectionPeak:
      peak === undefined
        ? null
        : {
            at: timeOf(Math.floor(middleOf(peak) / MINUTE_MS) * MINUTE_MS),
            connections: peak.maxConnections,
            accounts: peak.accounts.map(([user, connections]) => ({ user, connections })),
          },
    deadlockTables: total.deadlockTables.slice(0, limit),
    undigestedCalls: total.undigestedCalls,
  };
}

export function timeOf(ms: number): string {
  return `${formatTimeUs(Math.floor(ms) * 1_000).slice(0, 19)}Z`;
}

/** A period belongs to the minute in which its middle lies. */
export function middleOf({ atMs, ms }: Period): number {
  return atMs + ms / 2;
}

function within({ entries }: MemberHistory, { sinceMs, untilMs }: TimeRange): readonly Period[] {
  return entries.filter(isPeriod).filter((it) => middleOf(it) >= sinceMs && middleOf(it) < untilMs);
}

function periodsOf(histories: readonly MemberHistory[], options: ReportOptions): readonly Period[] {
  const { of } = options;
  return histories
    .flatMap((history) =>
      within(history, options).filter(({ isPrimary }) =>
        typeof of === 'string' ? isPrimary === (of === 'primary') : history.member === of.member,
      ),
    )
    .sort((a, b) => a.atMs - b.atMs);
}

function lagsOf(histories: readonly MemberHistory[], options: ReportOptions): readonly Period[] {
  const of = options.of === 'primary' ? 'replicas' : options.of;
  return periodsOf(histories, { ...options, of });
}

function stepMsOf({ sinceMs, untilMs, maxSteps }: ReportOptions): number {
  const minutes = (untilMs - sinceMs) / MINUTE_MS;
  return MINUTE_MS * (STEP_MINUTES.find((it) => minutes / it <= maxSteps) ?? 1_440);
}

function grouped(periods: readonly Period[], stepMs: number): ReadonlyMap<number, Period[]> {
  return Map.groupBy(periods, (period) => Math.floor(middleOf(period) / stepMs) * stepMs);
}

function stepOf(atMs: number, sum: Period, lags: readonly Period[]): Step {
  const perMs = (value: number): number => round(value / (sum.ms || 1));
  const waits = WAIT_KINDS.map((kind) => [kind, sum.waits[kind] ?? 0] as const);
  const lagMs = lags.reduce((max, it) => Math.max(max, it.lagMs), -1);
  const { maxConnections, logins, refusedLogins, deadlocks, memoryBytes } = sum;
  return {
    at: timeOf(atMs),
    recordedSeconds: Math.ceil(sum.ms / 1_000),
    load: perMs(waits.reduce((all, [, ms]) => all + ms, 0)),
    waits: Object.fromEntries(waits.map(([kind, ms]) => [kind, perMs(ms)])) as Step['waits'],
    queriesPerSecond: sum.countedMs === 0 ? null : round((1_000 * sum.queries) / sum.countedMs),
    maxConnections,
    logins,
    refusedLogins,
    deadlocks,
    memoryBytes,
    lagMs: lagMs < 0 ? null : lagMs,
    topStatement: ranked(sum).find(isNamed)?.statement.text ?? null,
  };
}

function isNamed({ statement }: StatementUse): boolean {
  return statement.key !== OTHER_STATEMENTS.key;
}

function ranked(sum: Period): readonly StatementUse[] {
  return sum.statements.toSorted(
    (a, b) => loadOf(b, sum) - loadOf(a, sum) || b.totalMs - a.totalMs,
  );
}

function gapsOf(periods: readonly Period[], { sinceMs, untilMs }: TimeRange): LoadReport['gaps'] {
  const gaps: { since: string; until: string }[] = [];
  let endMs = sinceMs;
  for (const period of [...periods, { ...EMPTY_PERIOD, atMs: untilMs }]) {
    if (period.atMs - endMs > LONGEST_SAMPLE_MS)
      gaps.push({ since: timeOf(endMs), until: timeOf(period.atMs) });
    endMs = Math.max(endMs, endOf(period));
  }
  return gaps;
}

function statementsOf(
  periods: readonly Period[],
  total: Period,
  before: Period,
  limit: number,
): readonly StatementReport[] {
  const top = ranked(total).slice(0, limit);
  const earlier = new Map(before.statements.map((it) => [it.statement.key, it]));
  const times = new Map<string, { firstMs: number; peakMs: number; peak: number }>();
  for (const [atMs, minute] of grouped(periods, MINUTE_MS)) {
    const sum = (minute.length === 1 && minute[0]) || sumOf(minute);
    for (const use of sum.statements) {
      const [known, peak] = [times.get(use.statement.key), loadOf(use, sum) * sum.ms];
      if (known === undefined || peak > known.peak)
        times.set(use.statement.key, { firstMs: known?.firstMs ?? atMs, peakMs: atMs, peak });
    }
  }
  return top.map((use) => {
    const { key, schema, text } = use.statement;
    const old = earlier.get(key);
    const figures = figuresOf(use, total);
    return {
      schema: schema || null,
      statement: text,
      ...figures,
      // A sample rarely sees the end of a call.
      longestMs: Math.max(use.longestMs, figures.averageMs ?? 0),
      firstAt: timeOf(times.get(key)?.firstMs ?? total.atMs),
      peakAt: timeOf(times.get(key)?.peakMs ?? total.atMs),
      before: old === undefined ? null : figuresOf(old, before),
      change: before.ms > 0 && isNamed(use) ? changeOf(use, total, old, before) : null,
    };
  });
}

function figuresOf(use: StatementUse, sum: Period): StatementFigures {
  const { calls, totalMs, rows } = use;
  return {
    load: round(loadOf(use, sum)),
    calls,
    averageMs: calls === 0 ? null : round(totalMs / calls),
    rowsExaminedPerCall: calls === 0 ? null : Math.round(rows / calls),
  };
}

function changeOf(
  use: StatementUse,
  sum: Period,
  old: StatementUse | undefined,
  oldSum: Period,
): StatementReport['change'] {
  if (old === undefined) return 'new';
  const load = loadOf(use, sum);
  if (load < NOTABLE_LOAD) return null;
  const moreLoad = load / loadOf(old, oldSum);
  if (use.calls === 0 || old.calls === 0) return moreLoad > NOTABLE ? 'more load' : null;
  const moreCalls = use.calls / sum.countedMs / (old.calls / oldSum.countedMs);
  // With a fixed number of clients, a slower statement gets fewer calls and keeps its load.
  if (moreLoad / moreCalls > NOTABLE) return 'slower';
  return moreCalls > NOTABLE ? 'more calls' : null;
}

/** Each member has its own session IDs. */
function blockersOf(
  histories: readonly MemberHistory[],
  options: ReportOptions,
): readonly BlockerReport[] {
  return histories
    .flatMap((history) => {
      const blocked = periodsOf([history], options).filter((it) => it.blockers.length > 0);
      return sumOf(blocked).blockers.map((it) => ({ ...it, member: history.member }));
    })
    .sort((a, b) => b.waitedMs - a.waitedMs)
    .slice(0, options.limit)
    .map(({ id, fromMs, untilMs, idleMs, statement, ...rest }) => ({
      ...rest,
      id: id || null,
      since: timeOf(fromMs),
      until: timeOf(untilMs),
      wasIdle: idleMs > (untilMs - fromMs) / 2,
      statement: statement.text,
    }));
}

function round(value: number): number {
  return Math.round(value * 1_000) / 1_000;
}
