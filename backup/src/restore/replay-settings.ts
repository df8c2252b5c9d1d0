/** The settings of the server that replays an archive. They come from a member's my.cnf. Pure. */
import { applyDefaults, type MysqlCluster, renderMyCnf } from '@radondb/api';
import { whyForbidden } from '@radondb/api/my-cnf';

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
  const lines = [...myCnf.matchAll(/^(?:loose_)?(\w+) = (.*)$/gm)]
    .map(([, name = '', value]) => ({ name: name.replace('slave', 'replica'), value }))
    .filter(({ name }) => whyForbidden(name) === undefined && !OF_A_MEMBER.test(name))
    // The backup can be of another series, which does not know every setting.
    .map(({ name, value }) => `loose_${name} = ${value}\n`);
  return `[mysqld]\n${lines.join('')}`;
}
