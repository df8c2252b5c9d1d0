/** How old what a replica shows may be. */
import { containsGtids, parseGtidSet } from '@radondb/api';
import { currentPrimaryship } from '../core/cluster-log.ts';
import { isLead, type MemberContext, servingEpoch } from './context.ts';
import type { ToldByPrimary } from './memory.ts';
import { isStaleStandby, noteSiteLag } from './site/freshness.ts';

/** An applier that stopped for good (an error) serves ever older data; one that is restarted is back long before. */
const APPLIER_MAY_REST_MS = 10_000;
/** The primary says so often what it has, and so often that is looked for here. Less than this is no lag. */
const BETWEEN_LOOKS_MS = 2_000;
const MOST_TOLD = 32;

/**
 * After each look at mysqld. The server itself only knows of what it has received: one that comes back after an hour, and has received nothing yet, says that it
 * does not lag. So what the primary had a moment ago is looked for here.
 */
export function noteReplicating(context: MemberContext): void {
  const { memory, clock } = context;
  const nowMs = clock.monotonicMs();
  const seen = memory.mysqld.observation;
  const latest = toldNow(context, nowMs);
  const primary = currentPrimaryship(context.cluster.state)?.primary;
  const told = memory.replica.toldByPrimary.filter((mark) => mark.primary === primary);
  if (seen !== null) noteSiteLag(context, seen.executed);
  const isPrimary = servingEpoch(context) !== null || isLead(context);
  if (isPrimary || (latest === null && told.length === 0 && replicates(context))) {
    memory.replica.toldByPrimary = [];
    memory.replica.upToDateAtMs = nowMs;
    return;
  }
  const here = told.findLastIndex(
    ({ executed }) => seen !== null && containsGtids(seen.executed, executed),
  );
  if (here >= 0) memory.replica.upToDateAtMs = told[here]?.atMs ?? nowMs;
  const ahead = told.slice(here + 1);
  // Hours behind every other one will do, again and again.
  const kept = ahead.length < MOST_TOLD ? ahead : ahead.filter((_, i) => i % 2 === 0);
  memory.replica.toldByPrimary = latest === null ? kept : [...kept, latest];
}

/** Null: nobody serves, or has said so lately. */
function toldNow({ health, cluster }: MemberContext, nowMs: number): ToldByPrimary | null {
  const primary = currentPrimaryship(cluster.state)?.primary;
  const told = primary === undefined ? null : (health?.of(primary) ?? null);
  if (primary === undefined || told === null || told.health.serving === null) return null;
  if (nowMs - told.heardAtMs > BETWEEN_LOOKS_MS) return null;
  return { primary, executed: parseGtidSet(told.health.executed), atMs: told.heardAtMs };
}

/** Milliseconds; null where nobody is followed, and where it was not up to date since the agent started. */
export function lagOf(context: MemberContext): number | null {
  const { memory } = context;
  const seen = memory.mysqld.observation;
  if (seen === null || seen.source === null || servingEpoch(context) !== null)
    return seen?.lagMs ?? null;
  const restsMs = restsForMs(context);
  if (restsMs === null) return null;
  // The server cannot say while none of its workers has anything to do just now.
  return restsMs <= BETWEEN_LOOKS_MS ? (seen.lagMs ?? restsMs) : Math.max(seen.lagMs ?? 0, restsMs);
}

/** Whether clients that ask for any replica may be sent here. */
export function isFreshEnough(context: MemberContext): boolean {
  const { memory, config } = context;
  if (isStaleStandby(context)) return false;
  const restsMs = restsForMs(context) ?? Number.POSITIVE_INFINITY;
  const hasStopped =
    memory.mysqld.observation?.applierRunning === false && restsMs > APPLIER_MAY_REST_MS;
  const lagMs = lagOf(context) ?? (restsMs === Number.POSITIVE_INFINITY ? restsMs : 0);
  return !hasStopped && lagMs <= (config.maxLagMs ?? Number.POSITIVE_INFINITY);
}

function replicates({ memory }: MemberContext): boolean {
  return memory.mysqld.observation?.receiver === 'ON' && memory.mysqld.observation.applierRunning;
}

/** Since it was up to date; null: not since the agent started. */
function restsForMs({ memory, clock }: MemberContext): number | null {
  const { upToDateAtMs } = memory.replica;
  return upToDateAtMs === null ? null : clock.monotonicMs() - upToDateAtMs;
}
