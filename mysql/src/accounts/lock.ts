/** Shuts an owner's accounts out without dropping them. The next `ensureAccount` unlocks them. */
import type { LockAccountRequest } from '@radondb/api/agent-protocol';
import { endSessions, listSessions } from './end-sessions.ts';
import { observeAccounts, type WriteSession } from './observe.ts';
import { planRelease } from './plan-account.ts';
import type { Plan, Statement } from './types.ts';

/** Once the accounts are locked, this also ends their sessions on this server. */
export async function lookAtLock(
  session: WriteSession,
  { owner, retain }: LockAccountRequest,
  onEnded?: (sessions: number) => void,
): Promise<Plan> {
  const observed = await observeAccounts(session, { user: null, uid: owner.uid });
  const own = observed.filter(({ mark }) => mark?.uid === owner.uid);
  const locks = own
    .filter(({ locked }) => !locked)
    .map(({ name }): Statement => ({ do: 'alterUser', account: name, locked: true }));
  // A user name has only one owner.
  if (locks.length === 0) {
    const sessions = await listSessions(session);
    const ended = sessions.filter(({ user }) => own.some(({ name }) => name.user === user));
    await endSessions(session, ended);
    onEnded?.(ended.length);
  }
  const marks = retain ? planRelease(owner, 'retain', own).statements : [];
  return { statements: [...locks, ...marks], problems: [] };
}
