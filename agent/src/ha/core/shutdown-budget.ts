/** How a terminating member divides its pod's grace period. */

const DEFAULT_GRACE_MS = 120_000;
/** No other client is blocked meanwhile, so long queries get time to finish. */
const READERS_MS = 15_000;
/** For the exit of a killed mysqld, and the sync of its relay log. */
const RESERVE_MS = 10_000;

export interface ShutdownBudget {
  /** How long after SIGTERM the member keeps running if commits depend on it. */
  readonly stayMs: number;
  /** The same while it waits for DDL, including the switchover that follows. */
  readonly ddlMs: number;
  /** How long read sessions may then take to leave. */
  readonly readersMs: number;
  /** How long after SIGTERM mysqld is killed. */
  readonly killAfterMs: number;
}

/** @param graceMs null if it is unknown, in which case the agent kills no shutdown that progresses */
export function shutdownBudget(graceMs: number | null): ShutdownBudget {
  const assumedMs = graceMs ?? DEFAULT_GRACE_MS;
  return {
    stayMs: assumedMs / 4,
    ddlMs: (assumedMs * 2) / 3,
    readersMs: Math.min(READERS_MS, assumedMs / 8),
    killAfterMs: graceMs === null ? Infinity : graceMs - Math.min(RESERVE_MS, graceMs / 6),
  };
}
