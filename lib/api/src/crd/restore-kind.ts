import { RESTORE_KIND, restoreSchema } from '../v1/restore.ts';
import { age, cluster, column, message, status } from './columns.ts';
import type { KindDescription } from './custom-resource.ts';

export const RESTORE: KindDescription = {
  kind: RESTORE_KIND,
  plural: 'restores',
  singular: 'restore',
  shortName: 'myrs',
  schema: { ...restoreSchema },
  controller: { setsFinalizer: true },
  columns: [
    status,
    cluster,
    column('Restored-To', '.status.restored.time', 'The time that the data was restored to.'),
    column('Outcome', '.spec.outcome', 'Whether the restore is confirmed or undone.'),
    age,
    message,
  ],
  selectableFields: ['.spec.clusterRef.name'],
};
