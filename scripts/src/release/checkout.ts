/** The files and the commit of this checkout. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { runCommand } from '@radondb/binaries';
import { ROOT } from '../images/build.ts';
import { ReleaseError } from './checks.ts';

export interface Commit {
  /** null: the checkout has uncommitted changes, so no commit describes it. */
  readonly revision: string | null;
  /** ISO 8601. */
  readonly created: string;
}

/** @returns the standard output @throws ReleaseError when the command fails */
export async function run(cwd: string, file: string, ...args: readonly string[]): Promise<string> {
  // `npm run` exports its own settings, which would point a nested npm at the checkout.
  const inherited = Object.entries(process.env).filter(
    ([name]) => !/^npm_config_(local_prefix|loglevel)$/.test(name),
  );
  const env = Object.fromEntries(inherited);
  const { code, stdout, stderr } = await runCommand({ file, args }, { cwd, env });
  if (code === 0) return stdout;
  throw new ReleaseError(`${[file, ...args].join(' ')} failed:\n${stdout}${stderr}`.trim());
}

export async function readCommit(): Promise<Commit> {
  const head = await run(ROOT, 'git', 'log', '-1', '--no-show-signature', '--format=%H %ct');
  const [revision = '', seconds] = head.trim().split(' ');
  const isClean = (await run(ROOT, 'git', 'status', '--porcelain', '-unormal')) === '';
  const created = new Date(Number(seconds) * 1_000).toISOString().replace('.000Z', 'Z');
  return { revision: isClean ? revision : null, created };
}

/** The files below a folder that Git does not ignore, as paths from the root. */
export async function sourceFiles(folder: string): Promise<readonly string[]> {
  const listed = await run(ROOT, 'git', 'ls-files', '-zco', '--exclude-standard', '--', folder);
  return listed.split('\0').filter((path) => path !== '' && existsSync(join(ROOT, path)));
}
