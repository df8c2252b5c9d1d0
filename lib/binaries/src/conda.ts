/** Installs programs from conda-forge into the user's cache. */
import { existsSync } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import { runCommand } from './command.ts';
import { findOnPath } from './on-path.ts';

const CLIENTS = ['micromamba', 'mamba', 'conda'];

/**
 * Replaces the prefix. Resolves to null, or to the reason why the packages could not be installed.
 */
export async function installFromConda(
  prefix: string,
  packages: readonly string[],
  env: NodeJS.ProcessEnv,
  signal?: AbortSignal,
): Promise<string | null> {
  const [file] = (await Promise.all(CLIENTS.map((name) => findOnPath(name, env)))).flat();
  if (file === undefined) return 'micromamba, mamba and conda are not on PATH';
  await mkdir(dirname(prefix), { recursive: true });
  // Packages contain their prefix, so they cannot be installed elsewhere and then renamed.
  await writeFile(markerOf(prefix), '');
  await rm(prefix, { recursive: true, force: true });
  const args = ['create', '-y', '-q', '-p', prefix, '--override-channels', '-c', 'conda-forge'];
  const { code, stdout, stderr } = await runCommand(
    { file, args },
    { args: packages, env, signal },
  );
  if (code !== 0) {
    const output = (stderr.trim() || stdout.trim()).replaceAll(/\s+/g, ' ').slice(-500);
    return `${basename(file)} exited with ${code ?? 'a signal'}: ${output}`;
  }
  await rm(markerOf(prefix), { force: true });
  return null;
}

/** Whether an installation into the prefix is running, has failed or was interrupted. */
export function isIncomplete(prefix: string): boolean {
  return existsSync(markerOf(prefix));
}

function markerOf(prefix: string): string {
  return `${prefix}.incomplete`;
}
