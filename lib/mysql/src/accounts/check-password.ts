import type { PasswordCheckAnswer, PasswordCheckRequest } from '@radondb/api/agent-protocol';
import { observeAccounts, type WriteSession } from './observe.ts';
import { isPasswordOf } from './password.ts';

/**
 * Changes nothing. It compares only the owner's own accounts, so that a MysqlUser cannot be used to
 * guess the password of another one.
 */
export async function checkPassword(
  session: WriteSession,
  { owner, user, password }: PasswordCheckRequest,
): Promise<PasswordCheckAnswer> {
  const accounts = await observeAccounts(session, { user, uid: owner.uid });
  const own = accounts.find(({ name, mark }) => name.user === user && mark?.owner === owner.name);
  const { fingerprint = null, sealed, uid, retained } = own?.mark ?? {};
  const differs = fingerprint !== null && !(await isPasswordOf(password, fingerprint));
  // After a restore, the uid is empty, and the account gets the password of its Secret again.
  if (sealed === undefined || uid === '') return { differs };
  return { differs, sealedPassword: sealed, isInherited: uid !== owner.uid && retained === false };
}
