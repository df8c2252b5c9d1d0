/** The waits of a primary that has stopped accepting writes. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { DisconnectionReason } from '@radondb/api/agent-protocol';
import { codeOf } from '@radondb/runtime';
import type { Needs } from '../context.ts';
import { disconnectClients } from '../supervisor/disconnect-clients.ts';

/** One attempt is short, because fencing (I7) and a promise wait for it. */
export const ATTEMPT_MS = 1_000;
/** Clients cannot write meanwhile, so even a wait that makes progress must end. */
export const LONGEST_MS = 30_000;
export const STALLED_MS = 5_000;
const SAMPLE_MS = 500;
const POLL_MS = 2;

interface Wait {
  readonly isDone: () => Promise<boolean>;
  /** Any change of the result is progress. The default is this server's `gtid_executed`. */
  readonly position?: () => Promise<string | undefined>;
  readonly stalledMs?: number;
}

/** Returns false after `stalledMs` without progress, after `LONGEST_MS`, or in a new epoch. */
export async function waitForProgress(
  { clock, cluster, server }: Needs<'clock' | 'cluster' | 'server'>,
  {
    isDone,
    stalledMs = STALLED_MS,
    position = async () => String((await server.sql.content()).executed),
  }: Wait,
): Promise<boolean> {
  const { epoch } = cluster.state;
  const beganAtMs = clock.monotonicMs();
  let [sampledAtMs, movedAtMs] = [beganAtMs, beganAtMs];
  let last: string | undefined;
  while (!(await isDone())) {
    if (cluster.state.epoch !== epoch) return false;
    const nowMs = clock.monotonicMs();
    if (nowMs - sampledAtMs >= SAMPLE_MS) {
      const current = (await position().catch(() => undefined)) ?? last;
      if (last !== undefined && current !== last) movedAtMs = nowMs;
      [last, sampledAtMs] = [current, nowMs];
    }
    if (nowMs - movedAtMs > stalledMs || nowMs - beganAtMs > LONGEST_MS) return false;
    await sleep(POLL_MS);
  }
  return true;
}

/** Retries after a timeout, but only with the lease, because clients may still be connected (I7). */
export async function disconnectPatiently(
  context: Needs<'cluster' | 'lease' | 'observed' | 'primaryState' | 'server'>,
  reason: DisconnectionReason,
): Promise<void> {
  const { cluster, lease } = context;
  const { epoch } = cluster.state;
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await disconnectClients(context, reason, ATTEMPT_MS);
    } catch (error) {
      const mayRetry =
        lease.valid && cluster.state.epoch === epoch && attempt * ATTEMPT_MS < STALLED_MS;
      if (!mayRetry || codeOf(error) !== 'MYSQL_UNREACHABLE') throw error;
    }
  }
}
