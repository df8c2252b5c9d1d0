import type { CompleteMysqlCluster } from '../defaults/mysql-cluster.ts';
import { parseDurationMs } from '../duration.ts';
import { parseQuantity } from '../quantity.ts';
import type { FieldProblem } from '../schema/field-problem.ts';
import { DEFAULT_LOST_AFTER, LOST_AFTER_TOO_SHORT } from '../v1/lost-members.ts';
import type { MysqlClusterSpec } from '../v1/mysql-cluster.ts';
import { DEFAULT_STORAGE_SIZE, MAXIMUM_BELOW_SIZE } from '../v1/storage.ts';
import { forbidden, invalid } from './problems.ts';
import type { FieldWarning, ProblemRule } from './rule.ts';

const MINIMUM = '1Gi';

export const checkStorageSize: ProblemRule = ({ spec }) =>
  parseQuantity(spec.storage.size) >= parseQuantity(MINIMUM)
    ? []
    : [invalid('spec.storage.size', `must be at least ${MINIMUM}`)];

export const checkExpandMaximum: ProblemRule = ({ spec: { storage } }) => {
  const { size, expand } = storage;
  if (expand === undefined || parseQuantity(expand.maximum) >= parseQuantity(size)) return [];
  const field = 'spec.storage.expand.maximum';
  return [invalid(field, MAXIMUM_BELOW_SIZE)];
};

export const checkLostAfter: ProblemRule = ({ spec: { ha } }) => {
  if (parseDurationMs(ha.replaceLostMembers?.after ?? DEFAULT_LOST_AFTER) >= 10_000) return [];
  const field = 'spec.ha.replaceLostMembers.after';
  return [invalid(field, LOST_AFTER_TOO_SHORT)];
};

/** Leaving the storage settings out of a manifest must not replace the volumes. */
export function checkStorageKept(
  { storage: old }: MysqlClusterSpec,
  { storage: now }: MysqlClusterSpec,
): readonly FieldProblem[] {
  const problems: FieldProblem[] = [];
  const refuse = (field: string, message: string): void => {
    problems.push(forbidden(`spec.storage.${field}`, message));
  };
  const wasLarger = parseQuantity(old?.size ?? 0) > parseQuantity(DEFAULT_STORAGE_SIZE);
  if (now?.size === undefined && wasLarger)
    refuse(
      'size',
      'cannot be removed together with the rest of spec.storage, because the volumes would shrink: state the size',
    );
  if (now?.storageClassName === undefined && old?.storageClassName !== undefined)
    refuse(
      'storageClassName',
      'cannot be removed: name the StorageClass that the volumes should have',
    );
  return problems;
}

export function warnOfReplacement(
  { spec: { storage: old } }: CompleteMysqlCluster,
  { spec: { storage: now } }: CompleteMysqlCluster,
): readonly FieldWarning[] {
  const effect = 'volumes that do not match are replaced one at a time, and then deleted';
  if (parseQuantity(now.size) < parseQuantity(old.size))
    return [{ field: 'spec.storage.size', message: `was ${old.size}: ${effect}` }];
  if (now.storageClassName !== old.storageClassName)
    return [{ field: 'spec.storage.storageClassName', message: `has changed: ${effect}` }];
  return [];
}
