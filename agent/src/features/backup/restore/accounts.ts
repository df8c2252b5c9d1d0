/** Decides who owns the accounts and schemas of restored data. Nothing here adds a GTID. */
import { setTimeout as sleep } from 'node:timers/promises';
import { hasReservedPrefix, type Restored } from '@radondb/api/v1';
import {
  CLAIMS_TABLE,
  describeAccount,
  type ListedAccount,
  listAccounts,
  listClaims,
  planAllBinlogWithdrawals,
  planCopy,
  planInPlace,
  renderStatement,
  type SchemaClaim,
  type Statement,
} from '@radondb/mysql/accounts';
import { quote, type Session, Sessions, type SessionTarget } from '@radondb/mysql/client';
import { readApplicationNames } from '../../../ha/mysqld/accounts/application-account.ts';
import { markUnloggedLock } from '../../../ha/mysqld/accounts/restore-locks.ts';

const LISTED = 20;
const QUERY_MS = 30_000;
/** The member's server may be restarting, and a failure would waste the whole restore. */
const RETRY_FOR_MS = 5 * 60_000;
const RETRY_MS = 1_000;

export interface Owners {
  readonly accounts: readonly ListedAccount[];
  readonly claims: readonly SchemaClaim[];
}

/** The entitlement may have ended since the restore point. A MysqlUser that has it sets it again. */
export async function withdrawBinlogAccess(session: Session): Promise<void> {
  await execute(session, await planAllBinlogWithdrawals(session));
}

export async function releaseForCopy(
  session: Session,
  applicationUser: string,
): Promise<Pick<Restored, 'accounts' | 'application'>> {
  const { accounts, claims } = await readOwners(session);
  await execute(session, planCopy(accounts));
  for (const claim of claims) await releaseClaim(session, claim);
  const application = await readApplicationNames(session);
  const open = ofUsers(accounts, applicationUser).filter(
    ({ name, locked }) => !locked && name.user !== application?.username,
  );
  return {
    ...(open.length > 0 && { accounts: listed(open.map(({ name }) => name)) }),
    ...(application !== null && application.username !== applicationUser && { application }),
  };
}

/** @param current the accounts and schema claims of the data that is being replaced */
export async function lockDeleted(
  session: Session,
  current: Owners,
  applicationUser: string,
): Promise<Pick<Restored, 'lockedAccounts'>> {
  const { accounts, claims } = await readOwners(session);
  const { statements, orphans } = planInPlace(ofUsers(accounts, applicationUser), current.accounts);
  await execute(session, statements);
  for (const name of orphans) await markUnloggedLock(session, name);
  const bySchema = new Map(current.claims.map((claim) => [claim.schema, claim]));
  for (const claim of claims) {
    const now = bySchema.get(claim.schema);
    if (now?.uid !== claim.uid) await releaseClaim(session, claim);
    else if (now.retained) await execute(session, [{ do: 'retainSchema', ...claim }]);
  }
  return orphans.length === 0 ? {} : { lockedAccounts: listed(orphans) };
}

/** @param server the member's own mysqld */
export async function readCurrentOwners(
  server: SessionTarget,
  signal: AbortSignal,
): Promise<Owners> {
  using sessions = new Sessions(server);
  const use = { what: 'Cannot read the accounts that are in use', deadlineMs: QUERY_MS, signal };
  for (const end = performance.now() + RETRY_FOR_MS; ; await sleep(RETRY_MS, null, { signal })) {
    try {
      return await sessions.use(use, readOwners);
    } catch (error) {
      if (performance.now() > end) throw error;
    }
  }
}

async function readOwners(session: Session): Promise<Owners> {
  return { accounts: await listAccounts(session), claims: await listClaims(session) };
}

/** Leaves out the accounts that the server and the cluster maintain themselves. */
function ofUsers(accounts: readonly ListedAccount[], applicationUser: string): ListedAccount[] {
  return accounts.filter(
    ({ name: { user } }) => user !== applicationUser && !hasReservedPrefix(user),
  );
}

async function releaseClaim(session: Session, { schema }: SchemaClaim): Promise<void> {
  await session.execute(`UPDATE ${CLAIMS_TABLE} SET uid = '' WHERE name = ${quote(schema)}`);
}

async function execute(session: Session, statements: readonly Statement[]): Promise<void> {
  for (const statement of statements) await session.execute(renderStatement(statement, 'shown'));
}

function listed(names: readonly ListedAccount['name'][]): string[] {
  const more = names.length - LISTED;
  return [...names.slice(0, LISTED).map(describeAccount), ...(more > 0 ? [`${more} more`] : [])];
}
