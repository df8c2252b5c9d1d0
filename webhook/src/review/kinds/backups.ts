import { BACKUP_KIND } from '@radondb/api/v1/backup';
import { BACKUP_SCHEDULE_KIND } from '@radondb/api/v1/backup-schedule';
import { validateBackup, validateBackupSchedule } from '@radondb/api/validate/backup';
import { clusterReferences } from './cluster-references.ts';
import type { KindRules } from './kind-rules.ts';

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
