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
} from '@radondb/api';
import type { HaSettings } from '@radondb/api/agent-protocol';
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
  return { ...withoutRevision(model), restartRevision: contentDigest(restartConfig(model)) };
}

function withoutRevision(model: ClusterModel): Omit<ClusterConfig, 'restartRevision'> {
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
    ...haSettings(model),
    durability: model.durability,
    ...(model.backup && {
      backup: { ...backupConfigOf(model.backup, model.namespace), ...(replaces && { replaces }) },
    }),
    ...(model.sites && { sites: siteSettings(model.sites, model) }),
    ...(model.migrates && { migrates: true }),
    ...(model.fromSnapshot?.length ? { fromSnapshot: model.fromSnapshot } : {}),
    dynamicRevision: contentDigest({ config: dynamicConfig(model), ha: haSettings(model) }),
    mysql: {
      version: model.mysql.version,
      config: model.mysql.config,
      memoryBytes: memoryOf(model, model.resources),
    },
  };
}

function memoryOf(model: ClusterModel, resources: ContainerResources): number | null {
  const bytes = readQuantity(plannedMemory(model, resources) ?? '');
  return bytes === null ? null : Math.floor(bytes);
}

/**
 * Settings that agents apply without a restart. They must also reach a cluster that has no primary,
 * where a rollout would wait.
 */
export function haSettings(model: ClusterModel): HaSettings {
  const { failover, maxLagMs, flowControl, binlogRetention, logs, election, autoscale } = model;
  return {
    failover,
    maxLagMs,
    ...(flowControl && { flowControl }),
    ...(model.readFallback !== 'none' && { readFallback: model.readFallback }),
    ...(model.warmReplicas && { warmReplicas: true }),
    ...(model.waitForDDL && { waitForDDL: true }),
    ...(model.memoryGuard && { memoryGuard: true }),
    ...(model.noHistory && { noHistory: true }),
    ...(logs && { logs }),
    ...(model.requireTls && { requireTls: true }),
    ...(model.readOnly && { readOnly: true }),
    ...(binlogRetention && { binlogRetention }),
    ...(model.maxEvidenceBytes > 0 && { maxEvidenceBytes: model.maxEvidenceBytes }),
    ...(model.endBlockingSessions !== 'none' && { endBlockingSessions: model.endBlockingSessions }),
    ...(model.binlogEndpoint && { binlogEndpoint: true }),
    ...(model.singleConsumerAccounts && { singleConsumerAccounts: model.singleConsumerAccounts }),
    ...(election && { election }),
    ...(autoscale && { autoscale }),
  };
}

/** The settings that a running mysqld takes without a restart. */
export function dynamicConfig(model: ClusterModel): ClusterConfig['mysql']['config'] {
  return splitConfig(model.mysql.config).dynamic;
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
    dynamicRevision: _d,
    failover: _f,
    maxLagMs: _l,
    flowControl: _w,
    warmReplicas: _warm,
    waitForDDL: _ddl,
    memoryGuard: _guard,
    noHistory: _history,
    readFallback: _fallback,
    logs: _g,
    requireTls: _t,
    readOnly: _readOnly,
    binlogRetention: _p,
    maxEvidenceBytes: _evidence,
    endBlockingSessions: _blocking,
    binlogEndpoint: _endpoint,
    singleConsumerAccounts: _single,
    election: _e,
    autoscale: _a,
    sites: _s,
    migrates: _migrates,
    fromSnapshot: _fromSnapshot,
    mysql,
    ...rest
  } = withoutRevision(model);
  return { ...rest, mysql: { ...mysql, config: splitConfig(mysql.config).restart } };
}
