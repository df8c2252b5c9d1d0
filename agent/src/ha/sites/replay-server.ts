import type { ReplayServer } from '@radondb/backup/restore';
import type { Sessions } from '@radondb/mysql/client';

/** STOP REPLICA waits for the transaction that is being applied. */
const STATEMENT_MS = 120_000;

/** The member's own mysqld as the target of a replay. */
export function replayServer(sessions: Pick<Sessions, 'use'>, dataFolder: string): ReplayServer {
  const use = { what: 'apply the archive', deadlineMs: STATEMENT_MS };
  return { dataFolder, rows: (sql) => sessions.use(use, (session) => session.rows(sql)) };
}
