/** Reads a setting of `spec.mysql.config` in any spelling. */
import type { Config } from './dynamic-variables.ts';
import { readVariableName } from './variable-name.ts';
import { configText } from './variable-value.ts';

/** Returns the value in upper case. */
export function valueIn(config: Config, name: string): string | undefined {
  const entry = Object.entries(config).find(([it]) => readVariableName(it).modern === name);
  return entry && configText(entry[1]).toUpperCase();
}

export function isOn(config: Config, name: string): boolean {
  return ['ON', 'TRUE', '1'].includes(valueIn(config, name) ?? '');
}

/** The values as my.cnf has them, by the modern names of their settings. */
export function settingTexts(config: Config): Map<string, string> {
  return new Map(
    Object.entries(config).map(([name, it]) => [readVariableName(name).modern, configText(it)]),
  );
}
