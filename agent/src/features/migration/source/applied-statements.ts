/**
 * Notices when the lead's applier executes a statement instead of row changes. One session of the
 * source can log statements whatever the global binlog_format is, and their rows can differ here.
 */
import type { MysqldSql } from '../../../ha/ports.ts';

const KINDS = 'insert|insert_select|replace|replace_select|update|update_multi|delete|delete_multi';
/** A statement that the channel filters, such as the heartbeat of Amazon RDS, locks no table. */
export const APPLIED_STATEMENTS = `SELECT CONCAT_WS(' ', THREAD_ID, EVENT_NAME, SUM_LOCK_TIME, SUM_ROWS_AFFECTED) AS mark
  FROM performance_schema.threads
  JOIN performance_schema.events_statements_summary_by_thread_by_event_name USING (THREAD_ID)
  WHERE NAME IN ('thread/sql/replica_sql', 'thread/sql/replica_worker')
    AND SUM_LOCK_TIME + SUM_ROWS_AFFECTED > 0
    AND EVENT_NAME IN (${`${KINDS}|load|select`
      .split('|')
      .map((it) => `'statement/sql/${it}'`)
      .join(', ')})`;

/** One mark for each thread and kind. It changes with every such statement. */
export async function readAppliedStatements(
  sql: Pick<MysqldSql, 'rows'>,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const rows = await sql.rows('count replicated statements', APPLIED_STATEMENTS, { signal });
  return rows.map(({ mark }) => String(mark));
}
