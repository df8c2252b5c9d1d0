/** Judges the primary by the commits of its clients, from samples that are half a second apart. Pure. */
import { equalGtids, type GtidSet, type MemberHealth } from '@radondb/api';

/** A shorter time without a commit is not reported. */
export const COMMIT_WAIT_MS = 10_000;
/** A large transaction gets a second for each MiB, to be synced, sent, and synced again. */
const BYTES_PER_MS = 1024 ** 2 / 1_000;
/** Group commit has three stages, so a group is written at most three commits before its own. */
const STAGES = 3;
/** A shared device can be busy although it has lost one request, so this excuse is limited. */
const BUSY_DISK_MS = 60_000;
/** In a longer interval, mysqld or the agent was paused. */
const MAX_INTERVAL_MS = 2_000;

export interface CommitSample {
  readonly atMs: number;
  readonly executed: GtidSet;
  /** The connections that are committing, except those known to have nothing to log. */
  readonly committing: readonly number[];
  /** Commits wait for acknowledgements, or would have to, because too few voters replicate. */
  readonly lacksAcknowledgements: boolean;
  /** The bytes written to the binlog so far. It stays zero if its instrument is disabled. */
  readonly binlogBytes: number;
  /** `blocked`: the disk is saturated or full, for which other checks have their own limits. */
  readonly disk: 'idle' | 'busy' | 'blocked';
}

export interface CommitWatch {
  readonly last: CommitSample;
  /** The connections that have been committing in every sample since the wait began. */
  readonly waiting: readonly number[];
  readonly waitedMs: number;
  /** The time since the disk last explained the wait. */
  readonly idleMs: number;
  /** `binlogBytes` before each of the last commits, oldest first. */
  readonly marks: readonly number[];
}

export function watchCommits(watch: CommitWatch | null, sample: CommitSample): CommitWatch {
  const { committing, lacksAcknowledgements, binlogBytes, disk } = sample;
  const begun = { last: sample, waiting: committing, waitedMs: 0, idleMs: 0 };
  if (watch === null || (committing.length === 0 && !lacksAcknowledgements))
    return { ...begun, marks: [binlogBytes] };
  const { last, marks } = watch;
  if (!equalGtids(last.executed, sample.executed))
    return { ...begun, marks: [...marks, last.binlogBytes].slice(-STAGES) };
  // Reads pass through the commit stage too, so only a connection that stays there counts.
  const current = new Set(committing);
  const waiting = lacksAcknowledgements
    ? committing
    : watch.waiting.filter((id) => current.has(id));
  if (waiting.length === 0 && !lacksAcknowledgements) return { ...begun, marks };
  const elapsedMs = Math.min(MAX_INTERVAL_MS, sample.atMs - last.atMs);
  const waitedMs = watch.waitedMs + elapsedMs;
  const isExcused = disk === 'blocked' || (disk === 'busy' && waitedMs < BUSY_DISK_MS);
  return {
    last: sample,
    waiting,
    waitedMs,
    idleMs: isExcused ? 0 : watch.idleMs + elapsedMs,
    marks,
  };
}

export function commitWaitOf(watch: CommitWatch | null): MemberHealth['commitWait'] {
  if (watch === null || watch.waitedMs < COMMIT_WAIT_MS) return undefined;
  const { binlogBytes, lacksAcknowledgements } = watch.last;
  // Growth alone is no progress: new commits are still written while an earlier sync is stuck.
  const allowedMs = Math.max(COMMIT_WAIT_MS, (binlogBytes - (watch.marks[0] ?? 0)) / BYTES_PER_MS);
  return {
    forMs: Math.round(watch.waitedMs),
    lacksAcknowledgements,
    isOverdue: binlogBytes > 0 && watch.idleMs >= allowedMs,
  };
}
