import type { FieldProblem } from '../schema/field-problem.ts';
import type { MysqlUser } from '../v1/mysql-user.ts';
import { forbidden } from './problems.ts';
import type { FieldWarning } from './rule.ts';

/** What the operator did not create belongs to the cluster's owner, and not to any tenant. */
export function checkAdopt({
  metadata: { namespace },
  spec: { adopt, clusterRef },
}: {
  readonly metadata: { readonly namespace?: string };
  readonly spec: { readonly adopt?: boolean; readonly clusterRef: { readonly namespace: string } };
}): readonly FieldProblem[] {
  // A manifest gets its namespace when it is applied, and is checked again then.
  if (adopt !== true || namespace === undefined || namespace === clusterRef.namespace) return [];
  const message = `is allowed only in the namespace of the cluster, ${clusterRef.namespace}`;
  return [forbidden('spec.adopt', message)];
}

/**
 * Earlier releases stored `Delete` in every MysqlUser, so its author may not know that it is set.
 */
export function warnOfAdoptedDrop({ spec }: MysqlUser): readonly FieldWarning[] {
  if (spec.adopt !== true || spec.reclaimPolicy !== 'Delete') return [];
  const message = 'is Delete, so deleting this object drops the adopted account';
  return [{ field: 'spec.reclaimPolicy', message }];
}
