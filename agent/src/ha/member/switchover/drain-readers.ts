/** Before a replica is stopped or promoted, proxies move its sessions to other members. */
import { setTimeout as delay } from 'node:timers/promises';
import type { Needs } from '../context.ts';
import { hasReaders } from '../replica/read-state.ts';
import { servingEpoch } from '../roles.ts';

const POLL_MS = 20;
const QUERY_MS = 1_000;
/** If the promotion does not come, the replica gets clients again after this time. */
const ANNOUNCED_MS = 3_000;

/**
 * Only a proxy that terminates TLS has such sessions. Without any, this takes one query.
 * @param announce sends this member's health at once
 */
export async function drainReaders(
  context: Needs<'clock' | 'log' | 'observed' | 'replicaState' | 'server' | 'switchoverState'>,
  announce: () => void,
  forMs: number,
): Promise<void> {
  const { server, clock, log, switchoverState, observed } = context;
  if (!hasReaders(context) || observed.hung) return;
  const untilMs = clock.monotonicMs() + forMs;
  switchoverState.divertReaders(untilMs + ANNOUNCED_MS);
  announce();
  try {
    while ((await server.sql.proxiedSessions(QUERY_MS)).all > 0 && clock.monotonicMs() < untilMs)
      await delay(POLL_MS);
  } catch (error) {
    log.warn({ error: String(error) }, 'cannot wait for the sessions of this replica to move');
  }
  switchoverState.divertReaders(clock.monotonicMs() + ANNOUNCED_MS);
}

export function areReadersLeaving(
  context: Needs<'clock' | 'primaryState' | 'server' | 'switchoverState'>,
): boolean {
  const { clock, switchoverState } = context;
  const isAnnounced =
    switchoverState.isTerminating || clock.monotonicMs() < switchoverState.readersLeaveUntilMs;
  return isAnnounced && servingEpoch(context) === null;
}
