/** Turns the files of a clone or a volume snapshot into a data directory that a member can use. */
import { setTimeout as delay } from 'node:timers/promises';
import { type GtidSet, parseGtidSet } from '@radondb/api/gtid';
import { only } from '@radondb/mysql/client';
import {
  logSize,
  MysqldStartError,
  rolledBackSince,
  UNLIMITED_MS,
  watchProgress,
} from '@radondb/mysql/server';
import { backoffMs, type Logger, messageOf } from '@radondb/runtime';
import { syncTree } from '@radondb/runtime/files';
import type { CloneProgress } from '../../ports.ts';
import { recordBase } from '../files/disk-content.ts';
import { type ServerContext, withServer } from '../process/temporary-server.ts';
import type { MysqldSqlAdapter } from '../sql/mysqld-sql.ts';
import { text } from '../sql/observe.ts';
import { recordEmptiedTables } from './emptied-tables.ts';

const ATTEMPTS = 5;
const RETRY_MS = { baseMs: 1_000, maxMs: 30_000 };
const STALLED_MS = 600_000;
const POLL_MS = 1_000;

export interface CloneContext extends ServerContext {
  readonly log: Logger;
  /** The donor belongs to another cluster, and has different internal passwords. */
  readonly isForeign: boolean;
  readonly onProgress: (progress: CloneProgress) => void;
}

/**
 * Recovers `layout.incoming`, removes its replication channel and shuts it down. A failed attempt
 * is repeated on the same files, which may have taken hours to copy.
 * @returns its GTID set, and the number of XA transactions that the recovery rolled back
 */
export async function finishCopy(
  context: CloneContext,
  statements: readonly string[] = [],
): Promise<{ readonly executed: GtidSet; readonly xa: number }> {
  const { layout, signal, log } = context;
  const folder = layout.incoming;
  const report = (finishing: string): void =>
    context.onProgress({ bytesDone: 0, bytesTotal: 0, finishing });
  const logFrom = await logSize(layout.log);
  let executed: GtidSet | null = null;
  for (let attempt = 1; executed === null; attempt += 1) {
    try {
      report('recovering the copy');
      const server = { folder, mode: 'closed', end: 'stop', statements } as const;
      executed = await withServer(context, server, async (sql, pid) => {
        report('checking the copy');
        const gtids = await unlessStalled(prepare(sql, folder), watchProgress(pid));
        report('flushing the copy');
        return gtids;
      });
    } catch (error) {
      const isDamaged = error instanceof MysqldStartError && error.damaged;
      if (signal.aborted || isDamaged || attempt === ATTEMPTS) throw error;
      log.warn({ error: messageOf(error), attempt }, 'cannot finish the copy; retrying');
      await delay(backoffMs(RETRY_MS, attempt), undefined, { signal });
    }
  }
  // This is not retried, because a second sync can succeed although the data was lost.
  await syncTree(folder);
  return { executed, xa: (await rolledBackSince(layout.log, logFrom)).xa };
}

async function prepare(sql: MysqldSqlAdapter, folder: string): Promise<GtidSet> {
  // A clone lacks the donor's relay log, and that of a snapshot may never have been acknowledged.
  await sql.execute("reset the donor's replication channel", 'RESET REPLICA ALL', UNLIMITED_MS);
  const what = 'read the GTID set of the copy';
  const query = 'SELECT @@GLOBAL.gtid_executed AS gtids';
  const row = only(await sql.rows(what, query, { deadlineMs: UNLIMITED_MS }), what);
  const executed = parseGtidSet(text(row['gtids']));
  await recordBase(folder, executed);
  await recordEmptiedTables(sql, folder);
  return executed;
}

/** Waits for `work` until its server has made no progress for ten minutes. */
export async function unlessStalled<T>(
  work: Promise<T>,
  stalledMs: () => Promise<number>,
): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const stalled = new Promise<never>((_, reject) => {
    const check = async (): Promise<void> => {
      if ((await stalledMs()) > STALLED_MS)
        reject(new Error(`mysqld made no progress for ${STALLED_MS / 60_000} minutes`));
    };
    timer = setInterval(() => void check(), POLL_MS);
  });
  return await Promise.race([work, stalled]).finally(() => clearInterval(timer));
}
