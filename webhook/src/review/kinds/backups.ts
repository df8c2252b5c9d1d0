import { BACKUP_KIND, BACKUP_SCHEDULE_KIND, RESTORE_KIND } from '@radondb/api/v1';
import { validateBackup, validateBackupSchedule, validateRestore } from '@radondb/api/validate';
import { clusterReferences, type KindRules } from './kind-rules.ts';

export const backupRules: KindRules = {
  kind: BACKUP_KIND,
  validate: validateBackup,
  references: clusterReferences,
  pins: () => ({}),
};

export const backupScheduleRules: KindRules = {
  ...backupRules,
  kind: BACKUP_SCHEDULE_KIND,
  validate: validateBackupSchedule,
};

export const restoreRules: KindRules = {
  ...backupRules,
  kind: RESTORE_KIND,
  validate: validateRestore,
};
