/** Summaries of the results of `@radondb/mysql/checker` that only tests need. */
import type { Outage, SetVerdict } from '@radondb/mysql/checker';

/** All gaps that are longer than `thresholdMs`, added up. */
export function totalAboveMs(gaps: readonly Outage[], thresholdMs: number): number {
  return gaps
    .map((gap) => gap.untilMs - gap.fromMs)
    .filter((ms) => ms > thresholdMs)
    .reduce((sum, ms) => sum + ms, 0);
}

export function isSetSound(verdict: SetVerdict): boolean {
  return (
    verdict.lost.length === 0 && verdict.duplicates.length === 0 && verdict.phantoms.length === 0
  );
}
