/** Finds and closes the client sessions that fill the disk or that block super_read_only. */
import { readFile } from 'node:fs/promises';
import { escapeControls } from '@radondb/api/logs';
import { isNotOperatorSql } from '@radondb/api/v1';
import type { WriteSession } from '@radondb/mysql/accounts';
import { MysqlStatementError, type Session } from '@radondb/mysql/client';
import type { SessionSample } from '../../core/disk-usage.ts';
import type { EndedSession } from '../../ports.ts';
import { IS_NO_READ } from './binlog-activity.ts';

const NO_SUCH_THREAD = 1094;
const MAX_SESSIONS = 32;
const TEXT_LENGTH = 200;

export const IS_CLIENT = `(NAME IN ('thread/sql/one_connection', 'thread/sql/event_worker')
  AND ${isNotOperatorSql('PROCESSLIST_USER')} AND PROCESSLIST_COMMAND NOT LIKE 'Binlog Dump%')`;
export const IS_COMMITTING = `(COALESCE(PROCESSLIST_STATE, '') REGEXP 'handler commit|semi-sync ACK' AND ${IS_NO_READ})`;
/** Each statement of a procedure counts separately. Those of a trigger count toward the outer one. */
const IS_STATEMENT = `END_EVENT_ID IS NULL AND EVENT_NAME <> 'statement/sql/call_procedure'
  AND EVENT_NAME REGEXP '^statement/(sql/|com/Execute|sp/stmt)'`;

const SESSIONS = `SELECT THREAD_ID AS thread, PROCESSLIST_ID AS id, THREAD_OS_ID AS os_id,
    ${IS_COMMITTING} AS committing, COALESCE(bytes, 0) AS temporary_bytes,
    PROCESSLIST_STATE REGEXP '^alter(ing)? table' AS alters
  FROM performance_schema.threads LEFT JOIN (SELECT ID, SUM(SIZE) AS bytes
    FROM information_schema.INNODB_SESSION_TEMP_TABLESPACES GROUP BY ID HAVING bytes > 16000000) spaces ON ID = PROCESSLIST_ID
  WHERE ${IS_CLIENT} AND (PROCESSLIST_COMMAND <> 'Sleep' OR bytes > 0 OR NAME LIKE '%event_worker')
    AND (bytes > 0 OR COALESCE(PROCESSLIST_STATE, '') NOT REGEXP '^(Waiting for .* lock|User lock)$')
  ORDER BY temporary_bytes DESC, PROCESSLIST_TIME DESC LIMIT ${MAX_SESSIONS}`;

/** These threads write the sort files of an index build. mysqld does not tell for which session. */
const DDL_THREADS = `SELECT THREAD_OS_ID AS os_id FROM performance_schema.threads
  WHERE NAME REGEXP '^thread/innodb/(parallel_read|ddl)_thread$'`;

/** A write statement holds the global intention lock until it ends, and so does LOCK TABLES ... WRITE. */
const LONG_WRITES = `SELECT PROCESSLIST_ID AS id, ${IS_CLIENT} AS is_client FROM performance_schema.threads
  JOIN (SELECT OWNER_THREAD_ID, MAX(LOCK_TYPE = 'SHARED_NO_READ_WRITE') AS locks_tables
    FROM performance_schema.metadata_locks WHERE LOCK_STATUS = 'GRANTED' GROUP BY 1
    HAVING MAX(OBJECT_TYPE = 'GLOBAL' AND LOCK_TYPE = 'INTENTION_EXCLUSIVE')) holders ON OWNER_THREAD_ID = THREAD_ID
  WHERE (PROCESSLIST_TIME >= 2 OR locks_tables) AND NOT ${IS_COMMITTING}`;

