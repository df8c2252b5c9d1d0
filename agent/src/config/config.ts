/** The agent's startup settings, from its arguments and environment. */

import { parseArgs } from 'node:util';
import { ConfigError, messageOf } from '@radondb/runtime';
import { type AgentConfig, type AgentCredentials, HA_TIMES } from './agent-config.ts';
import { type PodSettings, readConfigJson, readPodSettings } from './pod-settings.ts';

export interface Settings {
  readonly config: AgentConfig;
  readonly credentials: AgentCredentials;
  readonly logLevel: string;
  /** Only in a pod: this member's settings, derived from the ConfigMap that all members share. */
  readonly pod: Omit<PodSettings, 'config' | 'credentials'> | null;
}

/** The malloc settings suit the agent's small heap. The multithreaded mysqld must not get them. */
export function dropMallocSettings(env: NodeJS.ProcessEnv): void {
  for (const name of Object.keys(env)) if (name.startsWith('MALLOC_')) delete env[name];
}

/** `--config` names a member's file, and `--cluster-config` the cluster's. @throws ConfigError */
export async function readSettings(
  argv: readonly string[],
  env: NodeJS.ProcessEnv,
): Promise<Settings> {
  const { values } = parseArgs({
    args: [...argv],
    options: { config: { type: 'string' }, 'cluster-config': { type: 'string' } },
  });
  const logLevel = env['RADONDB_LOG_LEVEL'] ?? 'info';
  const clusterFile = values['cluster-config'];
  if (clusterFile !== undefined) return await podSettings(clusterFile, env, logLevel);
  const path = values.config ?? env['RADONDB_AGENT_CONFIG'];
  if (path === undefined)
    throw new ConfigError(
      'no configuration: give --config FILE or --cluster-config FILE, or set RADONDB_AGENT_CONFIG',
    );
  const given = (await readConfigJson(path)) as AgentConfig;
  const problems = configProblems(given);
  if (problems.length > 0) throw new ConfigError(`${path}: ${problems.join('; ')}`);
  const config: AgentConfig = { ...given, times: { ...HA_TIMES, ...given.times } };
  const credentials = (await readConfigJson(config.credentialsFile)) as AgentCredentials;
  const missing = (['agent', 'replication', 'application'] as const).filter(
    (k) => typeof credentials[k]?.password !== 'string',
  );
  if (missing.length > 0)
    throw new ConfigError(`${config.credentialsFile}: no password for ${missing.join(', ')}`);
  return { config, credentials, logLevel, pod: null };
}

async function podSettings(
  clusterFile: string,
  env: NodeJS.ProcessEnv,
  logLevel: string,
): Promise<Settings> {
  try {
    const { config, credentials, ...pod } = await readPodSettings(clusterFile, env);
    return { config, credentials, logLevel, pod };
  } catch (cause) {
    throw new ConfigError(messageOf(cause), { cause });
  }
}

function configProblems(config: Partial<AgentConfig>): readonly string[] {
  const problems: string[] = [];
  for (const key of [
    'clusterId',
    'clusterName',
    'member',
    'directory',
    'credentialsFile',
  ] as const) {
    if (typeof config[key] !== 'string' || config[key] === '') problems.push(`${key} is missing`);
  }
  for (const key of ['peers', 'listen', 'tls', 'mysqld', 'failover'] as const) {
    if (typeof config[key] !== 'object' || config[key] === null) problems.push(`${key} is missing`);
  }
  const me = config.peers?.find((p) => p.name === config.member);
  if (config.peers !== undefined && me === undefined)
    problems.push(`peers does not include this member, ${config.member}`);
  if (me !== undefined && me.raftId !== config.raftId)
    problems.push(
      `raftId ${config.raftId} differs from the raftId of ${me.name} in peers: ${me.raftId}`,
    );
  const ids = config.peers?.map((p) => p.raftId) ?? [];
  if (new Set(ids).size !== ids.length) problems.push('two peers have the same raftId');
  return problems;
}
