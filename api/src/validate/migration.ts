/** Checks `spec.bootstrap.migrate` and `spec.migration`. */
import type { FieldProblem } from '../schema/field-problem.ts';
import { ONE_BOOTSTRAP } from '../v1/bootstrap.ts';
import { MIGRATION_NEEDS_SOURCE, MIGRATION_WITHOUT_SITES } from '../v1/migration.ts';
import { isMigrationOver } from '../v1/migration-status.ts';
import type { MysqlCluster } from '../v1/mysql-cluster.ts';
import type { CelRule } from '../v1/structural.ts';
import type { ProblemRule, WarningRule } from './rule.ts';

export const checkMigration: ProblemRule = ({ spec: { bootstrap, migration, sites } }) => {
  const migrates = bootstrap?.migrate !== undefined;
  const checks: readonly (readonly [isBroken: boolean, field: string, rule: CelRule])[] = [
    [bootstrap !== undefined && migrates === 'restore' in bootstrap, 'bootstrap', ONE_BOOTSTRAP],
    [migration !== undefined && !migrates, 'migration', MIGRATION_NEEDS_SOURCE],
    [sites !== undefined && migrates, 'sites', MIGRATION_WITHOUT_SITES],
  ];
  return checks
    .filter(([isBroken]) => isBroken)
    .map(([, field, { reason, message }]) => ({ field: `spec.${field}`, reason, message }));
};

export const warnOfEarlyCutOver: WarningRule = ({ spec: { migration }, status }) => {
  if (migration?.cutOver !== true || status?.migration !== undefined) return [];
  const message =
    'is true from the start: the cluster accepts writes as soon as it has copied and verified a read-only source. Do not re-create a migrated cluster from this manifest, because the source no longer has the current data';
  return [{ field: 'spec.migration.cutOver', message }];
};

/** The address and the credentials may change at any time: GTIDs show whether it is the same data. */
export function checkMigrationUpdate(
  before: MysqlCluster,
  after: MysqlCluster,
): readonly FieldProblem[] {
  const [old, now] = [before.spec.bootstrap, after.spec.bootstrap];
  const refuse = (message: string): readonly FieldProblem[] => [
    { field: 'spec.bootstrap.migrate', reason: 'FieldValueForbidden', message },
  ];
  if (old?.restore !== undefined && now?.migrate !== undefined)
    return refuse('can be set only when the cluster is created');
  if (old?.migrate === undefined || now?.migrate !== undefined) return [];
  if (now === undefined && isMigrationOver(before.status?.migration)) return [];
  return refuse(
    'cannot be replaced, or removed before the cutover: to give up the migration, delete the MysqlCluster and its volumes',
  );
}
