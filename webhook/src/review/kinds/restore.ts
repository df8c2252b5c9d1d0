import { RESTORE_KIND } from '@radondb/api/v1';
import { validateRestore } from '@radondb/api/validate';
import { clusterReferences } from './cluster-references.ts';
import type { KindRules } from './kind-rules.ts';

export const restoreRules: KindRules = {
  kind: RESTORE_KIND,
  validate: validateRestore,
  references: clusterReferences,
  pins: () => ({}),
};
