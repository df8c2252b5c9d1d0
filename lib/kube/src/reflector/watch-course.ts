/** What a reflector does after a watch or a list has ended. Pure. */
import { type Backoff, backoffDelayMs } from '@radondb/runtime';

/**
 * Why a round (one list or watch) ended:
 * - `closed`: the server ended the watch normally.
 * - `gone`: the resourceVersion or continue token has expired.
 * - `went-back`: the server sent an older resourceVersion.
 * - `silent`: the watch reached its idle timeout.
 * - `refused`: the server returned another error.
 * - `unreachable`: there was no valid response, or the connection broke.
 */
export type RoundEnd = 'closed' | 'gone' | 'went-back' | 'silent' | 'refused' | 'unreachable';

export interface Round {
  readonly kind: 'list' | 'watch';
  readonly end: RoundEnd;
  /** The list was completed, or the watch brought an event or a bookmark. */
  readonly madeProgress: boolean;
  readonly livedMs: number;
  /** The server asked for this pause. */
  readonly retryAfterMs?: number;
}

/** Failures since the last progress. */
export interface Course {
  readonly failures: number;
  readonly silences: number;
  readonly refusals: number;
}

export const NEW_COURSE: Course = { failures: 0, silences: 0, refusals: 0 };

export interface Step {
  readonly next: 'list' | 'watch';
  readonly delayMs: number;
  readonly course: Course;
}

export interface CourseTimes {
  readonly backoff: Backoff;
  /** A watch that lived for this long was healthy, even if nothing happened. */
  readonly healthyMs: number;
  /** The minimum interval between watch starts, in case the server closes each one immediately. */
  readonly minGapMs: number;
}

/** Relist after this many consecutive errors, because the resourceVersion may be their cause. */
const REFUSALS_UNTIL_LIST = 3;
/**
 * One idle timeout suggests a dead connection. A second suggests that the server's watch is stuck.
 */
const SILENCES_UNTIL_LIST = 2;

export function nextStep(course: Course, round: Round, times: CourseTimes, random: number): Step {
  const wasHealthy = round.madeProgress || round.livedMs >= times.healthyMs;
  const base = wasHealthy ? NEW_COURSE : course;
  // A silent watch outlives `healthyMs`, so only progress resets this count.
  const earlierSilences = round.madeProgress ? 0 : course.silences;
  const silences = round.end === 'silent' ? earlierSilences + 1 : base.silences;
  const refusals = round.end === 'refused' ? base.refusals + 1 : 0;
  // An idle timeout has already caused a delay, and a healthy watch can resume immediately.
  const skipsBackoff = round.end === 'silent' || (wasHealthy && round.kind === 'watch');
  const failures = skipsBackoff ? base.failures : base.failures + 1;
  const mustList =
    round.kind === 'list' ||
    round.end === 'gone' ||
    round.end === 'went-back' ||
    refusals >= REFUSALS_UNTIL_LIST ||
    silences >= SILENCES_UNTIL_LIST;
  const waitMs = failures === 0 ? 0 : backoffDelayMs(times.backoff, failures, random);
  const gapMs = Math.max(0, times.minGapMs - round.livedMs);
  return {
    next: mustList ? 'list' : 'watch',
    delayMs: Math.max(waitMs, gapMs, round.retryAfterMs ?? 0),
    course: { failures, silences: mustList ? 0 : silences, refusals: mustList ? 0 : refusals },
  };
}
