import { type CronSpec, nextRunMs } from '../backup/cron.ts';
import { parseDurationMs } from '../duration.ts';
import { memo } from '../memo.ts';
import type { FieldProblem } from '../schema/field-problem.ts';
import { WINDOW_LENGTH_MESSAGE } from '../v1/maintenance.ts';
import { invalid } from './problems.ts';
import type { ProblemRule } from './rule.ts';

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
  const refuse = (field: string, message: string): readonly FieldProblem[] => [
    invalid(`${path}.${field}`, message),
  ];
  const { timeZone = 'UTC' } = spec;
  try {
    if (!validZones.get(timeZone)) Intl.DateTimeFormat('en', { timeZone });
    validZones.set(timeZone, true);
  } catch {
    return refuse('timeZone', 'is not a known time zone: use a name such as Europe/Berlin');
  }
  try {
    if (nextRunMs(spec, SOME_TIME_MS) === null)
      return refuse('schedule', `matches no date, so ${consequence}`);
  } catch (error) {
    const why = (error instanceof Error ? error.message : String(error)).replace(/^Cron\w*: /, '');
    return refuse('schedule', `is not a valid cron expression: ${why}`);
  }
  valid.set(key, true);
  return [];
}

export const checkVerify: ProblemRule = ({ spec: { verify } }) =>
  verify?.schedule === undefined
    ? []
    : checkSchedule(
        { ...verify, schedule: verify.schedule },
        { path: 'spec.verify', consequence: 'no comparison would ever run' },
      );

export const checkMaintenance: ProblemRule = ({ spec: { maintenance } }) => {
  if (maintenance === undefined) return [];
  const path = 'spec.maintenance';
  const problems = checkSchedule(maintenance, { path, consequence: 'the window would never open' });
  const durationMs = parseDurationMs(maintenance.duration);
  if (durationMs >= 60_000 && durationMs <= 168 * 3_600_000) return problems;
  const field = `${path}.duration`;
  return [...problems, invalid(field, WINDOW_LENGTH_MESSAGE)];
};
