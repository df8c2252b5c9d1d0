/**
 * Clients of a replica can block its applier indefinitely with FLUSH TABLES WITH READ LOCK, LOCK
 * TABLES or an open transaction. That only causes lag, until a change of primary needs the applier.
 */

import type { Session } from '@radondb/mysql/client';
import { isClient } from './observe.ts';

/** Metadata locks that conflict with a row change. SHARED is the global read lock. */
const STRONG_LOCKS = `'SHARED', 'SHARED_READ_ONLY', 'SHARED_NO_WRITE', 'SHARED_NO_READ_WRITE', 'EXCLUSIVE'`;

/** Disconnects the clients whose locks an applier thread is waiting for, and no others. Returns their number. */
export async function killApplierBlockers(
  session: Session,
  ownUsers: readonly string[],
): Promise<number> {
  const rows = await session.rows(`WITH applier AS (
      SELECT THREAD_ID, PROCESSLIST_STATE = 'Waiting for table flush' AS awaits_flush
      FROM performance_schema.threads WHERE NAME IN ('thread/sql/replica_worker', 'thread/sql/replica_sql')),
    blocker AS (
      SELECT held.OWNER_THREAD_ID AS THREAD_ID FROM applier
        JOIN performance_schema.metadata_locks wanted ON wanted.OWNER_THREAD_ID = applier.THREAD_ID
        JOIN performance_schema.metadata_locks held ON held.OBJECT_TYPE = wanted.OBJECT_TYPE
          AND held.OBJECT_SCHEMA <=> wanted.OBJECT_SCHEMA AND held.OBJECT_NAME <=> wanted.OBJECT_NAME
        WHERE (wanted.LOCK_STATUS = 'PENDING' AND held.LOCK_TYPE IN (${STRONG_LOCKS}))
          OR (held.LOCK_STATUS = 'GRANTED' AND wanted.LOCK_STATUS = 'PENDING' AND wanted.LOCK_TYPE IN (${STRONG_LOCKS}))
          OR (held.LOCK_STATUS = 'GRANTED' AND applier.awaits_flush AND wanted.OBJECT_TYPE = 'TABLE')
      UNION SELECT waits.BLOCKING_THREAD_ID FROM applier
        JOIN performance_schema.data_lock_waits waits ON waits.REQUESTING_THREAD_ID = applier.THREAD_ID)
    SELECT p.ID AS id FROM blocker JOIN performance_schema.threads t USING (THREAD_ID)
      JOIN performance_schema.processlist p ON p.ID = t.PROCESSLIST_ID WHERE ${isClient(ownUsers)}
        AND p.COMMAND <> 'Killed'`);
  for (const row of rows) {
    // The session may have ended in the meantime.
    await session.execute(`KILL CONNECTION ${Number(row['id'])}`).catch(() => {});
  }
  return rows.length;
}
