/**
 * Clients of a replica can block its applier indefinitely with FLUSH TABLES WITH READ LOCK, LOCK
 * TABLES, a long query or an open transaction.
 */

import { escapeControls } from '@radondb/api/logs';
import { isNotOperatorSql } from '@radondb/api/v1';
import type { Session } from '@radondb/mysql/client';
import { isClient } from './observe.ts';

export interface Blocker {
  readonly id: number;
  readonly user: string;
  readonly host: string;
  /** A table, or the kind of lock. */
  readonly lock: string;
  /** False for the operator's own work, such as a backup or a comparison. */
  readonly isClient: boolean;
}

/** Metadata locks that conflict with a row change. SHARED is the global read lock. */
const STRONG_LOCKS = `'SHARED', 'SHARED_READ_ONLY', 'SHARED_NO_WRITE', 'SHARED_NO_READ_WRITE', 'EXCLUSIVE'`;

/** Lowercase words without comments, each between spaces. */
const wordsOf = (text: string): string =>
  `REGEXP_REPLACE(CONCAT(' ', LOWER(CONVERT(${text} USING utf8mb4)), ' '), '(/[*][^!].*?[*]/|[^[:alnum:]_])+', ' ')`;

/**
 * `is_direct` is false for a session that may only be queued at the same table, or that has not
 * opened the table that is being flushed. A row lock has the ID of the thread that created it, which
 * need not be its owner. INNODB_TRX knows the owner, but it is a cache and can lack a new transaction.
 */
const LOCK_HOLDERS = `
    SELECT held.OWNER_THREAD_ID AS THREAD_ID,
        COALESCE(CONCAT(held.OBJECT_SCHEMA, '.', held.OBJECT_NAME), LOWER(held.OBJECT_TYPE)) AS object,
        IF(applier.awaits_flush,
          (held.OWNER_THREAD_ID, held.OBJECT_SCHEMA, held.OBJECT_NAME) IN (
            SELECT OWNER_THREAD_ID, OBJECT_SCHEMA, OBJECT_NAME FROM performance_schema.table_handles),
          held.LOCK_STATUS = 'GRANTED') AS is_direct
      FROM applier
      JOIN performance_schema.metadata_locks wanted ON wanted.OWNER_THREAD_ID = applier.THREAD_ID
      JOIN performance_schema.metadata_locks held ON held.OBJECT_TYPE = wanted.OBJECT_TYPE
        AND held.OBJECT_SCHEMA <=> wanted.OBJECT_SCHEMA AND held.OBJECT_NAME <=> wanted.OBJECT_NAME
      WHERE (wanted.LOCK_STATUS = 'PENDING' AND held.LOCK_TYPE IN (${STRONG_LOCKS}))
        OR (held.LOCK_STATUS = 'GRANTED' AND wanted.LOCK_STATUS = 'PENDING' AND wanted.LOCK_TYPE IN (${STRONG_LOCKS}))
        OR (held.LOCK_STATUS = 'GRANTED' AND applier.awaits_flush AND wanted.OBJECT_TYPE = 'TABLE')
    UNION SELECT IF(trx.trx_id IS NULL, waits.BLOCKING_THREAD_ID, owner.THREAD_ID), 'row lock', TRUE FROM applier
      JOIN performance_schema.data_lock_waits waits ON waits.REQUESTING_THREAD_ID = applier.THREAD_ID
      LEFT JOIN information_schema.INNODB_TRX trx ON trx.trx_id = waits.BLOCKING_ENGINE_TRANSACTION_ID
      LEFT JOIN performance_schema.threads owner ON owner.PROCESSLIST_ID = trx.trx_mysql_thread_id`;

/**
 * A replicated FLUSH TABLES takes no lock. It waits for the statements that had opened a table before
 * it: any table, or one that it names. Unlike the index on THREAD_ID, a scan finds every worker.
 */
const TABLE_USERS = `
    SELECT STRAIGHT_JOIN owner.THREAD_ID, CONCAT(opened.OBJECT_SCHEMA, '.', opened.OBJECT_NAME) AS object,
        owner.PROCESSLIST_TIME >= TIMESTAMPDIFF(SECOND, worker.APPLYING_TRANSACTION_START_APPLY_TIMESTAMP, NOW(6)) AS is_direct
      FROM performance_schema.replication_applier_status_by_worker worker
      JOIN applier ON applier.THREAD_ID = worker.THREAD_ID
      JOIN performance_schema.table_handles opened
      JOIN performance_schema.threads owner ON owner.THREAD_ID = opened.OWNER_THREAD_ID
      WHERE awaits_flush AND LOCATE(' flush ', ${wordsOf('statement')}) AND (REGEXP_LIKE(${wordsOf('statement')}, ' tables? $')
        OR LOCATE(${wordsOf('opened.OBJECT_NAME')}, ${wordsOf('statement')}))`;

const blockersQuery = (blockers: string, condition: string): string => `WITH applier AS (
    SELECT THREAD_ID, PROCESSLIST_STATE = 'Waiting for table flush' AS awaits_flush,
      (SELECT MIN(SQL_TEXT) FROM performance_schema.events_statements_current s WHERE s.THREAD_ID = threads.THREAD_ID) AS statement
    FROM performance_schema.threads WHERE NAME IN ('thread/sql/replica_worker', 'thread/sql/replica_sql')),
  blocker AS (${blockers})
  SELECT p.ID AS id, p.USER AS user, t.PROCESSLIST_HOST AS host, ${isNotOperatorSql('p.USER')} AS is_client,
      MIN(object) AS object, MAX(is_direct) AS is_direct, p.COMMAND = 'Killed' AS is_killed
    FROM blocker JOIN performance_schema.threads t USING (THREAD_ID)
    JOIN performance_schema.processlist p ON p.ID = t.PROCESSLIST_ID
    WHERE ${condition} GROUP BY p.ID, p.USER, p.COMMAND, t.PROCESSLIST_HOST ORDER BY p.ID`;

async function readBlockers(session: Session, condition: string): ReturnType<Session['rows']> {
  const holders = await session.rows(blockersQuery(LOCK_HOLDERS, condition));
  return holders.length > 0 ? holders : await session.rows(blockersQuery(TABLE_USERS, condition));
}

/** The sessions that the applier waits for. Queued sessions count only if nothing else explains the wait. */
export async function findApplierBlockers(session: Session): Promise<readonly Blocker[]> {
  const rows = await readBlockers(session, "t.NAME = 'thread/sql/one_connection'");
  const direct = rows.filter((row) => Number(row['is_direct']) === 1);
  return (direct.length > 0 ? direct : rows)
    .filter((row) => Number(row['is_killed']) !== 1)
    .map((row) => ({
      id: Number(row['id']),
      user: escapeControls(String(row['user'])),
      host: String(row['host']),
      lock: escapeControls(String(row['object'])),
      isClient: Number(row['is_client']) === 1,
    }));
}

/** A change of primary cannot wait, so this disconnects the queued clients too. Returns their number. */
export async function killApplierBlockers(
  session: Session,
  ownUsers: readonly string[],
): Promise<number> {
  const rows = await readBlockers(session, `${isClient(ownUsers)} AND p.COMMAND <> 'Killed'`);
  for (const row of rows) {
    // The session may have ended in the meantime.
    await session.execute(`KILL CONNECTION ${Number(row['id'])}`).catch(() => {});
  }
  return rows.length;
}
