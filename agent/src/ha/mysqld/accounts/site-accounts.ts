/** The accounts that a second site needs. None of these statements is written to the binlog. */
import { NO_PASSWORD_POLICY, type WriteSession } from '@radondb/mysql/accounts';
import { MysqlStatementError, quote, quoteAccount } from '@radondb/mysql/client';
import type { AgentCredentials } from '../../../config/agent-config.ts';
import { linkUser } from '../../site-ports.ts';
import { protectionStatements } from './internal-accounts.ts';
import { accountStatements, replicaAccounts } from './replica-accounts.ts';
import { SITE_VERIFY_USER, verifyAccountStatements } from './verify-account.ts';

const OPTION_PREVENTS_STATEMENT = 1290;

function isReadOnlyError(error: unknown): boolean {
  return error instanceof MysqlStatementError && error.errno === OPTION_PREVENTS_STATEMENT;
}

/** Creates the accounts that the other site replicates and compares with, or sets their passwords. */
export async function ensureLinkAccount(
  session: WriteSession,
  { user, password }: { readonly user: string; readonly password: string },
): Promise<void> {
  const name = quoteAccount(user, '%');
  const identified = `${name} IDENTIFIED BY ${quote(password)} ${NO_PASSWORD_POLICY}`;
  await session.execute('SET SESSION sql_log_bin=0');
  await session.execute(`CREATE USER IF NOT EXISTS ${identified}`);
  await session.execute(`ALTER USER ${identified}`);
  // CONNECTION_ADMIN: the last transactions of a switch leave while offline_mode is on.
  await session.execute(
    `GRANT REPLICATION SLAVE, CONNECTION_ADMIN, BACKUP_ADMIN ON *.* TO ${name}`,
  );
  for (const statement of verifyAccountStatements(password, SITE_VERIFY_USER))
    await session.execute(statement);
}

/** The inverse of `ensureLinkAccount`, on a server that may have `super_read_only`. The names stay reserved. */
export async function dropLinkAccount(
  session: WriteSession,
  replication: { readonly user: string },
): Promise<void> {
  const users = [linkUser(replication), SITE_VERIFY_USER];
  const found = `SELECT 1 FROM mysql.user WHERE 'Y' IN (Repl_slave_priv, Select_priv) AND User IN (${users.map(quote).join(', ')})`;
  if ((await session.rows(found)).length === 0) return;
  const drop = `DROP USER IF EXISTS ${users.map((it) => quoteAccount(it, '%')).join(', ')}`;
  await session.execute('SET SESSION sql_log_bin=0');
  await withoutSuperReadOnly(session, async () => {
    for (const it of [drop, ...protectionStatements(replication.user)]) await session.execute(it);
  });
}

/** Replaces the replication accounts in the clone of another cluster, which has other members. */
export function adoptionStatements({
  replication,
}: Pick<AgentCredentials, 'replication'>): readonly string[] {
  const replicas = [replication.user, ...replicaAccounts(replication.user)];
  return [
    `DROP USER IF EXISTS ${replicas.map((user) => quoteAccount(user, '%')).join(', ')}`,
    ...accountStatements(replicas.map((user) => ({ user, password: replication.password }))),
  ];
}

/**
 * Repeats `work` with `super_read_only` off if that variable has refused it. `read_only` stays on,
 * so no client can write meanwhile.
 */
export async function withoutSuperReadOnly<T>(
  session: Pick<WriteSession, 'execute'>,
  work: () => Promise<T>,
): Promise<T> {
  try {
    return await work();
  } catch (error) {
    if (!isReadOnlyError(error)) throw error;
  }
  await session.execute('SET GLOBAL super_read_only=OFF');
  try {
    return await work();
  } finally {
    await session.execute('SET GLOBAL super_read_only=ON');
  }
}
