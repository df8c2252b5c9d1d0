import type { Session } from '@radondb/mysql/client';
import { quoteName } from '@radondb/mysql/sql';
import { messageOf } from '@radondb/runtime';
import { BackupError } from '../errors.ts';
import type { Report } from './progress.ts';

const TABLES = `SELECT TABLE_SCHEMA AS db, TABLE_NAME AS name FROM information_schema.TABLES
  WHERE TABLE_TYPE = 'BASE TABLE' AND ENGINE = 'InnoDB' ORDER BY 1, 2`;

/** Runs CHECK TABLE on every table, and counts them. @throws BackupError BackupDamaged */
export async function checkTables(session: Session, report: Report): Promise<number> {
  const tables = await session.rows(TABLES);
  for (const [index, { db, name }] of tables.entries()) {
    const table = `${quoteName(String(db))}.${quoteName(String(name))}`;
    report({ phase: 'Checking', message: `Checking table ${index + 1} of ${tables.length}` });
    // InnoDB crashes when it reads a corrupt page. After a kill, the private server replaces this error.
    const rows = await session.rows(`CHECK TABLE ${table}`).catch((cause: unknown) => {
      const problem = `CHECK TABLE ${table} did not complete: ${messageOf(cause)}`;
      throw new BackupError('BackupDamaged', problem, { cause });
    });
    const last = rows.at(-1);
    if (last?.['Msg_type'] === 'status' && last['Msg_text'] === 'OK') continue;
    const findings = rows.map((row) => String(row['Msg_text'])).join('; ');
    throw new BackupError('BackupDamaged', `CHECK TABLE ${table} failed: ${findings}`);
  }
  return tables.length;
}
