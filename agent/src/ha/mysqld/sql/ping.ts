/** The liveness write: it fails when the disk stalls, and not when a client holds a lock. */
import { LOCK_WAITS, MysqlStatementError, quote, type Session } from '@radondb/mysql/client';

const PING = 'UPDATE radondb.ping SET pings = pings + 1 WHERE id = 1';
const PINGS = `SELECT 1 FROM performance_schema.processlist
  WHERE INFO = ${quote(PING)} AND USER = SUBSTRING_INDEX(USER(), '@', 1)`;
/** The minimum that MySQL allows, and well below the deadline of the write. */
const SHORT_LOCK_WAITS = 'lock_wait_timeout=1, innodb_lock_wait_timeout=1';
const HAS_QUEUE = /^\d+ queries inside InnoDB, [1-9]\d* queries in queue$/m;
const READ_ONLY = 1290;
/** ER_LOCK_WAIT_TIMEOUT and ER_LOCK_DEADLOCK. */
const BLOCKED = [1205, 1213];

/** The session must not write to the binary log. The caller enforces the deadline. */
export async function ping(session: Session): Promise<void> {
  await session.execute(`SET SESSION ${SHORT_LOCK_WAITS}`);
  try {
    await session.execute(PING);
  } catch (error) {
    if (!(error instanceof MysqlStatementError)) throw error;
    if (error.errno === READ_ONLY) return;
    if (!BLOCKED.includes(error.errno) || (await isEarlierPingStuck(session))) throw error;
    // No client lock blocks this statement, and it hangs if the redo log cannot be synced.
    await session.execute('FLUSH NO_WRITE_TO_BINLOG ENGINE LOGS');
  } finally {
    await session.execute(`SET SESSION ${LOCK_WAITS}`);
  }
}

/** A write that hangs on the disk keeps its row lock after the agent has given up on it. */
async function isEarlierPingStuck(session: Session): Promise<boolean> {
  return (await session.rows(PINGS)).length > 0;
}

/**
 * Whether the write waits for one of the slots of `innodb_thread_concurrency`, which a slow read
 * can keep until it ends. InnoDB's status does not return if its locks are deadlocked.
 */
export async function isPingQueued(session: Session): Promise<boolean> {
  const pings = await session.rows(
    `${PINGS} AND STATE = 'updating' AND @@innodb_thread_concurrency > 0`,
  );
  if (pings.length === 0) return false;
  const status = await session.rows('SHOW ENGINE INNODB STATUS');
  return status.some(({ Status }) => HAS_QUEUE.test(String(Status)));
}
