/** Reads a pod's settings from cluster.json, the mounted Secrets and the environment. */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  type ClusterConfig,
  isRecord,
  listenHostOf,
  parseClusterConfig,
  tryParseJson,
} from '@radondb/api';
import { NEXT_PASSWORD, PREVIOUS_PASSWORD } from '@radondb/api/v1';
import { ConfigError, codeOf, messageOf } from '@radondb/runtime';
import type { AgentConfig, AgentCredentials } from './agent-config.ts';
import { containerLimits } from './container-limits.ts';
import { exporterAccount } from './exporter-account.ts';
import { nodeDiskOf } from './node-disk.ts';
import { type PodEnvironment, podAgentConfig, podMyCnf } from './pod-config.ts';
import { readStarted, withStartedSettings } from './started-with.ts';

/** How this pod reaches the Kubernetes API, for its role label. */
export interface PodIdentity {
  readonly namespace: string;
  readonly apiServer: { readonly host: string; readonly port: number };
  /** Folder with `token` and `ca.crt` of the service account. */
  readonly serviceAccountFolder: string;
  /** The clients of a local cluster connect through a proxy, and not through the Services. */
  readonly isLocal?: true;
}

export interface PodSettings {
  readonly config: AgentConfig;
  readonly credentials: AgentCredentials;
  /** To be written to `config.mysqld.configFile` before mysqld starts. */
  readonly myCnf: string;
  readonly cluster: ClusterConfig;
  readonly place: PodEnvironment;
  /** Null without a Kubernetes API, in which case role labels are not needed. */
  readonly identity: PodIdentity | null;
}

const FOLDERS = {
  directory: ['RADONDB_DATA_DIR', '/var/lib/radondb'],
  tlsFolder: ['RADONDB_TLS_DIR', '/etc/radondb/tls'],
  internalFolder: ['RADONDB_INTERNAL_DIR', '/etc/radondb/internal'],
  credentialsFolder: ['RADONDB_CREDENTIALS_DIR', '/etc/radondb/credentials'],
} as const;
const ACCOUNTS = { agent: 'radondb_agent', replication: 'radondb_replication' } as const;
const SERVICE_ACCOUNT_FOLDER = '/var/run/secrets/kubernetes.io/serviceaccount';

/**
 * @param clusterFile the path of `cluster.json`
 * @throws Error naming the file or variable and everything that is wrong with it
 */
export async function readPodSettings(
  clusterFile: string,
  env: NodeJS.ProcessEnv,
): Promise<PodSettings> {
  const place = podEnvironment(env);
  const newest = await readClusterConfig(clusterFile);
  const cluster = withStartedSettings(newest, await readStarted(place.podFolder));
  const wanted = env['RADONDB_CLUSTER_ID'] ?? cluster.clusterId;
  if (wanted !== cluster.clusterId)
    throw new Error(
      `${clusterFile} belongs to cluster ${cluster.clusterId}, but this pod belongs to ${wanted}; the kubelet updates the file within a minute`,
    );
  // Only a kubelet evicts pods. A missing volume is reported when it is opened.
  const nodeDisk =
    place.limits && place.podFolder !== null
      ? await nodeDiskOf(place.directory, place.podFolder).catch(() => undefined)
      : undefined;
  try {
    return {
      config: { ...podAgentConfig(cluster, place), ...(nodeDisk && { nodeDisk }) },
      credentials: await readCredentials(place, env),
      myCnf: podMyCnf(cluster, place),
      ...{ cluster, place },
      identity: podIdentity(env),
    };
  } catch (cause) {
    if (!(cause instanceof RangeError)) throw cause;
    throw new Error(`${clusterFile}: ${cause.message}`, { cause });
  }
}

/** @throws Error naming every variable that is wrong. */
export function podEnvironment(env: NodeJS.ProcessEnv): PodEnvironment {
  const problems: string[] = [];
  const member = env['RADONDB_MEMBER'] ?? '';
  if (member === '') problems.push("RADONDB_MEMBER is not set: give it the pod's name");
  const mysqldArgs = jsonOf(env, 'RADONDB_MYSQLD_ARGS', '[]', isStringArray, problems);
  const addresses = jsonOf(env, 'RADONDB_ADDRESSES', '{}', isStringMap, problems);
  if (problems.length > 0 || mysqldArgs === null || addresses === null)
    throw new Error(problems.join('; '));
  const folder = (name: keyof typeof FOLDERS): string => env[FOLDERS[name][0]] ?? FOLDERS[name][1];
  return {
    member,
    directory: folder('directory'),
    podFolder: env['RADONDB_POD_DIR'] ?? null,
    tlsFolder: folder('tlsFolder'),
    internalFolder: folder('internalFolder'),
    credentialsFolder: folder('credentialsFolder'),
    mysqld: env['RADONDB_MYSQLD'] ?? 'mysqld',
    mysqldArgs,
    listenHost: env['RADONDB_LISTEN_HOST'] ?? listenHostOf(env),
    loopbackHost: env['RADONDB_LOOPBACK_HOST'] ?? '127.0.0.1',
    addresses,
    ...linkPlace(env),
    // The members of a local cluster share the cgroup of whoever started them.
    ...(env['KUBERNETES_SERVICE_HOST'] &&
      env['RADONDB_INSTALL'] !== 'link' && { limits: containerLimits() }),
  };
}

