import { checkConfig } from '../my-cnf/check-config.ts';
import type { Config } from '../my-cnf/dynamic-variables.ts';
import { checkWorkable } from '../my-cnf/unworkable-values.ts';
import { isRecord, recordOf } from '../record.ts';
import type { FieldProblem } from '../schema/field-problem.ts';
import { type ConfigValue, MYSQL_VERSIONS } from '../v1/values.ts';

/**
 * Checks `spec.mysql.config` of a value that may not match the schema, so that schema errors and
 * invalid settings are reported together. Values of the wrong type are left to the schema.
 */
export function checkConfigOf(value: unknown, before?: Config): readonly FieldProblem[] {
  const { config, version: wanted } = recordOf(recordOf(recordOf(value)['spec'])['mysql']);
  if (!isRecord(config)) return [];
  const entries = Object.entries(config).filter((entry): entry is [string, ConfigValue] =>
    ['string', 'number', 'boolean'].includes(typeof entry[1]),
  );
  const version = MYSQL_VERSIONS.find((known) => known === wanted) ?? MYSQL_VERSIONS[0];
  const settings = Object.fromEntries(entries);
  const problems = checkConfig(settings, version);
  const unworkable = checkWorkable(settings, before).filter(({ field }) =>
    problems.every((problem) => problem.field !== field),
  );
  return [...problems, ...unworkable];
}
