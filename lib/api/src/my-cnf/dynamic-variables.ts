/** Separates the settings that are applied with SET GLOBAL from those that need a restart. */
import type { ConfigValue } from '../v1/values.ts';
import { DYNAMIC_VARIABLES } from './dynamic-variable-names.ts';
import { KNOWN_VARIABLES } from './known-variables.ts';
import { readVariableName } from './variable-name.ts';
import { configText, wholeNumber } from './variable-value.ts';

export { DYNAMIC_VARIABLES };

export type Config = Readonly<Record<string, ConfigValue>>;

export interface SplitConfig {
  /** Its keys are normalized and sorted. */
  readonly dynamic: Config;
  readonly restart: Config;
}

/** Splits settings by whether they need a restart. */
export function splitConfig(config: Config): SplitConfig {
  const entries = Object.entries(config).map(([written, value]) => {
    const { modern, prefixes } = readVariableName(written);
    const isDynamic = prefixes.every((it) => it === 'loose') && DYNAMIC_VARIABLES.has(modern);
    return { written, modern, value, isDynamic };
  });
  const dynamic = entries
    .filter(({ isDynamic }) => isDynamic)
    .sort((a, b) => (a.modern < b.modern ? -1 : 1));
  return {
    dynamic: Object.fromEntries(dynamic.map(({ modern, value }) => [modern, value])),
    restart: Object.fromEntries(
      entries.filter(({ isDynamic }) => !isDynamic).map(({ written, value }) => [written, value]),
    ),
  };
}

/** The value in a SET GLOBAL statement. The caller must quote a `text`. */
export type SettingLiteral =
  | { readonly kind: 'number'; readonly text: string }
  | { readonly kind: 'text'; readonly text: string };

/**
 * SET GLOBAL changes only the flags that it names, while my.cnf starts from the defaults. It also
 * accepts a number, with which mysqld would not start.
 */
const FLAG_SETS = ['optimizer_switch', 'optimizer_trace', 'optimizer_trace_features'];

/**
 * SET GLOBAL would reduce a number that overflows these, but mysqld would not start with it. As a
 * text, it is rejected online too.
 */
const SIGNED = [
  'innodb_fill_factor',
  'optimizer_trace_limit',
  'optimizer_trace_offset',
  'regexp_stack_limit',
  'regexp_time_limit',
];

/**
 * Converts a value that has passed `checkConfig`. SET GLOBAL accepts no suffixes, as in 64M, and
 * neither TRUE nor a number in quotes.
 */
export function settingLiteral(name: string, value: ConfigValue): SettingLiteral {
  const text = configText(value);
  const type = KNOWN_VARIABLES.get(name);
  const integer = type === 'integer' ? wholeNumber(text) : undefined;
  if (integer !== undefined) {
    const isTooLarge = integer >= 2n ** 63n && SIGNED.includes(name);
    return { kind: isTooLarge ? 'text' : 'number', text: String(integer) };
  }
  if (type === 'boolean' && /^(true|1)$/i.test(text)) return { kind: 'text', text: 'ON' };
  if (type === 'boolean' && /^(false|0)$/i.test(text)) return { kind: 'text', text: 'OFF' };
  if (FLAG_SETS.includes(name) && !/(^|,)default(,|$)/i.test(text))
    return { kind: 'text', text: text === '' ? 'default' : `default,${text}` };
  return { kind: /^\d{1,20}(\.\d{1,20})?$/.test(text) ? 'number' : 'text', text };
}
