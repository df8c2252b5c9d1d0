/** The account with which the binlog endpoint reads a member's binlog. The fence disconnects it. */

import { derivedAccount } from '@radondb/mysql/accounts';
import { quote, quoteAccount, type Session } from '@radondb/mysql/client';
import { waitFor } from '../../ha/mysqld/sql/wait-for.ts';

const USER = 'radondb_binlog';

export function binlogAccount(agentPassword: string): { user: string; password: string } {
  return derivedAccount(agentPassword, USER);
}

export function binlogAccountStatements(agentPassword: string): readonly string[] {
  const name = quoteAccount(USER, '%');
  const password = quote(binlogAccount(agentPassword).password);
  return [
    `DROP USER IF EXISTS ${name}`,
    `CREATE USER ${name} IDENTIFIED WITH caching_sha2_password BY ${password} REQUIRE SSL PASSWORD EXPIRE NEVER`,
    `GRANT REPLICATION SLAVE ON *.* TO ${name}`,
  ];
}

/** Waits up to a second until they are gone. @returns how many dumps were ended */
export async function endConsumerDumps(session: Session): Promise<number> {
  const sessions = `SELECT ID AS id FROM performance_schema.processlist WHERE USER = ${quote(USER)}`;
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
