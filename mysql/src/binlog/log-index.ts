import { readdir } from 'node:fs/promises';
import path from 'node:path';
import { nullIfMissing, readText } from '@radondb/runtime/files';
import { BinlogCorruptError } from './errors.ts';

const INDEX = '.index';

/**
 * Files that an index names, oldest first, as paths. None: the server has written no log yet.
 * mysqld replaces its index by deleting it and renaming another file to its name, and repairs at its next start what a kill left between the
 * two: that file is then what counts (docs/design/mysql-facts.md).
 * @param indexFile as `binlog.index`
 * @throws BinlogCorruptError when there are logs and no index
 */
export async function readLogIndex(folder: string, indexFile: string): Promise<readonly string[]> {
  // The first once more: while mysqld runs, the other one may be renamed between two looks.
  for (const name of [indexFile, `${indexFile}_crash_safe`, indexFile]) {
    const text = await readText(path.resolve(folder, name));
    if (text === null) continue;
    return text
      .split('\n')
      .filter((line) => line !== '')
      .map((line) => path.resolve(folder, line));
  }
  if (await hasLogs(folder, indexFile))
    throw new BinlogCorruptError(
      path.resolve(folder, indexFile),
      0,
      'it is gone, and logs are there',
    );
  return [];
}

async function hasLogs(folder: string, indexFile: string): Promise<boolean> {
  const base = `${path.basename(indexFile, INDEX)}.`;
  const names = (await readdir(folder).catch(nullIfMissing)) ?? [];
  return names.some((name) => name.startsWith(base) && /^\d+$/.test(name.slice(base.length)));
}

export const BINLOG_INDEX = 'binlog.index';

export const RELAY_LOG_INDEX = 'relay-log.index';
