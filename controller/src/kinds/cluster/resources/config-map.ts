import {
  backupConfigOf,
  CLUSTER_CONFIG_FILE,
  type ClusterConfig,
  configMapName,
  FIRST_DEFAULTS_VERSION,
  MEMBER_PORTS,
  NOT_COPIED,
  PASSWORDS_ANNOTATION,
  readQuantity,
  versionedDefaults,
} from '@radondb/api';
import type { ConfigureRequest, HaSettings } from '@radondb/api/agent-protocol';
import { splitConfig } from '@radondb/api/my-cnf';
import { CONFIG_MAPS } from '@radondb/kube/resources';
import { contentDigest } from '../../../content-digest.ts';
import { INLINE_SQL_KEY } from './init-sql.ts';
import { siteSettings } from './link.ts';
import { objectOf } from './metadata.ts';
import type { ClusterModel, ContainerResources, DesiredObject } from './model.ts';
import { plannedMemory } from './platform-defaults.ts';

export const CREDENTIALS_ANNOTATION = 'radondb.com/credentials-revision';

/** What the agents read when they start; see `ClusterConfig`. */
export function configMap(model: ClusterModel): DesiredObject {
  return objectOf({
    resource: CONFIG_MAPS,
    model,
    name: configMapName(model.name),
    annotations: {
      ...(model.pinsCredentials && { [CREDENTIALS_ANNOTATION]: model.secrets.credentials ?? '' }),
      ...(model.passwordsRevision && { [PASSWORDS_ANNOTATION]: model.passwordsRevision }),
    },
    labels: NOT_COPIED,
    fields: {
      data: {
        [CLUSTER_CONFIG_FILE]: `${JSON.stringify(clusterConfig(model), null, 2)}\n`,
        ...(model.initSql?.sql !== undefined && { [INLINE_SQL_KEY]: model.initSql.sql }),
      },
    },
  });
}

export function clusterConfig(model: ClusterModel): ClusterConfig {
  const dynamicRevision = configureRequest(model).revision;
  const restartRevision = contentDigest(restartConfig(model));
  const online = { restartRevision, dynamicRevision };
  return { ...withoutRevisions(model, model.ha), dynamicRevision, restartRevision, online };
}

function withoutRevisions<Ha extends Partial<HaSettings>>(
  model: ClusterModel,
  ha: Ha,
): Ha & Omit<ClusterConfig, keyof HaSettings | 'restartRevision' | 'dynamicRevision' | 'online'> {
  const { readers, home, serviceAccountUid, separation } = model;
  const replaces = separation?.replaces && separation.formerIds[0];
  return {
    formatVersion: 1,
    clusterId: model.clusterId,
    clusterName: model.name,
    bootstrap: model.bootstrap,
    ...(model.defaultsVersion === FIRST_DEFAULTS_VERSION
      ? {}
      : { defaultsVersion: model.defaultsVersion }),
    ...(model.recovery === undefined ? {} : { recovery: model.recovery }),
    ...(home && { home }),
    ...(home && serviceAccountUid && { serviceAccountUid }),
    ...(separation && { separation }),
    members: model.members,
    ...(readers === null || readers.members.length === 0
      ? {}
      : { readers: { members: readers.members, memoryBytes: memoryOf(model, readers.resources) } }),
    ports: MEMBER_PORTS,
    ...ha,
    durability: model.durability,
    ...(model.backup && {
      backup: { ...backupConfigOf(model.backup, model.namespace), ...(replaces && { replaces }) },
    }),
    ...(model.sites && { sites: siteSettings(model.sites, model) }),
    ...(model.migrates && { migrates: true }),
    ...(model.classicHashing && { classicHashing: true }),
    ...(model.fromSnapshot?.length ? { fromSnapshot: model.fromSnapshot } : {}),
    ...(versionedDefaults(model.defaultsVersion).threadsFollowRequest && {
      cpuRequests: { voters: coresOf(model.resources), readers: coresOf(readers?.resources) },
    }),
    mysql: {
      version: model.mysql.version,
      config: model.mysql.config,
      memoryBytes: memoryOf(model, model.resources),
    },
  };
}

function coresOf(resources: ContainerResources | undefined): number {
  return Math.ceil(readQuantity(resources?.requests.cpu ?? '') ?? 1) || 1;
}

function memoryOf(model: ClusterModel, resources: ContainerResources): number | null {
  const bytes = readQuantity(plannedMemory(model, resources) ?? '');
  return bytes === null ? null : Math.floor(bytes);
}

/** The settings that a member applies without a restart. */
export function configureRequest(model: ClusterModel): Required<ConfigureRequest> {
  const { ha } = model;
  const config = splitConfig(model.mysql.config).dynamic;
  const variables = { revision: contentDigest({ config, ha }), config };
  return { ...variables, online: variables, ha };
}

/**
 * The part of the configuration whose change requires a restart. Members learn of membership
 * changes from their peers, and a reader's memory is already in its pod template.
 */
export function restartConfig(model: ClusterModel): unknown {
  const {
    bootstrap: _b,
    defaultsVersion: _v,
    recovery: _c,
    home: _home,
    serviceAccountUid: _account,
    separation: _separation,
    members: _m,
    readers: _r,
    sites: _s,
    migrates: _migrates,
    cpuRequests: _cpu,
    fromSnapshot: _fromSnapshot,
    mysql,
    ...rest
  } = withoutRevisions(model, {});
  return { ...rest, mysql: { ...mysql, config: splitConfig(mysql.config).restart } };
}
