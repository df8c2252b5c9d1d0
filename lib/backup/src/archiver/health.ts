/** Turns the archiver's state into the primary's report. Pure but for what it remembers. */
import type { ArchiveReport } from '@radondb/api/agent-protocol';
import {
  type GtidSet,
  intersectGtids,
  isEmptyGtids,
  parseGtidSet,
  subtractGtids,
} from '@radondb/api/gtid';
import type { ArchiverState } from './messages.ts';

/** A failure that is over sooner is not worth a change of the condition. */
const FAILING_MS = 10_000;
const LAGGING_MS = 60_000;
/** How long a member that has the missing transactions may take to upload them. */
const FILLING_MS = 120_000;
const MESSAGE_LENGTH = 600;

export const NO_STATE: ArchiverState = Object.freeze({
  caughtUpMs: null,
  archived: '',
  missing: '',
  unprotected: '',
  survey: null,
  foreign: '',
  error: null,
  refusesDeletes: false,
  uploads: { segments: 0, bytes: 0, failures: 0 },
});

export interface Surroundings {
  /** On the monotonic clock. */
  readonly nowMs: number;
  /** The primary's `gtid_purged`. */
  readonly purged: GtidSet;
  /** What the binlog of each other member has. Asked for only while there is a hole. */
  otherBinlogs(): readonly GtidSet[];
}

export class ArchiveHealth {
  readonly #intervalMs: number;
  #caughtUpMs: number;
  #failingSinceMs: number | null = null;
  #hole = { gtids: '', sinceMs: 0 };

  constructor(startedMs: number, intervalMs: number) {
    this.#caughtUpMs = startedMs;
    this.#intervalMs = intervalMs;
  }

  report(state: ArchiverState, around: Surroundings): ArchiveReport {
    const { nowMs } = around;
    this.#caughtUpMs = state.caughtUpMs ?? this.#caughtUpMs;
    this.#failingSinceMs = state.error === null ? null : (this.#failingSinceMs ?? nowMs);
    const lagMs = Math.round(Math.max(0, nowMs - this.#caughtUpMs));
    const hasBackup = state.foreign !== '' || state.survey?.hasBackup !== false;
    const gap = hasBackup ? this.#gap(state, around) : null;
    const problem = this.#problem(state, { lagMs, gap, nowMs });
    const outdated = state.survey?.isUpgraded === true ? 'Upgraded' : gap && 'ArchiveGap';
    const backupNeeded = hasBackup ? outdated : 'NoBackup';
    return {
      archived: state.archived,
      missing: state.missing,
      lagMs,
      ...(state.survey && { windows: state.survey.windows }),
      ...(state.survey?.laterWrites && { laterWrites: state.survey.laterWrites }),
      ...(backupNeeded && { backupNeeded }),
      ...(problem && {
        problem: { ...problem, message: problem.message.slice(0, MESSAGE_LENGTH) },
      }),
      ...(state.refusesDeletes && { refusesDeletes: true }),
      ...(state.keepsVersions && { keepsVersions: true }),
    };
  }

  /** Why the archive after the newest backup cannot be replayed to its end. */
  #gap(state: ArchiverState, around: Surroundings): string | null {
    const lost = this.#lost(state, around);
    if (lost !== null) return `the archive lacks transactions that no member can supply: ${lost}`;
    const failed = state.survey?.failedReplay;
    return failed === undefined ? null : `MySQL could not replay transaction ${failed}`;
  }

  /** The transactions after the newest backup that no member is going to archive. */
  #lost({ unprotected }: ArchiverState, around: Surroundings): string | null {
    const hole = intersectGtids(parseGtidSet(unprotected), around.purged);
    const gtids = String(hole);
    if (gtids !== this.#hole.gtids) this.#hole = { gtids, sinceMs: around.nowMs };
    if (isEmptyGtids(hole)) return null;
    if (around.nowMs - this.#hole.sinceMs > FILLING_MS) return gtids;
    const lost = around.otherBinlogs().reduce((rest, has) => subtractGtids(rest, has), hole);
    return isEmptyGtids(lost) ? null : String(lost);
  }

  #problem(
    { foreign, error }: ArchiverState,
    { lagMs, gap, nowMs }: { lagMs: number; gap: string | null; nowMs: number },
  ): ArchiveReport['problem'] {
    if (foreign !== '') {
      const message = `Archiving has stopped, because the store has transactions that this cluster never executed. Another cluster with the same cluster ID writes to it, or this one runs on older copies of its volumes. The transactions are ${foreign}`;
      return { reason: 'ForeignHistory', message };
    }
    const isLagging = lagMs > LAGGING_MS + this.#intervalMs;
    if (error !== null && (isLagging || nowMs - (this.#failingSinceMs ?? nowMs) >= FAILING_MS)) {
      const message = `Archiving fails and is being retried. Members keep their binlogs meanwhile. ${error}`;
      return { reason: 'ArchiveFailing', message };
    }
    if (isLagging) {
      const message =
        'The archive is more than a minute behind. The store is slow or does not answer.';
      return { reason: 'ArchiveLagging', message };
    }
    if (gap === null) return undefined;
    const message = `Later times cannot be restored until the next backup, because ${gap}`;
    return { reason: 'ArchiveGap', message };
  }
}
