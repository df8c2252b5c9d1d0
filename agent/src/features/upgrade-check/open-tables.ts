/** U1: mysqld can report a successful upgrade and still be unable to open a table. */
import type { UpgradeFinding } from '@radondb/api/agent-protocol';
import { MysqlStatementError, type Session } from '@radondb/mysql/client';
import { quoteName } from '@radondb/mysql/sql';

const TABLES = `SELECT TABLE_SCHEMA AS db, TABLE_NAME AS name FROM information_schema.TABLES
  WHERE TABLE_TYPE = 'BASE TABLE' AND TABLE_SCHEMA <> 'performance_schema' ORDER BY 1, 2`;
/** The table was dropped during the check, or its tablespace was discarded on purpose. */
const HARMLESS: ReadonlySet<number> = new Set([1049, 1146, 1814]);
/** A lock or a killed statement says nothing about the table, so the check is repeated. */
const TEMPORARY: ReadonlySet<number> = new Set([1205, 1213, 1317]);

export async function openTables(session: Session): Promise<readonly UpgradeFinding[]> {
  const findings: UpgradeFinding[] = [];
  for (const { db, name } of await session.rows(TABLES)) {
    const table = `${quoteName(String(db))}.${quoteName(String(name))}`;
    try {
      await session.rows(`SELECT 1 FROM ${table} LIMIT 0`);
    } catch (error) {
      if (!(error instanceof MysqlStatementError) || TEMPORARY.has(error.errno)) throw error;
      if (HARMLESS.has(error.errno)) continue;
      findings.push({
        severity: 'error',
        reason: 'TableUnreadable',
        object: `table ${table}`,
        problem: `The upgraded server cannot open it (error ${error.errno}).`,
        fix: 'Roll back, change its definition, and upgrade again. If it is too late for that, dump it from a member of the previous series or from a backup, and recreate it.',
      });
    }
  }
  return findings;
}
