import { type CronSpec, lastRunMs, nextRunMs } from './backup/cron.ts';
import { parseDurationMs } from './duration.ts';
import { memo } from './memo.ts';

export interface MaintenanceWindow {
  readonly startMs: number;
  /** The first moment that is outside the window. */
  readonly endMs: number;
}

/** Time zone rules are slow to evaluate, and every reconcile of every cluster asks. */
const known = memo<{ readonly fromMs: number; readonly window: MaintenanceWindow | null }>();

/**
 * The window that is open at `nowMs`, or else the next one; null if none ever opens. Of windows
 * that overlap, it is the one that started last.
 *
 * The duration is elapsed time. When the clocks change, a start in the skipped hour moves to the
 * end of that hour, and a start in the repeated hour counts once.
 */
export function windowAt(
  spec: CronSpec & { readonly duration: string },
  nowMs: number,
): MaintenanceWindow | null {
  const key = JSON.stringify([spec.schedule, spec.timeZone, spec.duration]);
  const last = known.get(key);
  if (last?.window && last.fromMs <= nowMs && nowMs < last.window.startMs) return last.window;
  const durationMs = parseDurationMs(spec.duration);
  const startMs = lastRunMs(spec, nowMs - durationMs, nowMs) ?? nextRunMs(spec, nowMs);
  const window = startMs === null ? null : { startMs, endMs: startMs + durationMs };
  known.set(key, { fromMs: nowMs, window });
  return window;
}

export function isWithin(window: MaintenanceWindow | null, nowMs: number): boolean {
  return window !== null && window.startMs <= nowMs && nowMs < window.endMs;
}
