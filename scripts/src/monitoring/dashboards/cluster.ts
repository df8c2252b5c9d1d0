/** The dashboard of one cluster. */
import { chart, dashboard, firingAlerts, labelVariable, type Rows, stat } from './panels.ts';

const CLUSTER = 'namespace="$namespace", mysql_cluster="$cluster"';

const of = (metric: string, labels = ''): string =>
  `${metric}{${CLUSTER}${labels && `, ${labels}`}}`;
const rate = (metric: string, labels = ''): string =>
  `rate(${of(metric, labels)}[$__rate_interval])`;
const status = (name: string): string => `mysql_global_status_${name}`;
/** A pod that is recreated has a new `instance` label, but it stays one line. */
const byPod = (expr: string): string => `max by (pod) (${expr})`;
const perPod = (expr: string) => ({ '{{pod}}': byPod(expr) });

const STATEMENTS = 'command=~"select|insert|update|delete|replace|commit|rollback"';
const VOLUME_USED = `1 - ${of('radondb_volume_available_bytes')} / radondb_volume_capacity_bytes`;
const RECOVERABLE = `${of('radondb_recoverable_to_timestamp_seconds')} - (radondb_recoverable_from_timestamp_seconds > 0)`;
const HIGHEST_LAG = `max(${of('radondb_replica_lag_seconds', 'delayed=""')})`;
const FLAG = { redFrom: 1 };
/** The value is 0 until there is a backup. */
const latest = (name: string): string => `max(${of(`radondb_backup_last_${name}`)} > 0)`;

const ROWS: Rows = {
  Overview: [
    stat('Primary', 'none', byPod(`${of('radondb_primary')} == 1`), { name: '{{pod}}' }),
    stat('Members up', 'none', `sum(${of('radondb_mysqld_up')})`),
    firingAlerts(CLUSTER),
    stat('Queries', 'ops', `sum(${rate(status('questions'))})`),
    stat('Highest lag', 's', HIGHEST_LAG, { redFrom: 60 }),
    stat('Fullest volume', 'percentunit', `max(${VOLUME_USED})`, { redFrom: 0.85 }),
  ],
  Load: [
    chart('Queries', 'ops', perPod(rate(status('questions')))),
    chart('Statements', 'ops', {
      '{{command}}': `sum by (command) (${rate(status('commands_total'), STATEMENTS)})`,
    }),
    chart('Slow queries', 'ops', perPod(rate(status('slow_queries')))),
    chart('Connections', 'short', {
      ...perPod(of(status('threads_connected'))),
      limit: `min(${of('mysql_global_variables_max_connections')})`,
    }),
    chart('Running threads', 'short', perPod(of(status('threads_running')))),
    chart('Network', 'Bps', {
      '{{pod}} in': byPod(rate(status('bytes_received'))),
      '{{pod}} out': byPod(rate(status('bytes_sent'))),
    }),
  ],
  'InnoDB and storage': [
    chart('Buffer pool reads', 'ops', {
      '{{pod}} requests': byPod(rate(status('innodb_buffer_pool_read_requests'))),
      '{{pod}} from disk': byPod(rate(status('innodb_buffer_pool_reads'))),
    }),
    chart('Row lock waits and deadlocks', 'ops', {
      waits: `sum(${rate(status('innodb_row_lock_waits'))})`,
      deadlocks: `sum(${rate('radondb_mysqld_deadlocks_total')})`,
    }),
    chart('Oldest transaction', 's', perPod(of('radondb_mysqld_oldest_transaction_seconds'))),
    chart('History list length', 'short', perPod(of('radondb_mysqld_history_list_length'))),
    chart('Volume used', 'percentunit', perPod(VOLUME_USED)).max(1),
    chart('Binlog size', 'bytes', perPod(of('mysql_binlog_size_bytes'))),
  ],
  Replication: [
    chart('Lag', 's', perPod(of('radondb_replica_lag_seconds'))),
    chart('Time to apply the backlog, and throttling', 's', {
      ...perPod(of('radondb_replica_catch_up_seconds')),
      'commit delay': `max(${of('radondb_flow_control_delay_seconds')})`,
    }),
    chart('Acknowledged commits', 'ops', {
      commits: `sum(${rate('radondb_semi_sync_acknowledged_commits_total')})`,
    }),
  ],
  Failovers: [
    chart('Primary', 'none', perPod(of('radondb_primary')))
      .max(1)
      .decimals(0),
    chart('Changes of primary in the last hour', 'short', {
      '{{kind}}': `max by (kind) (round(increase(${of('radondb_failovers_total', 'kind!="bootstrap"')}[1h])))`,
    }),
    chart('Duration of the latest change', 's', {
      '{{kind}}': `max by (kind) (${of('radondb_last_failover_seconds')})`,
    }),
    chart(
      'Raft fsync, 99th percentile',
      's',
      perPod(of('radondb_raft_fsync_seconds', 'quantile="0.99"')),
    ),
    chart(
      "Agent's event loop delay, 99th percentile",
      's',
      perPod(of('radondb_event_loop_delay_seconds')),
    ),
    chart('Clients that the proxies turned away', 'ops', {
      refused: `sum(${rate('radondb_proxy_refused_total')})`,
      disconnected: `sum(${rate('radondb_proxy_cut_off_total')})`,
    }),
  ],
  Backups: [
    stat('Age of the last backup', 's', `time() - ${latest('success_timestamp_seconds')}`),
    stat('Size of the last backup', 'bytes', latest('size_bytes')),
    stat('Duration of the last backup', 's', `max(${of('radondb_backup_last_duration_seconds')})`),
    stat('Last backup failed', 'bool_yes_no', `max(${of('radondb_backup_failed')})`, FLAG),
    stat(
      'Verification failed',
      'bool_yes_no',
      `max(${of('radondb_backup_verification_failed')})`,
      FLAG,
    ),
    stat('Recoverable period', 's', `max(${RECOVERABLE})`),
    chart('Archive lag', 's', { lag: `max(${of('radondb_archive_lag_seconds')})` }).span(12),
    chart('Archive uploads', 'Bps', { stored: `sum(${rate('radondb_archive_bytes_total')})` }).span(
      12,
    ),
  ],
  Sites: [
    chart('Active site and link', 'none', {
      '{{site}} is active': `max by (site) (${of('radondb_site_active')})`,
      'link is up': `max(${of('radondb_site_link_up')})`,
    })
      .max(1)
      .decimals(0),
    chart('Lag of the standby', 's', { lag: `max(${of('radondb_site_lag_seconds')})` }),
    chart('Transactions that the standby lacks', 'short', {
      transactions: `max(${of('radondb_site_lag_transactions')})`,
    }),
  ],
};

export const CLUSTER_UID = 'radondb-cluster';

export function clusterDashboard(): object {
  const variables = [
    labelVariable('namespace', 'radondb_epoch'),
    labelVariable('mysql_cluster', 'radondb_epoch{namespace="$namespace"}').name('cluster'),
  ];
  return dashboard({ uid: CLUSTER_UID, title: 'RadonDB MySQL / Cluster' }, variables, ROWS);
}
