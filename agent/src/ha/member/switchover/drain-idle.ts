/**
 * Proxies take idle sessions off the primary while other clients still write, so that the pause of
 * a switchover does not grow with them. Sessions that stay are left to `drainClients`.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Needs } from '../context.ts';

/** So few sessions do not lengthen the pause noticeably. */
const FEW_SESSIONS = 16;
/** The wait ends when no session has left for this long. */
const STALLED_MS = 750;
const LONGEST_MS = 4_000;
/** If the target takes longer than this to catch up, the sessions return. */
const ANNOUNCED_MS = 60_000;
const QUERY_MS = 1_000;
/** The count is expensive while hundreds of sessions are connected. */
const POLL_MS = 250;

/** @param catchUp may refuse the switchover. It runs first, since not every session can return. */
export async function drainIdleSessions(
  { clock, log, server, switchoverState }: Needs<'clock' | 'log' | 'server' | 'switchoverState'>,
  announce: () => void,
  mostMs: number,
  catchUp: () => Promise<void>,
): Promise<void> {
  const count = async (): Promise<number> => (await server.sql.proxiedSessions(QUERY_MS)).all;
  const warn = (error: unknown): void =>
    log.warn({ error: String(error) }, 'cannot wait for idle sessions before the switchover');
  let fewest = (await count().catch(warn)) ?? 0;
  if (fewest <= FEW_SESSIONS) return;
  await catchUp();
  try {
    log.info({ sessions: fewest }, 'waiting for idle sessions to leave before the switchover');
    const beganAtMs = clock.monotonicMs();
    switchoverState.divertIdleSessions(beganAtMs + ANNOUNCED_MS);
    announce();
    const endsAtMs = beganAtMs + Math.min(mostMs, LONGEST_MS);
    let stalledAtMs = beganAtMs + STALLED_MS;
    while (fewest > FEW_SESSIONS && clock.monotonicMs() < Math.min(stalledAtMs, endsAtMs)) {
      await sleep(POLL_MS);
      const staying = await count();
      if (staying >= fewest) continue;
      fewest = staying;
      stalledAtMs = clock.monotonicMs() + STALLED_MS;
    }
    log.info({ staying: fewest }, 'finished waiting for idle sessions');
  } catch (error) {
    warn(error);
  }
}

export function areIdleSessionsLeaving({
  clock,
  switchoverState,
}: Needs<'clock' | 'switchoverState'>): boolean {
  return clock.monotonicMs() < switchoverState.idleLeaveUntilMs;
}
