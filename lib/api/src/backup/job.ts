/**
 * The contract between the controller and the program of a backup Job.
 *
 * The Job runs `node worker.mjs backup-job` in the members' MySQL image, with these variables:
 *
 * - `RADONDB_JOB`: the request, as JSON.
 * - `RADONDB_RESULT_FILE`: the container's termination message, which receives the result.
 * - The variables of `storeVariables()`.
 * - For `backup`, `verify` and `prove`: `RADONDB_MYSQLD`, a writable /tmp, and `RADONDB_DATA_DIR`: a volume
 *   that is empty, or has what an earlier Job of the same Backup has left.
 * - For `backup`: `RADONDB_CLUSTER_CONFIG` (the path of cluster.json) and `RADONDB_TLS_DIR`,
 *   mounted as for a member. The Job must be able to reach the members' `mysql` and `api` ports.
 * - For `copy`: the variables of `storeVariables('source')`, for the first store.
 *
 * While it runs, `GET /progress` on `JOB_PROGRESS_PORT` returns a `JobProgress`.
 */
import { type Static, Type } from 'typebox';
import { count, flag, text } from '../agent-protocol/parts.ts';
import { refusing } from '../agent-protocol/protocol-error.ts';
import { MEMBER_PORTS } from '../cluster-config.ts';
import { makeParser } from '../schema/checker.ts';
import { copyStateSchema } from '../v1/backup-copy.ts';
import type { MysqlCluster } from '../v1/mysql-cluster.ts';
import { proofResultSchema } from '../v1/recovery-proof.ts';
import { backupIdSchema, ownerSchema, timelineSchema } from './manifest.ts';
import { policySchema } from './policy.ts';
import type { StoreSettings } from './store.ts';

export const JOB_VARIABLES = Object.freeze({
  request: 'RADONDB_JOB',
  resultFile: 'RADONDB_RESULT_FILE',
  clusterConfig: 'RADONDB_CLUSTER_CONFIG',
  /** The bytes that the Job plans with, if that is less than its memory limit. */
  memoryBudget: 'RADONDB_MEMORY_BUDGET',
  /** A JSON object with the preferred donor for each zone. An unknown zone is the empty string. */
  donors: 'RADONDB_DONORS',
  zone: 'RADONDB_ZONE',
});
/**
 * A small young generation makes Node free the buffers of a transfer sooner. With the usual old
 * generation, these buffers cause a full garbage collection every 20 MB.
 */
export const JOB_NODE_ARGS = ['--max-semi-space-size=1', '--initial-old-space-size=64'] as const;
export const JOB_PROGRESS_PORT = MEMBER_PORTS.metrics;
export const JOB_PROGRESS_PATH = '/progress';
/** After `failed` another attempt may succeed. After `permanent` the user must change something. */
export const JOB_EXIT_CODES = Object.freeze({ failed: 1, permanent: 78 });

/** Small segments wait ten minutes for their merge, so the copy is less than 15 minutes behind. */
export const COPY_EVERY_MS = 3 * 60_000;

/** The IDs of this many deleted backups fit in a termination message. The next Job continues. */
export const MAX_DELETIONS = 50;
/** The answers for this many other backups fit in the termination message of a `find` Job. */
export const FOUND_TOGETHER = 70;

const housekeepingSchema = Type.Object({
  /** Without it, nothing is deleted. */
  policy: Type.Optional(policySchema),
  /** It is recorded in the store. */
  spec: Type.Optional(Type.Unsafe<MysqlCluster['spec']>({ type: 'object' })),
  /** See `BackupConfig`. It is recorded in the store too. */
  replaces: Type.Optional(text),
  /** age public keys. Absent or empty: nothing is encrypted. */
  recipients: Type.Optional(Type.Array(text)),
});

const taskSchema = Type.Union([
  Type.Object({
    kind: Type.Literal('backup'),
    /** A repeated Job finds the backup of the same owner and does not take another. */
    owner: ownerSchema,
    /** The keeper of the new backup (see `policy.ts`). @default pinned */
    keeper: Type.Optional(text),
    /** Limits the clone and the upload. */
    maxBytesPerSecond: Type.Optional(Type.Integer({ minimum: 1 })),
    verify: flag,
    // Applied before the backup, and again after it and its verification.
    ...housekeepingSchema.properties,
  }),
  /** Like `backup`, but `RADONDB_DATA_DIR` is a volume that was created from the snapshot. */
  Type.Object({
    kind: Type.Literal('snapshot'),
    id: backupIdSchema,
    snapshot: text,
    owner: ownerSchema,
    donor: text,
    startedAt: text,
    consistentAt: text,
  }),
  Type.Object({
    kind: Type.Literal('verify'),
    id: backupIdSchema,
    isSnapshot: Type.Optional(flag),
    /** The content of the backup is recorded for its proof. */
    forProof: Type.Optional(flag),
  }),
  /** Compares this backup with a restore of the previous one and the archive. */
  Type.Object({ kind: Type.Literal('prove'), id: backupIdSchema }),
  /** Reports the backup whose owner has this UID. `id` is its ID, if that is known. */
  Type.Object({
    kind: Type.Literal('find'),
    uid: text,
    id: Type.Optional(text),
    /** More backups of the timeline, which other objects wait to adopt. */
    others: Type.Optional(
      Type.Array(Type.Object({ key: text, uid: text, id: text, consistentAt: text })),
    ),
  }),
  Type.Object({ kind: Type.Literal('retain'), ...housekeepingSchema.properties }),
  Type.Object({
    kind: Type.Literal('delete'),
    id: backupIdSchema,
    /** No cluster writes to the timeline, so its archive is deleted with its last backup. */
    timelineEnded: Type.Optional(flag),
  }),
  /** The store of the request is the second one. */
  Type.Object({
    kind: Type.Literal('copy'),
    source: Type.Unsafe<StoreSettings>(Type.Object({})),
    windowMs: Type.Number({ minimum: 0 }),
    /** No segment waits for its merge. */
    isComplete: flag,
    spec: housekeepingSchema.properties.spec,
    replaces: housekeepingSchema.properties.replaces,
    recipients: housekeepingSchema.properties.recipients,
  }),
  /** Whether the second store has anything of the cluster. `path` must exist in its volume. */
  Type.Object({ kind: Type.Literal('inspect-copy'), path: Type.Optional(text) }),
]);

