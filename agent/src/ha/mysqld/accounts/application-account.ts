import { recordOf } from '@radondb/api';
import type { ApplicationNames } from '@radondb/api/v1';
import {
  fingerprintOf,
  grantorClause,
  isPasswordOf,
  NO_PASSWORD_POLICY,
  requireAcknowledgers,
} from '@radondb/mysql/accounts';
import { quote, quoteAccount, type Session } from '@radondb/mysql/client';
import { quoteName } from '@radondb/mysql/sql';
import type { AgentCredentials } from '../../../config/agent-config.ts';

/** Increase this when the grants below change, so that they are applied again. */
const GRANTS_VERSION = 1;
const PRIVILEGES =
  'SELECT, INSERT, UPDATE, DELETE, CREATE, DROP, REFERENCES, INDEX, ALTER, CREATE TEMPORARY TABLES, LOCK TABLES, EXECUTE, ' +
  'CREATE VIEW, SHOW VIEW, CREATE ROUTINE, ALTER ROUTINE, EVENT, TRIGGER';
const NO_PASSWORD = 'none';
const DIGEST = `IF(authentication_string = '', '${NO_PASSWORD}', SHA2(authentication_string, 256)) AS digest`;
const FINGERPRINT = "User_attributes->>'$.metadata.radondb.password'";
/** The account of a MysqlUser has an owner. */
const IS_APPLICATION = "Host = '%' AND User_attributes->'$.metadata.radondb.owner' IS NULL";

interface Passwords {
  readonly password: string;
  readonly secondary: string | undefined;
}

export type ApplicationAccount = AgentCredentials['application'];

export interface ApplicationState {
  /** The salted hash of the password that was applied last. */
  readonly fingerprint: string;
  /** The same for the secondary password of a rotation. Empty after an interrupted change. */
  readonly secondary: string | null;
  readonly grants: number;
  readonly database: string | null;
  /** The digest of what the server stored for that password. Released agents record none. */
  readonly stored: string | null;
  readonly isChangedWithSql: boolean;
}

/**
 * Creates or updates the application account, which has no administrative privileges and cannot
 * write to system schemas. Its attribute records the applied state, to avoid needless writes. Do
 * not reuse `session`, because this enables its binary logging.
 */
export async function ensureApplicationAccount(
  session: Session,
  account: ApplicationAccount,
): Promise<void> {
  await updateAccount(session, account);
  await lockFormerAccounts(session, account.user);
}

/**
 * They are not dropped, because they may define stored objects. The empty fingerprint marks them as
 * former, and makes `updateAccount` unlock one whose name is used again.
 */
async function lockFormerAccounts(session: Session, current: string): Promise<void> {
  const former = await session.rows(
    `SELECT User AS user FROM mysql.user WHERE ${IS_APPLICATION} AND ${FINGERPRINT} <> ''
       AND User <> ${quote(current)}`,
  );
  for (const { user } of former) {
    await requireAcknowledgers(session);
    await session.execute("SET SESSION sql_log_bin=1, gtid_next='AUTOMATIC'");
    await session.execute(
      `ALTER USER ${quoteAccount(String(user), '%')} ACCOUNT LOCK ${attribute({ password: '', lockedAtMs: Date.now() })}`,
    );
  }
}

/** The accounts that are locked because the Secret has named another user since. */
export async function readFormerAccounts(
  session: Session,
): Promise<readonly { readonly user: string; readonly lockedAtMs: number }[]> {
  const rows = await session.rows(
    `SELECT User AS user, User_attributes->>'$.metadata.radondb.lockedAtMs' AS at FROM mysql.user
     WHERE ${IS_APPLICATION} AND ${FINGERPRINT} = '' AND account_locked = 'Y' ORDER BY 1`,
  );
  return rows.map(({ user, at }) => ({ user: String(user), lockedAtMs: Number(at) }));
}

/** The application account of restored data. */
export async function readApplicationNames(session: Session): Promise<ApplicationNames | null> {
  const [row] = await session.rows(
    `SELECT User AS user, User_attributes->>'$.metadata.radondb.database' AS db FROM mysql.user
     WHERE ${IS_APPLICATION} AND ${FINGERPRINT} <> '' ORDER BY password_last_changed DESC`,
  );
  return row ? { username: String(row['user']), database: String(row['db'] ?? '') } : null;
}

/** MySQL has the same two passwords before and after the next one is published. */
function passwordsOf({ password, nextPassword, previousPassword }: ApplicationAccount): Passwords {
  return nextPassword === undefined
    ? { password, secondary: previousPassword }
    : { password: nextPassword, secondary: password };
}

async function arePasswordsOf(
  { password, secondary }: Passwords,
  state: ApplicationState,
): Promise<boolean> {
  if (!(await isPasswordOf(password, state.fingerprint))) return false;
  return secondary === undefined
    ? state.secondary === null
    : await isPasswordOf(secondary, state.secondary ?? '');
}

