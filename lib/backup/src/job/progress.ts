import type { JobProgress } from '@radondb/api/backup';

/** What a task reports. The time left is estimated from it. */
export type Report = (progress: Omit<JobProgress, 'secondsLeft'>) => void;

/** A rate from a shorter time says little. */
const MIN_SAMPLE_MS = 1_000;

/** Estimates the time left in a phase from the average rate since its first byte. */
export function trackProgress(nowMs: () => number): { report: Report; current(): JobProgress } {
  let latest: JobProgress = { phase: 'Starting' };
  let start = { atMs: nowMs(), bytes: 0 };
  return {
    report(progress) {
      if (progress.phase !== latest.phase || !latest.bytesDone) {
        start = { atMs: nowMs(), bytes: progress.bytesDone ?? 0 };
      }
      latest = progress;
    },
    current() {
      const { bytesDone = 0, bytesTotal } = latest;
      const elapsedMs = nowMs() - start.atMs;
      const moved = bytesDone - start.bytes;
      if (bytesTotal === undefined || moved <= 0 || elapsedMs < MIN_SAMPLE_MS) return latest;
      const leftMs = (Math.max(0, bytesTotal - bytesDone) * elapsedMs) / moved;
      return { ...latest, secondsLeft: Math.ceil(leftMs / 1_000) };
    },
  };
}
