/** Derives an agent's configuration from the shared cluster.json and the pod's values. Pure. */

import { join } from 'node:path';
import {
  ADMIN_PORT,
  type ClusterConfig,
  type ClusterConfigMember,
  DEFAULT_MYSQL_CLUSTER_SPEC,
  LINK_PORT,
  renderMyCnf,
  reservedMib,
  versionedDefaults,
  withoutRefusedLater,
} from '@radondb/api';
import { haSettingsIn } from '@radondb/api/agent-protocol';
import { valueIn } from '@radondb/api/my-cnf';
import { type AgentConfig, HA_TIMES, type LinkConfig, type PeerConfig } from './agent-config.ts';
import type { ContainerLimits } from './container-limits.ts';

/** What differs from pod to pod, and where things are mounted. */
export interface PodEnvironment {
  /** Pod name, such as `demo-0`; from the downward API. */
  readonly member: string;
  /** The member's volume. */
  readonly directory: string;
  /** A directory that survives container restarts but not the pod, or null if there is none. */
  readonly podFolder: string | null;
  /** Folder with `ca.crt` and, for each member, `NAME.crt` and `NAME.key`. */
  readonly tlsFolder: string;
  /** Folder with `agent` and `replication`: the passwords of the internal accounts. */
  readonly internalFolder: string;
  /** Folder with `username`, `password` and `database` of the application's account. */
  readonly credentialsFolder: string;
  /** Path of mysqld, or its name on the PATH. */
  readonly mysqld: string;
  /** Arguments that this installation of mysqld needs at every start. */
  readonly mysqldArgs: readonly string[];
  /** Address of the listeners that others connect to. */
  readonly listenHost: string;
  /** The address of mysqld's admin interface, which only this pod can reach. */
  readonly loopbackHost: string;
  /** Addresses by member name. They replace the host names in cluster.json if there is no DNS. */
  readonly addresses: Readonly<Record<string, string>>;
  readonly limits?: ContainerLimits;
  readonly link?: Omit<LinkConfig, 'listen'>;
}

/** @throws RangeError when the cluster's file does not name the member. */
export function podAgentConfig(cluster: ClusterConfig, place: PodEnvironment): AgentConfig {
  const me = memberOf(cluster, place.member);
  const { ports } = cluster;
  const at = (port: number) => ({ host: place.listenHost, port });
  return {
    clusterId: cluster.clusterId,
    clusterName: cluster.clusterName,
    member: me.name,
    raftId: me.raftId,
    directory: place.directory,
    ...(versionedDefaults(cluster.defaultsVersion ?? 1).inheritsCollation && {
      inheritsCollation: true,
    }),
    // A reader never bootstraps the cluster.
    bootstrap: cluster.bootstrap && cluster.members.includes(me),
    peers: [...new Set([...cluster.members, me])].map((member) => peerOf(member, cluster, place)),
    addresses: place.addresses,
    listen: {
      raft: at(ports.raft),
      api: at(ports.api),
      mysql: at(ports.mysql),
      admin: { host: place.loopbackHost, port: ADMIN_PORT },
      primaryProxy: at(ports.primaryProxy),
      replicasProxy: at(ports.replicasProxy),
      metrics: at(ports.metrics),
    },
    tls: tlsOf(place),
    mysqld: {
      command: { file: place.mysqld, args: [] },
      serverArgs: place.mysqldArgs,
      configFile: join(place.directory, 'my.cnf'),
      serverId: me.serverId,
      // The agent is PID 1: when it ends, the kernel ends everything in the container.
      setpriv: null,
    },
    credentialsFile: place.internalFolder,
    applicationFolder: place.credentialsFolder,
    ...haSettingsIn(cluster),
    failover: cluster.failover,
    ...(cluster.backup && { backup: cluster.backup }),
    ...(place.limits?.memoryBytes && { memoryLimitBytes: place.limits.memoryBytes }),
    ...(cluster.sites && { sites: cluster.sites }),
    ...(cluster.migrates && { migrates: true }),
    ...(cluster.classicHashing && { classicHashing: true }),
    ...(place.link && { link: { ...place.link, listen: at(LINK_PORT) } }),
    times: HA_TIMES,
  };
}

