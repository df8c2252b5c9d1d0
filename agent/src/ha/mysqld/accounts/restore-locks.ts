/**
 * An in-place restore locks accounts without a binlog. Its first primary repeats these locks with
 * one, so that a replay from a backup of the parent timeline applies them too.
 */
import { requireAcknowledgers } from '@radondb/mysql/accounts';
import { quoteAccount, type Session } from '@radondb/mysql/client';

const MARK = 'radondb_unlogged_lock';

export async function markUnloggedLock(
  session: Session,
  { user, host }: { readonly user: string; readonly host: string },
): Promise<void> {
  await session.execute(`ALTER USER ${quoteAccount(user, host)} ATTRIBUTE '{"${MARK}": true}'`);
}

/** Do not reuse `session`, because this enables its binary logging. */
export async function logRestoreLocks(session: Session): Promise<void> {
  const rows = await session.rows(
    `SELECT User AS user, Host AS host FROM mysql.user
     WHERE User_attributes->'$.metadata.${MARK}' IS NOT NULL AND account_locked = 'Y'`,
  );
  if (rows.length === 0) return;
  const names = rows.map(({ user, host }) => quoteAccount(String(user), String(host)));
  await requireAcknowledgers(session);
  await session.execute("SET SESSION sql_log_bin=1, gtid_next='AUTOMATIC'");
  await session.execute(
    `ALTER USER IF EXISTS ${names.join(', ')} ACCOUNT LOCK ATTRIBUTE '{"${MARK}": null}'`,
  );
}
