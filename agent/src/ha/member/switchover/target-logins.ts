/** A switchover stops writes only for a target that replicas and clients can log in to. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { MemberReport } from '@radondb/api';
import { loginRefusalOf } from '@radondb/api/agent-protocol';
import type { MemberContext } from '../context.ts';
import { sourceOf } from '../replication/source.ts';

/** A replica checks client logins within moments of opening for reads. */
const CHECKED_WITHIN_MS = 2_000;
const POLL_MS = 100;

/**
 * Logs in to the member as a replica would.
 * @returns why it cannot become the primary, or null
 */
async function whyNoLogins(context: MemberContext, report: MemberReport): Promise<string | null> {
  const { logins, peers, clock } = context;
  if (logins === undefined) return null;
  const { host, port } = sourceOf(context, { primary: report.member });
  const outcome = await logins.asReplica({ host, port });
  if (outcome.kind === 'refused') return `it refuses replication logins (${outcome.cause})`;
  if (outcome.kind === 'unanswered')
    return `it did not answer a replication login at ${host}:${port} (${outcome.cause})`;
  // A full server is no obstacle, because its promotion disconnects the clients.
  const untilMs = clock.monotonicMs() + CHECKED_WITHIN_MS;
  let latest = report;
  while (latest.logins?.clients === 'unchecked' && loginRefusalOf(latest) === null) {
    if (clock.monotonicMs() > untilMs)
      return 'its client logins have not been checked yet: wait until it serves reads';
    await sleep(POLL_MS);
    latest = await peers.status(report.member, { timeoutMs: 1_000 }).catch(() => latest);
  }
  const refusal = loginRefusalOf(latest);
  return refusal === null ? null : `it ${refusal}`;
}

/** Why each of the members that a switchover could go to cannot become the primary. */
export async function loginObjections(
  context: MemberContext,
  reports: readonly (MemberReport | null)[],
  to: string | null,
): Promise<readonly (readonly [string, string])[]> {
  const targets = reports
    .filter((it) => it !== null)
    .filter(
      ({ member, state, leaving }) =>
        member === (to ?? member) && state === 'following' && !leaving,
    );
  const causes = await Promise.all(targets.map((it) => whyNoLogins(context, it)));
  return targets.flatMap(({ member }, i) => (causes[i] ? [[member, causes[i]] as const] : []));
}
