/**
 * Named time zones. Each member loads the tables itself, outside the binary log, at the first
 * start of a data directory and when the agent brings newer data. An init file does the work, so
 * the server stays read-only (I9). Other starts cost one read of a small file.
 */
import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { MysqlStatementError, quote } from '@radondb/mysql/client';
import { MysqldStartError } from '@radondb/mysql/server';
import type { Logger } from '@radondb/runtime';
import { writeFileDurably } from '@radondb/runtime/files';
import type { MysqldLayout } from '../layout.ts';
import type { MysqldSqlAdapter } from '../sql/mysqld-sql.ts';
import { WITHOUT_NAMED_TIME_ZONE } from './server-args.ts';
import { TIME_ZONE_DATA_VERSION, timeZoneSql } from './time-zone-sql.ts';

/** In the data directory, so that it is replaced together with the tables. */
const VERSION_FILE = 'radondb-time-zones';
const IS_LOADED = 'SELECT EXISTS (SELECT 1 FROM mysql.time_zone_name) AS loaded';

export interface TimeZoneStart {
  /** Additional arguments of this start. */
  readonly args: readonly string[];
  /**
   * To be called when the server answers, before it counts as up.
   * @throws MysqldStartError when `default_time_zone` names no zone
   */
  finish(sql: MysqldSqlAdapter): Promise<void>;
}

const NOTHING_TO_LOAD: TimeZoneStart = { args: [], finish: async () => {} };

/** A failure to load the tables is logged and retried at the next start; it stops no server. */
export async function prepareTimeZones(
  layout: MysqldLayout,
  configFile: string,
  log: Logger,
): Promise<TimeZoneStart> {
  const versionFile = path.join(layout.data, VERSION_FILE);
  const loaded = await readFile(versionFile, 'utf8').catch(() => null);
  if (loaded === TIME_ZONE_DATA_VERSION) return NOTHING_TO_LOAD;
  const warn = (error: unknown): void =>
    log.warn({ error: String(error) }, 'cannot load the time zone tables');
  const initFile = path.join(layout.temporary, 'time-zones.sql');
  try {
    await writeFile(initFile, await timeZoneSql());
  } catch (error) {
    warn(error);
    return NOTHING_TO_LOAD;
  }
  return {
    args: [...WITHOUT_NAMED_TIME_ZONE, `--init-file=${initFile}`],
    finish: async (sql) => {
      try {
        const [row] = await sql.rows('check the time zones', IS_LOADED);
        if (Number(row?.['loaded']) !== 1) throw new Error('the tables are empty: see mysqld.log');
        await writeFileDurably(versionFile, TIME_ZONE_DATA_VERSION);
      } catch (error) {
        warn(error);
      }
      await setDefaultTimeZone(sql, configFile);
    },
  };
}

/** mysqld looks up `default_time_zone` before it reads the init file, so it is set afterwards. */
async function setDefaultTimeZone(sql: MysqldSqlAdapter, configFile: string): Promise<void> {
  const zone = /^default_time_zone = (.*)$/mu.exec(await readFile(configFile, 'utf8'))?.[1];
  if (zone === undefined) return;
  try {
    await sql.execute('default_time_zone', `SET GLOBAL time_zone = ${quote(zone)}`);
  } catch (error) {
    if (!(error instanceof MysqlStatementError)) throw error;
    throw new MysqldStartError('mysqld rejected a setting', null, [error.message]);
  }
}
