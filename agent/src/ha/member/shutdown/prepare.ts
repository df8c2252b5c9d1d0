/** Before its pod terminates, a member switches over, and waits while commits depend on it. */
import { timeoutSignal } from '@radondb/runtime';
import type { ShutdownBudget } from '../../core/shutdown-budget.ts';
import type { MemberContext } from '../context.ts';
import type { Member } from '../member.ts';
import { isElected } from '../roles.ts';
import { stayWhileNeeded } from './stay-while-needed.ts';
import { waitForDdl } from './wait-for-ddl.ts';

/** Half of this time is for the target to catch up. */
const SWITCHOVER_MS = 10_000;
/** If the whole cluster is stopping, no primary will open. */
const OPENS_MS = 5_000;
/** Each aborted switchover has disconnected all clients for nothing. */
const MAX_ABORTED = 2;

export async function prepareShutdown(
  context: MemberContext,
  member: Member,
  budget: Promise<ShutdownBudget>,
): Promise<void> {
  const { cluster, config, clock, log, switchoverState } = context;
  const beganAtMs = clock.monotonicMs();
  const abortedBefore = switchoverState.aborted;
  const giveUp = new AbortController();
  const handOver = async (): Promise<void> => {
    const isPrimary = cluster.state.phase === 'open' && isElected(context);
    if (!isPrimary || config.peers.every(({ name }) => name === config.member)) return;
    const signal = timeoutSignal(OPENS_MS);
    try {
      // During an upgrade, a failover to the newer series would follow otherwise.
      const request = { to: null, timeoutMs: SWITCHOVER_MS, allowsNewerSeries: true };
      const answer = await member.switchover(request, signal);
      log.info({ ...answer }, 'switched over before shutdown');
    } catch (error) {
      if (error === signal.reason) log.info({}, 'the new primary is not available yet');
      else log.warn({ error: String(error) }, 'cannot switch over before shutdown');
      if (switchoverState.aborted - abortedBefore >= MAX_ABORTED) giveUp.abort();
    }
  };
  const hasWaited = await waitForDdl(context, async () => beganAtMs + (await budget).ddlMs);
  await handOver();
  const { stayMs, ddlMs, readersMs } = await budget;
  const forMs = Math.max(0, beganAtMs + (hasWaited ? ddlMs : stayMs) - clock.monotonicMs());
  await stayWhileNeeded(context, { forMs, handOver, giveUp });
  await member.drainReaders(readersMs);
}