function linkPlace(env: NodeJS.ProcessEnv): Pick<PodEnvironment, 'link'> {
  const { RADONDB_LINK_DIR: folder, RADONDB_HOSTS_FILE: hostsFile } = env;
  if (folder === undefined) return {};
  return { link: { folder, ...(hostsFile !== undefined && { hostsFile }) } };
}

export function podIdentity(env: NodeJS.ProcessEnv): PodIdentity | null {
  const host = env['KUBERNETES_SERVICE_HOST'];
  const namespace = env['RADONDB_NAMESPACE'];
  if (host === undefined || host === '' || namespace === undefined) return null;
  const port = Number(env['KUBERNETES_SERVICE_PORT'] ?? '443');
  return {
    namespace,
    apiServer: { host, port },
    serviceAccountFolder: env['RADONDB_SERVICE_ACCOUNT_DIR'] ?? SERVICE_ACCOUNT_FOLDER,
    ...(env['RADONDB_ADDRESSES'] !== undefined && { isLocal: true }),
  };
}

async function readClusterConfig(path: string): Promise<ClusterConfig> {
  const value = await readConfigJson(path);
  try {
    return parseClusterConfig(value);
  } catch (cause) {
    throw new Error(`${path}: ${messageOf(cause)}`, { cause });
  }
}

export async function readConfigJson(path: string): Promise<unknown> {
  const text = await readText(path);
  try {
    return JSON.parse(text);
  } catch (cause) {
    throw new ConfigError(`${path} is not JSON`, { cause });
  }
}

export async function readCredentials(
  place: PodEnvironment,
  env: NodeJS.ProcessEnv,
): Promise<AgentCredentials> {
  const file = (folder: string, name: string): Promise<string> => readText(join(folder, name));
  const [agent, replication, application] = await Promise.all([
    file(place.internalFolder, 'agent'),
    file(place.internalFolder, 'replication'),
    readApplication(place.credentialsFolder),
  ]);
  // mysqld is given these passwords at its start, and would then accept anyone.
  if (agent === '' || replication === '')
    throw new Error(`a password in ${place.internalFolder} is empty`);
  return {
    agent: { user: ACCOUNTS.agent, password: agent },
    replication: { user: ACCOUNTS.replication, password: replication },
    ...(env['RADONDB_EXPORTER'] === 'true' && { exporter: exporterAccount(agent) }),
    application,
  };
}

export async function readApplication(folder: string): Promise<AgentCredentials['application']> {
  const file = (name: string): Promise<string> => readText(join(folder, name));
  const optional = (name: string): Promise<string> =>
    file(name).catch((error: Error) =>
      codeOf(error.cause) === 'ENOENT' ? '' : Promise.reject(error),
    );
  const [user, password, database, nextPassword, previousPassword] = await Promise.all([
    file('username'),
    file('password'),
    file('database'),
    optional(NEXT_PASSWORD),
    optional(PREVIOUS_PASSWORD),
  ]);
  return {
    user,
    password,
    database: database === '' ? null : database,
    ...(nextPassword && { nextPassword }),
    ...(previousPassword && { previousPassword }),
  };
}

async function readText(path: string): Promise<string> {
  try {
    return await readFile(path, 'utf8');
  } catch (cause) {
    throw new ConfigError(`cannot read ${path}`, { cause });
  }
}

function jsonOf<T>(
  env: NodeJS.ProcessEnv,
  name: string,
  fallback: string,
  is: (value: unknown) => value is T,
  problems: string[],
): T | null {
  const value = tryParseJson(env[name] ?? fallback);
  if (is(value)) return value;
  problems.push(`${name} must be JSON like ${fallback}, with string values`);
  return null;
}

function isStringArray(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every((it) => typeof it === 'string');
}

function isStringMap(value: unknown): value is Readonly<Record<string, string>> {
  return isRecord(value) && isStringArray(Object.values(value));
}
