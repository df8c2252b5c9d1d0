/** What was decided once for a cluster, read back from where it is kept. Pure. */

import {
  CLUSTER_CONFIG_FILE,
  type ClusterConfig,
  type CompleteMysqlClusterSpec,
  claimName,
  configMapName,
  FIRST_DEFAULTS_VERSION,
  LATEST_DEFAULTS_VERSION,
  MOST_VOTERS,
  type MysqlCluster,
  type MysqlClusterStatus,
  memberNames,
  parseClusterConfig,
  readersSetName,
  recordOf,
  statefulSetName,
} from '@radondb/api';
import type { Config } from '@radondb/api/my-cnf';
import { isMigrating } from '@radondb/api/status';
import { objectKey } from '@radondb/kube/clusters';
import { incarnationNow } from './incarnation.ts';
import type { Observation } from './observation.ts';
import { openPrimary } from './open-primary.ts';
import { CLUSTER_ID_LABEL, DEFAULTS_VERSION_LABEL } from './resources/metadata.ts';
import { firstMembers, type KeptDecisions, readersOf } from './resources/model-of.ts';
import { temporaryMemberOf, votersNeeded } from './storage/state.ts';

export interface Kept extends KeptDecisions {
  /** Series that the data was last run with; null: it has not been run. */
  readonly version: string | null;
  /** `spec.bootstrap.restore` has not produced its data yet. */
  readonly isRestoring?: boolean;
}

/**
 * The ConfigMap is the record. Without it (a new cluster, one that takes over retained volumes, a ConfigMap that somebody has
 * deleted) the identity and the number of members are read from the volumes, then from the StatefulSet, and only then from the spec.
 * Null: nothing was ever made and nothing is to be made (`replicas: 0` from the start).
 *
 * @param spec what is asked for; null when it cannot be read
 */
export function keptDecisions(
  observation: Observation,
  spec: Pick<CompleteMysqlClusterSpec, 'replicas' | 'readers' | 'bootstrap'> | null,
): Kept | null {
  const kept = recordedDecisions(observation, spec);
  if (kept !== null && isMigrating(observation.cluster as Partial<MysqlCluster>))
    return { ...kept, isStandby: true, migrates: true };
  if (kept === null || spec?.bootstrap?.restore === undefined) return kept;
  const isRestoring = !hasOpened(observation) && kept.recovery === undefined;
  const source = observation.bootstrapSource;
  const volume = source !== undefined && 'store' in source ? source.store.volume : undefined;
  // Members of a restored cluster must never initialize an empty one.
  return {
    ...kept,
    bootstrap: false,
    isRestoring,
    ...(isRestoring && volume && { sourceClaim: volume.claimName }),
  };
}

function recordedDecisions(
  observation: Observation,
  spec: Pick<CompleteMysqlClusterSpec, 'replicas' | 'readers'> | null,
): Kept | null {
  const replicas = votersNeeded(observation, spec?.replicas ?? 0);
  const { metadata } = observation.cluster;
  const found = readConfig(observation);
  const opened = hasOpened(observation);
  if (found !== null) {
    const bootstrap = found.bootstrap && !opened;
    const temporaryMember = temporaryMemberOf(observation, spec?.replicas ?? 0);
    return {
      ...incarnationNow(observation, found),
      // Before the first opening all must begin with the same members.
      members: bootstrap ? found.members : scaled(observation, found, replicas),
      readers: readersNow(observation, found, spec?.readers.replicas ?? null),
      bootstrap,
      defaultsVersion: found.defaultsVersion ?? FIRST_DEFAULTS_VERSION,
      version: found.mysql.version,
      ...(temporaryMember && { temporaryMember }),
      ...(isStandby(observation) && { isStandby: true }),
    };
  }
  const volumes = volumesOf(observation);
  const set = observation.objects.get(objectKey('StatefulSet', statefulSetName(metadata.name)));
  const running = Number(recordOf(set?.['spec'])['replicas'] ?? 0);
  const count = Math.max(volumes.count, running) || replicas;
  if (count === 0) return null;
  const clusterId = volumes.clusterId ?? metadata.uid;
  const namespace = metadata.namespace ?? 'default';
  const identity = { clusterId, members: [] };
  return {
    ...incarnationNow(observation, { clusterId }),
    members: firstMembers({ name: metadata.name, namespace, clusterId }, count),
    readers: readersNow(observation, identity, spec?.readers.replicas ?? null),
    // Whoever has lost its volume must not begin a raft log, and vote as if it had never acknowledged anything (I8): it joins.
    bootstrap: !opened && !volumes.hasGap,
    defaultsVersion: defaultsVersionOf(observation),
    version: null,
  };
}

