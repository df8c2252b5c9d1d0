/** Turns what the writer saw, and what the members hold, into the rows of the table. Pure. */
import type { DrillHistory, MysqlCluster } from '@radondb/api';
import { type Attempt, checkSet, longestMs, outages, percentile } from '@radondb/mysql/checker';
import { count } from '@radondb/runtime';
import { renderTable } from '../output/table.ts';

/** A figure is null if it was not measured. */
export interface StepResult {
  readonly step: string;
  readonly result: 'passed' | 'failed' | 'skipped';
  readonly seconds: number | null;
  readonly outageMs: number | null;
  readonly clientErrors: number | null;
  readonly acknowledgedWrites: number | null;
  readonly lostWrites: number | null;
  readonly commitsPerSecond: number | null;
  readonly p50Ms: number | null;
  readonly p99Ms: number | null;
  readonly message: string;
}

export type Outcome = Pick<StepResult, 'result' | 'message'>;

export const UNMEASURED = Object.freeze({
  seconds: null,
  outageMs: null,
  clientErrors: null,
  acknowledgedWrites: null,
  lostWrites: null,
  commitsPerSecond: null,
  p50Ms: null,
  p99Ms: null,
});

/** The user cannot read these conditions after the cleanup. They are present only while true. */
const WARNINGS = ['SharedNode', 'SharedZone', 'MemoryLow'];

export function describeCluster({ status }: MysqlCluster): string {
  const { members = [], mysqlVersion, conditions = [] } = status ?? {};
  return [
    `${count(members.length, 'member')} of MySQL ${mysqlVersion}.`,
    ...conditions
      .filter((it) => WARNINGS.includes(it.type))
      .map((it) => `${it.type}: ${it.message}`),
  ].join(' ');
}

export function figuresOf({ writes, fromMs, untilMs, errors }: DrillHistory): Partial<StepResult> {
  const acknowledged = writes.filter(({ outcome }) => outcome === 'ok');
  const latencies = acknowledged
    .filter((it) => it.sentMs >= fromMs)
    .map((it) => it.endedMs - it.sentMs);
  const latency = (share: number): number | null => {
    const ms = percentile(latencies, share);
    return ms === null ? null : Math.round(ms * 100) / 100;
  };
  // An outage that has not ended lasts until the end of the step.
  const times = [...acknowledged.map((it) => it.endedMs), untilMs];
  return {
    outageMs: Math.round(longestMs(outages(times, fromMs, untilMs))),
    clientErrors: errors,
    acknowledgedWrites: acknowledged.length,
    commitsPerSecond: Math.round((1_000 * latencies.length) / (untilMs - fromMs)),
    p50Ms: latency(0.5),
    p99Ms: latency(0.99),
  };
}

export interface Verdict {
  readonly lost: readonly number[];
  /** The keys that are lost, duplicated, or present without a successful write. */
  readonly wrong: readonly number[];
  readonly problems: readonly string[];
}

/** @param known the wrong keys that an earlier step has reported */
export function judge(
  attempts: readonly Attempt[],
  members: ReadonlyMap<string, readonly number[]>,
  known: ReadonlySet<number>,
): Verdict {
  const isNew = (key: number): boolean => !known.has(key);
  const found = [...members].map(([member, keys]) => {
    const { lost, duplicates, phantoms } = checkSet(attempts, keys);
    const extra = [...duplicates, ...phantoms].map(({ key }) => key);
    return { member, lost: lost.filter(isNew), extra: extra.filter(isNew) };
  });
  return {
    lost: [...new Set(found.flatMap(({ lost }) => lost))],
    wrong: found.flatMap(({ lost, extra }) => [...lost, ...extra]),
    problems: found.flatMap(({ member, lost, extra }) => [
      ...(lost.length > 0 ? [`${member} lacks ${count(lost.length, 'acknowledged write')}.`] : []),
      ...(extra.length > 0 ? [`${member} has ${count(extra.length, 'unexpected row')}.`] : []),
    ]),
  };
}

export interface Summary {
  readonly result: 'passed' | 'incomplete' | 'failed';
  /** The line below the table. */
  readonly message: string;
}

export function summarize(steps: readonly StepResult[], isInterrupted: boolean): Summary {
  const named = (result: StepResult['result']): string =>
    steps.flatMap((it) => (it.result === result ? it.step : [])).join(', ');
  const [failed, skipped] = [named('failed'), named('skipped')];
  if (failed) return { result: 'failed', message: `Result: failed (${failed})` };
  if (!skipped && !isInterrupted) return { result: 'passed', message: 'Result: passed' };
  const why = isInterrupted ? 'interrupted' : `not tested: ${skipped}`;
  return { result: 'incomplete', message: `Result: incomplete (${why})` };
}

export function renderSteps(steps: readonly StepResult[]): string {
  const cell = (value: number | null, unit = ''): string =>
    value === null ? '-' : `${value}${unit}`;
  const rows = steps.map((it) => [
    it.step,
    it.result,
    cell(it.seconds, ' s'),
    cell(it.outageMs, ' ms'),
    cell(it.clientErrors),
    cell(it.acknowledgedWrites),
    cell(it.lostWrites),
    it.message.replaceAll(/\s+/g, ' '),
  ]);
  const header = ['STEP', 'RESULT', 'TIME', 'OUTAGE', 'ERRORS', 'WRITES', 'LOST', 'DETAIL'];
  return renderTable(header, rows).join('\n');
}
