import { nextRunMs } from '../backup/cron.ts';
import { makeChecker } from '../schema/checker.ts';
import type { FieldProblem } from '../schema/field-problem.ts';
import { type Backup, backupSchema } from '../v1/backup.ts';
import { type BackupSchedule, backupScheduleSchema } from '../v1/backup-schedule.ts';
import { checkClusterKept } from './cluster-ref.ts';
import type { ObjectValidation } from './rule.ts';

/** Any time will do to find out whether a schedule ever fires. */
const SOME_TIME_MS = 1_800_000_000_000;

/** Each reports all findings at once and throws nothing. For an update, pass the old object. */
export const validateBackup = validator<Backup>(makeChecker(backupSchema), () => []);
export const validateBackupSchedule = validator<BackupSchedule>(
  makeChecker(backupScheduleSchema),
  checkCron,
);

function validator<Type extends Backup | BackupSchedule>(
  checkShape: (value: unknown) => readonly FieldProblem[],
  check: (object: Type) => readonly FieldProblem[],
): (value: unknown, old?: unknown) => ObjectValidation<Type> {
  return (value, old) => {
    const shape = checkShape(value);
    if (shape.length > 0) return { value: null, problems: shape, warnings: [] };
    const object = value as Type;
    const before = old !== undefined && checkShape(old).length === 0 ? (old as Type) : object;
    const problems = [
      ...check(object),
      ...checkClusterKept(before.spec.clusterRef, object.spec.clusterRef),
    ];
    return { value: problems.length === 0 ? object : null, problems, warnings: [] };
  };
}

function checkCron({ spec }: BackupSchedule): readonly FieldProblem[] {
  const invalid = (field: string, message: string): readonly FieldProblem[] => [
    { field, reason: 'FieldValueInvalid', message },
  ];
  try {
    Intl.DateTimeFormat('en', { timeZone: spec.timeZone ?? 'UTC' });
  } catch {
    return invalid('spec.timeZone', 'is not a known time zone: use a name such as Europe/Berlin');
  }
  try {
    if (nextRunMs(spec, SOME_TIME_MS) !== null) return [];
    return invalid('spec.schedule', 'matches no date, so no backup would ever be taken');
  } catch (error) {
    const why = (error instanceof Error ? error.message : String(error)).replace(/^Cron\w*: /, '');
    return invalid('spec.schedule', `is not a valid cron expression: ${why}`);
  }
}
