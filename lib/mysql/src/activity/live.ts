/** Reads the activity of one server from the Performance Schema. It needs only SELECT. */
import type { ActivityRows } from '@radondb/api/agent-protocol';
import { isNotOperatorSql } from '@radondb/api/v1';
import { DIGEST_TEXT, HAS_DIGEST, LAST_CALL, type Query, SELECT } from './sessions.ts';

const IS_OWN = `(NOT ${isNotOperatorSql('t.PROCESSLIST_USER')} OR t.PROCESSLIST_ID = CONNECTION_ID())`;
const SERVER = `SELECT @@report_host, @@max_connections, VARIABLE_VALUE,
    (SELECT COUNT(*) FROM performance_schema.threads WHERE NAME = 'thread/sql/one_connection')
  FROM performance_schema.global_status WHERE VARIABLE_NAME = 'Questions'`;
const OWN_QUESTIONS = `SELECT THREAD_ID, SUM(COUNT_STAR) FROM performance_schema.threads t
  JOIN performance_schema.events_statements_summary_by_thread_by_event_name USING (THREAD_ID)
  WHERE ${IS_OWN} AND EVENT_NAME LIKE 'statement/sql/%' GROUP BY THREAD_ID`;
/**
 * An applier's PROCESSLIST_TIME counts from the start on the primary, and its PROCESSLIST_INFO can
 * be NULL.
 */
const SESSIONS = `${SELECT} t.THREAD_ID, t.PROCESSLIST_ID, t.PROCESSLIST_USER, t.PROCESSLIST_HOST, t.PROCESSLIST_DB,
    t.PROCESSLIST_COMMAND, t.PROCESSLIST_STATE,
    COALESCE(TIMESTAMPDIFF(SECOND, w.APPLYING_TRANSACTION_START_APPLY_TIMESTAMP, NOW(6)), t.PROCESSLIST_TIME),
    IF(x.STATE = 'ACTIVE', x.TIMER_WAIT / 1e12, NULL), LEFT(COALESCE(t.PROCESSLIST_INFO, s.SQL_TEXT), 1024),
    t.NAME = 'thread/sql/one_connection' AND NOT ${IS_OWN},
    t.NAME IN ('thread/sql/replica_worker', 'thread/sql/replica_sql'),
    t.PROCESSLIST_INFO IS NOT NULL OR s.END_EVENT_ID IS NULL,
    COALESCE(IF(x.STATE = 'ACTIVE' AND t.PROCESSLIST_COMMAND = 'Sleep' AND s.EVENT_NAME <> 'statement/com/Execute', ${LAST_CALL}, NULL),
      IF(${HAS_DIGEST}, ${DIGEST_TEXT}, NULL)) AS digested, IF(${HAS_DIGEST}, s.DIGEST, NULL) AS digest,
    proxied.THREAD_ID IS NOT NULL AS is_proxied, FLOOR(100 * g.WORK_COMPLETED / NULLIF(g.WORK_ESTIMATED, 0)) AS progress
  FROM performance_schema.threads t
  LEFT JOIN performance_schema.events_transactions_current x ON x.THREAD_ID = t.THREAD_ID
  LEFT JOIN performance_schema.events_statements_current s ON s.THREAD_ID = t.THREAD_ID AND s.NESTING_EVENT_LEVEL = 0
  LEFT JOIN (SELECT DISTINCT THREAD_ID, APPLYING_TRANSACTION_START_APPLY_TIMESTAMP
    FROM performance_schema.replication_applier_status_by_worker WHERE APPLYING_TRANSACTION <> '') w ON w.THREAD_ID = t.THREAD_ID
  LEFT JOIN performance_schema.events_stages_current g ON g.THREAD_ID = t.THREAD_ID AND g.END_EVENT_ID IS NULL
  LEFT JOIN (SELECT DISTINCT THREAD_ID FROM performance_schema.user_variables_by_thread
    WHERE VARIABLE_NAME = 'radondb_proxy') proxied ON proxied.THREAD_ID = t.THREAD_ID
  WHERE t.PROCESSLIST_ID IS NOT NULL`;
/**
 * The thread of the transaction `id`. A row lock has the ID of the thread that created it, which is
 * another one if that made an implicit lock explicit or split the page. Only the transaction itself
 * creates its table locks. The result is 0 if that thread has left it, as after XA PREPARE.
 */
