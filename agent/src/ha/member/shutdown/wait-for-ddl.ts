/**
 * Delays a shutdown for a DDL statement, whose work would be lost. A primary also waits for the
 * replay, because no replica could accept writes before that has ended.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { describeDdl, type MemberReport } from '@radondb/api/agent-protocol';
import type { MemberContext } from '../context.ts';
import { otherVoters, reportsOf } from '../peer-reports.ts';
import { servingEpoch } from '../roles.ts';
import { longDdl, recentDdl } from '../running-ddl.ts';

const POLL_MS = 250;

/** Returns whether it has waited. `untilMs` is a monotonic time. */
export async function waitForDdl(
  context: MemberContext,
  untilMs: () => Promise<number>,
): Promise<boolean> {
  const { clock, log } = context;
  let why = await whyWaiting(context);
  if (why === null) return false;
  log.info({ why }, 'delaying shutdown until a DDL statement has finished');
  while (why !== null && clock.monotonicMs() < (await untilMs())) {
    if (await endIfTooLong(context, await untilMs())) return true;
    // Less of the grace period remains for the shutdown.
    if (context.flush.report.dirtyPages) context.flush.request();
    await sleep(POLL_MS);
    why = await whyWaiting(context);
  }
  if (why !== null)
    log.warn({ why }, 'the grace period is too short to wait for the DDL statement');
  return true;
}

/**
 * The replay takes about as long as the statement. If the statement committed too late for that,
 * writes would stop from this member's exit until the replay ends.
 */
async function endIfTooLong(context: MemberContext, untilMs: number): Promise<boolean> {
  const { clock, log, server } = context;
  const ddl = longDdl(context);
  if (ddl === null || ddl.isReplay || clock.monotonicMs() + 1_000 * ddl.seconds < untilMs)
    return false;
  if ((await successors(context)).length === 0) return false;
  log.warn({ ...ddl }, 'ending a DDL statement, because its replay would outlast the grace period');
  // Unlike KILL QUERY, this cannot make an unacknowledged commit report success (I1).
  await server.sql
    .rows('end a DDL statement', `KILL CONNECTION ${ddl.connection}`)
    .catch((error: unknown) => log.warn({ error: String(error) }, 'cannot end the DDL statement'));
  return true;
}

/** The voters that could take over, if this member is the primary. */
async function successors(context: MemberContext): Promise<readonly (MemberReport | null)[]> {
  if (servingEpoch(context) === null) return [];
  const reports = await reportsOf(context, otherVoters(context));
  return reports.filter((it) => it?.state === 'following' && it.leaving !== true);
}

async function whyWaiting(context: MemberContext): Promise<string | null> {
  const { config } = context;
  if (!config.waitForDDL) return null;
  const own = recentDdl(context);
  if (own !== null) return describeDdl(config.member, own);
  const targets = await successors(context);
  return targets.length > 0 && targets.every((it) => it?.ddl)
    ? 'the replicas are replaying a DDL statement'
    : null;
}
