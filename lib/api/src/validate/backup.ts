import { makeChecker } from '../schema/checker.ts';
import type { FieldProblem } from '../schema/field-problem.ts';
import { type Backup, backupSchema } from '../v1/backup.ts';
import { type BackupSchedule, backupScheduleSchema } from '../v1/backup-schedule.ts';
import { checkClusterKept } from './cluster-ref.ts';
import type { ObjectValidation } from './rule.ts';
import { checkSchedule } from './schedule.ts';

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
  return checkSchedule(spec, { path: 'spec', consequence: 'no backup would ever be taken' });
}
