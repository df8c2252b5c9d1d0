/**
 * Each member has its own replication account, so that the primary can lock out one that was
 * removed while unreachable, or was replaced but still runs (X14).
 */
import { FIRST_READER_ID, MAX_READERS, MAX_VOTERS } from '@radondb/api';
import { NO_PASSWORD_POLICY } from '@radondb/mysql/accounts';
import { quote, quoteAccount, type Session } from '@radondb/mysql/client';
import type { ReplicaAccount } from '../../ports.ts';
import { UnsafeServerError } from '../errors.ts';

const numbers = (first: number, count: number): readonly number[] =>
  Array.from({ length: count }, (_, i) => first + i);
/** The raft IDs of all possible members, plus one for the replacement of a voter. */
const RAFT_IDS = [...numbers(1, MAX_VOTERS + 1), ...numbers(FIRST_READER_ID, MAX_READERS)];
const MAX_POLLS = 200;
const POLL_MS = 5;
/** A login takes a few milliseconds. */
const LOGIN_POLLS = 20;

/** The member with raft ID N uses the account `base_N`. */
export function replicaAccounts(base: string): readonly string[] {
  return RAFT_IDS.map((id) => `${base}_${id}`);
}

/** Creates accounts for replication and cloning. */
export function accountStatements(
  of: readonly Pick<ReplicaAccount, 'user' | 'password'>[],
): readonly string[] {
  const all = accounts(of);
  return [
    ...of.map(
      ({ user, password }) =>
        `CREATE USER ${quoteAccount(user, '%')} IDENTIFIED BY ${quote(password)} ${NO_PASSWORD_POLICY}`,
    ),
    // Replicas need CONNECTION_ADMIN to bypass offline_mode (fact 6), and BACKUP_ADMIN to clone.
    `GRANT REPLICATION SLAVE ON *.* TO ${all}`,
    `GRANT CONNECTION_ADMIN, BACKUP_ADMIN, SYSTEM_USER ON *.* TO ${all}`,
  ];
}

/**
 * Allows only `admitted` to connect, and creates missing accounts. Other members and replaced disks
 * are disconnected, so that they cannot acknowledge. The session must have sql_log_bin=0.
 * @param isAgain the last call failed, so a login that it should have ended may be in progress
 * @throws UnsafeServerError if a connection remains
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
  const excluded = known.filter(({ user }) => !wanted.has(user));
  const replaced = known.flatMap(({ user, joined }) => {
    const now = wanted.get(user);
    return now === undefined || now.joined === joined ? [] : [now];
  });
  const isReplaced = new Set(replaced.map(({ user }) => user));
  const back = known.filter(
    ({ user, isLocked }) => isLocked && wanted.has(user) && !isReplaced.has(user),
  );
  const out = excluded.filter(({ isLocked }) => !isLocked);
  for (const { user, password } of replaced)
    await session.execute(
      `ALTER USER ${quoteAccount(user, '%')} IDENTIFIED BY ${quote(password)} ${NO_PASSWORD_POLICY} ACCOUNT LOCK`,
    );
  if (out.length > 0) await session.execute(`ALTER USER ${accounts(out)} ACCOUNT LOCK`);
  if (back.length > 0) await session.execute(`ALTER USER ${accounts(back)} ACCOUNT UNLOCK`);
  await endConnections(session, [...excluded, ...replaced], {
    // A login in progress may have been checked against the old state of its account.
    loggingIn:
      isAgain || out.length + replaced.length > 0 ? await loginsUnderWay(session) : new Set(),
  });
  // The attribute is written last, so that the next call repeats an interrupted change.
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
  excluded: readonly Pick<ReplicaAccount, 'user'>[],
  { loggingIn }: { readonly loggingIn: ReadonlySet<number> },
): Promise<void> {
  if (excluded.length === 0) return;
  const names = listed([...excluded.map(({ user }) => user), LOGGING_IN]);
  for (let poll = 0; poll < MAX_POLLS; poll += 1) {
    const rows = await session.rows(`${CONNECTIONS} WHERE USER IN (${names})`);
    const left = rows
      .map((row) => ({ id: Number(row['id']), isLoggingIn: row['user'] === LOGGING_IN }))
      .filter(({ id, isLoggingIn }) => !isLoggingIn || loggingIn.has(id));
    if (left.length === 0) return;
    for (const { id, isLoggingIn } of left) {
      // A slow login is killed too, and can retry. KILL fails if the session has already ended.
      if (!isLoggingIn || poll >= LOGIN_POLLS) await session.execute(`KILL ${id}`).catch(() => {});
    }
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
  throw new UnsafeServerError(`cannot disconnect ${names}, which may still acknowledge commits`);
}

function listed(names: readonly string[]): string {
  return names.map(quote).join(', ');
}

function accounts(of: readonly Pick<ReplicaAccount, 'user'>[]): string {
  return of.map(({ user }) => quoteAccount(user, '%')).join(', ');
}
