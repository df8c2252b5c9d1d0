import type { Session } from '@radondb/mysql/client';
import { quoteName } from '@radondb/mysql/sql';
import { messageOf, nameList } from '@radondb/runtime';
import { BackupError } from '../errors.ts';
import type { RestoredServer } from '../restore/replay-server.ts';
import { READ_AHEAD } from '../restore/replay-size.ts';
import type { Report } from './progress.ts';

/** One table cannot be divided, so the largest must not be the last. */
const TABLES = `SELECT TABLE_SCHEMA AS db, TABLE_NAME AS name FROM information_schema.TABLES
  WHERE TABLE_TYPE = 'BASE TABLE' AND ENGINE = 'InnoDB' ORDER BY DATA_LENGTH + INDEX_LENGTH DESC, 1, 2`;

/** Checks the tables that the journal lacks, and counts all. @throws BackupError BackupDamaged */
export async function checkTables(
  { session: first, others }: Pick<RestoredServer, 'session' | 'others'>,
  report: Report,
  journal = new Map<string, string>(),
): Promise<number> {
  for (const setting of READ_AHEAD) await first.execute(`SET GLOBAL ${setting}`);
  const tables = (await first.rows(TABLES)).map(({ db, name }) => quoteName(`${db}`, `${name}`));
  const rest = tables.entries().filter(([, table]) => !journal.has(table));
  const active = new Set<string>();
  const checkRest = async (session: Session): Promise<void> => {
    for (const [index, table] of rest) {
      report({ phase: 'Checking', message: `Checking table ${index + 1} of ${tables.length}` });
      active.add(table);
      // InnoDB crashes when it reads a corrupt page. After a kill, the private server replaces this error.
      const rows = await session.rows(`CHECK TABLE ${table}`).catch((cause: unknown) => {
        const problem = `CHECK TABLE ${nameList([...active])} did not complete: ${messageOf(cause)}`;
        throw new BackupError('BackupDamaged', problem, { cause });
      });
      const last = rows.at(-1);
      if (last?.['Msg_type'] !== 'status' || last['Msg_text'] !== 'OK') {
        const findings = rows.map((row) => String(row['Msg_text'])).join('; ');
        throw new BackupError('BackupDamaged', `CHECK TABLE ${table} failed: ${findings}`);
      }
      // InnoDB reports no error for a check that a shutdown has cut short, but the session ends.
      await session.execute('DO 0');
      active.delete(table);
      journal.set(table, 'OK');
    }
  };
  await Promise.all([first, ...others].map(checkRest));
  return tables.length;
}
