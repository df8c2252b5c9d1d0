/** The settings that two sites must share, because they change the meaning of data or SQL. Pure. */
import { FIXED_SETTINGS } from '../restore-point.ts';
import { canonicalValue } from './canonical-value.ts';
import { MEMBER_DEFAULTS } from './compared-settings.ts';
import { settingTexts } from './config-value.ts';
import type { Config } from './dynamic-variables.ts';

type Values = Readonly<Record<string, string>>;

export interface ComparedSettings {
  /** Those that differ from MySQL's defaults. */
  readonly changed: Values;
  /** Those that a clone must share with its source, as one text. */
  readonly fixed: string;
}

const DEFAULTS: Values = {
  ...MEMBER_DEFAULTS,
  default_time_zone: '+00:00',
  disabled_storage_engines: '',
  enable_cascade_triggers: 'OFF',
  innodb_native_foreign_keys: 'OFF',
};

/** @param config includes the operator's defaults. @param systemZone the variable TZ of mysqld */
export function comparedSettings(
  config: Config,
  series = '',
  systemZone = 'UTC',
): ComparedSettings {
  const given = settingTexts(config);
  if (series.startsWith('8.')) given.set('innodb_native_foreign_keys', 'ON');
  const zone = given.get('default_time_zone') ?? 'SYSTEM';
  const named = /^system$/i.test(zone) ? systemZone : zone;
  given.set(
    'default_time_zone',
    named.replace(/^(Etc\/)?UTC$/i, '+00:00').replace(/^([+-])(\d:)/, '$10$2'),
  );
  const textOf = (name: string, fallback: string): string =>
    canonicalValue(name, given.get(name) ?? fallback);
  const changed = Object.entries(DEFAULTS)
    .filter(([name, it]) => !isSame(textOf(name, it), canonicalValue(name, it)))
    .map(([name, it]) => [name, textOf(name, it)]);
  const fixed = Object.entries(FIXED_SETTINGS).map(([name, it]) => `${name}=${textOf(name, it)}`);
  return { changed: Object.fromEntries(changed), fixed: fixed.join(' and ') };
}

export function settingDifferences(
  ours: Values,
  theirs: Values,
): { name: string; here: string; there: string }[] {
  return Object.entries(DEFAULTS)
    .map(([name, it]) => ({ name, here: ours[name] ?? it, there: theirs[name] ?? it }))
    .filter(({ here, there }) => !isSame(here, there));
}

function isSame(one: string, other: string): boolean {
  return one.toLowerCase() === other.toLowerCase();
}
