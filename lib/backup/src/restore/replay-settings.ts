/** The settings of the server that replays an archive. Pure. */
import { applyDefaults, type MysqlCluster, renderMyCnf } from '@radondb/api';
import { DYNAMIC_VARIABLES, wholeNumber, whyForbidden } from '@radondb/api/my-cnf';
import { quote } from '@radondb/mysql/client';
import { REPLAY_DEFAULTS, type ReplaySettings } from '@radondb/mysql/server';

/** Memory, threads, logs and logins. They do not change what a transaction does to the data. */
const OF_A_MEMBER = new RegExp(
  `^(${[
    'innodb_(buffer_pool|redo|log|dedicated_server|doublewrite|numa|purge_threads|page_cleaners)',
    'innodb_(read|write)_io_threads|performance_schema|large_pages|memlock|key_buffer_size',
    'temptable_|table_(open|definition)_cache|open_files_limit|replica_parallel_',
    '(general|slow_query)_log|log_|(max_)?binlog_',
    'max_connections|init_connect|password_|tls_|ssl_',
  ].join('|')})`,
);

/** What a member of a cluster with this spec runs with. @throws UnsafeConfigError */
export function memberMyCnf(spec: MysqlCluster['spec']): string {
  return renderMyCnf({
    spec: applyDefaults({ metadata: { name: 'replay' }, spec } as MysqlCluster).spec,
    serverId: 1,
    ports: { mysql: 0, admin: 0, mysqlHost: 'localhost', adminHost: 'localhost' },
    dataDir: '.',
    tls: null,
    logFile: null,
  });
}

/**
 * Replicas have applied every transaction with these settings, so a replay can too. Those that the
 * operator owns are about a member's identity, files and durability, and are left out.
 */
export function replayMyCnf(myCnf: string): string {
  const lines = Object.entries(settingsIn(myCnf))
    .filter(([name]) => whyForbidden(name) === undefined && !OF_A_MEMBER.test(name))
    .filter(([name]) => !(name in REPLAY_DEFAULTS))
    // The backup can be of another series, which does not know every setting.
    .map(([name, value]) => `loose_${name} = ${value}\n`);
  return `[mysqld]\n${lines.join('')}`;
}

export function settingArgs(settings: ReplaySettings): string[] {
  return Object.keys(REPLAY_DEFAULTS).flatMap((name) =>
    settings[name] ? [`--loose-${name}=${settings[name]}`] : [],
  );
}

/**
 * For transactions whose settings were not recorded. A replay that fails under the settings of the
 * backup is repeated under those of the spec, with the row format that accepts every key.
 */
export function guessSettings(
  ofBackup: ReplaySettings,
  myCnf: string,
): Readonly<Record<'first' | 'second' | 'ofSpec', ReplaySettings>> {
  const { TZ } = process.env;
  const ofSpec = { ...settingsIn(myCnf), ...(TZ && { TZ }) };
  const second = { ...ofSpec, innodb_default_row_format: 'dynamic' };
  return { first: { ...ofSpec, ...ofBackup }, second, ofSpec };
}

/** The names of those that have different effects. */
export function differingSettings(one: ReplaySettings, other: ReplaySettings): string[] {
  const effectOf = (settings: ReplaySettings, name: string): string => {
    const text = (settings[name] ?? REPLAY_DEFAULTS[name] ?? '').toLowerCase();
    return String(
      wholeNumber(text) ?? text.replace(/^(on|true)$/, '1').replace(/^(off|false)$/, '0'),
    );
  };
  const names = [...Object.keys(REPLAY_DEFAULTS), 'TZ'];
  return names.filter((name) => effectOf(one, name) !== effectOf(other, name));
}

/**
 * The statements that turn one set of settings into another. Null if the members needed a restart
 * for that, which also emptied their MEMORY tables.
 */
export function onlineChanges(from: ReplaySettings, to: ReplaySettings): string[] | null {
  const names = differingSettings(from, to);
  if (!names.every((name) => DYNAMIC_VARIABLES.has(name))) return null;
  return names.map((name) => {
    const value = to[name] ?? REPLAY_DEFAULTS[name] ?? '';
    return `SET GLOBAL ${name} = ${/^\d+$/.test(value) ? value : quote(value)}`;
  });
}

function settingsIn(myCnf: string): ReplaySettings {
  const lines = [...myCnf.matchAll(/^(?:loose_)?(\w+) = (.*)$/gm)];
  return Object.fromEntries(
    lines.map(([, name = '', value = '']) => [name.replace('slave', 'replica'), value]),
  );
}
