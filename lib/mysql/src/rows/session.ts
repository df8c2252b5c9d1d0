/** The sessions that read a server for a check, a copy or a comparison. */
import { setMaxListeners } from 'node:events';
import { anySignal } from '@radondb/runtime';
import { ByteConnection } from '../client/connection.ts';
import type { ServerLogin } from '../client/login.ts';

/**
 * MySQL resolves a generated column in the session that opens its table, and then shares the table
 * with other sessions. Without the server's NO_UNSIGNED_SUBTRACTION, their writes would fail.
 */
export function withUnsignedMode(mode: string): string {
  return `CONCAT('${mode}', IF(@@GLOBAL.sql_mode LIKE '%NO_UNSIGNED_SUBTRACTION%', ',NO_UNSIGNED_SUBTRACTION', ''))`;
}

export const READ_MODE = withUnsignedMode('ALLOW_INVALID_DATES');

/**
 * Values arrive as stored, whatever the server's defaults are. Without the statistics cache,
 * reading information_schema does not write to the data dictionary.
 */
const READ_SETTINGS = `SET sql_mode = ${READ_MODE}, time_zone = '+00:00',
  character_set_results = binary, sql_quote_show_create = 1
  /*!80003 , information_schema_stats_expiry = 0, optimizer_switch = 'use_invisible_indexes=on' */
  /*!80030 , show_gipk_in_create_table_and_information_schema = ON */`;

/** The session cannot write. It ends when the signal aborts. */
export async function openReader(login: ServerLogin, signal: AbortSignal): Promise<ByteConnection> {
  const connection = await ByteConnection.open(login, signal);
  await connection.run(READ_SETTINGS);
  await connection.run('SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ, READ ONLY');
  return connection;
}

/**
 * Gives `work` a signal that also aborts when it ends, which closes the sessions that it opened.
 */
export async function withSessions<T>(
  outer: AbortSignal | undefined,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const end = new AbortController();
  const signal = outer === undefined ? end.signal : anySignal(outer, end.signal);
  setMaxListeners(0, signal);
  try {
    return await work(signal);
  } catch (error) {
    outer?.throwIfAborted();
    throw error;
  } finally {
    end.abort();
  }
}

export async function executedGtids(connection: ByteConnection): Promise<string> {
  return (await connection.value('SELECT @@GLOBAL.gtid_executed')).replaceAll(/\s/g, '');
}

/** 804 for both `8.4` and `8.4.2-log`. */
export function seriesOf(version: string): number {
  const [major = 0, minor = 0] = version.split(/\D/).map(Number);
  return major * 100 + minor;
}

export const MYSQL_8 = 800;
export const MYSQL_9 = 900;
