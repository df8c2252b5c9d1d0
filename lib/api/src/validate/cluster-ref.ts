import type { FieldProblem } from '../schema/field-problem.ts';
import type { ClusterReference } from '../v1/cluster-ref.ts';
import { forbidden } from './problems.ts';

/** Compares the references without defaults. The default namespace cannot change anyway. */
export function checkClusterKept(
  before: ClusterReference,
  after: ClusterReference,
): readonly FieldProblem[] {
  if (before.name === after.name && before.namespace === after.namespace) return [];
  const old = [before.namespace, before.name].filter((part) => part !== undefined).join('/');
  return [
    forbidden(
      'spec.clusterRef',
      `cannot be changed: restore ${old}, and create another object for the other cluster`,
    ),
  ];
}
