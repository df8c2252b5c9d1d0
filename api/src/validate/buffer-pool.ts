import { fits } from '../my-cnf/memory.ts';
import { readVariableName } from '../my-cnf/variable-name.ts';
import { configText, wholeNumber } from '../my-cnf/variable-value.ts';
import { parseQuantity } from '../quantity.ts';
import { fieldPath } from '../schema/field-problem.ts';
import type { WarningRule } from './rule.ts';

/** The pool fills up while the server works: the kernel kills mysqld hours after the change. */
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

function takesTooMuch(pool: string, limit: string | number): boolean {
  const bytes = wholeNumber(pool);
  return (
    bytes !== undefined &&
    bytes > 0n &&
    !fits(Number(bytes), Number(parseQuantity(limit) / parseQuantity(1)))
  );
}
