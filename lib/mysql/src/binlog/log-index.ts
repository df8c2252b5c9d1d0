import { readdir } from 'node:fs/promises';
import path from 'node:path';
import { nullIfMissing, readText } from '@radondb/runtime/files';
import { BinlogCorruptError } from './errors.ts';

const INDEX = '.index';
const IN_FOLDER = /^\.\/[\w-]+\.\d+$/;

/**
 * The last result for each kind of log. An index can have 16,000 lines, and is read many times a
 * second.
 */
const parsed = new Map<string, { folder: string; text: string; paths: readonly string[] }>();

/**
 * Returns the paths in a log index, oldest first, or none if the server has written no log yet.
 *
 * mysqld replaces its index by deleting it and renaming the `_crash_safe` file. If it was killed in
 * between, that file is the valid index (docs/design/mysql-facts.md).
 * @param indexFile for example `binlog.index`
 * @throws BinlogCorruptError if log files exist without an index
 */
export async function readLogIndex(folder: string, indexFile: string): Promise<readonly string[]> {
  // Try the index again last, because a running mysqld may rename the file between the reads.
  for (const name of [indexFile, `${indexFile}_crash_safe`, indexFile]) {
    const text = await readText(path.resolve(folder, name));
    if (text !== null) return pathsOf(path.resolve(folder), indexFile, text);
  }
  if (await hasLogs(folder, indexFile))
    throw new BinlogCorruptError(
      path.resolve(folder, indexFile),
      0,
      'the index is missing although log files exist',
    );
  return [];
}

function pathsOf(folder: string, indexFile: string, text: string): readonly string[] {
  const last = parsed.get(indexFile);
  if (last?.folder === folder && last.text === text) return last.paths;
  const prefix = path.join(folder, '/');
  const paths = text
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => (IN_FOLDER.test(line) ? prefix + line.slice(2) : path.resolve(folder, line)));
  parsed.set(indexFile, { folder, text, paths });
  return paths;
}

async function hasLogs(folder: string, indexFile: string): Promise<boolean> {
  const base = `${path.basename(indexFile, INDEX)}.`;
  const names = (await readdir(folder).catch(nullIfMissing)) ?? [];
  return names.some((name) => name.startsWith(base) && /^\d+$/.test(name.slice(base.length)));
}

export const BINLOG_INDEX = 'binlog.index';

export const RELAY_LOG_INDEX = 'relay-log.index';
