/** One replication account a member, so that a single one can be locked out: whoever left and cannot be told (docs/design/failover.md, "Membership"), or was replaced and still runs (X14). */
import { FIRST_READER_ID, MOST_READERS, MOST_VOTERS } from '@radondb/api';
import { NO_PASSWORD_POLICY } from '@radondb/mysql/accounts';
import { quote, quoteAccount, type Session } from '@radondb/mysql/client';
import type { ReplicaAccount } from '../ports.ts';
import { UnsafeServerError } from './errors.ts';

const numbers = (first: number, count: number): readonly number[] =>
  Array.from({ length: count }, (_, i) => first + i);
/** Raft ids of all that a spec can ask for, and of a voter that is replaced. */
const RAFT_IDS = [...numbers(1, MOST_VOTERS + 1), ...numbers(FIRST_READER_ID, MOST_READERS)];
const LOOKS = 200;
const LOOK_MS = 5;
/** A login takes a few milliseconds. */
const LOGIN_LOOKS = 20;

/** Names of all of them. `base_N` is the one of the member with raft id N. */
export function replicaAccounts(base: string): readonly string[] {
  return RAFT_IDS.map((id) => `${base}_${id}`);
}

/** Statements that make accounts to replicate and clone with. */
export function accountStatements(
  of: readonly Pick<ReplicaAccount, 'user' | 'password'>[],
): readonly string[] {
  const all = accounts(of);
  return [
    ...of.map(
      ({ user, password }) =>
        `CREATE USER ${quoteAccount(user, '%')} IDENTIFIED BY ${quote(password)} ${NO_PASSWORD_POLICY}`,
    ),
    // CONNECTION_ADMIN: a replica must get through offline_mode (fact 6). BACKUP_ADMIN: it is a clone's donor account.
    `GRANT REPLICATION SLAVE ON *.* TO ${all}`,
    `GRANT CONNECTION_ADMIN, BACKUP_ADMIN, SYSTEM_USER ON *.* TO ${all}`,
  ];
}

/**
 * Only `admitted` may connect; the connections of the others, and those of an admitted member's earlier disk, are killed and proven gone, so that no acknowledgement
 * of theirs is counted from here on. Accounts that this server was initialised without are made. The session writes to no binlog.
 * @param isAgain the last call did not end well: a login may be under way that it knew of
 * @throws UnsafeServerError when one of them does not go
 */
export async function admitReplicas(
  session: Session,
  { user: base, isAgain }: { readonly user: string; readonly isAgain: boolean },
  admitted: readonly ReplicaAccount[],
): Promise<void> {
  const wanted = new Map(admitted.map((it) => [it.user, it]));
  const rows = await session.rows(
    `SELECT USER AS user, account_locked AS locked, User_attributes->>'$.metadata.joined' AS joined
     FROM mysql.user WHERE HOST = '%' AND USER IN (${listed([...new Set([...replicaAccounts(base), ...wanted.keys()])])})`,
  );
  const found = rows.map((row) => ({
    ...{ user: String(row['user']), isLocked: row['locked'] === 'Y' },
    joined: String(row['joined'] ?? ''),
  }));
  const missing = admitted.filter(({ user }) => found.every((it) => it.user !== user));
  if (missing.length > 0)
    for (const statement of accountStatements(missing)) await session.execute(statement);
  const known = [...found, ...missing.map(({ user }) => ({ user, isLocked: false, joined: '' }))];
  const strangers = known.filter(({ user }) => !wanted.has(user));
  const replaced = known.flatMap(({ user, joined }) => {
    const now = wanted.get(user);
    return now === undefined || now.joined === joined ? [] : [now];
  });
  const isReplaced = new Set(replaced.map(({ user }) => user));
  const back = known.filter(
    ({ user, isLocked }) => isLocked && wanted.has(user) && !isReplaced.has(user),
  );
  const out = strangers.filter(({ isLocked }) => !isLocked);
  for (const { user, password } of replaced)
    await session.execute(
      `ALTER USER ${quoteAccount(user, '%')} IDENTIFIED BY ${quote(password)} ${NO_PASSWORD_POLICY} ACCOUNT LOCK`,
    );
  if (out.length > 0) await session.execute(`ALTER USER ${accounts(out)} ACCOUNT LOCK`);
  if (back.length > 0) await session.execute(`ALTER USER ${accounts(back)} ACCOUNT UNLOCK`);
  await endConnections(session, [...strangers, ...replaced], {
    // Those of a moment ago were let in or not by what held then.
    loggingIn:
      isAgain || out.length + replaced.length > 0 ? await loginsUnderWay(session) : new Set(),
  });
  // Last: if this ends before it, the next call begins again.
  for (const { user, joined } of replaced) {
    const attribute = quote(JSON.stringify({ joined }));
    await session.execute(
      `ALTER USER ${quoteAccount(user, '%')} ACCOUNT UNLOCK ATTRIBUTE ${attribute}`,
    );
  }
}

const CONNECTIONS = 'SELECT ID AS id, USER AS user FROM performance_schema.processlist';
const LOGGING_IN = 'unauthenticated user';

async function loginsUnderWay(session: Session): Promise<ReadonlySet<number>> {
  const rows = await session.rows(`${CONNECTIONS} WHERE USER = ${quote(LOGGING_IN)}`);
  return new Set(rows.map((row) => Number(row['id'])));
}

async function endConnections(
  session: Session,
  strangers: readonly Pick<ReplicaAccount, 'user'>[],
  { loggingIn }: { readonly loggingIn: ReadonlySet<number> },
): Promise<void> {
  if (strangers.length === 0) return;
  const names = listed([...strangers.map(({ user }) => user), LOGGING_IN]);
  for (let look = 0; look < LOOKS; look += 1) {
    const rows = await session.rows(`${CONNECTIONS} WHERE USER IN (${names})`);
    const left = rows
      .map((row) => ({ id: Number(row['id']), isNobodyYet: row['user'] === LOGGING_IN }))
      .filter(({ id, isNobodyYet }) => !isNobodyYet || loggingIn.has(id));
    if (left.length === 0) return;
    for (const { id, isNobodyYet } of left) {
      // Whoever takes that long for a login may begin anew. Any of them may have ended by itself meanwhile.
      if (!isNobodyYet || look >= LOGIN_LOOKS) await session.execute(`KILL ${id}`).catch(() => {});
    }
    await new Promise((resolve) => setTimeout(resolve, LOOK_MS));
  }
  throw new UnsafeServerError(`cannot disconnect ${names}, which may still acknowledge commits`);
}

function listed(names: readonly string[]): string {
  return names.map(quote).join(', ');
}

function accounts(of: readonly Pick<ReplicaAccount, 'user'>[]): string {
  return of.map(({ user }) => quoteAccount(user, '%')).join(', ');
}
