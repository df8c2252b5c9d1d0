/** The SET GLOBAL statements after which mysqld runs as if it had started with other settings. */
import {
  type Config,
  configText,
  readVariableName,
  settingLiteral,
  wholeNumber,
} from '@radondb/api/my-cnf';
import type { SettingChange } from '../ports.ts';

const [CAPACITY, MAX_CAPACITY] = ['innodb_io_capacity', 'innodb_io_capacity_max'];
const DEFAULT_CAPACITY = 10_000n;

/** Variables that limit each other. If one of a group changes, all are set in this order. */
const GROUPS: readonly (readonly string[])[] = [
  [MAX_CAPACITY, CAPACITY],
  ['innodb_max_dirty_pages_pct', 'innodb_max_dirty_pages_pct_lwm'],
];

/** Returns the variables that differ. A null value stands for DEFAULT. */
export function settingChanges(before: Config, after: Config): readonly SettingChange[] {
  const [was, is] = [byModernName(before), byModernName(after)];
  const names = Object.keys({ ...was, ...is })
    .filter((name) => was[name] !== is[name])
    .sort()
    .flatMap((name) => GROUPS.find((group) => group.includes(name)) ?? name);
  return [...new Set(names)].flatMap((name): readonly SettingChange[] => {
    const given = is[name];
    const value = given === undefined ? startingValue(name, is) : settingLiteral(name, given);
    if (name !== MAX_CAPACITY || value?.kind !== 'number') return [{ name, value }];
    // mysqld would raise the new maximum to the old capacity.
    const lowered = expression(`LEAST(@@GLOBAL.${CAPACITY}, ${value.text})`);
    return [
      { name: CAPACITY, value: lowered },
      { name, value },
    ];
  });
}

/** mysqld computes some defaults at its start, and DEFAULT would give another value. */
function startingValue(name: string, config: Config): SettingChange['value'] {
  switch (name) {
    case 'thread_cache_size':
      return expression('LEAST(8 + @@GLOBAL.max_connections DIV 100, 100)');
    case 'table_definition_cache':
      return expression('LEAST(400 + @@GLOBAL.table_open_cache DIV 2, 2000)');
    case MAX_CAPACITY: {
      const capacity = wholeNumber(configText(config[CAPACITY] ?? '')) ?? DEFAULT_CAPACITY;
      return { kind: 'number', text: String(2n * capacity) };
    }
    default:
      return null;
  }
}

/** LEAST of a signed and an unsigned number is a decimal, which SET GLOBAL refuses. */
function expression(sql: string): SettingChange['value'] {
  return { kind: 'number', text: `CAST(${sql} AS SIGNED)` };
}

function byModernName(config: Config): Config {
  return Object.fromEntries(
    Object.entries(config).map(([written, value]) => [readVariableName(written).modern, value]),
  );
}
