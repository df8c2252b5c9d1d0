import { type FieldProblem, fieldPath } from '../schema/field-problem.ts';
import { nearest } from '../schema/nearest.ts';
import type { ConfigValue } from '../v1/values.ts';
import { unsafeValue } from './forbidden-values.ts';
import { whyForbidden } from './forbidden-variables.ts';
import { GONE_IN_9, KNOWN_VARIABLES, NEW_IN_9 } from './known-variables.ts';
import { isOperatorValue, OPERATOR_VALUES } from './operator-values.ts';
import { readVariableName, type VariableName } from './variable-name.ts';
import { configText, textProblem, typeProblem } from './variable-value.ts';

/** Suggestions for common wrong names that a search for similar spellings would not find. */
const HINTS: ReadonlyMap<string, string> = new Map([
  ['time_zone', 'default_time_zone'],
  ['tx_isolation', 'transaction_isolation'],
  ['expire_logs_days', 'binlog_expire_logs_seconds'],
  ['innodb_log_file_size', 'innodb_redo_log_capacity'],
  ['innodb_log_files_in_group', 'innodb_redo_log_capacity'],
  ['innodb_file_format', 'innodb_default_row_format'],
  ['character_set_client', 'character_set_server'],
  ['collation_connection', 'collation_server'],
]);

const ALLOWED = [...KNOWN_VARIABLES.keys()].filter((name) => whyForbidden(name) === undefined);

/** Each suggestion takes milliseconds to find, so only the first problems get one. */
const MAXIMUM_GUESSES = 10;

/**
 * Returns all problems of `spec.mysql.config`. Only known, full names are accepted: mysqld does not
 * start with an unknown name, and an abbreviation such as `sync_binlo` could bypass the rules.
 */
export function checkConfig(
  config: Readonly<Record<string, ConfigValue>>,
  version: string,
): readonly FieldProblem[] {
  const problems: FieldProblem[] = [];
  const seen = new Map<string, string>();
  for (const [written, value] of Object.entries(config)) {
    const name = readVariableName(written);
    const other = seen.get(name.modern);
    if (other !== undefined) {
      problems.push(
        problem(written, 'FieldValueDuplicate', `is another spelling of ${other}: keep one`),
      );
    }
    seen.set(name.modern, written);
    const mayGuess = problems.length < MAXIMUM_GUESSES;
    if (isOperatorValue(written, value)) continue;
    // The agent starts and stops the scheduler with the member's role, unless it is disabled.
    if (written === 'event_scheduler' && value === 'DISABLED') continue;
    const found =
      checkName(name, written, { version, mayGuess }) ??
      checkValue(name, written, configText(value));
    if (found !== undefined) problems.push(found);
  }
  return problems;
}

interface Context {
  readonly version: string;
  readonly mayGuess: boolean;
}

function checkName(
  name: VariableName,
  written: string,
  context: Context,
): FieldProblem | undefined {
  if (!/^[a-z][a-z0-9_.]*$/.test(name.name)) {
    return problem(
      written,
      'FieldValueInvalid',
      'is not a valid setting name: use only letters, digits, "_" and "-"',
    );
  }
  const why = whyForbidden(name.modern) ?? whyForbidden(name.name);
  if (why !== undefined) {
    return problem(written, 'FieldValueForbidden', forbiddenMessage(name, why));
  }
  const isOfOtherVersion =
    context.version === '8.4' ? NEW_IN_9.has(name.base) : GONE_IN_9.has(name.base);
  if (!KNOWN_VARIABLES.has(name.base) || isOfOtherVersion) return unknown(name, written, context);
  const prefix = name.prefixes.find((item) => item !== 'loose');
  if (prefix === undefined) return undefined;
  return problem(
    written,
    'FieldValueForbidden',
    `uses the prefix "${prefix}": write ${name.base} and its value instead`,
  );
}

function forbiddenMessage({ modern }: VariableName, why: string): string {
  if (modern === 'require_secure_transport') {
    return 'is set by the operator: remove it, and set spec.tls.mode: required to require TLS';
  }
  const own = modern === 'event_scheduler' ? 'DISABLED' : OPERATOR_VALUES.get(modern);
  const advice = own === undefined ? 'remove it' : `remove it, or write ${modern}: "${own}"`;
  return `is set by the operator, because ${why}: ${advice}`;
}

function checkValue(name: VariableName, written: string, text: string): FieldProblem | undefined {
  const broken = textProblem(text);
  if (broken !== undefined) return problem(written, 'FieldValueInvalid', broken);
  const unsafe = unsafeValue(name.modern, text);
  if (unsafe !== undefined) return problem(written, 'FieldValueForbidden', unsafe);
  const wrong = typeProblem(name.base, text);
  return wrong === undefined ? undefined : problem(written, 'FieldValueInvalid', wrong);
}

function unknown(
  name: VariableName,
  written: string,
  { version, mayGuess }: Context,
): FieldProblem {
  const guess = HINTS.get(name.base) ?? (mayGuess ? nearest(name.base, ALLOWED) : undefined);
  // For a setting of the other MySQL series, the closest name is the setting itself.
  const isHelp = guess !== undefined && guess !== name.base;
  const advice = isHelp ? `did you mean ${guess}?` : 'remove it';
  return problem(
    written,
    'FieldValueNotSupported',
    `is not a setting of MySQL ${version}'s configuration file: ${advice}`,
  );
}

function problem(written: string, reason: FieldProblem['reason'], message: string): FieldProblem {
  return { field: fieldPath(['spec', 'mysql', 'config', written]), reason, message };
}
