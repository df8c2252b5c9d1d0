import { basename, delimiter, dirname, resolve } from 'node:path';

/**
 * How the user runs `radondb`, for hints that can be pasted into a shell. Outside a checkout it is
 * never `npm exec radondb`, which would ask the registry for a package that is not ours.
 */
export function commandName(env: NodeJS.ProcessEnv = process.env): string {
  // Set by bin/launch.sh.
  const startedAs = env['RADONDB_STARTED_AS'];
  const isByNpm = /^["']?(bin\/)?radondb\b/.test(env['npm_lifecycle_script'] ?? '');
  if (isByNpm && !import.meta.url.includes('/node_modules/')) return 'npm exec radondb --';
  if (startedAs === undefined) return 'radondb';
  // npm adds folders to PATH that the user's shell does not have.
  const folders = isByNpm ? [] : (env['PATH'] ?? '').split(delimiter);
  const isOnPath = folders.some((folder) => resolve(folder) === resolve(dirname(startedAs)));
  return quote(isOnPath ? basename(startedAs) : startedAs);
}

/** Quotes a word for a POSIX shell, if necessary. */
export function quote(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}
