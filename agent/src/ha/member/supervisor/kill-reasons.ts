/**
 * Every reason for which the agent sends SIGKILL to the member's mysqld. It never uses SIGTERM on
 * a server with commits in doubt, because a clean shutdown reports them as successful (fact 1).
 * Not counted are temporary servers, and one that an earlier agent left (mysqld/clone/data-folders.ts).
 */
import type { DisconnectionReason } from '@radondb/api/agent-protocol';

/** Each reason with its log message. The comments name the rules of docs/design/failover.md. */
export const KILL_REASONS = {
  // X1. A former primary may have prepared transactions that are in no GTID set.
  FormerPrimary: 'this member was the primary and did not switch over',
  // I3
  ReceiverDidNotStop: 'the receiver did not stop for the election',
  // I3. The promise is then answered from the files.
  GtidSetUnreadable: 'cannot read the GTID set for the election',
  // I3. Only the exit of mysqld ends a wait for an acknowledgement (fact 1).
  PromotionSuperseded: 'a new epoch began after the promotion had made mysqld writable',
  // I7. mysqld is paused first. core/pause.ts decides whether it may resume.
  LeaseLost: 'the primary has no contact with the quorum',
  // I1
  SemiSyncNotEnforced: 'semi-sync is not enforced',
  // I1
  UnexpectedShutdown:
    'unexpected shutdown of the primary, which could report unacknowledged commits as successful',
  // I1
  CommitsInDoubt: 'the agent is stopping, and commits may still wait for an acknowledgement',
  // I7
  RaftLogFailed: 'the agent must exit because its raft log failed',
  // I8
  RelayGateFailed: 'the relay log gate has failed',
  // M3
  MigrationChannelLeft: 'cannot remove the replication channel of the migration',
  // I13
  IdempotentModeLeft: 'cannot restore replica_exec_mode=STRICT',

  // No safety rule requires the rest. They restore service, or end a start or a stop.
  LoginsBlocked: 'an account statement blocks the logins of the replicas that must acknowledge it',
  DiskFull: 'a full disk is blocking commits',
  ReplicaUnresponsive: 'this replica has not responded for minutes',
  CutoverTimedOut: 'the cutover of a restore timed out, and writes need a new epoch',
  DataReplacement: 'the data directory is about to be replaced',
  StartCanceled: 'the agent is stopping or a clone is ready, so the start is no longer needed',
  StartFailed: 'the start made no progress or failed a check',
  ShutdownTimedOut: 'the grace period is ending, or the shutdown made no progress',

  Drill: 'a drill is testing a crash of this scratch cluster',
} as const;

export type KillReason = keyof typeof KILL_REASONS;

/** The other kills are logged as warnings. */
export const KILL_LOG_LEVELS: Partial<Record<KillReason, 'info' | 'error'>> = {
  SemiSyncNotEnforced: 'error',
  RaftLogFailed: 'error',
  RelayGateFailed: 'error',
  DataReplacement: 'info',
  StartCanceled: 'info',
};

/** Why the clients were disconnected. The other kills count as `MysqldExited`. */
export const KILL_DISCONNECTIONS: Partial<Record<KillReason, DisconnectionReason>> = {
  FormerPrimary: 'Failover',
  LeaseLost: 'QuorumLost',
  CommitsInDoubt: 'Shutdown',
  LoginsBlocked: 'Failover',
  DataReplacement: 'Rebuild',
};
