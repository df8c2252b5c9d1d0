import { settingTexts } from '../my-cnf/config-value.ts';
import { readVariableName } from '../my-cnf/variable-name.ts';
import { wholeNumber } from '../my-cnf/variable-value.ts';
import { type FieldProblem, fieldPath } from '../schema/field-problem.ts';
import type { MysqlCluster } from '../v1/mysql-cluster.ts';
import type { WarningRule } from './rule.ts';

/**
 * Settings that are fixed when the data directory is initialized, with MySQL's defaults. mysqld
 * does not start if they change.
 */
const FIXED: ReadonlyMap<string, string> = new Map([
  ['lower_case_table_names', '0'],
  ['innodb_page_size', '16k'],
]);

export const warnOfFixedSettings: WarningRule = ({ spec }) =>
  Object.keys(spec.mysql.config)
    .filter((written) => FIXED.has(readVariableName(written).modern))
    .map((written) => ({
      field: fieldPath(['spec', 'mysql', 'config', written]),
      message: 'can be set only when the cluster is created and cannot be changed later',
    }));

/** Compares effective values, so another spelling or an explicit default is not a change. */
export function checkFixedSettings(
  before: MysqlCluster,
  after: MysqlCluster,
): readonly FieldProblem[] {
  const old = settingTexts(before.spec.mysql?.config ?? {});
  const now = settingTexts(after.spec.mysql?.config ?? {});
  return [...FIXED]
    .filter(([name, own]) => !isSame(old.get(name) ?? own, now.get(name) ?? own))
    .map(([name]) => ({
      field: fieldPath(['spec', 'mysql', 'config', name]),
      reason: 'FieldValueForbidden',
      message: `cannot be changed after the cluster was created: ${old.has(name) ? `restore ${old.get(name)}` : 'remove it'}, or load a dump into a new cluster`,
    }));
}

function isSame(one: string, other: string): boolean {
  return one === other || wholeNumber(one) === wholeNumber(other);
}
