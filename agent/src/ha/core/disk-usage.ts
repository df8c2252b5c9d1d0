/** Decides which client session is closed to save the disk, and how long needed binlogs wait for that. */
import { isDiskAtRisk } from './binlog-purge.ts';
import {
  classifySpace,
  endsStatementBelowBytes,
  type FillingSpace,
  reserveBytes,
} from './disk-space.ts';

/** A statement must be sampled twice before its writes are known. */
const IDENTIFY_MS = 2_000;
/** The longest time for which writes stay stopped while a closed session releases its files. */
const RELEASE_MS = 30_000;

export interface SessionSample {
  readonly id: number;
  /** Changes with each statement. Null if the session is idle. */
  readonly statementId: number | null;
  /** KILL frees nothing once the commit has begun. */
  readonly isCommitting: boolean;
  /** The bytes written by each thread that works for the statement, since the thread started. */
  readonly written: ReadonlyMap<number, number>;
  /** An estimate of the bytes written to the binlog cache and to sort files, since the session started. */
  readonly cachedBytes: number;
  /** The size of the session's temporary tablespaces, which shrink only when it ends. */
  readonly temporaryBytes: number;
}

export interface SessionUsage extends SessionSample {
  /** The bytes written since the statement was first sampled. */
  readonly statementBytes: number;
  /** The part of them that will be copied once more, by the commit or by the merge of a sort. */
  readonly commitBytes: number;
}

export function usedBytes(session: SessionUsage): number {
  return session.statementBytes + session.temporaryBytes;
}

export class DiskUsage {
  #sessions: readonly SessionUsage[] = [];
  #ended: ReadonlySet<number> = new Set();
  #atRiskSinceMs: number | null = null;
  #fullSinceMs: number | null = null;

  record(samples: readonly SessionSample[]): void {
    const known = new Map(this.#sessions.map((it) => [it.id, it]));
    this.#sessions = samples.map((it) => accumulate(known.get(it.id), it));
    this.#ended = new Set(samples.map(({ id }) => id).filter((id) => this.#ended.has(id)));
  }

  recordEnded(id: number): void {
    this.#ended = new Set([...this.#ended, id]);
  }

  /** The largest user of space, if the disk is too full for it to continue. */
  toEnd(space: FillingSpace): SessionUsage | null {
    // The session that was closed last may free enough.
    if (this.#ended.size > 0 && !isDiskAtRisk(space)) return null;
    const [largest] = this.#large(space).toSorted((a, b) => usedBytes(b) - usedBytes(a));
    if (largest === undefined) return null;
    return space.freeBytes < endsStatementBelowBytes(space, largest.commitBytes) ? largest : null;
  }

  /** Whether a session holds space that closing it has freed or may free. */
  hasSuspects(space: FillingSpace): boolean {
    return this.#ended.size > 0 || this.#large(space).length > 0;
  }

  /** Whether binlogs that are still needed must be kept for now. Call it with each measurement. */
  delaysPurge(space: FillingSpace, nowMs: number): boolean {
    const isFull = classifySpace(space, 'none') === 'none';
    this.#atRiskSinceMs = isDiskAtRisk(space) ? (this.#atRiskSinceMs ?? nowMs) : null;
    this.#fullSinceMs = isFull ? (this.#fullSinceMs ?? nowMs) : null;
    if (this.#fullSinceMs !== null && nowMs - this.#fullSinceMs >= RELEASE_MS) return false;
    const isIdentifying = this.#atRiskSinceMs !== null && nowMs - this.#atRiskSinceMs < IDENTIFY_MS;
    return isIdentifying || this.hasSuspects(space);
  }

  #large(space: FillingSpace): readonly SessionUsage[] {
    return this.#sessions.filter(
      (it) =>
        !it.isCommitting && !this.#ended.has(it.id) && usedBytes(it) >= reserveBytes(space) / 2,
    );
  }
}

function accumulate(before: SessionUsage | undefined, now: SessionSample): SessionUsage {
  if (before === undefined || now.statementId === null || now.statementId !== before.statementId)
    return { ...now, statementBytes: 0, commitBytes: 0 };
  let { statementBytes } = before;
  for (const [thread, bytes] of now.written)
    statementBytes += Math.max(0, bytes - (before.written.get(thread) ?? bytes));
  const cached = before.commitBytes + Math.max(0, now.cachedBytes - before.cachedBytes);
  return { ...now, statementBytes, commitBytes: Math.min(statementBytes, cached) };
}
