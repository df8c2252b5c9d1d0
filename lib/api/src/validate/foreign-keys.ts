/** Warnings about the two foreign key modes of MySQL 9.7. */
import type { CompleteMysqlCluster } from '../defaults/mysql-cluster.ts';
import { isOn, valueIn } from '../my-cnf/config-value.ts';
import type { FieldWarning, WarningRule } from './rule.ts';

const NATIVE = 'innodb_native_foreign_keys';
const TRIGGERS = 'enable_cascade_triggers';

export const warnOfCascadeTriggers: WarningRule = ({ spec }) => {
  const { config } = spec.mysql;
  if (!isOn(config, NATIVE) || !isOn(config, TRIGGERS)) return [];
  const message = `has no effect while ${NATIVE} is on: cascades fire no triggers`;
  return [{ field: `spec.mysql.config.${TRIGGERS}`, message }];
};

/** The object does not have the cluster's defaults version, so the message names the release. */
export function warnOfForeignKeyUpgrade(
  before: CompleteMysqlCluster,
  after: CompleteMysqlCluster,
): readonly FieldWarning[] {
  const { version, config } = after.spec.mysql;
  const isUpgrade = before.spec.mysql.version === '8.4' && version !== '8.4';
  if (!isUpgrade || valueIn(config, NATIVE) !== undefined) return [];
  const cause = isOn(config, TRIGGERS)
    ? `${TRIGGERS} leaves ${NATIVE} off, so`
    : `if operator 0.3.0 or earlier created this cluster, also set spec.mysql.config.${NATIVE} to true. Otherwise`;
  const message = `${cause} a REPLACE on ${version} can delete child rows from replicas and restores`;
  return [{ field: 'spec.mysql.version', message }];
}
