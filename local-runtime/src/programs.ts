/** The programs of a local cluster. A member runs the same bundles as in the agent image. */
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { AGENT_PROGRAMS, type Program, writeBundles } from '@radondb/binaries/bundle';
import { userCacheDir } from '@radondb/binaries/cache';
import type { Logger } from 'pino';

export interface Programs {
  readonly agent: string;
  readonly worker: string;
  readonly install: string;
  readonly controlPlane: string;
}

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const CONTROL_PLANE: Program = {
  source: 'local-runtime/src/control-plane/main.ts',
  file: 'control-plane.mjs',
};

/** @param agentEntryPoint replaces the source of the agent, for tests */
export async function preparePrograms(
  folder: string,
  log: Logger,
  agentEntryPoint?: string,
): Promise<Programs> {
  const programs = [...AGENT_PROGRAMS, CONTROL_PLANE].map((it) =>
    it.file === 'agent.mjs' ? { ...it, source: agentEntryPoint ?? it.source } : it,
  );
  const cacheDir = userCacheDir(process.env);
  const built = await writeBundles(programs, { root: ROOT, cacheDir, target: folder });
  log.info({ built }, 'prepared the programs');
  return {
    agent: join(folder, 'agent.mjs'),
    worker: join(folder, 'worker.mjs'),
    install: join(folder, 'install.mjs'),
    controlPlane: join(folder, CONTROL_PLANE.file),
  };
}
