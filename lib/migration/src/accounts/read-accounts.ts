import { type ByteConnection, quoteAccount, type ServerLogin } from '@radondb/mysql/client';
import { openReader, withSessions } from '@radondb/mysql/rows';
import {
  type AccountPlan,
  type AccountTarget,
  planSourceAccounts,
  whyNoLogin,
} from './plan-accounts.ts';
import { readSourceAccounts } from './source-accounts.ts';

export type { AccountTarget };

/**
 * The statements that create the accounts of a source. The tables and routines that their grants
 * name must exist on the target.
 *
 * @throws SqlError
 */
export async function readAccounts(
  login: ServerLogin,
  target: AccountTarget,
  signal?: AbortSignal,
): Promise<AccountPlan> {
  return await withSessions(signal, async (sessions) => {
    const source = await openReader(login, sessions);
    const accounts = await readSourceAccounts(source, target.schemas);
    await source.end();
    return planSourceAccounts(accounts, target);
  });
}

/**
 * The unlocked accounts that cannot log in to the target, as `'user'@'host' (cause)`.
 * @param migrator the user of the migration itself, which is not needed afterwards
 */
export async function readAccountsWithoutLogin(
  source: ByteConnection,
  target: AccountTarget,
  migrator: string,
): Promise<string[]> {
  const rows = await source.rows(
    "SELECT User, Host, plugin FROM mysql.user WHERE account_locked = 'N' ORDER BY User, Host",
  );
  return rows.flatMap(([user = '', host = '', plugin = '']) => {
    const cause = user === migrator ? null : whyNoLogin({ name: { user, host }, plugin }, target);
    return cause === null ? [] : [`${quoteAccount(user, host)} (${cause})`];
  });
}
