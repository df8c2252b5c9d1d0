/** Sums samples up by the minute, except the last ones before an interruption. Pure. */
import {
  EMPTY_PERIOD,
  endOf,
  LAST_MOMENTS_MS,
  LONGEST_SAMPLE_MS,
  MINUTE_MS,
  middleOf,
  OTHER_STATEMENTS,
  type Period,
  type StatementUse,
  sumOf,
  sumOfUses,
} from '@radondb/api/history';

const STATEMENTS = 20;
const BLOCKERS = 5;

export interface Sample {
  readonly period: Period;
  /** It changes with the role, the epoch and the process of mysqld. */
  readonly phase: string;
}

/**
 * Takes the samples whose minute ended so long ago that no interruption can matter to them.
 * @param nowMs infinite if no more samples follow
 */
export function takeMinutes(
  samples: readonly Sample[],
  nowMs: number,
): { readonly done: readonly Period[]; readonly rest: readonly Sample[] } {
  const minuteOf = ({ period }: Sample): number => Math.floor(middleOf(period) / MINUTE_MS);
  const lastMs = endOf(samples.at(-1)?.period ?? EMPTY_PERIOD);
  // Until the next sample is overdue, the last one may or may not precede an interruption.
  const knownMs = nowMs - lastMs > LONGEST_SAMPLE_MS ? Number.POSITIVE_INFINITY : lastMs;
  const open = Math.floor((knownMs - LAST_MOMENTS_MS) / MINUTE_MS);
  // Samples from the future are done too, because the clock was set back.
  const count = samples.findLastIndex((it) => minuteOf(it) < open || it.period.atMs > nowMs) + 1;
  const groups: Period[][] = [];
  let interruptedAtMs = Number.POSITIVE_INFINITY;
  for (let index = samples.length - 1; index >= 0; index -= 1) {
    const [sample, next] = [samples[index], samples[index + 1]];
    if (sample === undefined) continue;
    const endMs = endOf(sample.period);
    const isContinued = next?.phase === sample.phase && next.period.atMs === endMs;
    if (next === undefined ? index < count : !isContinued) interruptedAtMs = endMs;
    if (index >= count) continue;
    const isSummed =
      next !== undefined &&
      minuteOf(next) === minuteOf(sample) &&
      interruptedAtMs - endOf(next.period) >= LAST_MOMENTS_MS &&
      isContinued;
    if (isSummed && groups[0] !== undefined) groups[0].unshift(sample.period);
    else groups.unshift([sample.period]);
  }
  return { done: groups.map((it) => shortened(sumOf(it))), rest: samples.slice(count) };
}

/** MySQL 8.4 shows a running prepared statement with its values, at which its text can be cut off. */
function completed(use: StatementUse, all: readonly StatementUse[]): StatementUse {
  const { schema, text } = use.statement;
  if (use.calls > 0 || !text.endsWith('? ...')) return use;
  const beginning = text.slice(0, -4).replace(/\([?, ]*$/, '(');
  const [counted, another] = all.filter(
    ({ calls, statement }) =>
      calls > 0 && statement.schema === schema && statement.text.startsWith(beginning),
  );
  return counted === undefined || another ? use : { ...use, statement: counted.statement };
}

/** Keeps the top statements and blockers. The other statements are added up. */
export function shortened(period: Period): Period {
  const weightOf = ({ statement, activeMs, totalMs }: StatementUse): number =>
    statement.key === OTHER_STATEMENTS.key ? -1 : Math.max(activeMs, totalMs);
  const uses = sumOfUses(period.statements.map((it) => completed(it, period.statements)))
    .toSorted((a, b) => weightOf(b) - weightOf(a))
    .map((it, index) => (index < STATEMENTS ? it : { ...it, statement: OTHER_STATEMENTS }));
  return {
    ...period,
    statements: sumOfUses(uses).map((it) => ({ ...it, totalMs: Number(it.totalMs.toFixed(2)) })),
    blockers: period.blockers.slice(0, BLOCKERS),
  };
}
