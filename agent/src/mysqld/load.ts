/** Builds a data folder from statements, where a clone is not possible. */
import { equalGtids, formatGtidSet } from '@radondb/api/gtid';
import { quote } from '@radondb/mysql/client';
import type { Logger } from '@radondb/runtime';
import { syncTree } from '@radondb/runtime/files';
import type { Loader } from '../ports.ts';
import { type CloneContext, removeUnfinished, withServer } from './clone.ts';
import { recordBase } from './disk-content.ts';
import { createEmptyServer } from './initialise.ts';
import { prepareTimeZones } from './time-zones.ts';

/** After a crash the load starts again, so nothing has to be durable before the end. */
const LOAD_ARGS = ['--innodb-flush-log-at-trx-commit=0', '--innodb-doublewrite=OFF'];

/**
 * Fills `layout.incoming`: a new server is started on it, and `load` writes to that server. The
 * result has exactly the GTID set that `load` returns. After a failure, nothing is left.
 */
export async function loadData(
  load: Loader,
  context: Omit<CloneContext, 'onProgress'> & { readonly log: Logger },
): Promise<void> {
  const { config, credentials, layout, signal, log } = context;
  const folder = layout.incoming;
  await removeUnfinished(layout);
  try {
    await createEmptyServer({ config, credentials, folder, logFile: layout.log, signal });
    // An event is created in the time zone that it was defined in, which can be a named one.
    const zones = await prepareTimeZones(
      { ...layout, data: folder },
      config.mysqld.configFile,
      log,
    );
    const args = [...zones.args, ...LOAD_ARGS];
    const server = { folder, mode: 'scratch', end: 'stop', args } as const;
    const gtids = await withServer(context, server, async (sql) => {
      await zones.finish(sql);
      const loaded = await load(sql);
      await sql.execute('load', 'RESET BINARY LOGS AND GTIDS');
      await sql.execute('load', `SET GLOBAL gtid_purged=${quote(formatGtidSet(loaded))}`);
      const { executed } = await sql.content();
      if (!equalGtids(executed, loaded))
        throw new Error(`the loaded server has the GTID set ${executed} instead of ${loaded}`);
      return loaded;
    });
    await recordBase(folder, gtids);
    await syncTree(folder);
  } catch (error) {
    await removeUnfinished(layout);
    signal.throwIfAborted();
    throw error;
  }
}
