/** Prepares the logs for a start of mysqld. */
import { open, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { DEFAULT_LOG_SETTINGS, type LogSettings } from '@radondb/api/logs';

/** The CSV engine's metadata file: a marker, a version, four counters and the "in use" flag. */
const CLEAN_METADATA = Buffer.concat([Buffer.from([0xfe, 1]), Buffer.alloc(33)]);

/** The audit log must be on before the first client can connect. */
export function logArgs(logs: LogSettings = DEFAULT_LOG_SETTINGS): readonly string[] {
  return [`--log-output=${logs.output}`, ...(logs.audit ? ['--general-log=ON'] : [])];
}

/**
 * After a crash, mysqld refuses to write to a log table until REPAIR TABLE, which a read-only
 * server cannot run. Nothing reads these tables through SQL, so clearing the flag is enough. A log
 * that cannot be repaired must not prevent a start.
 */
export async function repairLogTables(dataFolder: string): Promise<void> {
  const tables = ['slow_log', 'general_log'].map((name) => join(dataFolder, 'mysql', name));
  await Promise.allSettled(tables.map(repair));
}

async function repair(table: string): Promise<void> {
  const metadata = await readFile(`${table}.CSM`);
  if (metadata.length === CLEAN_METADATA.length && metadata.at(-1) === 0) return;
  await using rows = await open(`${table}.CSV`, 'r+');
  const { size } = await rows.stat();
  const { buffer } = await rows.read(Buffer.alloc(1), 0, 1, Math.max(0, size - 1));
  // A power loss can leave an incomplete row, which would corrupt the next one.
  if (buffer.toString() !== '\n') await rows.truncate();
  await writeFile(`${table}.CSM`, CLEAN_METADATA, { flag: 'r+' });
}
