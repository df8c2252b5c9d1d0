/** The background tasks that switch mysqld's query logs and keep their files small. */
import { link, rename, rm, truncate, writeFile } from 'node:fs/promises';
import { isDeepStrictEqual } from 'node:util';
import type { LogSettings } from '@radondb/api/logs';
import { MysqlStatementError, only, type Session } from '@radondb/mysql/client';
import { anySignal, tickOrThrow } from '@radondb/runtime';
import { untilEnabled } from '../../config/until-enabled.ts';
import { ignoreServerDown } from '../../tasks/server-down.ts';
import type { BackgroundTask, TaskContext } from '../../tasks/task.ts';
import { accountAuditOf } from './account-audit.ts';
import { statIfExists } from './file-tail.ts';
import { type LogTable, tableFiles } from './log-files.ts';
import { countUnread } from './query-logs.ts';
import { DROPPED, originOf, writerOf } from './ship-logs.ts';

const ROTATE_BYTES = 16 * 1024 ** 2;
const CAP_BYTES = 128 * 1024 ** 2;
const EVERY_MS = 250;
const CAP_EVERY_MS = { on: 1_000, off: 10_000 };
/** A change of `spec.mysql.config` can reset `general_log`. */
const RECHECK_MS = 1_000;
const LOCK_WAIT_TIMEOUT = 1205;

const LOGS = [
  { table: 'slow_log', name: 'SLOW', isRead: (logs: LogSettings) => logs.slow },
  { table: 'general_log', name: 'GENERAL', isRead: (logs: LogSettings) => logs.audit },
] as const;
const VARIABLES = `SELECT @@GLOBAL.log_output AS output, @@GLOBAL.general_log AS general,
  @@GLOBAL.slow_query_log_file AS slow_log, @@GLOBAL.general_log_file AS general_log`;

type Log = (typeof LOGS)[number];

/** With the default settings, it sends no statement after the first check. */
export function rotateQueryLogs(rotateBytes: number = ROTATE_BYTES): BackgroundTask {
  return {
    name: 'rotate-logs',
    runsOn: 'any-role',
    async run(signal, { config, sql, clock }) {
      const use = { what: 'rotate the logs', deadlineMs: 15_000, signal };
      const audit = accountAuditOf(config.directory);
      let checked: { logs: LogSettings; atMs: number } | null = null;
      // An earlier run may have ended between replacing a file and flushing its table.
      const unflushed = new Set<LogTable>(['slow_log', 'general_log']);
      const rotate = async (log: Log, isRead: boolean): Promise<void> => {
        const files = tableFiles(config.directory, log.table);
        if (!unflushed.has(log.table) && !(await replaceTableFile(files, rotateBytes, isRead)))
          return;
        unflushed.add(log.table);
        await sql.use(use, (session) => reopenTable(session, log));
        unflushed.delete(log.table);
      };
      const round = async (): Promise<void> => {
        const logs = audit.settings(config.logs);
        const isOn = logs.slow || logs.generalLog;
        const isDue = isOn && clock.monotonicMs() > (checked?.atMs ?? 0) + RECHECK_MS;
        if (isDue || !isDeepStrictEqual(checked?.logs, logs)) {
          await sql.use(use, (session) => applySettings(session, logs, rotateBytes));
          checked = { logs, atMs: clock.monotonicMs() };
        }
        for (const log of isOn ? LOGS : []) await rotate(log, log.isRead(logs));
        await untilEnabled(
          config,
          () => isOn || audit.settings(config.logs) !== logs,
          anySignal(signal, audit.untilOn),
        );
      };
      for (;;) {
        await tickOrThrow(EVERY_MS, signal);
        await round().catch(ignoreServerDown);
      }
    },
  };
}

/** The last resort when a table cannot be rotated, for example while the member has no role. */
export function capQueryLogs(capBytes: number = CAP_BYTES): BackgroundTask {
  return {
    name: 'cap-logs',
    runsOn: 'always',
    metrics: [DROPPED],
    async run(signal, context) {
      const { config, log } = context;
      for (;;) {
        const { slow, generalLog } = accountAuditOf(config.directory).settings(config.logs);
        await tickOrThrow(slow || generalLog ? CAP_EVERY_MS.on : CAP_EVERY_MS.off, signal);
        for (const { table } of LOGS) {
          const { current, previous } = tableFiles(config.directory, table);
          for (const file of [current, previous]) {
            const bytes = (await statIfExists(file))?.size ?? 0;
            if (bytes <= capBytes) continue;
            // mysqld appends, so it continues at the start of the file.
            await truncateLog(table, file, context);
            log.warn({ table, bytes }, 'a log table was truncated; its unread rows are lost');
          }
        }
      }
    },
  };
}

/** Reports the statements of audited accounts that are lost. */
async function truncateLog(table: LogTable, file: string, context: TaskContext): Promise<void> {
  const { directory } = context.config;
  const { accounts } = accountAuditOf(directory);
  if (table !== 'general_log' || !accounts?.byUser.size) return await truncate(file);
  const lost = await countUnread({ directory, origin: originOf(context) }, accounts);
  await truncate(file);
  // A new reader begins at the start of what is left.
  const { previous, position = previous } = tableFiles(directory, table);
  for (const path of [previous, position]) await rm(path, { force: true });
  writerOf(context).write(lost, context.clock.unixMs());
}

async function applySettings(
  session: Session,
  { output, generalLog }: LogSettings,
  rotateBytes: number,
): Promise<void> {
  const now = only(await session.rows(VARIABLES), 'log variables');
  if (now['output'] !== output) await session.execute(`SET GLOBAL log_output = '${output}'`);
  if (Boolean(now['general']) !== generalLog)
    await session.execute(`SET GLOBAL general_log = ${generalLog ? 'ON' : 'OFF'}`);
  for (const { table, name } of output.includes('FILE') ? LOGS : []) {
    const file = String(now[table]);
    if (((await statIfExists(file))?.size ?? 0) <= rotateBytes) continue;
    await rename(file, `${file}.1`);
    await session.execute(`FLUSH LOCAL ${name} LOGS`);
  }
}

/**
 * Puts an empty file in the place of a full one. TRUNCATE TABLE would lose the unread rows, and a
 * replica refuses it. mysqld appends to the old file until it reopens the table.
 *
 * @param isRead a reader removes the previous file when it has read it
 * @returns whether the file was replaced
 */
async function replaceTableFile(
  { current, previous }: ReturnType<typeof tableFiles>,
  rotateBytes: number,
  isRead: boolean,
): Promise<boolean> {
  const now = await statIfExists(current);
  if (now === null || now.size <= rotateBytes) return false;
  const before = await statIfExists(previous);
  if (isRead && before !== null && before.ino !== now.ino) return false;
  await writeFile(`${previous}.new`, '', { mode: 0o640 });
  await rm(previous, { force: true });
  await link(current, previous);
  await rename(`${previous}.new`, current);
  return true;
}

async function reopenTable(session: Session, { table, name }: Log): Promise<void> {
  try {
    await session.execute(`FLUSH LOCAL TABLES mysql.${table}`);
  } catch (error) {
    if (!(error instanceof MysqlStatementError) || error.errno !== LOCK_WAIT_TIMEOUT) throw error;
    // Under constant load some session always has the old table open. This makes them all close it.
    await session.execute(`FLUSH LOCAL ${name} LOGS`);
  }
}
