import { Type } from 'typebox';
import { backlogSchema } from './backlog.ts';
import { count, countOrNull, flag, type Infer, text, textOrNull } from './parts.ts';
import { parserOf } from './protocol-error.ts';

/** The health report that each member sends to the raft leader. GTID sets are in text form. */
const memberHealthSchema = Type.Object({
  member: text,
  /** The highest epoch that this report refers to. */
  epoch: count,
  /** The epoch in which this member accepts clients as the primary, or null. */
  serving: countOrNull,
  /** It is the primary, and a switchover is about to disconnect its clients. */
  handsOver: Type.Optional(flag),
  /** A switchover is being prepared, so idle sessions should leave before writes pause. */
  idleSessionsLeave: Type.Optional(flag),
  /** Its lease has expired, and mysqld is paused with the sessions intact. */
  paused: Type.Optional(flag),
  mysqld: Type.Enum(['up', 'starting', 'exited', 'hung', 'down']),
  /** Whether it could become primary. */
  candidate: flag,
  why: text,
  /** Increases whenever the report changes, so that one that arrives out of order is ignored. */
  sequence: count,
  /** `/proc/sys/kernel/random/boot_id` (I8). */
  bootId: text,
  purged: text,
  executed: text,
  retrieved: text,
  synced: flag,
  /** Only its lag keeps it from being `synced`. */
  lagging: Type.Optional(flag),
  /** It keeps its sessions until the election shows whether it has diverged transactions. */
  awaitsElection: Type.Optional(flag),
  /** It is a reader that gets no new connections. */
  draining: Type.Optional(flag),
  /** It is a replica that is about to close its sessions. */
  readersLeave: Type.Optional(flag),
  /** `NAME-primary` may lead to its pod, so it accepts clients only as the primary. */
  inWriteService: Type.Optional(flag),
  /** The agent's longest recent delay from waiting for CPU or disk. Absent if it is negligible. */
  lateMs: Type.Optional(Type.Number({ minimum: 0 })),
  /** It is in a long step, which `why` describes. Its own agent ends a step that stalls. */
  working: Type.Optional(flag),
  /** It is cloning another member. */
  clones: Type.Optional(flag),
  /** It has audited accounts, or expects some. */
  auditsAccounts: Type.Optional(flag),
  /** A standby site is cloning it. */
  isSiteDonor: Type.Optional(flag),
  /** The source of the clone that this member is taking, until the copy has replaced its data. */
  donor: Type.Optional(text),
  /** Commits are waiting on this primary, and none has been acknowledged for 10 s. */
  hangs: Type.Optional(flag),
  /** No commit has been able to finish on this primary for at least 10 s. */
  commitWait: Type.Optional(
    Type.Object({
      forMs: count,
      lacksAcknowledgements: flag,
      /** Neither the size of the waiting transactions nor a busy disk explains the wait. */
      isOverdue: flag,
    }),
  ),
  /** For how long this primary has been paused for more than half of the time. */
  mostlyPausedMs: Type.Optional(count),
  /** It has had no contact with a majority at some time in the last 30 s. */
  wasIsolated: Type.Optional(flag),
  /** It is a hung primary, and stays in the route until its epoch ends. */
  keepsSessions: Type.Optional(flag),
  /** The median or the last duration of a sync on its volume, whichever is longer, rounded up. */
  syncMs: Type.Optional(count),
  /** A sync on its volume is overdue, or the volume has failed its write check. */
  disk: Type.Optional(Type.Enum(['waiting', 'failed'])),
  /** Its disk is full, it is shutting down, or it is amnesiac. */
  impaired: Type.Optional(flag),
  /** Its receiver cannot connect to the primary. `all`: no other voter's mysqld answers it either. */
  cutOff: Type.Optional(Type.Enum(['primary', 'all'])),
  /** While `mysqld` is `hung`: for how long, including the time that it took to detect that. */
  hungForMs: Type.Optional(count),
  /** It is the primary, and has accepted no writes for this long. */
  outageForMs: Type.Optional(count),
  /** The agent is shutting down. */
  leaving: Type.Optional(flag),
  /** Changes with the hosts of this member's accounts. Absent: they must be polled. */
  hostsRevision: Type.Optional(text),
  /** Increases while the content of its volume changes (I14). Absent until it has caught up. */
  volumeStamp: Type.Optional(count),
  /** See `capabilities.ts`. Absent: the base capabilities only. */
  capabilities: Type.Optional(Type.Array(text)),
  /**
   * Absent on the primary, and while mysqld does not answer.
   */
  backlog: Type.Optional(backlogSchema),
  /** How long the last start of its mysqld took, if this agent has started one. */
  startMs: Type.Optional(count),
  /** The priority that its promise would have. */
  priority: Type.Optional(Type.Number()),
  /** The MySQL series of its mysqld, also while that is down. Absent: unknown. */
  series: Type.Optional(text),
});
export type MemberHealth = Infer<typeof memberHealthSchema>;

/** The raft leader asks every member to promise an epoch (I3). */
const promiseRequestSchema = Type.Object({ epoch: count, clusterId: text, leaderTerm: count });
export type PromiseRequest = Infer<typeof promiseRequestSchema>;

/** Confirms a promise, with the member's GTID sets as read after it was fenced (I3). */
const promiseAnswerSchema = Type.Object({
  member: text,
  epoch: count,
  /** binlog ∪ gtid_executed ∪ Retrieved_Gtid_Set. */
  content: text,
  executed: text,
  purged: text,
  serverUuid: text,
  amnesiac: flag,
  /** Its disk still has everything that it ever acknowledged. */
  whole: flag,
  clonedSince: flag,
  /**
   * The epoch that this disk was primary of, if it was, and it has not been cloned or wiped since.
   */
  lastPrimaryEpoch: countOrNull,
  /** `files`: mysqld is down, so the sets were read from its files. */
  source: Type.Enum(['live', 'files']),
  candidate: flag,
  /** Why it is not a candidate. */
  reason: textOrNull,
  /** Breaks ties between candidates. The higher value wins. */
  priority: Type.Number(),
  /**
   * The raft index of the change that added this member, so that the answer of a replaced member is
   * not counted. Absent means 0: it has been a member since the bootstrap.
   */
  memberSince: Type.Optional(count),
  /** The MySQL series of its mysqld. Absent: unknown. */
  series: Type.Optional(text),
});
export type PromiseAnswer = Infer<typeof promiseAnswerSchema>;

export const parseMemberHealth = parserOf('MemberHealth', memberHealthSchema);
export const parsePromiseRequest = parserOf('PromiseRequest', promiseRequestSchema);
export const parsePromiseAnswer = parserOf('PromiseAnswer', promiseAnswerSchema);
