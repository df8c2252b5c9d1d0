import { MYSQL_CLUSTER_KIND, mysqlClusterSchema } from '../v1/mysql-cluster.ts';
import { MYSQL_DATABASE_KIND, mysqlDatabaseSchema } from '../v1/mysql-database.ts';
import { MYSQL_USER_KIND, mysqlUserSchema } from '../v1/mysql-user.ts';
import type { KindDescription, PrinterColumn } from './custom-resource.ts';

const age: PrinterColumn = {
  name: 'Age',
  type: 'date',
  jsonPath: '.metadata.creationTimestamp',
  description: 'Creation time.',
};
const status: PrinterColumn = {
  name: 'Status',
  type: 'string',
  jsonPath: '.status.conditions[?(@.type=="Ready")].reason',
  description: 'Reason of the Ready condition.',
};
const message: PrinterColumn = {
  name: 'Message',
  type: 'string',
  jsonPath: '.status.conditions[?(@.type=="Ready")].message',
  description: 'Message of the Ready condition.',
  priority: 1,
};
const cluster: PrinterColumn = {
  name: 'Cluster',
  type: 'string',
  jsonPath: '.spec.clusterRef.name',
  description: 'Name of the MysqlCluster.',
};
const ready: PrinterColumn = {
  name: 'Ready',
  type: 'string',
  jsonPath: '.status.conditions[?(@.type=="Ready")].status',
  description: 'Whether MySQL matches the spec.',
};

export const MYSQL_CLUSTER: KindDescription = {
  kind: MYSQL_CLUSTER_KIND,
  plural: 'mysqlclusters',
  singular: 'mysqlcluster',
  shortName: 'myc',
  schema: { ...mysqlClusterSchema },
  scale: true,
  columns: [
    {
      name: 'Ready',
      type: 'string',
      jsonPath: '.status.readyMembers',
      description: 'Healthy members out of the desired members.',
    },
    status,
    {
      name: 'Primary',
      type: 'string',
      jsonPath: '.status.primary',
      description: 'The member that accepts writes.',
    },
    {
      name: 'Redundant',
      type: 'string',
      jsonPath: '.status.conditions[?(@.type=="Redundant")].status',
      description: 'Whether the cluster can tolerate the loss of another member.',
    },
    {
      name: 'Version',
      type: 'string',
      jsonPath: '.spec.mysql.version',
      description: 'MySQL release series.',
    },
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
  columns: [
    ready,
    status,
    cluster,
    {
      name: 'User',
      type: 'string',
      jsonPath: '.spec.user',
      description: 'MySQL user name, if it differs from the object name.',
    },
    {
      name: 'Hosts',
      type: 'string',
      jsonPath: '.spec.hosts',
      description: 'Hosts that the account can connect from.',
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
  columns: [
    ready,
    status,
    cluster,
    {
      name: 'Schema',
      type: 'string',
      jsonPath: '.status.schema',
      description: 'Name of the schema in MySQL.',
    },
    {
      name: 'Charset',
      type: 'string',
      jsonPath: '.spec.characterSet',
      description: 'Default character set of new tables.',
    },
    age,
    message,
  ],
  selectableFields: ['.spec.clusterRef.name', '.spec.clusterRef.namespace'],
};

/** Every kind, in the order in which they make sense to a reader. */
export const KINDS: readonly KindDescription[] = [MYSQL_CLUSTER, MYSQL_USER, MYSQL_DATABASE];
