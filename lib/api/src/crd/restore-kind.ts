import { RESTORE_KIND, restoreSchema } from '../v1/restore.ts';
import { age, cluster, message, status } from './columns.ts';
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
    {
      name: 'Restored-To',
      type: 'string',
      jsonPath: '.status.restored.time',
      description: 'The time that the data was restored to.',
    },
    {
      name: 'Outcome',
      type: 'string',
      jsonPath: '.spec.outcome',
      description: 'Whether the restore is confirmed or undone.',
    },
    age,
    message,
  ],
  selectableFields: ['.spec.clusterRef.name'],
};
