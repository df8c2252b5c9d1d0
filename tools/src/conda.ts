/** Installs programs from conda-forge into the user's cache. */
import { mkdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import { runCommand } from './command.ts';
import { findOnPath } from './on-path.ts';

/** Resolves to null, or to the reason why the packages could not be installed. */
export async function installFromConda(
  prefix: string,
  packages: readonly string[],
  env: NodeJS.ProcessEnv,
): Promise<string | null> {
  const [file] = await findOnPath('micromamba', env);
  if (file === undefined) return 'micromamba is not on PATH';
  await mkdir(dirname(prefix), { recursive: true });
  const args = ['create', '-y', '-q', '-p', prefix, '-c', 'conda-forge', ...packages];
  const { code, stderr } = await runCommand({ file, args }, { env });
  return code === 0 ? null : stderr.trim();
}
