/**
 * Before a switchover disconnects clients, the proxies let running transactions finish and start no
 * new ones. Sessions that leave in time see no error, and the rest are disconnected as in a
 * failover. The safety of writes does not depend on this.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import type { ProxiedSessions } from '../../ports.ts';
import type { Needs } from '../context.ts';
import { stopThrottling } from '../primary/flow-control.ts';
import { servingEpoch } from '../roles.ts';
import { type Stopwatch, stopwatch } from '../stopwatch.ts';

/** The wait for idle transactions. It is short, because all other clients are blocked meanwhile. */
const TRANSACTIONS_MS = 250;
/** The wait for running statements and commits, and for briefly delayed proxies. */
const IDLE_MS = 1_000;
/** While hundreds of sessions are leaving, each that remains extends the wait, up to the limit. */
const EACH_SESSION_MS = 10;
const LONGEST_MS = 4_000;
const POLL_MS = 2;

/** The returned stopwatch starts when the proxies are notified, and clients begin to wait. */
export async function drainClients(
  context: Needs<
    'clock' | 'log' | 'observed' | 'primaryState' | 'server' | 'supervisor' | 'switchoverState'
  >,
  announce: () => void,
): Promise<Stopwatch> {
  const { server, clock, log, primaryState, switchoverState } = context;
  const took = stopwatch(clock);
  switchoverState.announce(primaryState.serving);
  announce();
  // Running commits must finish before the switchover, so stop delaying them.
  await stopThrottling(context);
  const beganAtMs = clock.monotonicMs();
  let staying: ProxiedSessions = { all: 0, inTransaction: 0, events: 0 };
  let silentSinceMs = beganAtMs;
  let untilMs = beganAtMs + IDLE_MS;
  try {
    for (;;) {
      const now = await server.sql.proxiedSessions(IDLE_MS);
      // Count statements, because on a busy machine an active client looks idle most of the time.
      if (now.events !== staying.events) silentSinceMs = clock.monotonicMs();
      if (now.all !== staying.all)
        untilMs = Math.max(beganAtMs + IDLE_MS, clock.monotonicMs() + EACH_SESSION_MS * now.all);
      staying = now;
      const areAllSilent = staying.all === staying.inTransaction;
      const silentUntilMs = areAllSilent ? silentSinceMs + TRANSACTIONS_MS : Infinity;
      const endsAtMs = Math.min(untilMs, silentUntilMs, beganAtMs + LONGEST_MS);
      if (staying.all === 0 || clock.monotonicMs() > endsAtMs) break;
      // The query costs more with each session, and the server is busy with their departure.
      await sleep(POLL_MS + Math.min(200, now.all / 4));
    }
  } catch (error) {
    log.warn({ error: String(error) }, 'cannot wait for sessions to finish before the switchover');
  }
  took.done('clientsLeft');
  log.info({ tookMs: took.tookMs, staying }, 'finished waiting for sessions before the switchover');
  return took;
}

/** Whether the proxies must send no new transactions to this member. */
export function isSwitchingOver(
  context: Needs<'primaryState' | 'server' | 'switchoverState'>,
): boolean {
  const { primaryState, switchoverState } = context;
  return switchoverState.announced === primaryState.serving && servingEpoch(context) !== null;
}
