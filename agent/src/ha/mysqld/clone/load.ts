/** Builds a data folder from statements, where a clone is not possible. */
import path from 'node:path';
import { equalGtids, formatGtidSet, type GtidSet, parseGtidSet } from '@radondb/api/gtid';
import { quote } from '@radondb/mysql/client';
import { MysqldStartError } from '@radondb/mysql/server';
import type { Logger } from '@radondb/runtime';
import { readJson, removeDurably, syncTree, writeJsonDurably } from '@radondb/runtime/files';
import type { Loader } from '../../ports.ts';
import { recordBase } from '../files/disk-content.ts';
import { LOAD_FILE } from '../layout.ts';
import { prepareHashing } from '../process/hashing.ts';
import { type ServerContext, withServer } from '../process/temporary-server.ts';
import { prepareTimeZones } from '../process/time-zones.ts';
import type { MysqldSqlAdapter } from '../sql/mysqld-sql.ts';
import { removeUnfinished } from './clone.ts';
import { createEmptyServer } from './initialise.ts';

/** A crash may cost the last second, because the loader keeps its checkpoints in the same server. */
const LOAD_ARGS = ['--innodb-flush-log-at-trx-commit=0'];
/** The server recovers from a crash at its start, and flushes its buffer pool at its end. */
const PATIENCE_MS = 3_600_000;
/** The folder may be damaged, or of another series. One failure can also be a busy port. */
const MAX_FAILED_STARTS = 3;

type LoadContext = ServerContext & { readonly log: Logger };

/** The content of LOAD_FILE. */
interface LoadState {
  readonly failedStarts?: number;
  /** Present once the loader's copy is complete and on the disk. */
  readonly gtids?: string;
  readonly scope?: string;
}

/**
 * Fills `layout.incoming`: a server is started on it, and `loader` writes to that server. The
 * result has exactly the GTID set of the loader's copy. After a failure, the next call continues.
 */
export async function loadData(loader: Loader, context: LoadContext): Promise<void> {
  const { config, credentials, layout, signal, log } = context;
  const folder = layout.incoming;
  const file = path.join(folder, LOAD_FILE);
  const stored = (await readJson(file)) as LoadState | null;
  // A complete copy has no checkpoints from which it could continue.
  const isOutdated = stored?.gtids !== undefined && stored.scope !== loader.scope;
  if (isOutdated) log.warn({ folder }, 'discarding the copy, because other schemas are selected');
  const state = isOutdated ? null : stored;
  try {
    if (state === null) {
      await removeUnfinished(layout);
      await createEmptyServer({ config, credentials, folder, logFile: layout.log, signal });
      await syncTree(folder);
    } else log.info({ folder }, 'continuing the unfinished copy');
    await recordBase(folder, await runLoader(loader, state, context));
    await syncTree(folder);
  } catch (error) {
    signal.throwIfAborted();
    if (state === null || !(error instanceof MysqldStartError)) throw error;
    const failedStarts = (state.failedStarts ?? 0) + 1;
    if (failedStarts < MAX_FAILED_STARTS) await writeJsonDurably(file, { ...state, failedStarts });
    else {
      log.warn({ folder }, 'discarding the unfinished copy, because mysqld does not start on it');
      await removeDurably(file);
    }
    throw error;
  }
}

async function runLoader(loader: Loader, state: LoadState | null, context: LoadContext) {
  const { config, layout, log } = context;
  const folder = layout.incoming;
  const record = async (sql: MysqldSqlAdapter, gtids: string | undefined): Promise<void> => {
    await sql.rows('load', 'FLUSH LOCAL ENGINE LOGS', { deadlineMs: PATIENCE_MS });
    await writeJsonDurably(path.join(folder, LOAD_FILE), { gtids, scope: loader.scope });
  };
  // An event is created in the time zone that it was defined in, which can be a named one.
  const zones = await prepareTimeZones({ ...layout, data: folder }, config.mysqld.configFile, log);
  const args = [...zones.args, ...LOAD_ARGS];
  const server = { folder, mode: 'scratch', end: 'stop', args, patienceMs: PATIENCE_MS } as const;
  return await withServer(context, server, async (sql): Promise<GtidSet> => {
    await zones.finish(sql);
    await prepareHashing(sql, config, log);
    await record(sql, state?.gtids);
    const loaded = state?.gtids === undefined ? await loader.copy() : parseGtidSet(state.gtids);
    await record(sql, formatGtidSet(loaded));
    await loader.finish(sql);
    await sql.execute('load', 'RESET BINARY LOGS AND GTIDS');
    await sql.execute('load', `SET GLOBAL gtid_purged=${quote(formatGtidSet(loaded))}`);
    const { executed } = await sql.content();
    if (!equalGtids(executed, loaded))
      throw new Error(`the loaded server has the GTID set ${executed} instead of ${loaded}`);
    return loaded;
  });
}