/** Without a ConfigMap: the label on the volumes, or on the StatefulSet's template for them. */
function defaultsVersionOf({ cluster, objects }: Observation): number {
  const { name } = cluster.metadata;
  const set = objects.get(objectKey('StatefulSet', statefulSetName(name)));
  const templates: unknown = recordOf(set?.['spec'])['volumeClaimTemplates'];
  const claim: unknown =
    memberNames(name, MOST_VOTERS)
      .map((member) => objects.get(objectKey('PersistentVolumeClaim', claimName(member))))
      .find((it) => it !== undefined) ?? (Array.isArray(templates) ? templates[0] : undefined);
  if (claim === undefined) return LATEST_DEFAULTS_VERSION;
  const labels = recordOf(recordOf(recordOf(claim)['metadata'])['labels']);
  const version = Number(labels[DEFAULTS_VERSION_LABEL]);
  return Number.isSafeInteger(version) && version > 0 ? version : FIRST_DEFAULTS_VERSION;
}

/** Everybody is a voter or a reader. */
export function namesOf(
  kept: Kept | null,
): Readonly<Record<'voters' | 'readers' | 'members', readonly string[]>> {
  const voters = kept?.members.map(({ name }) => name) ?? [];
  const readers = kept?.readers?.map(({ name }) => name) ?? [];
  return { voters, readers, members: [...voters, ...readers] };
}

/** As with voters: a pod goes when its member is none to the others any more. Nothing of theirs has to be kept. */
function readersNow(
  observation: Observation,
  { readers, clusterId }: Pick<ClusterConfig, 'readers' | 'clusterId'>,
  asked: number | null,
): KeptDecisions['readers'] {
  const { name, namespace = 'default' } = observation.cluster.metadata;
  const there = readers?.members ?? [];
  const raftMembers = openPrimary(observation)?.log.raftMembers;
  const last = there.findLastIndex((it) => raftMembers?.includes(it.name) !== false);
  const count = asked === null ? there.length : Math.max(asked, last + 1);
  const hasSet = observation.objects.has(objectKey('StatefulSet', readersSetName(name)));
  return count === 0 && !hasSet ? null : readersOf({ name, namespace, clusterId }, count);
}

/** As many as are asked for; more as long as somebody beyond that is a member to the others. */
function scaled(
  observation: Observation,
  { members, clusterId }: ClusterConfig,
  replicas: number,
): KeptDecisions['members'] {
  // 0 hibernates: all of them come back.
  if (replicas === 0 || replicas === members.length) return members;
  const { metadata } = observation.cluster;
  const { name, namespace = 'default' } = metadata;
  if (replicas > members.length) {
    const all = firstMembers({ name, namespace, clusterId }, replicas);
    return [...members, ...all.slice(members.length)];
  }
  const log = openPrimary(observation)?.log;
  if (log?.raftMembers === undefined) return members;
  const there = new Set([...log.voters, ...log.raftMembers]);
  const last = members.findLastIndex((member) => there.has(member.name));
  return members.slice(0, Math.max(replicas, last + 1));
}

/** The settings that the members were last given. @param asked the spec's, for want of a record */
export function settingsInUse(observation: Observation, asked: Config): Config {
  return readConfig(observation)?.mysql.config ?? (hasOpened(observation) ? asked : {});
}

export function readConfig({ cluster, objects }: Observation): ClusterConfig | null {
  const map = objects.get(objectKey('ConfigMap', configMapName(cluster.metadata.name)));
  try {
    return parseClusterConfig(JSON.parse(String(recordOf(map?.['data'])[CLUSTER_CONFIG_FILE])));
  } catch {
    return null;
  }
}

function isStandby({ cluster }: Observation): boolean {
  return (cluster['status'] as MysqlClusterStatus | undefined)?.sites?.role === 'Standby';
}

/** From the first opened epoch on a member without a raft log joins; it must not begin one. */
function hasOpened({ cluster, reports }: Observation): boolean {
  const status = cluster['status'] as MysqlClusterStatus | undefined;
  if ((status?.epoch ?? 0) > 0) return true;
  return [...reports.values()].some((report) => report !== null && report.log.phase === 'open');
}

/** What the voters' volumes say. Any of them may have been lost: the identity is on each, the number follows from the last. */
function volumesOf({ cluster, objects }: Observation): {
  readonly clusterId: string | undefined;
  readonly count: number;
  readonly hasGap: boolean;
} {
  const claims = memberNames(cluster.metadata.name, MOST_VOTERS).map((member) =>
    objects.get(objectKey('PersistentVolumeClaim', claimName(member))),
  );
  const ids = claims.map((claim) => claim?.metadata.labels?.[CLUSTER_ID_LABEL]);
  const count = claims.findLastIndex((claim) => claim !== undefined) + 1;
  return {
    clusterId: ids.find((id) => id !== undefined && id !== ''),
    count,
    hasGap: claims.slice(0, count).includes(undefined),
  };
}
