import { MYSQL_CLUSTER_KIND, mysqlClusterSchema } from '../v1/mysql-cluster.ts';
import { MYSQL_DATABASE_KIND, mysqlDatabaseSchema } from '../v1/mysql-database.ts';
import { MYSQL_USER_KIND, mysqlUserSchema } from '../v1/mysql-user.ts';
import { BACKUP, BACKUP_SCHEDULE } from './backup-kinds.ts';
import { age, cluster, column, message, ready, status } from './columns.ts';
import type { KindDescription } from './custom-resource.ts';
import { RESTORE } from './restore-kind.ts';

export const MYSQL_CLUSTER: KindDescription = {
  kind: MYSQL_CLUSTER_KIND,
  plural: 'mysqlclusters',
  singular: 'mysqlcluster',
  shortName: 'myc',
  schema: { ...mysqlClusterSchema },
  scale: true,
  controller: {
    ownsObjects: true,
    // It deletes expired scratch clusters, and hands both rights to the Job of a table restore.
    rules: [
      { apiGroups: ['radondb.com'], resources: ['mysqlclusters'], verbs: ['patch', 'delete'] },
    ],
  },
  columns: [
    column('Ready', '.status.readyMembers', 'Healthy members out of the desired members.'),
    status,
    column('Primary', '.status.primary', 'The member that accepts writes.'),
    column(
      'Redundant',
      '.status.conditions[?(@.type=="Redundant")].status',
      'Whether the cluster can tolerate the loss of another member.',
    ),
    column('Version', '.spec.mysql.version', 'MySQL release series.'),
    age,
    message,
  ],
  selectableFields: ['.spec.mysql.version', '.spec.paused', '.status.primary'],
};

export const MYSQL_USER: KindDescription = {
  kind: MYSQL_USER_KIND,
  plural: 'mysqlusers',
  singular: 'mysqluser',
  shortName: 'myu',
  schema: { ...mysqlUserSchema },
  controller: {
    setsFinalizer: true,
    // It deletes expired personal accounts.
    rules: [{ apiGroups: ['radondb.com'], resources: ['mysqlusers'], verbs: ['delete'] }],
  },
  columns: [
    ready,
    status,
    cluster,
    column('User', '.spec.user', 'MySQL user name, if it differs from the object name.'),
    {
      ...column('Hosts', '.spec.hosts', 'Hosts that the account can connect from.'),
      priority: 1,
    },
    age,
    message,
  ],
  selectableFields: ['.spec.clusterRef.name', '.spec.clusterRef.namespace'],
};

export const MYSQL_DATABASE: KindDescription = {
  kind: MYSQL_DATABASE_KIND,
  plural: 'mysqldatabases',
  singular: 'mysqldatabase',
  shortName: 'myd',
  schema: { ...mysqlDatabaseSchema },
  controller: { setsFinalizer: true },
  columns: [
    ready,
    status,
    cluster,
    column('Schema', '.status.schema', 'Name of the schema in MySQL.'),
    column('Charset', '.spec.characterSet', 'Default character set of new tables.'),
    age,
    message,
  ],
  selectableFields: ['.spec.clusterRef.name', '.spec.clusterRef.namespace'],
};

/**
 * Every kind, in the order of the API reference. The CRDs, the controller's permissions, the
 * webhook's registration and `radondb report` are derived from this list.
 */
export const KINDS: readonly KindDescription[] = [
  MYSQL_CLUSTER,
  MYSQL_USER,
  MYSQL_DATABASE,
  BACKUP,
  BACKUP_SCHEDULE,
  RESTORE,
];
