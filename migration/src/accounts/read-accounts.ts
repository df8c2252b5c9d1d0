import type { ServerLogin } from '@radondb/mysql/client';
import { openReader, withSessions } from '@radondb/mysql/rows';
import { type AccountPlan, planSourceAccounts } from './plan-accounts.ts';
import { readSourceAccounts } from './source-accounts.ts';

export interface AccountTarget {
  /** The users that the target's agent manages itself. */
  readonly reservedUsers?: readonly string[] | undefined;
}

/**
 * The statements that create the accounts of a source. The tables and routines that their grants
 * name must exist on the target.
 *
 * @throws SqlError
 */
export async function readAccounts(
  login: ServerLogin,
  { reservedUsers = [] }: AccountTarget,
  signal?: AbortSignal,
): Promise<AccountPlan> {
  return await withSessions(signal, async (sessions) => {
    const source = await openReader(login, sessions);
    const accounts = await readSourceAccounts(source);
    await source.end();
    return planSourceAccounts(accounts, reservedUsers);
  });
}
