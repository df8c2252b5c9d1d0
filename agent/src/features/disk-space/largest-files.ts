/** Tells on request what fills the volume. It needs no mysqld, which a full disk can block. */
import { lstat, opendir } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { nullIfMissing, spaceOf } from '@radondb/runtime/files';

const KINDS: readonly (readonly [pattern: RegExp, name: string])[] = [
  [/^mysql\/binlog\.\d+$/, 'binary logs'],
  [/^mysql\/relay-log\.\d+$/, 'relay logs'],
  [/^mysql\/undo_\d+$/, 'undo logs'],
  [/^mysql\/#innodb_redo\/.*/, 'redo log'],
  [/^(?:tmp\/|mysql\/#innodb_temp\/|mysql\/ibtmp|mysql\/[^/]+\/#sql).*/, 'temporary files'],
  [/^mysql\/([^/]+)\/([^/#]+).*\.ibd$/, 'table $1.$2'],
  [/^((?!mysql\/)[^/]+\/).*/, 'folder $1'],
];

/** The five largest users of the file system. Files are read one at a time, as in `dataBytesIn`. */
export async function largestFiles(root: string, signal: AbortSignal): Promise<string[][]> {
  const { totalBytes, freeBytes } = await spaceOf(root);
  const sizes = new Map<string, number>();
  const folders = [root];
  for (const folder of folders)
    for await (const entry of (await opendir(folder).catch(() => null)) ?? []) {
      signal.throwIfAborted();
      const path = join(folder, entry.name);
      if (entry.isDirectory()) folders.push(path);
      const file = relative(root, path);
      const kind = KINDS.find(([pattern]) => pattern.test(file));
      const name = kind ? file.replace(...kind) : `file ${file}`;
      const blocks = (await lstat(path).catch(nullIfMissing))?.blocks ?? 0;
      sizes.set(name, (sizes.get(name) ?? 0) + 512 * blocks);
    }
  const ownBytes = sizes.values().reduce((sum, bytes) => sum + bytes, 0);
  sizes.set('files of other programs or unlinked files', totalBytes - freeBytes - ownBytes);
  const largest = [...sizes].toSorted(([, a], [, b]) => b - a).slice(0, 5);
  return largest.map(([name, bytes]) => [name, String(bytes)]);
}
