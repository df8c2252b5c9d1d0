/** The server settings of a RadonDB cluster: those of its manifest, and those of its operator. Pure. */
import { type ConfigValue, checkConfig, recordOf } from '@radondb/api';
import { checkWorkable, REMOVED_SQL_MODES, readVariableName } from '@radondb/api/my-cnf';
import type { OldObject } from './old-object.ts';

type Settings = Record<string, ConfigValue>;

/** What RadonDB writes into every my.cnf, as far as applications notice it and ours can differ. */
const BUILT_IN: Readonly<Settings> = {
  default_time_zone: '+08:00',
  transaction_isolation: 'READ-COMMITTED',
  // RadonDB adds NO_ENGINE_SUBSTITUTION, with which ENGINE=MyISAM would fail on a member.
  sql_mode: 'STRICT_TRANS_TABLES',
  explicit_defaults_for_timestamp: 'OFF',
  character_set_server: 'utf8mb4',
  max_allowed_packet: '1G',
  max_connections: '1024',
  wait_timeout: '3600',
  interactive_timeout: '3600',
};

/** A ConfigMap of the user's that replaces RadonDB's my.cnf. */
const TEMPLATES = ['mysqlOpts.mysqlConfTemplate', 'mysqlConfig.configMapName'];

export function convertConfig(old: OldObject, places: readonly string[], series: string): Settings {
  const given = new Map<string, unknown>();
  const kept: Settings = {};
  for (const place of places)
    for (const [setting, value] of Object.entries(recordOf(old.take(place)))) {
      const [path, { modern }] = [`${place}.${setting}`, readVariableName(setting)];
      given.set(modern, value);
      const written = (value ?? '') as ConfigValue;
      const text = modern === 'sql_mode' ? withoutRemovedModes(old, path, written) : written;
      const [problem] = checkConfig({ [setting]: text }, series);
      if (problem === undefined) kept[setting] = text;
      else old.note(path, `${problem.message}; it was left out`);
    }
  for (const { field, message } of checkWorkable(kept)) {
    const setting = field.slice(field.lastIndexOf('.') + 1);
    delete kept[setting];
    old.note(`${places[0]}.${setting}`, `${message}; it was left out`);
  }
  return { ...builtIn(old, given), ...kept };
}

function builtIn(old: OldObject, given: ReadonlyMap<string, unknown>): Settings {
  // Not `take`: these fields get notes of their own.
  const peek = (...paths: readonly string[]): string =>
    String(old.left().find(({ path }) => paths.includes(path))?.value ?? '');
  const check = 'Compare the settings with the running server: radondb migrate check --file';
  if (peek(...TEMPLATES) !== '') {
    old.note(
      '',
      `the cluster has its own my.cnf, so RadonDB's built-in settings were not added. ${check}`,
    );
    return {};
  }
  const version = /5\.7|8\.0/.exec(peek('mysqlOpts.image', 'image'))?.[0] ?? peek('mysqlVersion');
  const isUtf8mb4 = (given.get('character_set_server') ?? 'utf8mb4') === 'utf8mb4';
  const collation = isUtf8mb4 && !version.startsWith('8');
  const all = { ...BUILT_IN, ...(collation && { collation_server: 'utf8mb4_general_ci' }) };
  const added = Object.entries(all).filter(([name]) => !given.has(name));
  const names = added.map(([name]) => name).join(', ');
  if (added.length > 0)
    old.note('', `spec.mysql.config has RadonDB's built-in values of ${names}. ${check}`);
  return Object.fromEntries(added);
}

function withoutRemovedModes(old: OldObject, path: string, value: ConfigValue): ConfigValue {
  const modes = String(value).split(',');
  const removed = modes.filter((mode) => REMOVED_SQL_MODES.includes(mode.toUpperCase()));
  if (removed.length === 0) return value;
  old.note(path, `MySQL 8.0 removed ${removed.join(', ')}; the other modes were kept`);
  return modes.filter((mode) => !removed.includes(mode)).join(',');
}
