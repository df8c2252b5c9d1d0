import { MYSQL_CLUSTERS, MYSQL_DATABASES, MYSQL_USERS, NAMESPACES } from '@radondb/kube/resources';
import type { Kind } from '../kind.ts';
import { createMysqlDatabaseReconcile } from './database/reconcile.ts';
import { ACCOUNT_EVENT_REASONS } from './reasons.ts';
import {
  DATABASE_INDICES,
  databasesIn,
  databasesOf,
  mysqlDatabaseSources,
  mysqlUserSources,
  USER_INDICES,
  usersOf,
} from './sources.ts';
import { createMysqlUserReconcile } from './user/reconcile.ts';

export const mysqlUserKind: Kind = {
  resource: MYSQL_USERS,
  cache: { indexes: USER_INDICES },
  children: [],
  eventReasons: Object.values(ACCOUNT_EVENT_REASONS),
  triggers: (caches) =>
    mysqlUserSources({
      objects: caches.of(MYSQL_USERS),
      clusters: caches.of(MYSQL_CLUSTERS),
      namespaces: caches.of(NAMESPACES),
      secrets: caches.secrets,
      databases: caches.of(MYSQL_DATABASES),
    }),
  reconciler: (context, caches) =>
    createMysqlUserReconcile({
      ...context,
      usersOf: usersOf(caches.of(MYSQL_USERS).store),
      databasesIn: databasesIn(caches.of(MYSQL_DATABASES).store),
    }),
};

export const mysqlDatabaseKind: Kind = {
  resource: MYSQL_DATABASES,
  cache: { indexes: DATABASE_INDICES },
  children: [],
  eventReasons: Object.values(ACCOUNT_EVENT_REASONS),
  triggers: (caches) =>
    mysqlDatabaseSources({
      objects: caches.of(MYSQL_DATABASES),
      clusters: caches.of(MYSQL_CLUSTERS),
      namespaces: caches.of(NAMESPACES),
    }),
  reconciler: (context, caches) =>
    createMysqlDatabaseReconcile({
      ...context,
      databasesOf: databasesOf(caches.of(MYSQL_DATABASES).store),
    }),
};
