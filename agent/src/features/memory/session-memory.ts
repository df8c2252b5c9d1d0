/** Reads how much memory the client sessions and the buffer pool use. */
import type { Session } from '@radondb/mysql/client';
import { IS_CLIENT, IS_COMMITTING } from '../../ha/mysqld/sql/disk-writers.ts';
import { isPlainWrite, type MemorySample } from './core/memory-usage.ts';

const MAX_SESSIONS = 256;
/** `MemoryUsage` ignores sessions below a size of 8 to 64 MiB, depending on the memory limit. */
const IDLE_SESSION_BYTES = { mayMatter: 8_000_000, matters: 64_000_000 };

const bytesOf = (
  instrument: string,
  level = 'CURRENT',
): string => `(SELECT GREATEST(${level}_NUMBER_OF_BYTES_USED, 0)
  FROM performance_schema.memory_summary_by_thread_by_event_name
  WHERE THREAD_ID = largest.thread AND EVENT_NAME = 'memory/sql/${instrument}')`;

/**
 * Committing sessions are left out, because KILL does not release a session that waits for an
 * acknowledgement (fact 1). Running sessions come before small idle sessions, because MySQL counts
 * only a part of a JSON aggregate. A prepared statement without text is only copying its parameters.
 */
const SESSIONS = `SELECT id, os_id, statement, state, total, running,
    ${bytesOf('JSON')} AS json_bytes,
    ${bytesOf('String::value')} AS string_bytes, ${bytesOf('String::value', 'HIGH')} AS peak_bytes
  FROM (SELECT THREAD_ID AS thread, PROCESSLIST_ID AS id, THREAD_OS_ID AS os_id,
      PROCESSLIST_INFO AS statement, PROCESSLIST_STATE AS state, TOTAL_MEMORY AS total,
      (PROCESSLIST_COMMAND <> 'Sleep' OR NAME LIKE '%event_worker')
        AND (PROCESSLIST_COMMAND <> 'Execute' OR PROCESSLIST_INFO IS NOT NULL)
        AND NOT PROCESSLIST_STATE <=> 'Sending to client' AS running
    FROM performance_schema.threads WHERE ${IS_CLIENT} AND NOT ${IS_COMMITTING}
    HAVING running OR total > ${IDLE_SESSION_BYTES.mayMatter}
    ORDER BY running OR total > ${IDLE_SESSION_BYTES.matters} DESC, total DESC LIMIT ${MAX_SESSIONS}) largest`;

const COUNTED = `SELECT SUM(POOL_SIZE - FREE_BUFFERS) * @@innodb_page_size
    + (SELECT SUM(TOTAL_MEMORY) FROM performance_schema.threads WHERE TYPE = 'FOREGROUND') AS bytes
  FROM information_schema.INNODB_BUFFER_POOL_STATS`;

export async function isMemoryCounted(session: Session): Promise<boolean> {
  const rows = await session.rows(`SELECT NAME FROM performance_schema.setup_instruments
    WHERE NAME IN ('memory/sql/JSON', 'memory/sql/String::value') AND ENABLED = 'YES'`);
  return rows.length === 2;
}

export async function sampleMemory(
  session: Session,
  touchedBy: (thread: number) => number,
): Promise<Pick<MemorySample, 'countedBytes' | 'sessions'>> {
  const rows = await session.rows(SESSIONS);
  const [counted] = await session.rows(COUNTED);
  return {
    countedBytes: Number(counted?.['bytes']),
    sessions: rows.map((row) => ({
      id: Number(row['id']),
      mayAggregate:
        Number(row['running']) === 1 &&
        !isPlainWrite(String(row['statement']), String(row['state'])),
      totalBytes: Number(row['total']),
      jsonBytes: Number(row['json_bytes']),
      stringBytes: Number(row['string_bytes']),
      peakStringBytes: Number(row['peak_bytes']),
      touchedBytes: Number(row['json_bytes']) > 0 ? touchedBy(Number(row['os_id'])) : 0,
    })),
  };
}
