/**
 * I7: what becomes of a primary whose lease has expired. Its mysqld is paused with SIGSTOP, so that
 * a short outage costs no session. Resuming it would run the queued reads at once, so it resumes
 * without a lease only if no other primary can exist. Pure.
 */
import type { ClusterState } from './cluster-log.ts';

export interface PauseLimits {
  /** For how long the sessions are kept. */
  readonly keepMs: number;
  /** After this time mysqld is killed, which releases the clients that are connected directly. */
  readonly killMs: number;
}

/** An outage of 5 s, and 3 s for the agents to reconnect and elect a raft leader. */
export const PAUSE_LIMITS: PauseLimits = Object.freeze({ keepMs: 8_000, killMs: 30_000 });

export interface PauseView {
  readonly state: ClusterState;
  /** The epoch in which the clients connected. */
  readonly epoch: number;
  readonly promise: number;
  readonly leaseValid: boolean;
  readonly pausedMs: number;
  /** The highest config version that this member has proposed. It may commit at any time. */
  readonly proposedVersion: number;
}

/** `withdraw`: stay paused and tell the proxies. `disconnect`: resume and enable offline_mode. */
export type PauseStep = 'resume' | 'wait' | 'withdraw' | 'disconnect' | 'kill';

export function nextPauseStep(view: PauseView, limits: PauseLimits = PAUSE_LIMITS): PauseStep {
  const { state, epoch, pausedMs } = view;
  if (state.epoch !== epoch || view.promise !== epoch) return 'kill';
  if (view.leaseValid) return 'resume';
  if (pausedMs < limits.keepMs) return 'wait';
  if (!canBeReplaced(view)) return 'disconnect';
  return pausedMs < limits.killMs ? 'withdraw' : 'kill';
}

/** With one or two voters, every election needs the promise of this member (I3). */
export function canBeReplaced({
  state,
  proposedVersion,
}: Pick<PauseView, 'state' | 'proposedVersion'>): boolean {
  return state.config.voters.length > 2 || proposedVersion > state.config.version;
}