/** Samples the sessions with large temporary tables, and those with the oldest statements. */
export async function sampleSessions(
  session: Session,
  pid: number,
): Promise<readonly SessionSample[]> {
  const rows = await session.rows(SESSIONS);
  if (rows.length === 0) return [];
  const isSampled = `THREAD_ID IN (${rows.map(({ thread }) => Number(thread)).join()})`;
  const statements = await session.rows(
    `SELECT THREAD_ID AS thread, MIN(EVENT_ID) AS id, MAX(ROWS_SENT) AS sent
      FROM performance_schema.events_statements_current WHERE ${isSampled} AND ${IS_STATEMENT} GROUP BY 1`,
  );
  // Most operations write one buffer. For a binlog cache, the result is about a third too high.
  const caches = await session.rows(
    `SELECT THREAD_ID AS thread, COUNT_STAR * @@binlog_cache_size AS bytes
      FROM performance_schema.events_waits_summary_by_thread_by_event_name
      WHERE ${isSampled} AND EVENT_NAME = 'wait/io/file/sql/io_cache'`,
  );
  const helpers = rows.some(({ alters }) => Number(alters) === 1)
    ? await session.rows(DDL_THREADS)
    : [];
  const samples: SessionSample[] = [];
  for (const row of rows) {
    const statement = statements.find(({ thread }) => thread === row['thread']);
    const threads = [row, ...(Number(row['alters']) === 1 ? helpers : [])];
    // The kernel also counts the rows that are sent over TLS.
    const counted = Number(statement?.['sent']) === 0 ? threads : [];
    samples.push({
      id: Number(row['id']),
      statementId: statement === undefined ? null : Number(statement['id']),
      isCommitting: Number(row['committing']) === 1,
      written: await writtenBy(
        pid,
        counted.map((it) => Number(it['os_id'])),
      ),
      cachedBytes: Number(caches.find(({ thread }) => thread === row['thread'])?.['bytes'] ?? 0),
      temporaryBytes: Number(row['temporary_bytes']),
    });
  }
  return samples;
}

/** Performance Schema has no byte counts by thread, so they come from the kernel. */
async function writtenBy(pid: number, threads: readonly number[]): Promise<Map<number, number>> {
  const written = new Map<number, number>();
  for (const thread of threads) {
    // The thread may have exited.
    const io = await readFile(`/proc/${pid}/task/${thread}/io`, 'utf8').catch(() => '');
    const bytes = /^wchar: (\d+)$/m.exec(io)?.[1];
    if (bytes !== undefined) written.set(thread, Number(bytes));
  }
  return written;
}

/**
 * Closes the connection, because KILL QUERY would free neither temporary tablespaces nor the binlog
 * cache. If the session has meanwhile begun to commit, the commit still waits for acknowledgements,
 * and its client gets no answer (I1, fact 1).
 * @returns null if the session has already ended
 */
export async function endSession(session: WriteSession, id: number): Promise<EndedSession | null> {
  const [row] = await session.rows(
    `SELECT PROCESSLIST_USER AS user, PROCESSLIST_INFO AS text,
        (SELECT DIGEST_TEXT FROM performance_schema.events_statements_current s
          WHERE s.THREAD_ID = t.THREAD_ID ORDER BY EVENT_ID LIMIT 1) AS digest
      FROM performance_schema.threads t WHERE PROCESSLIST_ID = ${id}`,
  );
  if (row === undefined) return null;
  try {
    await session.execute(`KILL CONNECTION ${id}`);
  } catch (error) {
    if (error instanceof MysqlStatementError && error.errno === NO_SUCH_THREAD) return null;
    throw error;
  }
  const text = String(row['digest'] ?? `${beforeFirstLiteral(String(row['text'] ?? ''))}...`);
  return {
    id,
    user: escapeControls(String(row['user'])),
    statement: escapeControls(text.slice(0, TEXT_LENGTH)),
  };
}

/** A running prepared statement or event has no digest. Comments end the text too. */
function beforeFirstLiteral(sql: string): string {
  return sql
    .split(/\b\d|[^\w\s`.,()*=]/, 1)
    .join('')
    .replaceAll(/\s+/g, ' ');
}

/** See `MysqldSql.endLongWrites`. */
export async function endLongWrites(
  session: Session,
  onEnded: (ended: EndedSession) => void,
): Promise<boolean> {
  const writers = await session.rows(LONG_WRITES);
  if (writers.length === 0) return false;
  // Only SHOW PROCESSLIST marks a session that is already rolling back.
  const killed = (await session.rows('SHOW PROCESSLIST')).filter(
    (it) => it['Command'] === 'Killed',
  );
  for (const writer of writers) {
    const id = Number(writer['id']);
    if (Number(writer['is_client']) !== 1 || killed.some((it) => Number(it['Id']) === id)) continue;
    const ended = await endSession(session, id);
    if (ended !== null) onEnded(ended);
  }
  return true;
}
