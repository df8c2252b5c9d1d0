/**
 * Ends the access of expired accounts. Only a primary can lock one, and its statement may reach a
 * standby or a delayed replica much later. Until then, each member refuses the account through
 * `init_connect`, which can be set on a read-only server and writes nothing.
 */
import { isPersonalUserName } from '@radondb/api';
import { keepDefiners } from './definers.ts';
import { type ClientSession, listSessions } from './end-sessions.ts';
import { observeAccounts, type WriteSession } from './observe.ts';
import { nameOf } from './parse-rows.ts';
import { removePolicy } from './plan-policy.ts';
import { hasExpired, hex, readPolicyTable, type StoredPolicy } from './policies.ts';
import type { AccountName, Statement } from './types.ts';

const GUARD = /^DO UUID_TO_BIN\(IF\(.*?'the account has expired', NULL\)\)(; |$)/;

/** Puts a statement that fails for these accounts before the user's own `init_connect`. */
export function guardedInitConnect(current: string, accounts: readonly AccountName[]): string {
  const own = current.replace(GUARD, '');
  if (accounts.length === 0) return own;
  const names = accounts.map(({ user, host }) => hex(`${user}@${host}`)).join(', ');
  const guard = `DO UUID_TO_BIN(IF(CAST(CURRENT_USER() AS BINARY) IN (${names}), 'the account has expired', NULL))`;
  return own === '' ? guard : `${guard}; ${own}`;
}

export interface Expiry {
  /** Whether any account has an expiry. */
  readonly isUsed: boolean;
  readonly policies: readonly StoredPolicy[] | undefined;
  readonly expired: readonly StoredPolicy[];
  /** Those that are not locked yet, or no longer exist. */
  readonly unfinished: readonly StoredPolicy[];
}

/** Works on every member. @param mayBeGuarded false if the last call has found no expiry */
export async function refuseExpired(
  session: Pick<WriteSession, 'rows'>,
  nowMs: number,
  mayBeGuarded = true,
): Promise<Expiry> {
  const policies = await readPolicyTable(session);
  const isUsed = policies?.some(({ expiresAtMs }) => expiresAtMs !== null) ?? false;
  const expired = policies?.filter((it) => hasExpired(it, nowMs)) ?? [];
  if (!isUsed && !mayBeGuarded) return { isUsed, policies, expired, unfinished: [] };
  const users = expired.map(({ user }) => hex(user)).join(', ');
  const rows =
    users === ''
      ? []
      : await session.rows(
          `SELECT User, Host, account_locked FROM mysql.user WHERE User IN (${users}) ORDER BY User, Host`,
        );
  const open = rows.filter((row) => row['account_locked'] === 'N').map(nameOf);
  const [row] = await session.rows('SELECT @@GLOBAL.init_connect AS current');
  const current = String(row?.['current'] ?? '');
  const wanted = guardedInitConnect(current, open);
  if (wanted !== current) await session.rows(`SET GLOBAL init_connect = _utf8mb4 ${hex(wanted)}`);
  const unfinished = expired.filter(
    ({ user }) =>
      open.some((it) => it.user === user) || !rows.some((it) => nameOf(it).user === user),
  );
  return { isUsed, policies, expired, unfinished };
}

/** A session outlives DROP USER, and a member can miss the whole life of a personal account. */
export async function overdueSessions(
  session: WriteSession,
  { policies, expired }: Expiry,
): Promise<readonly ClientSession[]> {
  if (policies === undefined) return [];
  return (await listSessions(session)).filter(
    ({ user }) =>
      expired.some((it) => it.user === user) ||
      (isPersonalUserName(user) && !policies.some((it) => it.user === user)),
  );
}

/** For the primary: locks an expired account. A personal one is dropped unless it is a definer. */
export async function planExpiry(
  session: WriteSession,
  policy: StoredPolicy,
): Promise<readonly Statement[]> {
  const { user, uid, person } = policy;
  const accounts = (await observeAccounts(session, { user, uid })).filter(
    (it) => it.name.user === user,
  );
  if (accounts.length === 0) return [removePolicy(policy)];
  if (person === null)
    return accounts.map(({ name }) => ({ do: 'alterUser', account: name, locked: true }));
  const statements = accounts.map(({ name }): Statement => ({ do: 'dropUser', account: name }));
  return (await keepDefiners(session, { statements, problems: [] }, accounts)).statements;
}
