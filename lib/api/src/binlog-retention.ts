/**
 * Combines `spec.binlog` with MySQL's expiry settings. The agent purges binlogs instead of MySQL.
 */
import type { BinlogRetention } from './agent-protocol/binlog-retention.ts';
import { versionedDefaults } from './defaults/versions.ts';
import { parseDurationMs } from './duration.ts';
import type { Config } from './my-cnf/dynamic-variables.ts';
import { readVariableName } from './my-cnf/variable-name.ts';
import { configText, wholeNumber } from './my-cnf/variable-value.ts';
import { readQuantity } from './quantity.ts';
import type { BinlogSpec } from './v1/binlog.ts';

interface RetentionSpec {
  readonly binlog?: BinlogSpec | undefined;
  readonly mysql: { readonly config: Config };
  readonly storage: { readonly size: string };
}

/** Null: nothing is purged, because the user has switched MySQL's expiry off. */
export function binlogRetentionOf(spec: RetentionSpec, version: number): BinlogRetention | null {
  const { maxAge, maxVolumePercent } = spec.binlog ?? {};
  const defaults = versionedDefaults(version).binlog;
  const expiryMs = expiryOf(spec.mysql.config)?.ms;
  if (expiryMs === 0 && maxAge === undefined && maxVolumePercent === undefined) return null;
  const maxAgeMs =
    maxAge === undefined ? (expiryMs ?? parseDurationMs(defaults.maxAge)) : parseDurationMs(maxAge);
  const percent = maxVolumePercent ?? defaults.maxVolumePercent;
  const volumeBytes = readQuantity(spec.storage.size) ?? 0;
  return {
    ...(maxAgeMs > 0 && { maxAgeMs }),
    ...(percent < 100 && { maxBytes: Math.floor((volumeBytes * percent) / 100) }),
  };
}

/** The setting, as the user wrote its name, that decides MySQL's expiry. 0 ms means never. */
export function expiryOf(config: Config): { readonly name: string; readonly ms: number } | null {
  let expiry: { name: string; ms: number } | null = null;
  for (const [name, value] of Object.entries(config)) {
    const { modern, prefixes } = readVariableName(name);
    const text = configText(value);
    const isOff = /^(off|false|0)$/i.test(text) !== prefixes.some((it) => /skip|disable/.test(it));
    if (modern === 'binlog_expire_logs_auto_purge' && isOff) return { name, ms: 0 };
    if (modern === 'binlog_expire_logs_seconds' && !prefixes.includes('maximum'))
      expiry = { name, ms: Math.min(Math.max(0, Number(wholeNumber(text) ?? 0)), 2 ** 32) * 1_000 };
  }
  return expiry;
}