const OWNER = `(SELECT IF(EXISTS (SELECT 1 FROM performance_schema.events_transactions_current x
      WHERE x.THREAD_ID = own.THREAD_ID AND (x.STATE <> 'ACTIVE' OR x.XA_STATE = 'PREPARED' OR x.EVENT_ID > own.EVENT_ID)), 0, own.THREAD_ID)
    FROM performance_schema.data_locks own WHERE own.ENGINE_TRANSACTION_ID = id AND own.LOCK_TYPE = 'TABLE' LIMIT 1)`;
/**
 * A queue on one row has a pair for every two sessions in it, so the number of pairs is limited.
 */
const ROW_LOCKS = `WITH w AS (SELECT * FROM performance_schema.data_lock_waits LIMIT 500),
  holder AS (SELECT id, ${OWNER} AS thread
    FROM (SELECT DISTINCT w.BLOCKING_ENGINE_TRANSACTION_ID AS id FROM w STRAIGHT_JOIN performance_schema.data_locks h
      ON h.ENGINE_LOCK_ID = w.BLOCKING_ENGINE_LOCK_ID AND h.ENGINE = w.ENGINE WHERE h.LOCK_STATUS = 'GRANTED') granted LIMIT 500)
  SELECT DISTINCT w.REQUESTING_THREAD_ID, COALESCE(holder.thread, w.BLOCKING_THREAD_ID) AS holder, l.OBJECT_SCHEMA, l.OBJECT_NAME
  FROM w STRAIGHT_JOIN performance_schema.data_locks l ON l.ENGINE_LOCK_ID = w.REQUESTING_ENGINE_LOCK_ID AND l.ENGINE = w.ENGINE
  LEFT JOIN holder ON holder.id = w.BLOCKING_ENGINE_TRANSACTION_ID`;
const METADATA_LOCKS = `SELECT w.OWNER_THREAD_ID, h.OWNER_THREAD_ID AS holder, w.OBJECT_TYPE, w.OBJECT_SCHEMA, w.OBJECT_NAME,
    w.LOCK_TYPE, h.LOCK_TYPE AS held, h.LOCK_STATUS
  FROM performance_schema.metadata_locks w JOIN performance_schema.metadata_locks h
    ON h.OBJECT_TYPE = w.OBJECT_TYPE AND h.OBJECT_SCHEMA <=> w.OBJECT_SCHEMA AND h.OBJECT_NAME <=> w.OBJECT_NAME
  WHERE w.LOCK_STATUS = 'PENDING' AND h.OWNER_THREAD_ID <> w.OWNER_THREAD_ID
    AND (h.LOCK_STATUS = 'GRANTED' OR h.LOCK_TYPE IN ('EXCLUSIVE', 'SHARED_NO_READ_WRITE', 'SHARED_NO_WRITE')
      OR h.LOCK_TYPE = 'SHARED' AND w.LOCK_TYPE = 'INTENTION_EXCLUSIVE')
  LIMIT 5000`;
const DIGESTS = `SELECT SCHEMA_NAME, DIGEST, LEFT(DIGEST_TEXT, 1024), COUNT_STAR, SUM_TIMER_WAIT / 1e9, SUM_ROWS_EXAMINED
  FROM performance_schema.events_statements_summary_by_digest`;

/** It needs PROCESS. A lock's ID ends with its tablespace, page and record, and its address. */
export const INNODB_TRANSACTIONS = `SELECT trx_mysql_thread_id, SUBSTRING_INDEX(SUBSTRING_INDEX(trx_requested_lock_id, ':', -4), ':', 3) AS record,
    trx_isolation_level IN ('REPEATABLE READ', 'SERIALIZABLE') OR trx_query IS NOT NULL AS has_snapshot, trx_rows_modified,
    (SELECT COUNT FROM information_schema.INNODB_METRICS WHERE NAME = 'trx_rseg_history_len') AS unpurged
  FROM information_schema.INNODB_TRX`;

/** Sessions do not show which host entry of a user name they have matched, so the limits are added. */
export const ACCOUNT_LIMITS = `SELECT User, SUM(allowed) FROM (SELECT User,
    IF(max_user_connections > 0, max_user_connections, @@GLOBAL.max_user_connections) AS allowed FROM mysql.user) u
  GROUP BY User HAVING MIN(allowed) > 0`;

export async function readActivity(query: Query): Promise<ActivityRows> {
  return {
    rowLocks: await query(ROW_LOCKS),
    metadataLocks: await query(METADATA_LOCKS),
    sessions: await query(SESSIONS),
    digests: await query(DIGESTS),
    // The counters come last, because the caller notes the time when it has the result.
    server: await query(SERVER),
    ownQuestions: await query(OWN_QUESTIONS),
  };
}
