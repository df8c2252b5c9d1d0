import { readVariableName } from '../my-cnf/variable-name.ts';
import { configText } from '../my-cnf/variable-value.ts';
import { fieldPath } from '../schema/field-problem.ts';
import type { WarningRule } from './rule.ts';

const UNSAFE_ENGINES = ['MyISAM', 'MRG_MYISAM', 'ARCHIVE', 'CSV', 'MEMORY'];

/** Settings that are allowed, but can cost rows or lock clients out. */
export const warnOfRiskySettings: WarningRule = ({ spec }) =>
  Object.entries(spec.mysql.config).flatMap(([written, value]) => {
    const message = riskOf(readVariableName(written).modern, configText(value));
    const field = fieldPath(['spec', 'mysql', 'config', written]);
    return message === undefined ? [] : [{ field, message }];
  });

function riskOf(name: string, text: string): string | undefined {
  if (name === 'init_connect' && text !== '') {
    return 'runs at every login: if it fails for an account, that account cannot connect';
  }
  if (name !== 'disabled_storage_engines') return undefined;
  const disabled = text.toUpperCase().split(/[\s,]+/);
  const enabled = UNSAFE_ENGINES.filter((engine) => !disabled.includes(engine.toUpperCase()));
  if (enabled.length === 0) return undefined;
  return `enables ${enabled.join(', ')}: such tables are empty on a cloned member, so a failover can lose their rows`;
}
