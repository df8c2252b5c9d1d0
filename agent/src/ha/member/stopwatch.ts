/** How long each part of a step took, for the log and for `radondb explain`. */
import type { Clock } from '@radondb/runtime';

export interface TimedStep {
  readonly name: string;
  /** Unix milliseconds. */
  readonly atMs: number;
}

export interface Stopwatch {
  /** Unix milliseconds. */
  readonly beganAtMs: number;
  /** Milliseconds from the beginning to the end of each part, in the order in which they ended. */
  readonly tookMs: Readonly<Record<string, number>>;
  /** When each part ended. */
  readonly steps: readonly TimedStep[];
  /** Records the end of a part, and returns the milliseconds since the start. */
  done(part: string): number;
}

export function stopwatch(clock: Clock): Stopwatch {
  const [sinceMs, beganAtMs] = [clock.monotonicMs(), clock.unixMs()];
  const tookMs: Record<string, number> = {};
  const steps: TimedStep[] = [];
  return {
    beganAtMs,
    tookMs,
    steps,
    done: (part) => {
      const ms = Math.round((clock.monotonicMs() - sinceMs) * 10) / 10;
      tookMs[part] = ms;
      steps.push({ name: part, atMs: clock.unixMs() });
      return ms;
    },
  };
}
