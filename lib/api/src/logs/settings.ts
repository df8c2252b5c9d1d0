/** Combines `spec.logs` with the log variables of `spec.mysql.config`. */

import { type Static, Type } from 'typebox';
import { parseDurationMs } from '../duration.ts';
import { isOn, valueIn } from '../my-cnf/config-value.ts';
import type { Config } from '../my-cnf/dynamic-variables.ts';
import { readVariableName } from '../my-cnf/variable-name.ts';
import { ERROR_LOG_LEVELS, type LogsSpec } from '../v1/logs.ts';

export const LOG_TYPES = ['agent', 'error', 'slow', 'audit'] as const;
export type LogType = (typeof LOG_TYPES)[number];

/** What the controller tells the agents. */
export const logSettingsSchema = Type.Object({
  errorLevel: Type.Enum([...ERROR_LOG_LEVELS], { type: 'string' }),
  slow: Type.Boolean(),
  audit: Type.Boolean(),
  /** The value of `general_log`. */
  generalLog: Type.Boolean(),
  /** The value of `log_output`. */
  output: Type.Enum(['TABLE', 'FILE', 'FILE,TABLE', 'NONE'], { type: 'string' }),
});

export type LogSettings = Readonly<Static<typeof logSettingsSchema>>;

export const DEFAULT_LOG_SETTINGS: LogSettings = Object.freeze({
  errorLevel: 'warning',
  slow: false,
  audit: false,
  generalLog: false,
  output: 'TABLE',
});

/** The server settings, with `spec.logs.slow` in place of the variables that it stands for. */
export function withSlowLog(config: Config, { slow = {} }: LogsSpec = {}): Config {
  const own: Record<string, string | number> = {};
  if (slow.enabled !== undefined) own['slow_query_log'] = slow.enabled ? 'ON' : 'OFF';
  if (slow.threshold !== undefined)
    own['long_query_time'] = parseDurationMs(slow.threshold) / 1_000;
  const others = Object.entries(config).filter(
    ([name]) => !Object.hasOwn(own, readVariableName(name).modern),
  );
  return { ...Object.fromEntries(others), ...own };
}

/**
 * Agents read the log tables. A log that `spec.mysql.config` switches on is also written to its
 * file, as MySQL would do.
 *
 * @returns undefined when all settings have their defaults
 */
export function logSettingsOf(config: Config, logs: LogsSpec = {}): LogSettings | undefined {
  const [ownSlow, ownGeneral] = [isOn(config, 'slow_query_log'), isOn(config, 'general_log')];
  const slow = logs.slow?.enabled ?? ownSlow;
  const audit = logs.audit?.enabled ?? false;
  const wanted = valueIn(config, 'log_output') ?? (ownSlow || ownGeneral ? 'FILE' : 'TABLE');
  const isNone = wanted.includes('NONE');
  const toFile = !isNone && wanted.includes('FILE');
  const toTable = slow || audit || (!isNone && wanted.includes('TABLE'));
  const fileOutput = toTable ? 'FILE,TABLE' : 'FILE';
  const settings: LogSettings = {
    errorLevel: logs.error?.level ?? DEFAULT_LOG_SETTINGS.errorLevel,
    slow,
    audit,
    generalLog: audit || ownGeneral,
    output: toFile ? fileOutput : toTable ? 'TABLE' : 'NONE',
  };
  return JSON.stringify(settings) === JSON.stringify(DEFAULT_LOG_SETTINGS) ? undefined : settings;
}
