import { readVariableName, type VariableName } from '../my-cnf/variable-name.ts';
import { configText } from '../my-cnf/variable-value.ts';
import { fieldPath } from '../schema/field-problem.ts';
import type { WarningRule } from './rule.ts';

const UNSAFE_ENGINES = ['MyISAM', 'MRG_MYISAM', 'ARCHIVE', 'CSV', 'MEMORY'];

/** Settings that are allowed, but can cost rows, lock clients out or be rejected. */
export const warnOfRiskySettings: WarningRule = ({ spec }) =>
  Object.entries(spec.mysql.config).flatMap(([written, value]) => {
    const message = riskOf(readVariableName(written), configText(value));
    const field = fieldPath(['spec', 'mysql', 'config', written]);
    return message === undefined ? [] : [{ field, message }];
  });

function riskOf({ modern: name, prefixes }: VariableName, text: string): string | undefined {
  if (name === 'innodb_numa_interleave' && !prefixes.includes('loose')) {
    return 'is rejected by a mysqld without NUMA support, such as that of the official image: remove it, or write loose_innodb_numa_interleave';
  }
  if (name === 'init_connect' && text !== '') {
    return 'runs at every login: if it fails for an account, that account cannot connect';
  }
  if (name !== 'disabled_storage_engines') return undefined;
  const disabled = text.toUpperCase().split(/[\s,]+/);
  const enabled = UNSAFE_ENGINES.filter((engine) => !disabled.includes(engine.toUpperCase()));
  if (enabled.length === 0) return undefined;
  return `enables ${enabled.join(', ')}: such tables are empty on a cloned member, so a failover can lose their rows`;
}
