import type { CompleteMysqlCluster } from '../defaults/mysql-cluster.ts';
import { exactlyOne, forbidden } from './problems.ts';
import type { ChangeRule, ProblemRule } from './rule.ts';

const FIELD = 'spec.initSql';

export const checkInitSql: ProblemRule = ({ spec: { initSql, bootstrap } }) => {
  if (initSql === undefined) return [];
  // Restored data contains the record that the script has run.
  if (bootstrap !== undefined && bootstrap.restore?.optional !== true)
    return [
      forbidden(
        FIELD,
        'cannot be combined with spec.bootstrap, which provides the data, unless restore.optional is true',
      ),
    ];
  return exactlyOne(initSql, FIELD, ['sql', 'configMapKeyRef', 'secretKeyRef']);
};

export const checkInitSqlUpdate: ChangeRule<CompleteMysqlCluster> = (before, after) =>
  before.spec.initSql === undefined && after.spec.initSql !== undefined
    ? [forbidden(FIELD, 'can be set only when the cluster is created: use radondb import instead')]
    : [];
