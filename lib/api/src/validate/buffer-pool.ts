import type { CompleteMysqlCluster } from '../defaults/mysql-cluster.ts';
import { LATEST_DEFAULTS_VERSION } from '../defaults/versions.ts';
import type { Config } from '../my-cnf/dynamic-variables.ts';
import { fits } from '../my-cnf/memory.ts';
import { readVariableName } from '../my-cnf/variable-name.ts';
import { configText, wholeNumber } from '../my-cnf/variable-value.ts';
import { NANO, parseQuantity } from '../quantity.ts';
import { type FieldProblem, fieldPath } from '../schema/field-problem.ts';
import { memoryShortage } from '../worker-memory.ts';
import { invalid } from './problems.ts';
import type { FieldWarning, WarningRule } from './rule.ts';

/** The pool fills gradually, so an oversized one causes an OOM kill only hours after the change. */
export const warnOfBufferPool: WarningRule = ({ spec: { mysql, readers } }) =>
  Object.entries(mysql.config)
    .filter(([written]) => readVariableName(written).modern === 'innodb_buffer_pool_size')
    .flatMap(([written, value]) =>
      [
        ['mysql', mysql.resources.limits.memory] as const,
        ['readers', readers.resources?.limits.memory] as const,
      ]
        .filter(([, limit]) => limit !== undefined && takesTooMuch(configText(value), limit))
        .map(([part, limit]) => ({
          field: fieldPath(['spec', 'mysql', 'config', written]),
          message: `leaves too little memory for the rest of mysqld within ${part}.resources.limits.memory (${limit}), so it would be OOM-killed: remove the setting to use a size that fits`,
        })),
    );

/** The spec does not say which defaults a cluster has. The condition MemoryLow considers them. */
export const warnOfWorkerMemory: WarningRule = ({ spec }) => {
  const shortage = memoryShortage(spec, LATEST_DEFAULTS_VERSION);
  if (shortage === null) return [];
  return [{ field: shortage.field, message: `can cause an OOM kill, because ${shortage.problem}` }];
};

/** The binlog endpoint and the logs start without the restart that would shrink the buffer pool. */
export function warnOfNewWorker(
  { spec: before }: CompleteMysqlCluster,
  { spec }: CompleteMysqlCluster,
): readonly FieldWarning[] {
  const limitOf = ({ mysql }: typeof spec) => mysql.resources.limits.memory;
  const archives = ({ backup }: typeof spec) => backup && backup.archive?.enabled !== false;
  const restarts = limitOf(before) !== limitOf(spec) || archives(before) !== archives(spec);
  const isShort = (started: typeof spec) => memoryShortage(spec, LATEST_DEFAULTS_VERSION, started);
  if (restarts || isShort(spec) !== null || isShort(before) === null) return [];
  const message =
    'has little room for the worker process that this change starts: restart the cluster, which resizes the buffer pool';
  return [{ field: 'spec.mysql.resources.limits.memory', message }];
}

/** Rejects a changed pool size that is not below the memory limit. */
export function checkBufferPool(
  { spec: { mysql } }: CompleteMysqlCluster,
  settingsInUse: Config,
): readonly FieldProblem[] {
  const limit = mysql.resources.limits.memory;
  if (limit === undefined) return [];
  return Object.entries(mysql.config)
    .filter(([written]) => readVariableName(written).modern === 'innodb_buffer_pool_size')
    .filter(([written, value]) => settingsInUse[written] !== value)
    .filter(([, value]) => (wholeNumber(configText(value)) ?? 0n) * NANO >= parseQuantity(limit))
    .map(([written]) =>
      invalid(
        fieldPath(['spec', 'mysql', 'config', written]),
        `must be less than the memory limit (${limit}): remove it to get a size that fits`,
      ),
    );
}

function takesTooMuch(pool: string, limit: string | number): boolean {
  const bytes = wholeNumber(pool);
  return (
    bytes !== undefined &&
    bytes > 0n &&
    !fits(Number(bytes), Number(parseQuantity(limit) / parseQuantity(1)))
  );
}
