import { BINLOG_INDEX, readLogIndex } from '@radondb/mysql/binlog';
import { logSize } from '@radondb/mysql/server';
import { nullIfMissing, syncFolder } from '@radondb/runtime/files';
import type { MysqldLayout } from '../layout.ts';

/**
 * Syncs what a killed mysqld or agent may have left in the page cache. Crash recovery commits or
 * rolls back according to the last binlog file, but does not sync it. A later power loss could
 * otherwise leave rows without their GTIDs, or undo the truncation of a rewind.
 *
 * @returns the size of the error log, as an offset that stays valid after a power loss
 */
export async function syncLogs(layout: MysqldLayout): Promise<number> {
  const size = await logSize(layout.log);
  const binlogs = await readLogIndex(layout.data, BINLOG_INDEX);
  // mysqld itself reports a missing binlog file.
  for (const file of [...binlogs.slice(-1), layout.data, layout.log])
    await syncFolder(file).catch(nullIfMissing);
  return size;
}