/** The member's my.cnf. @throws UnsafeConfigError, RangeError: see `renderMyCnf`. */
export function podMyCnf(cluster: ClusterConfig, place: PodEnvironment): string {
  const me = memberOf(cluster, place.member);
  const { serverId } = me;
  const { version } = cluster.mysql;
  const defaults = versionedDefaults(cluster.defaultsVersion ?? 1);
  const given = withoutRefusedLater(cluster.mysql.config, version);
  const needsCharacterSet = defaults.pinsCharacterSet && !valueIn(given, 'character_set_server');
  const config = needsCharacterSet ? { character_set_server: 'utf8mb4', ...given } : given;
  const isReader = cluster.readers?.members.includes(me) === true;
  const limits = defaults.platformDefaults ? place.limits : {};
  const declared = isReader ? cluster.readers.memoryBytes : cluster.mysql.memoryBytes;
  const planned = declared ?? limits?.maxMemoryBytes ?? null;
  // While a restart waits for the maintenance window, the ConfigMap is newer than the pod's limit.
  const memoryBytes = planned && Math.min(planned, place.limits?.maxMemoryBytes ?? planned);
  const processors = limits?.processors ?? cluster.cpuRequests?.[isReader ? 'readers' : 'voters'];
  // Any voter can become the primary, which runs the archiver and the binlog endpoint.
  const workers = {
    archiver: !isReader && cluster.backup?.archive.enabled === true,
    binlogEndpoint: !isReader && cluster.binlogEndpoint === true,
    queryLogs: cluster.logs?.slow === true || cluster.logs?.audit === true,
  };
  const reserved = reservedMib(workers, cluster.defaultsVersion ?? 1);
  return renderMyCnf({
    spec: {
      ...DEFAULT_MYSQL_CLUSTER_SPEC,
      mysql: { ...DEFAULT_MYSQL_CLUSTER_SPEC.mysql, version, config },
      ha: { ...DEFAULT_MYSQL_CLUSTER_SPEC.ha, durability: cluster.durability },
    },
    serverId,
    ports: {
      mysql: cluster.ports.mysql,
      mysqlHost: place.listenHost,
      admin: ADMIN_PORT,
      adminHost: place.loopbackHost,
    },
    reportHost: hostOf(me, place),
    dataDir: join(place.directory, 'mysql'),
    tls: tlsOf(place),
    logFile: null,
    ...(memoryBytes === null ? {} : { resources: { memoryBytes, reservedMib: reserved } }),
    ...(processors && { processors }),
    othersMemoryBytes: [cluster.mysql, ...(cluster.readers ? [cluster.readers] : [])].map(
      (group) => group.memoryBytes,
    ),
  });
}

function memberOf(cluster: ClusterConfig, name: string): ClusterConfigMember {
  const all = [...cluster.members, ...(cluster.readers?.members ?? [])];
  const member = all.find((it) => it.name === name);
  if (member !== undefined) return member;
  const names = all.map((it) => it.name).join(', ');
  throw new RangeError(
    `it does not include this member, ${name} (RADONDB_MEMBER): the members of ${cluster.clusterName} are ${names}`,
  );
}

function peerOf(
  member: ClusterConfigMember,
  cluster: ClusterConfig,
  place: PodEnvironment,
): PeerConfig {
  const { raft, api, mysql } = cluster.ports;
  return {
    name: member.name,
    raftId: member.raftId,
    host: hostOf(member, place),
    raftPort: raft,
    apiPort: api,
    mysqlPort: mysql,
    priority: 0,
  };
}

function hostOf(member: ClusterConfigMember, place: PodEnvironment): string {
  return Object.hasOwn(place.addresses, member.name)
    ? (place.addresses[member.name] ?? member.host)
    : member.host;
}

function tlsOf({ tlsFolder, member }: PodEnvironment): AgentConfig['tls'] {
  return {
    caFile: join(tlsFolder, 'ca.crt'),
    certFile: join(tlsFolder, `${member}.crt`),
    keyFile: join(tlsFolder, `${member}.key`),
  };
}
