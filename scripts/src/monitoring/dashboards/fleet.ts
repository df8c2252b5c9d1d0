/** The dashboard of all clusters. */
import { DashboardLinkBuilder } from '@grafana/grafana-foundation-sdk/dashboard';
import { PromQueryFormat } from '@grafana/grafana-foundation-sdk/prometheus';
import { PanelBuilder as TableBuilder } from '@grafana/grafana-foundation-sdk/table';
import { CLUSTER_UID } from './cluster.ts';
import {
  chart,
  DATASOURCE,
  dashboard,
  firingAlerts,
  labelVariable,
  query,
  type Rows,
  stat,
} from './panels.ts';

const NAMESPACES = 'namespace=~"$namespace"';
/** Other MySQL servers can export the same `mysql_` names. */
const MEMBERS = `${NAMESPACES}, job=~".*/radondb-members"`;

const of = (metric: string): string => `${metric}{${MEMBERS}}`;
const sum = (expr: string): string => `sum by (namespace, mysql_cluster) (${expr})`;
const max = (expr: string): string => `max by (namespace, mysql_cluster) (${expr})`;
const highest = (expr: string) => ({ '{{namespace}}/{{mysql_cluster}}': `topk(10, ${expr})` });

const QUERIES = sum(`rate(${of('mysql_global_status_questions')}[$__rate_interval])`);
const LAG = max(`radondb_replica_lag_seconds{${MEMBERS}, delayed=""}`);
const CONNECTIONS = max(
  `${of('mysql_global_status_threads_connected')} / mysql_global_variables_max_connections`,
);
const VOLUME = max(`1 - ${of('radondb_volume_available_bytes')} / radondb_volume_capacity_bytes`);
const FAILOVERS = max(`round(increase(radondb_failovers_total{${MEMBERS}, kind="failover"}[24h]))`);
const WRITABLE = max(
  `${of('radondb_primary')} * radondb_open * (1 - radondb_fenced) * radondb_mysqld_up`,
);
/** The controller serves this metric. */
const BACKUP_AGE = `time() - ${max(`radondb_backup_last_success_timestamp_seconds{${NAMESPACES}} > 0`)}`;

const COLUMNS: readonly (readonly [title: string, unit: string, expr: string])[] = [
  ['Accepts writes', 'bool_yes_no', WRITABLE],
  ['Members up', 'none', sum(of('radondb_mysqld_up'))],
  ['Queries', 'ops', QUERIES],
  ['Lag', 's', LAG],
  ['Connections used', 'percentunit', CONNECTIONS],
  ['Volume used', 'percentunit', VOLUME],
  ['Failovers in 24 h', 'none', FAILOVERS],
];

function clusterTable(): TableBuilder {
  const variables = Object.entries({ namespace: 'namespace', cluster: 'mysql_cluster' }).map(
    ([variable, label]) => `var-${variable}=\${__data.fields.${label}}`,
  );
  const url = `/d/${CLUSTER_UID}?\${datasource:queryparam}&${variables.join('&')}`;
  const table = new TableBuilder()
    .title('Clusters')
    .datasource(DATASOURCE)
    .span(24)
    .height(10)
    .dataLinks([new DashboardLinkBuilder('Open the cluster').url(url)])
    .withTransformation({ id: 'merge', options: {} })
    .withTransformation({ id: 'organize', options: { excludeByName: { Time: true } } });
  for (const [index, [title, unit, expr]] of COLUMNS.entries()) {
    const target = query(expr, index).instant().format(PromQueryFormat.Table);
    table.withTarget(target).overrideByName(`Value #${target.build().refId}`, [
      { id: 'displayName', value: title },
      { id: 'unit', value: unit },
    ]);
  }
  return table;
}

const ROWS: Rows = {
  Overview: [
    stat('Clusters', 'none', `count(${max(of('up'))})`),
    stat('Members up', 'none', `sum(${of('radondb_mysqld_up')})`),
    stat(
      'Members down',
      'none',
      `count(${of('up')}) - (sum(${of('radondb_mysqld_up')}) or vector(0))`,
      { redFrom: 1 },
    ),
    firingAlerts(NAMESPACES),
    stat('Queries', 'ops', `sum(${QUERIES})`),
    stat('Failovers in 24 h', 'none', `sum(${FAILOVERS})`, { redFrom: 1 }),
    clusterTable(),
  ],
  'The ten highest clusters': [
    chart('Queries', 'ops', highest(QUERIES)).span(12),
    chart('Replication lag', 's', highest(LAG)).span(12),
    chart('Connections used', 'percentunit', highest(CONNECTIONS)).span(12),
    chart('Volume used', 'percentunit', highest(VOLUME)).span(12),
  ],
  'Backups and sites': [
    chart('Age of the last backup', 's', highest(BACKUP_AGE)),
    chart('Archive lag', 's', highest(max(of('radondb_archive_lag_seconds')))),
    chart('Lag of the standby', 's', highest(max(of('radondb_site_lag_seconds')))),
  ],
};

export function fleetDashboard(): object {
  const namespaces = labelVariable('namespace', 'radondb_epoch')
    .multi(true)
    .includeAll(true)
    .allValue('.*')
    .current({ text: 'All', value: '$__all' });
  return dashboard({ uid: 'radondb-fleet', title: 'RadonDB MySQL / Fleet' }, [namespaces], ROWS);
}
