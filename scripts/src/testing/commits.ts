import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';

async function git(root: string, ...args: string[]): Promise<string> {
  const options = { cwd: root, maxBuffer: 2 ** 26 };
  // Otherwise `git status` takes the lock of the index, and a concurrent commit fails.
  const { stdout } = await promisify(execFile)('git', ['--no-optional-locks', ...args], options);
  return stdout.trimEnd();
}

/** `COMMIT`, or `COMMIT+dirty.DIGEST` if a file that Git does not ignore differs from it. */
export async function currentCommit(root: string): Promise<string> {
  const commit = await git(root, 'rev-parse', 'HEAD');
  const status = await git(root, 'status', '--porcelain', '-z', '-uall', '--no-renames');
  if (status === '') return commit;
  const digest = createHash('sha256');
  const paths = status.split('\0').flatMap((entry) => entry.slice(3) || []);
  for (const path of paths.toSorted())
    digest.update(`\0${path}\0`).update(await readFile(join(root, path)).catch(() => '\0absent'));
  return `${commit}+dirty.${digest.digest('hex').slice(0, 8)}`;
}

/** `revision` and its descendants up to HEAD, oldest first. */
export async function commitsSince(root: string, revision: string): Promise<string[]> {
  try {
    const first = await git(root, 'rev-parse', '--verify', `${revision}^{commit}`);
    await git(root, 'merge-base', '--is-ancestor', first, 'HEAD');
    const order = ['--ancestry-path', '--topo-order', '--reverse'];
    const later = await git(root, 'rev-list', ...order, `${first}..HEAD`);
    return [first, ...later.split('\n').filter(Boolean)];
  } catch (cause) {
    throw new Error(`--since must name HEAD or an ancestor of it, not "${revision}".`, { cause });
  }
}
