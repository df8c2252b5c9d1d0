/**
 * Time zones are compared by their offsets, because `SYSTEM` has no name and an abbreviation such
 * as CST is ambiguous. Pure.
 */
import { memo } from '@radondb/api';

/** Minutes east of UTC at Unix times in milliseconds, the latest first. */
export type Offsets = readonly (readonly [ms: number, minutes: number])[];

const DAY_MS = 86_400_000;
const WEEKS = 53;
/** Of the zones that have the same offsets, people expect one of these. */
const FAMILIAR = `Asia/Shanghai America/New_York America/Chicago America/Denver America/Los_Angeles
  Europe/London Europe/Berlin Europe/Paris Europe/Helsinki Australia/Sydney`.split(/\s+/);

/** Each week of the last year, and each winter and summer in the range of TIMESTAMP before it. */
export function sampleTimes(nowMs: number): number[] {
  const today = nowMs - (nowMs % DAY_MS);
  const times = Array.from({ length: WEEKS }, (_, week) => today - week * 7 * DAY_MS);
  for (let year = new Date(nowMs).getUTCFullYear() - 1; year > 1972; year--)
    times.push(Date.UTC(year, 6, 15), Date.UTC(year, 0, 15));
  return times;
}

/** @param zone an offset such as `+08:00`, or an IANA name. An unknown name has no offsets. */
export function hasOffsets(zone: string, offsets: Offsets): boolean {
  const fixed = minutesOf(zone);
  if (fixed !== undefined) return offsets.every(([, minutes]) => minutes === fixed);
  try {
    const format = new Intl.DateTimeFormat('en', { timeZone: zone, timeZoneName: 'longOffset' });
    return offsets.every(([ms, minutes]) => (minutesOf(format.format(ms)) ?? 0) === minutes);
  } catch {
    return false;
  }
}

const found = memo<string>();

/** The value of `default_time_zone` that fits all offsets, else those of the last year, else today's. */
export function zoneWith(offsets: Offsets): string {
  const key = offsets.join();
  const today = formatOffset(offsets[0]?.[1] ?? 0);
  const zones = [today, ...FAMILIAR, ...Intl.supportedValuesOf('timeZone')];
  const zone =
    found.get(key) ??
    zones.find((it) => hasOffsets(it, offsets)) ??
    zones.find((it) => hasOffsets(it, offsets.slice(0, WEEKS))) ??
    today;
  found.set(key, zone);
  return zone;
}

export function formatOffset(minutes: number): string {
  const clock = new Date(Math.abs(minutes) * 60_000).toISOString().slice(11, 16);
  return `${minutes < 0 ? '-' : '+'}${clock}`;
}

function minutesOf(text: string): number | undefined {
  const [, sign, hours, minutes] = /([+-])(\d\d?):(\d\d?)$/.exec(text) ?? [];
  if (sign === undefined) return undefined;
  return (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes));
}
