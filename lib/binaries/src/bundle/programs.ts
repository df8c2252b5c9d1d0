/** A program of this repository that is shipped as one file. */
export interface Program {
  /** The entry point, relative to the repository's root. */
  readonly source: string;
  /** The name of the bundle. */
  readonly file: string;
  /** Other programs load these packages from this file when they need them. */
  readonly provides?: readonly string[];
}

/** In worker.mjs, an SDK would cost every worker the time and memory to parse it. */
function sdk(name: string, provides: readonly string[]): Program {
  return { source: `lib/backup/src/store/sdk/${name}.ts`, file: `sdk-${name}.mjs`, provides };
}

/** The programs of a member, in the agent image and in a local cluster. */
export const AGENT_PROGRAMS: readonly Program[] = [
  { source: 'agent/src/main.ts', file: 'agent.mjs' },
  { source: 'agent/src/ha/proxy/thread.ts', file: 'member-proxy.mjs' },
  { source: 'agent/src/worker.ts', file: 'worker.mjs' },
  { source: 'agent/src/ha/relay-gate/thread.ts', file: 'relay-gate.mjs' },
  { source: 'agent/src/install.ts', file: 'install.mjs' },
  sdk('azure-blob', ['@azure/storage-blob']),
  sdk('azure-identity', ['@azure/identity']),
  sdk('google', ['@google-cloud/storage', 'google-auth-library']),
];
