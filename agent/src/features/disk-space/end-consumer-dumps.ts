import { quote, type Session } from '@radondb/mysql/client';
import { BINLOG_USER } from '../../ha/mysqld/accounts/internal-accounts.ts';
import { waitFor } from '../../ha/mysqld/sql/wait-for.ts';

/** Ends the streams of the binlog endpoint, waits up to a second for that, and returns their number. */
export async function endConsumerDumps(session: Session): Promise<number> {
  const sessions = `SELECT ID AS id FROM performance_schema.processlist WHERE USER = ${quote(BINLOG_USER)}`;
  const rows = await session.rows(`${sessions} AND COMMAND LIKE 'Binlog Dump%'`);
  const ids = rows.map((row) => Number(row['id']));
  if (ids.length === 0) return 0;
  // One may have ended by itself meanwhile.
  for (const id of ids) await session.execute(`KILL ${id}`).catch(() => {});
  const isGone = async (): Promise<true | null> =>
    (await session.rows(`${sessions} AND ID IN (${ids.join()})`)).length === 0 || null;
  await waitFor(isGone, { deadlineMs: 1_000, everyMs: 10 });
  return ids.length;
}
