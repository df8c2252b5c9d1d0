/** A new cluster that starts with restored or migrated data. */
import { type Static, Type } from 'typebox';
import { migrateSchema } from './migration.ts';
import {
  ignoreConflictsSchema,
  restoreFromSchema,
  restoreToSchema,
  timelineIdSchema,
} from './restore-source.ts';
import { cutoverSchema, restoredSchema, restoreProgressSchema } from './restore-status.ts';
import { type CelRule, closed, rules } from './structural.ts';

const restoreSchema = Type.Object(
  {
    from: restoreFromSchema,
    to: Type.Optional(restoreToSchema),
    ignoreConflicts: Type.Optional(ignoreConflictsSchema),
    supersedes: Type.Optional(
      timelineIdSchema(
        "The restore is refused if the store has a later timeline of this cluster's namespace and name. Name that timeline here to restore anyway.",
      ),
    ),
  },
  { ...closed, description: 'Restores a backup, and the archive up to a point.' },
);

export const ONE_BOOTSTRAP: CelRule = {
  rule: 'has(self.restore) != has(self.migrate)',
  message: 'must have exactly one of restore and migrate',
  reason: 'FieldValueInvalid',
};

/** `MysqlCluster.spec.bootstrap`. */
export const bootstrapSchema = Type.Object(
  { restore: Type.Optional(restoreSchema), migrate: Type.Optional(migrateSchema) },
  {
    ...closed,
    ...rules(ONE_BOOTSTRAP),
    description:
      'The data that a new cluster starts with. It can be corrected until the data is restored or migrated, and removed afterwards. Volumes that already have data are never replaced.',
  },
);

export const BOOTSTRAP_ONLY_AT_CREATION: CelRule = {
  rule: '!has(self.bootstrap) || has(oldSelf.bootstrap)',
  message: 'can be set only when the cluster is created: use a Restore, or create another cluster',
  reason: 'FieldValueForbidden',
  fieldPath: '.bootstrap',
};

/** `MysqlCluster.status.restore`. */
export const bootstrapStatusSchema = Type.Object(
  {
    phase: Type.Enum(['Restoring', 'Failed', 'CuttingOver', 'Restored', 'Skipped'], {
      type: 'string',
      description: 'Skipped: the volumes already had data, which the cluster uses.',
    }),
    message: Type.String({ description: 'What is happening, or why it failed.' }),
    reason: Type.Optional(Type.String({ description: 'Machine-readable cause of a failure.' })),
    retryAt: Type.Optional(Type.String({ description: 'When a failed restore is tried again.' })),
    progress: Type.Optional(restoreProgressSchema),
    restored: Type.Optional(restoredSchema),
    cutover: Type.Optional(cutoverSchema),
  },
  { description: 'The state of spec.bootstrap.restore.' },
);

export type Bootstrap = Static<typeof bootstrapSchema>;
export type BootstrapStatus = Static<typeof bootstrapStatusSchema>;
