/** The SET GLOBAL statements after which mysqld runs as if it had started with other settings. */
import {
  type Config,
  configText,
  readVariableName,
  settingLiteral,
  wholeNumber,
} from '@radondb/api/my-cnf';
import type { SettingChange } from '../ports.ts';

/**
 * Variables that limit each other, or whose default follows another one. If one of a group changes,
 * all are set in this order.
 */
const GROUPS: readonly (readonly string[])[] = [
  ['innodb_io_capacity_max', 'innodb_io_capacity'],
  ['innodb_max_dirty_pages_pct', 'innodb_max_dirty_pages_pct_lwm'],
];

const DEFAULT_IO_CAPACITY = 10_000n;

/** Returns the variables that differ. A null value stands for DEFAULT. */
export function settingChanges(before: Config, after: Config): readonly SettingChange[] {
  const [was, is] = [byModernName(before), byModernName(after)];
  const names = Object.keys({ ...was, ...is })
    .filter((name) => was[name] !== is[name])
    .sort()
    .flatMap((name) => GROUPS.find((group) => group.includes(name)) ?? name);
  return [...new Set(names)].map((name) => {
    const value = is[name];
    if (value !== undefined) return { name, value: settingLiteral(name, value) };
    const text = startingValue(name, is);
    return { name, value: text === undefined ? null : { kind: 'number', text } };
  });
}

/** mysqld computes these at its start, and DEFAULT would give another value. */
function startingValue(name: string, config: Config): string | undefined {
  if (name === 'thread_cache_size') return 'LEAST(8 + @@GLOBAL.max_connections DIV 100, 100)';
  if (name === 'table_definition_cache')
    return 'LEAST(400 + @@GLOBAL.table_open_cache DIV 2, 2000)';
  if (name !== 'innodb_io_capacity_max') return undefined;
  const capacity = wholeNumber(configText(config['innodb_io_capacity'] ?? ''));
  return `GREATEST(2 * ${capacity ?? DEFAULT_IO_CAPACITY}, 2000)`;
}

function byModernName(config: Config): Config {
  return Object.fromEntries(
    Object.entries(config).map(([written, value]) => [readVariableName(written).modern, value]),
  );
}
