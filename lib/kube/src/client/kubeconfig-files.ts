/** Merges kubeconfig files by kubectl's rules into a single kubeconfig for client-node. */

import { isAbsolute, join } from 'node:path';
import { isRecord, recordsIn } from '@radondb/api';
import { parseYamlValue } from '../yaml.ts';

export interface KubeconfigText {
  /** For messages. */
  readonly name: string;
  /** The base of relative paths in the file. If absent, they are left unchanged. */
  readonly folder?: string;
  readonly text: string;
}

/** Our authenticators. client-node ignores `tokenFile`, and gives exec plugins no terminal. */
export const TOKEN_FILE = 'radondb-token-file';
export const EXEC_PLUGIN = 'radondb-exec-plugin';

type Fields = Readonly<Record<string, unknown>>;
type Absolute = (path: unknown) => unknown;

const LISTS = ['clusters', 'users', 'contexts'] as const;

/**
 * The first file that defines a cluster, user or context supplies that whole entry. Likewise, the
 * first `current-context` wins.
 * @throws Error that names an invalid file
 */
export function mergeKubeconfigs(files: readonly KubeconfigText[]): string {
  const merged = { clusters: new Map(), users: new Map(), contexts: new Map() };
  let current: unknown = '';
  for (const file of files) {
    const config = parseKubeconfig(file);
    current ||= config['current-context'];
    for (const list of LISTS)
      for (const entry of recordsIn(config[list])) {
        const { name } = entry;
        if (!merged[list].has(name))
          merged[list].set(name, normalizeEntry(list, entry, absoluteIn(file)));
      }
  }
  const lists = LISTS.map((list) => [list, [...merged[list].values()]]);
  return JSON.stringify({ ...Object.fromEntries(lists), 'current-context': current });
}

function parseKubeconfig({ name, text }: KubeconfigText): Fields {
  try {
    // An empty file is a valid kubeconfig.
    const config = parseYamlValue(text) ?? {};
    if (isRecord(config)) return config;
  } catch (error) {
    throw new Error(`${name} is not a kubeconfig`, { cause: error });
  }
  throw new Error(`${name} is not a kubeconfig`);
}

function normalizeEntry(list: (typeof LISTS)[number], entry: Fields, absolute: Absolute): Fields {
  if (list === 'clusters' && isRecord(entry['cluster']))
    return { ...entry, cluster: withPaths(entry['cluster'], ['certificate-authority'], absolute) };
  if (list === 'users' && isRecord(entry['user']))
    return { ...entry, user: userOf(entry['user'], absolute) };
  return entry;
}

function userOf(user: Fields, absolute: Absolute): Fields {
  const { exec, tokenFile, ...others } = user;
  const rest = withPaths(others, ['client-certificate', 'client-key'], absolute);
  if (typeof tokenFile === 'string' && tokenFile !== '') {
    // Prefer the file to an inline token, because only the file is rotated.
    const { token: _inline, ...withoutToken } = rest;
    return {
      ...withoutToken,
      'auth-provider': { name: TOKEN_FILE, config: { path: absolute(tokenFile) } },
    };
  }
  if (!isRecord(exec)) return rest;
  const { command } = exec;
  // A command without a slash is looked up on PATH.
  const isPath = typeof command === 'string' && command.includes('/');
  const plugin = { ...exec, command: isPath ? absolute(command) : command };
  return { ...rest, 'auth-provider': { name: EXEC_PLUGIN, config: { plugin } } };
}

function withPaths(fields: Fields, names: readonly string[], absolute: Absolute): Fields {
  const paths = names.filter((name) => Boolean(fields[name]));
  return { ...fields, ...Object.fromEntries(paths.map((name) => [name, absolute(fields[name])])) };
}

function absoluteIn({ folder }: KubeconfigText): Absolute {
  return (path) =>
    folder === undefined || typeof path !== 'string' || isAbsolute(path)
      ? path
      : join(folder, path);
}
