/** Carries out core/slow-disk.ts: a switchover, or a failover if the disk is too slow even for that. */
import { anySignal, messageOf, pause, tick, timeoutSignal } from '@radondb/runtime';
import { fasterVoter } from '../../core/slow-disk.ts';
import type { MemberContext } from '../context.ts';
import type { Member } from '../member.ts';
import { otherVoters } from '../peer-reports.ts';
import { trustedEpoch } from '../roles.ts';
import { recentDdl } from '../running-ddl.ts';

const CHECK_MS = 1_000;
const SWITCHOVER_MS = 10_000;
const RETRY_MS = 5_000;
/** The interval of the disk probe. */
const DETECTION_SECONDS = 3;

export async function leaveSlowDisk(
  context: MemberContext,
  member: Pick<Member, 'switchover'>,
  signal: AbortSignal,
): Promise<void> {
  let lastError = '';
  for (; !signal.aborted; await tick(CHECK_MS, signal)) {
    const isServing = trustedEpoch(context) !== null && !context.switchoverState.isTerminating;
    const to = isServing ? fasterVoterOf(context) : null;
    if (to === null) continue;
    try {
      await requireNoLongWork(context);
      await move(context, member, to, signal);
    } catch (caught) {
      const error = messageOf(caught);
      if (error !== lastError)
        context.log.warn({ to, error }, 'cannot move the primary off its slow disk');
      lastError = error;
      await pause(RETRY_MS, signal);
    }
  }
}

async function move(
  context: MemberContext,
  member: Pick<Member, 'switchover'>,
  to: string,
  signal: AbortSignal,
): Promise<void> {
  const { cluster, clock, config, log, observed, switchoverState } = context;
  const epoch = cluster.state.epoch + 1;
  const { aborted } = switchoverState;
  const syncMs = Math.round(observed.syncLatency?.medianMs ?? 0);
  const cause = `the disk of ${config.member} takes ${syncMs} ms for each sync`;
  const why = { reason: 'SlowDisk', cause } as const;
  log.warn({ to, syncMs }, 'the disk is slow; switching over to a member with a faster one');
  try {
    const limit = anySignal(signal, timeoutSignal(2 * SWITCHOVER_MS));
    await member.switchover({ to, timeoutMs: SWITCHOVER_MS }, limit, why);
  } catch (error) {
    // A refusal has cost the clients nothing. An abort has disconnected them, and would do so again.
    if (switchoverState.aborted === aborted || fasterVoterOf(context) === null) throw error;
    log.warn({ epoch, cause, error: messageOf(error) }, 'starting an election');
    const atMs = clock.unixMs();
    await cluster.propose(
      { kind: 'revoke', epoch, ...why, planned: null, noticedAtMs: atMs, atMs },
      { timeoutMs: SWITCHOVER_MS, signal },
    );
  }
}

function fasterVoterOf(context: MemberContext): string | null {
  const { cluster, clock, config, health, observed } = context;
  const latency = observed.syncLatency;
  if (latency === null || latency.degradedSinceMs === null) return null;
  return fasterVoter({
    self: config.member,
    state: cluster.state,
    unixMs: clock.unixMs(),
    failover: config.failover,
    election: config.election,
    latency,
    nowMs: clock.monotonicMs(),
    others: otherVoters(context).flatMap((name) => health?.current(name) ?? []),
  });
}

/**
 * A move would roll such work back, and it may be what makes the disk slow. Younger transactions
 * do not count, because the disk itself makes them long.
 */
async function requireNoLongWork(context: MemberContext): Promise<void> {
  const { clock, observed, server } = context;
  if (recentDdl(context) !== null) throw new Error('a DDL statement is running');
  const slowMs = clock.monotonicMs() - (observed.syncLatency?.degradedSinceMs ?? 0);
  const [long] = await server.sql.longTransactions(slowMs / 1_000 + DETECTION_SECONDS);
  if (long)
    throw new Error(`connection ${long.id} began a ${long.what} before the disk became slow`);
}
