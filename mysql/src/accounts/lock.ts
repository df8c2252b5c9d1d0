/** Shuts an owner's accounts out without dropping them. The next `ensureAccount` unlocks them. */
import type { LockAccountRequest } from '@radondb/api/agent-protocol';
import { quote } from '../client/quote.ts';
import { observeAccounts, type WriteSession } from './observe.ts';
import { planRelease } from './plan-account.ts';
import type { Plan, Statement } from './types.ts';

const UNKNOWN_SESSION = 1094;

/** Once the accounts are locked, this also ends their sessions on this server. */
export async function lookAtLock(
  session: WriteSession,
  { owner, retain }: LockAccountRequest,
): Promise<Plan> {
  const observed = await observeAccounts(session, { user: null, uid: owner.uid });
  const own = observed.filter(({ mark }) => mark?.uid === owner.uid);
  const locks = own
    .filter(({ locked }) => !locked)
    .map(({ name }): Statement => ({ do: 'alterUser', account: name, locked: true }));
  // A user name has only one owner.
  if (locks.length === 0)
    for (const user of new Set(own.map(({ name }) => name.user))) await endSessions(session, user);
  const marks = retain ? planRelease(owner, 'retain', own).statements : [];
  return { statements: [...locks, ...marks], problems: [] };
}

/** KILL does not end the wait of a commit for its acknowledgement, so I1 holds. */
async function endSessions(session: WriteSession, user: string): Promise<void> {
  const rows = await session.rows(
    `SELECT PROCESSLIST_ID AS id FROM performance_schema.threads
     WHERE NAME = 'thread/sql/one_connection' AND CAST(PROCESSLIST_USER AS BINARY) = ${quote(user)}`,
  );
  for (const row of rows) {
    await session.execute(`KILL CONNECTION ${Number(row['id'])}`).catch((error: unknown) => {
      if ((error as { errno?: number }).errno !== UNKNOWN_SESSION) throw error;
    });
  }
}
