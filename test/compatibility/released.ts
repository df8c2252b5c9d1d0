/** The code of a release, with its own locked dependencies, in the user's cache. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { userCacheDir } from '@radondb/binaries/cache';

/** CI tests against the last release. The long tier opens what the earlier ones have stored. */
export const FIRST_RELEASE = '430f9bd2842d2ef29109b0fef103b00a1352ef53';
export const SECOND_RELEASE = 'ec32ceb4c63010694b21dea2a0b8f50240c0ce9c';
export const THIRD_RELEASE = '5f31d25e719ce9127ab1ce648153e9c0c2e13fbf';
export const FOURTH_RELEASE = '55d13a905d41a3d8e542740db7ddffd7afe3eeaf';
export const FIFTH_RELEASE = '9b2771f131fb3abf34f4e77a5f829f7d8c85b330';
export const SIXTH_RELEASE = 'f61e87547cd52558012d7d15b4d39c24eae567fd';
export const SEVENTH_RELEASE = 'decc969895c05a678ac68d17e28dadbf5b241d27';
export const LAST_RELEASE = SEVENTH_RELEASE;
export const CURRENT_ROOT = fileURLToPath(new URL('../../', import.meta.url));

const run = promisify(execFile);

/** The root of the released tree. The first call extracts it from Git and runs `npm ci` in it. */
export async function releasedRoot(commit: string): Promise<string> {
  const parent = join(userCacheDir(process.env), 'released');
  const root = join(parent, commit);
  if (existsSync(root)) return root;
  await run('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: CURRENT_ROOT }).catch(
    (cause) => {
      throw new Error(
        `The compatibility tests need the released commit ${commit}, which this ` +
          'checkout does not contain. In a shallow clone, run "git fetch --unshallow".',
        { cause },
      );
    },
  );
  await mkdir(parent, { recursive: true });
  const cwd = await mkdtemp(`${root}.partial-`);
  try {
    const archive = join(cwd, 'source.tar');
    await run('git', ['archive', '--output', archive, commit], { cwd: CURRENT_ROOT });
    await run('tar', ['-xf', archive], { cwd });
    await rm(archive);
    const quiet = ['--no-audit', '--no-fund', '--no-update-notifier'];
    await run('npm', ['ci', '--omit=dev', '--ignore-scripts', '--prefer-offline', ...quiet], {
      cwd,
    });
    await rename(cwd, root).catch((error) => {
      // Another test process may have finished first.
      if (!existsSync(root)) throw error;
    });
    return root;
  } finally {
    await rm(cwd, { recursive: true, force: true });
  }
}

/**
 * A path of this checkout in another tree. Until 0.5.0, the libraries were at the top level and the
 * local runtime was in `box`. In 0.6.0, the local runtime was in `lib`.
 */
export function pathIn(root: string, path: string): string {
  if (existsSync(join(root, 'local-runtime'))) return join(root, path);
  if (existsSync(join(root, 'lib'))) return join(root, path.replace(/^local-runtime/, 'lib/$&'));
  return join(root, path.replace(/^local-runtime/, 'box').replace(/^lib\//, ''));
}
