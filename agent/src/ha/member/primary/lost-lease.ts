/** I7: carries out core/pause.ts for a primary whose lease has expired. */
import { setTimeout as sleep } from 'node:timers/promises';
import { canBeReplaced, nextPauseStep, PAUSE_LIMITS, type PauseStep } from '../../core/pause.ts';
import type { MemberContext, Needs } from '../context.ts';
import { liveEpoch } from '../epoch-mark.ts';
import { disconnectClients } from '../supervisor/disconnect-clients.ts';

const POLL_MS = 5;
/** A shorter pause only means that the agent was briefly delayed, and needs no warning. */
const NOTICEABLE_MS = 100;
/** Time for a health report to reach the proxies, so that they send no more clients here. */
const REPORT_MS = 10;
const DISCONNECT_MS = 2_000;
/** Long enough to elect another raft leader. */
const LEASE_BEFORE_STOP_MS = 3_000;

/** If the signal aborts, mysqld stays paused: the promise of the next epoch or `stop` ends it. */
export async function pausePrimary(
  context: MemberContext,
  onChange: () => void,
  signal: AbortSignal,
): Promise<void> {
  const { server, lease, clock, log, supervisor, primaryState } = context;
  const epoch = liveEpoch(primaryState.mayHaveClients, server);
  if (epoch === null) return;
  supervisor.pause(epoch);
  lease.askNow();
  onChange();
  const sinceMs = clock.monotonicMs();
  const pausedBeforeMs = supervisor.pausedMs;
  let isLogged = false;
  while (!signal.aborted && server.state === 'up') {
    const pausedMs = Math.round(clock.monotonicMs() - sinceMs);
    supervisor.recordPausedTime(pausedBeforeMs + pausedMs);
    const step = stepAfter(context, epoch, pausedMs);
    if (step === 'resume') {
      supervisor.resume();
      log.info({ pausedMs }, 'the primary has its lease again; resumed mysqld');
      return;
    }
    if (step === 'kill') return await supervisor.kill('LeaseLost');
    if (!isLogged && pausedMs >= NOTICEABLE_MS) {
      isLogged = true;
      log.warn({}, 'the primary lost contact with the quorum; mysqld is paused until it returns');
    }
    if (step !== 'wait' && primaryState.serving !== null) {
      primaryState.stopServing();
      log.warn({ pausedMs }, 'the quorum has not returned; the primary is no longer available');
      onChange();
      await sleep(REPORT_MS);
    } else if (step === 'disconnect') {
      supervisor.resume();
      // After a failure this step runs again, and the next pause gives mysqld another attempt.
      return await disconnectClients(context, 'QuorumLost', DISCONNECT_MS);
    } else await sleep(POLL_MS);
  }
}

/**
 * For an agent that is stopping: mysqld must either run, to shut down cleanly, or be killed. Most
 * pauses are brief, and a kill costs a crash recovery and the end of the binlog archive, so mysqld
 * first stays paused for a while.
 */
export async function endPause(
  context: Needs<
    'clock' | 'cluster' | 'config' | 'file' | 'lease' | 'primaryState' | 'server' | 'supervisor'
  >,
): Promise<void> {
  const { clock, cluster, supervisor, primaryState } = context;
  const untilMs = clock.monotonicMs() + LEASE_BEFORE_STOP_MS;
  for (;;) {
    const epoch = liveEpoch(supervisor.paused, context.server);
    if (epoch === null) return;
    const { proposedVersion } = primaryState;
    const step = stepAfter(context, epoch, 0);
    const isSafe = step === 'wait' && !canBeReplaced({ state: cluster.state, proposedVersion });
    if (step === 'resume' || isSafe) return supervisor.resume();
    if (step !== 'wait' || clock.monotonicMs() >= untilMs)
      return await supervisor.kill('LeaseLost');
    await sleep(POLL_MS);
  }
}

function stepAfter(
  context: Needs<'cluster' | 'config' | 'file' | 'lease' | 'primaryState'>,
  epoch: number,
  pausedMs: number,
): PauseStep {
  const { cluster, file, lease, config, primaryState } = context;
  const { keepMs, killMs } = config.times.pause ?? PAUSE_LIMITS;
  const { promise } = file.record;
  const { proposedVersion } = primaryState;
  return nextPauseStep(
    { state: cluster.state, epoch, promise, leaseValid: lease.valid, pausedMs, proposedVersion },
    // Killing mysqld within the failover delay would prolong the outage until its end.
    { keepMs, killMs: Math.max(killMs, config.failover.delayMs + keepMs) },
  );
}
