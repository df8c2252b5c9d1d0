import { BACKUP_KIND, backupSchema } from '../v1/backup.ts';
import { BACKUP_SCHEDULE_KIND, backupScheduleSchema } from '../v1/backup-schedule.ts';
import { API_GROUP } from '../v1/group.ts';
import { age, cluster, column, message, status } from './columns.ts';
import type { KindDescription } from './custom-resource.ts';

export const BACKUP: KindDescription = {
  kind: BACKUP_KIND,
  plural: 'backups',
  singular: 'backup',
  shortName: 'mybk',
  schema: { ...backupSchema },
  controller: {
    setsFinalizer: true,
    rules: [
      { apiGroups: [API_GROUP], resources: ['backups'], verbs: ['create', 'delete'] },
      {
        apiGroups: ['batch'],
        resources: ['jobs'],
        verbs: ['get', 'list', 'watch', 'create', 'delete'],
      },
      {
        apiGroups: ['snapshot.storage.k8s.io'],
        resources: ['volumesnapshots'],
        verbs: ['get', 'create', 'patch', 'delete'],
      },
    ],
  },
  columns: [
    status,
    cluster,
    column('Consistent-At', '.status.consistentAt', 'The time that the backup restores to.'),
    { ...column('Bytes', '.status.storedBytes', 'Size in the store.'), type: 'integer' },
    column('Verification', '.status.verification.outcome', 'Result of the last verification.'),
    age,
    message,
  ],
  selectableFields: ['.spec.clusterRef.name'],
};

export const BACKUP_SCHEDULE: KindDescription = {
  kind: BACKUP_SCHEDULE_KIND,
  plural: 'backupschedules',
  singular: 'backupschedule',
  shortName: 'mybs',
  schema: { ...backupScheduleSchema },
  controller: {},
  columns: [
    status,
    cluster,
    column('Schedule', '.spec.schedule', 'The cron expression.'),
    { ...column('Last', '.status.lastScheduleTime', 'The last scheduled time.'), type: 'date' },
    column('Next', '.status.nextScheduleTime', 'The next scheduled time.'),
    age,
    message,
  ],
  selectableFields: ['.spec.clusterRef.name'],
};