async function setPasswords(
  session: Session,
  account: ApplicationAccount,
  {
    before,
    isDeclared,
  }: { readonly before: ApplicationState | null; readonly isDeclared: boolean },
): Promise<void> {
  const { password, secondary } = passwordsOf(account);
  const name = quoteAccount(account.user, '%');
  const lock = before?.grants === GRANTS_VERSION ? 'UNLOCK' : 'LOCK';
  const interrupted = attribute({
    stored: null,
    ...(secondary !== undefined && { secondary: '' }),
  });
  const set = (text: string, retains: boolean): Promise<unknown> =>
    session.execute(
      `ALTER USER ${name} IDENTIFIED BY ${quote(text)} ${retains ? 'RETAIN CURRENT PASSWORD' : ''} ${NO_PASSWORD_POLICY} ACCOUNT ${lock} ${interrupted}`,
    );
  const hasPassword = (await readStored(session, account.user)) !== NO_PASSWORD;
  if (secondary !== undefined) {
    // Whichever of the two is the current password stays valid throughout.
    await set(secondary, hasPassword);
    await set(password, true);
    return;
  }
  // Under a released agent, the application may have set a password of its own, and still use it.
  await set(password, isDeclared && before?.stored === null && hasPassword);
  if (!isDeclared) await session.execute(`ALTER USER ${name} DISCARD OLD PASSWORD`);
}

async function updateAccount(session: Session, account: ApplicationAccount): Promise<void> {
  const { user, database } = account;
  const { password, secondary } = passwordsOf(account);
  const before = await readApplicationState(session, user);
  const isDeclared = before !== null && (await arePasswordsOf({ password, secondary }, before));
  const isPasswordSet = isDeclared && before.stored !== null && !before.isChangedWithSql;
  if (isPasswordSet && before.grants === GRANTS_VERSION && before.database === database) return;
  await requireAcknowledgers(session);
  await session.execute("SET SESSION sql_log_bin=1, gtid_next='AUTOMATIC'");
  const name = quoteAccount(user, '%');
  const identified = `${name} IDENTIFIED BY ${quote(password)}`;
  // A session that began between the GRANT and its restrictions would never get them.
  const needsGrants = before?.grants !== GRANTS_VERSION;
  if (database !== null && before?.database !== database)
    await session.execute(`CREATE DATABASE IF NOT EXISTS ${quoteName(database)}`);
  if (before === null)
    await session.execute(
      `CREATE USER IF NOT EXISTS ${identified} ${NO_PASSWORD_POLICY} ACCOUNT LOCK`,
    );
  const needsPasswords =
    before === null
      ? secondary !== undefined || (await hasForeignPassword(session, user))
      : !isPasswordSet;
  if (needsPasswords) await setPasswords(session, account, { before, isDeclared });
  // Only when necessary, because the GRANT lifts the restrictions until they are set again.
  if (needsGrants) await grant(session, name);
  const applied = {
    password: await fingerprintOf(password),
    secondary: secondary === undefined ? null : await fingerprintOf(secondary),
    stored: await readStored(session, user),
    grants: GRANTS_VERSION,
    database,
  };
  // The attribute is written last, so that the next call repeats an interrupted update.
  await session.execute(
    `ALTER USER ${name} ${needsGrants ? 'ACCOUNT UNLOCK' : ''} ${attribute(applied)}`,
  );
}

/** Null: the account does not exist, or the agent has not finished creating it. */
export async function readApplicationState(
  session: Session,
  user: string,
): Promise<ApplicationState | null> {
  const [row] = await session.rows(
    `SELECT CAST(User_attributes->'$.metadata.radondb' AS CHAR) AS applied, ${DIGEST} ${fromAccount(user)}`,
  );
  const { password, secondary, grants, database, stored } = recordOf(
    JSON.parse(String(row?.['applied'] ?? null)),
  );
  if (typeof password !== 'string') return null;
  return {
    fingerprint: password,
    secondary: typeof secondary === 'string' ? secondary : null,
    grants: Number(grants),
    database: typeof database === 'string' ? database : null,
    stored: typeof stored === 'string' ? stored : null,
    isChangedWithSql: typeof stored === 'string' && stored !== row?.['digest'],
  };
}

async function readStored(session: Session, user: string): Promise<string> {
  const [row] = await session.rows(`SELECT ${DIGEST} ${fromAccount(user)}`);
  return String(row?.['digest']);
}

async function grant(session: Session, name: string): Promise<void> {
  await session.execute(`GRANT ${PRIVILEGES} ON *.* TO ${name}${await grantorClause(session)}`);
  await session.execute(`REVOKE ${PRIVILEGES} ON ${quoteName('mysql')}.* FROM ${name}`);
  await session.execute(`REVOKE ${PRIVILEGES} ON ${quoteName('radondb')}.* FROM ${name}`);
  await session.execute(
    `REVOKE ${withoutReading(PRIVILEGES)} ON ${quoteName('sys')}.* FROM ${name}`,
  );
}

function attribute(applied: object): string {
  return `ATTRIBUTE ${quote(JSON.stringify({ radondb: applied }))}`;
}

function fromAccount(user: string): string {
  return `FROM mysql.user WHERE User = ${quote(user)} AND Host = '%'`;
}

/** An existing account that the agent did not create may have any password. */
async function hasForeignPassword(session: Session, user: string): Promise<boolean> {
  const rows = await session.rows(
    `SELECT 1 ${fromAccount(user)} AND password_last_changed < NOW() - INTERVAL 1 SECOND`,
  );
  return rows.length > 0;
}

function withoutReading(privileges: string): string {
  return privileges
    .split(', ')
    .filter((privilege) => !['SELECT', 'EXECUTE', 'SHOW VIEW'].includes(privilege))
    .join(', ');
}
