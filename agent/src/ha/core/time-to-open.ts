/**
 * How soon a member could accept writes. These estimates only rank members that are equally safe
 * (I4), so a wrong one costs time and never a write. Pure.
 */
import { containsGtids, type MemberHealth, parseGtidSet, unionGtids } from '@radondb/api';
import { type Backlog, drainTimeMs } from '@radondb/api/agent-protocol';
import type { Promised } from './promised.ts';

/** The time assumed for starting mysqld, including crash recovery, if none was measured. */
export const RESTART_MS = 10_000;
/** A smaller difference between two estimates is noise, and less than another election takes. */
export const SIGNIFICANT_MS = 1_000;

/** Null if there is no estimate, or if the member must not be preferred for its restart. */
export function timeToOpenMs(promise: Promised): number | null {
  const isDrained = containsGtids(promise.executed, promise.content);
  const { live, restartMs = RESTART_MS, catchUpMs = null } = promise;
  if (!live) return isDrained && !promise.hasCrashedTwice ? restartMs : null;
  return isDrained ? 0 : catchUpMs;
}

/**
 * Returns a sort key: zero for the members that would open about as soon as the fastest one. It is
 * zero for all if a running member has no estimate, because that one cannot be compared.
 */
export function slownessAmong(promises: readonly Promised[]): (promise: Promised) => number {
  const times = new Map(promises.map((it) => [it, timeToOpenMs(it)]));
  if (promises.some((it) => it.live && times.get(it) === null)) return () => 0;
  const timeMs = (promise: Promised): number => times.get(promise) ?? Number.MAX_SAFE_INTEGER;
  const fastestMs = Math.min(...promises.map(timeMs));
  return (promise) => (timeMs(promise) - fastestMs < SIGNIFICANT_MS / 4 ? 0 : timeMs(promise));
}

/**
 * A replica can need many times as long for a statement as the primary did, so a running one is
 * expected to need at least as long again.
 */
export function cautiousDrainMs(backlog: Backlog | undefined): number {
  return backlog === undefined ? 0 : Math.max(drainTimeMs(backlog), backlog.stalledMs);
}

/** Whether the member has executed or received all of `base`. */
export function holdsAll({ executed, retrieved }: MemberHealth, base: string): boolean {
  const held = unionGtids(parseGtidSet(executed), parseGtidSet(retrieved));
  return containsGtids(held, parseGtidSet(base));
}

/** Whether the elected member was making progress when it sent this report. */
export function isPromotionProgressing({ backlog, mysqld, working }: MemberHealth): boolean {
  // A start has its own deadline, and another rule in overtake.ts.
  if (working || mysqld === 'starting') return true;
  return backlog !== undefined && backlog.transactions > 0 && backlog.stalledMs < SIGNIFICANT_MS;
}
