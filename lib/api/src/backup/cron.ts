import { Cron } from 'croner';

export interface CronSpec {
  readonly schedule: string;
  readonly timeZone?: string;
}

/**
 * The first scheduled time after `afterMs`, or null if there is none.
 *
 * @throws Error for an invalid expression or time zone
 */
export function nextRunMs(
  { schedule, timeZone = 'UTC' }: CronSpec,
  afterMs: number,
): number | null {
  // Without a callback, Cron starts no timer.
  const cron = new Cron(schedule.trim(), { timezone: timeZone, sloppyRanges: true });
  // biome-ignore lint/style/noRestrictedGlobals: it converts the caller's time and reads no clock
  return cron.nextRun(new Date(afterMs))?.getTime() ?? null;
}

/** The last scheduled time after `afterMs` that is not after `nowMs`, or null if there is none. */
export function lastRunMs(spec: CronSpec, afterMs: number, nowMs: number): number | null {
  const dueAfter = (ms: number): number | null => {
    const next = nextRunMs(spec, ms);
    return next !== null && next > ms && next <= nowMs ? next : null;
  };
  let last = dueAfter(afterMs);
  // A binary search, because a year of downtime has half a million minutes.
  for (let high = nowMs; last !== null && high - last >= 60_000;) {
    const middle = Math.floor((last + high) / 2);
    const later = dueAfter(middle);
    if (later === null) high = middle;
    else last = later;
  }
  return last;
}
