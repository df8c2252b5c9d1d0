/**
 * MySQL chooses the account with the most specific host. One that has an internal user name, or none,
 * can therefore shadow an internal account and lock a replica or a backup out (ADR 115).
 */

import { HOST_LENGTH } from '@radondb/api/v1';
import {
  type AccountName,
  nameOf,
  planLostRestrictions,
  removeStandIns,
  type WriteSession,
} from '@radondb/mysql/accounts';
import { AGENT_HOSTS } from './init-sql.ts';
import { accountList, internalAccounts, protectionStatements } from './internal-accounts.ts';

/** A host with this prefix matches no address. */
const ASIDE = '%!';
/** Nothing can shadow these, but the logs and the kill procedures trust the user name alone. */
const AGENT = AGENT_HOSTS.map((host) => ({ user: 'radondb_agent', host }));
const CANDIDATES = `SELECT User, Host, EXISTS (SELECT 1 FROM mysql.global_grants AS g
    WHERE g.USER = u.User AND g.HOST = u.Host AND PRIV = 'SYSTEM_USER') AS is_protected
  FROM mysql.user AS u WHERE User = '' OR LEFT(User, 8) = 'radondb_'`;

export async function inspectAccounts(
  session: WriteSession,
  replicationUser: string,
): Promise<{ readonly shadows: readonly AccountName[]; readonly isProtected: boolean }> {
  const internal = internalAccounts(replicationUser);
  const hosts = new Map(internal.map(({ user, host }) => [user, host]));
  const rows = await session.rows(CANDIDATES);
  const isInternal = ({ user, host }: AccountName): boolean => hosts.get(user) === host;
  const isNamesake = ({ user, host }: AccountName): boolean =>
    AGENT.every((it) => it.user === user && it.host !== host);
  const system = rows.filter((row) => Number(row['is_protected']) === 1).map(nameOf);
  return {
    shadows: rows
      .map(nameOf)
      .filter((it) => (it.user === '' || isNamesake(it) || hosts.has(it.user)) && !isInternal(it)),
    isProtected: system.filter(isInternal).length === internal.length,
  };
}

/**
 * Lets the replicas log in to a new primary, whose session must not write to the binlog: a logged
 * statement would wait for them. A renamed account records, across a crash, that the other members
 * still have it.
 *
 * @returns the accounts for `dropShadows`, which must succeed before clients can name them
 */
export async function secureAccounts(
  session: WriteSession,
  replicationUser: string,
): Promise<readonly AccountName[]> {
  await removeStandIns(session);
  const { shadows, isProtected } = await inspectAccounts(session, replicationUser);
  // On a full disk, mysqld starts without the init file.
  if (!isProtected)
    for (const it of protectionStatements(replicationUser)) await session.execute(it);
  for (const it of await planLostRestrictions(session)) await session.execute(it);
  for (const shadow of shadows.filter(({ host }) => !host.startsWith(ASIDE))) {
    const aside = accountList([counterpart(shadow)]);
    await session.execute(`DROP USER IF EXISTS ${aside}`);
    await session.execute(`RENAME USER ${accountList([shadow])} TO ${aside}`);
  }
  return shadows;
}

/** The statement for the binlog. A member can have each account under either name. */
export function dropShadows(shadows: readonly AccountName[], replicationUser: string): string {
  const names = new Set(
    shadows.flatMap((it) => [it, counterpart(it)]).map((it) => accountList([it])),
  );
  // A host that merely looks renamed must not stand for the internal account.
  for (const it of [...AGENT, ...internalAccounts(replicationUser)])
    names.delete(accountList([it]));
  return `DROP USER IF EXISTS ${[...names].join(', ')}`;
}

function counterpart({ user, host }: AccountName): AccountName {
  if (host.startsWith(ASIDE)) return { user, host: host.slice(ASIDE.length) };
  return { user, host: `${ASIDE}${host}`.slice(0, HOST_LENGTH) };
}