const requestSchema = Type.Object({
  store: Type.Unsafe<StoreSettings>(Type.Object({})),
  timeline: timelineSchema,
  task: taskSchema,
  /** When the controller created the Job, by its own clock. */
  requestedAtMs: Type.Optional(Type.Number()),
});

const progressSchema = Type.Object({
  /** Such as Cloning, Uploading, Settling, Downloading, Replaying, Checking or Deleting. */
  phase: text,
  /** Of the current phase. Absent if the phase moves no data. */
  bytesDone: Type.Optional(count),
  bytesTotal: Type.Optional(count),
  secondsLeft: Type.Optional(count),
  /** Such as the donor, or why the Job is waiting. */
  message: Type.Optional(text),
  /** A copy that takes long reports how far the archive is. */
  copy: Type.Optional(copyStateSchema),
});

const failureSchema = Type.Object({ reason: text, message: text });

const resultSchema = Type.Object({
  /** Present exactly if the exit code is not 0. `reason` is one of `JOB_FAILURE_REASONS`. */
  failure: Type.Optional(failureSchema),
  copy: Type.Optional(
    Type.Object({
      state: Type.Optional(copyStateSchema),
      moved: Type.Optional(Type.Object({ backups: count, segments: count, bytes: count })),
      /** Why the second store is not current, although both stores work. */
      problem: Type.Optional(failureSchema),
      warning: Type.Optional(text),
      /** The answer of `inspect-copy`. */
      isEmpty: Type.Optional(flag),
    }),
  ),
  /** The published backup. It stays valid even if a later step failed. */
  backup: Type.Optional(
    Type.Object({
      id: text,
      donor: text,
      consistentAt: text,
      /** Omitted if the set does not fit in a termination message. */
      gtids: Type.Optional(text),
      mysqlVersion: text,
      bytes: count,
      storedBytes: count,
      encrypted: flag,
    }),
  ),
  /** By key: `storedBytes` and `encrypted`, or null if it is lost. Any other case has no entry. */
  others: Type.Optional(Type.Record(text, Type.Union([Type.Tuple([count, flag]), Type.Null()]))),
  /** A verification that ran to a verdict does not fail the Job, whatever the verdict is. */
  verification: Type.Optional(
    Type.Object({
      /** See the status of a Backup. */
      outcome: Type.Enum(['Verified', 'Failed', 'ArchiveDamaged', 'KeyMissing'], {
        type: 'string',
      }),
      message: text,
      at: text,
    }),
  ),
  /** Neither does a proof. */
  proof: Type.Optional(proofResultSchema),
  retention: Type.Optional(
    Type.Object({
      /** The IDs of the deleted backups. */
      deleted: Type.Array(text),
      /** The number of expired backups that are still in the store. */
      left: Type.Optional(count),
      /** Why something could not be deleted. It does not fail the task. */
      problem: Type.Optional(failureSchema),
      warning: Type.Optional(text),
    }),
  ),
});

/** Maps each reason to whether the failure is permanent. */
export const JOB_FAILURE_REASONS = Object.freeze({
  StoreMisconfigured: true,
  StoreCredentialsRejected: true,
  StoreAccessDenied: true,
  StoreFull: true,
  StoreUnavailable: false,
  BackupNotFound: true,
  BackupDamaged: true,
  BackupInUse: false,
  KeyInvalid: true,
  VolumeTooSmall: true,
  UnsupportedTables: true,
  TimelineEnded: true,
  ForeignHistory: true,
  HistoryForked: true,
  ClusterUnavailable: false,
  CloneFailed: false,
  SnapshotFailed: true,
  SnapshotUnusable: false,
  InvalidRequest: true,
  Interrupted: false,
  JobFailed: false,
});

export type JobFailureReason = keyof typeof JOB_FAILURE_REASONS;
export type Housekeeping = Static<typeof housekeepingSchema>;
export type JobTask = Static<typeof taskSchema>;
export type CopyTask = Extract<JobTask, { kind: 'copy' | 'inspect-copy' }>;
export type JobRequest = Static<typeof requestSchema>;
export type JobProgress = Static<typeof progressSchema>;
export type JobResult = Static<typeof resultSchema>;

/** These throw a ProtocolError that lists everything that is wrong. */
export const parseJobRequest = makeParser(requestSchema, refusing('JobRequest'));
export const parseJobProgress = makeParser(progressSchema, refusing('JobProgress'));
export const parseJobResult = makeParser(resultSchema, refusing('JobResult'));
