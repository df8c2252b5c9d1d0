import type { DisconnectionReason } from '@radondb/api/agent-protocol';
import type { Needs } from '../context.ts';

/** Sets offline_mode and verifies that no client is left. Until then, the lease applies (I7). */
export async function disconnectClients(
  { server, observed, primaryState }: Needs<'observed' | 'primaryState' | 'server'>,
  reason: DisconnectionReason,
  deadlineMs: number,
): Promise<void> {
  await server.sql.shut(deadlineMs, (sessions) => observed.recordClosedSessions(reason, sessions));
  primaryState.confirmNoClients();
}
