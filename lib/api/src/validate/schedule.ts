import { type CronSpec, nextRunMs } from '../backup/cron.ts';
import { memo } from '../memo.ts';
import type { FieldProblem } from '../schema/field-problem.ts';

/** Any time will do to find out whether a schedule ever fires. */
const SOME_TIME_MS = 1_800_000_000_000;

/** The controller validates the spec on every reconcile, and time zone rules are slow. */
const valid = memo<true>();
/** Each formatter holds memory outside the heap until a full garbage collection. */
const validZones = memo<true>();

/**
 * @param path the object that has the fields `schedule` and `timeZone`
 * @param consequence what follows if the schedule never fires
 */
export function checkSchedule(
  spec: CronSpec,
  { path, consequence }: { readonly path: string; readonly consequence: string },
): readonly FieldProblem[] {
  const key = JSON.stringify([spec.schedule, spec.timeZone]);
  if (valid.get(key)) return [];
  const invalid = (field: string, message: string): readonly FieldProblem[] => [
    { field: `${path}.${field}`, reason: 'FieldValueInvalid', message },
  ];
  const { timeZone = 'UTC' } = spec;
  try {
    if (!validZones.get(timeZone)) Intl.DateTimeFormat('en', { timeZone });
    validZones.set(timeZone, true);
  } catch {
    return invalid('timeZone', 'is not a known time zone: use a name such as Europe/Berlin');
  }
  try {
    if (nextRunMs(spec, SOME_TIME_MS) === null)
      return invalid('schedule', `matches no date, so ${consequence}`);
  } catch (error) {
    const why = (error instanceof Error ? error.message : String(error)).replace(/^Cron\w*: /, '');
    return invalid('schedule', `is not a valid cron expression: ${why}`);
  }
  valid.set(key, true);
  return [];
}
