/** Kubeconfigs as kubectl reads them, made into the one that client-node reads. Pure. */

import { isAbsolute, join } from 'node:path';
import { isRecord, recordsIn } from '@radondb/api';
import { parse } from 'yaml';

export interface KubeconfigText {
  /** For messages. */
  readonly name: string;
  /** Where relative paths in it begin; absent: they are left as they are. */
  readonly folder?: string;
  readonly text: string;
}

/** Names of authenticators of ours: client-node does not know `tokenFile`, and gives a plugin no terminal. */
export const TOKEN_FILE = 'radondb-token-file';
export const EXEC_PLUGIN = 'radondb-exec-plugin';

type Fields = Readonly<Record<string, unknown>>;
type Absolute = (path: unknown) => unknown;

const LISTS = ['clusters', 'users', 'contexts'] as const;

/**
 * The first file that has a name decides all that stands under it, and the first that says which context is the current one decides
 * that. @throws Error that names the file that is no kubeconfig
 */
export function mergeKubeconfigs(files: readonly KubeconfigText[]): string {
  const merged = { clusters: new Map(), users: new Map(), contexts: new Map() };
  let current: unknown = '';
  for (const file of files) {
    const config = parsed(file);
    current ||= config['current-context'];
    for (const list of LISTS)
      for (const entry of recordsIn(config[list])) {
        const { name } = entry;
        if (!merged[list].has(name)) merged[list].set(name, ready(list, entry, absoluteIn(file)));
      }
  }
  const lists = LISTS.map((list) => [list, [...merged[list].values()]]);
  return JSON.stringify({ ...Object.fromEntries(lists), 'current-context': current });
}

function parsed({ name, text }: KubeconfigText): Fields {
  try {
    // An empty file is one that says nothing yet.
    const config: unknown = parse(text) ?? {};
    if (isRecord(config)) return config;
  } catch (error) {
    throw new Error(`${name} is not a kubeconfig`, { cause: error });
  }
  throw new Error(`${name} is not a kubeconfig`);
}

function ready(list: (typeof LISTS)[number], entry: Fields, absolute: Absolute): Fields {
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
    // The file is renewed, and a token beside it is not.
    const { token: _older, ...unsigned } = rest;
    return { ...unsigned, 'auth-provider': aProvider(TOKEN_FILE, { path: absolute(tokenFile) }) };
  }
  if (!isRecord(exec)) return rest;
  const { command } = exec;
  // A mere name is looked for on PATH.
  const isPath = typeof command === 'string' && command.includes('/');
  const plugin = { ...exec, command: isPath ? absolute(command) : command };
  return { ...rest, 'auth-provider': aProvider(EXEC_PLUGIN, { plugin }) };
}

function aProvider(name: string, config: Fields): Fields {
  return { name, config };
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
