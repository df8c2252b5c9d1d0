import { rm } from 'node:fs/promises';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { isEmptyGtids, subtractGtids } from '@radondb/api/gtid';
import { CloneError, isDonorBusy, quote, quoteAccount } from '@radondb/mysql/client';
import { killServersOf, UNLIMITED_MS } from '@radondb/mysql/server';
import { messageOf } from '@radondb/runtime';
import { exists, removeDurably } from '@radondb/runtime/files';
import type { ClonedData, ReplicationSource } from '../../ports.ts';
import { adoptionStatements } from '../accounts/site-accounts.ts';
import { LOAD_FILE, type MysqldLayout } from '../layout.ts';
import { withServer } from '../process/temporary-server.ts';
import type { MysqldSqlAdapter } from '../sql/mysqld-sql.ts';
import { readDonorGtids } from './donor-gtids.ts';
import { type CloneContext, finishCopy } from './finish-copy.ts';
import { createEmptyServer } from './initialise.ts';

const PROGRESS_EVERY_MS = 200;
const BUSY_RETRY_MS = 2_000;
const KILL_MS = 10_000;
/** The scratch server writes nothing, and would otherwise allocate gigabytes. */
const SMALL_REDO_LOG = '--innodb-redo-log-capacity=32M';

/** Cleans up an interrupted clone or initialization, including servers that hold the ports. */
export async function removeUnfinished(layout: MysqldLayout): Promise<void> {
  const folders = [layout.scratch, layout.incoming, layout.initialising];
  await killServersOf(folders, KILL_MS);
  // First, so that a folder that is partly removed is never continued.
  const loadFile = path.join(layout.incoming, LOAD_FILE);
  if (await exists(loadFile)) await removeDurably(loadFile);
  for (const folder of folders) {
    await removeDurably(folder);
    await rm(`${folder}.sql`, { force: true });
  }
}

/**
 * Fills `layout.incoming` with a verified clone that has no replication source. A scratch server
 * clones with DATA DIRECTORY, so that no failure or restart affects the data in use.
 * @throws CloneError
 */
export async function fetchClone(
  donor: ReplicationSource,
  context: CloneContext,
): Promise<ClonedData> {
  const { config, layout, signal } = context;
  await removeUnfinished(layout);
  try {
    // With DATA DIRECTORY, clone_status.GTID_EXECUTED stays empty, so the donor itself is asked.
    const expected = await readDonorGtids(donor, signal);
    await createEmptyServer({
      config,
      credentials: context.credentials,
      folder: layout.scratch,
      logFile: layout.log,
      args: [...(context.args ?? []), SMALL_REDO_LOG],
      signal,
    });
    await withServer(
      context,
      { folder: layout.scratch, mode: 'scratch', end: 'kill', args: [SMALL_REDO_LOG] },
      async (sql) => await takeCloneWhenFree(sql, donor, context),
    );
    await removeDurably(layout.scratch);
    // MySQL does not clone server_uuid. If it ever did, two members would share GTIDs (I11).
    await removeDurably(path.join(layout.incoming, 'auto.cnf'));
    const adoption = context.isForeign ? adoptionStatements(context.credentials) : [];
    const { executed, xa } = await finishCopy(context, adoption);
    const missing = subtractGtids(expected, executed);
    if (!isEmptyGtids(missing))
      throw new CloneError(`the clone lacks transactions that its donor had committed: ${missing}`);
    // A clone starts with crash recovery, which confuses XA transactions that have different
    // formatIDs (docs/design/mysql-facts.md).
    const loss = `recovery of its clone rolled back ${xa} XA transaction(s) that may still be prepared on its donor`;
    return { executed, unsound: xa === 0 ? null : loss };
  } catch (error) {
    await removeUnfinished(layout);
    signal.throwIfAborted();
    throw error instanceof CloneError
      ? error
      : new CloneError(`clone of ${donor.host}:${donor.port} failed: ${messageOf(error)}`, {
          cause: error,
        });
  }
}

/** After a restore or a scale-up, several members need the same donor, possibly for hours each. */
async function takeCloneWhenFree(
  sql: MysqldSqlAdapter,
  donor: ReplicationSource,
  context: CloneContext,
): Promise<void> {
  for (;;) {
    try {
      return await takeClone(sql, donor, context);
    } catch (error) {
      if (!isDonorBusy(error)) throw error;
    }
    context.onProgress({ bytesDone: 0, bytesTotal: 0, isDonorBusy: true });
    await removeDurably(context.layout.incoming);
    await delay(BUSY_RETRY_MS, undefined, { signal: context.signal });
  }
}

async function takeClone(
  sql: MysqldSqlAdapter,
  donor: ReplicationSource,
  context: CloneContext,
): Promise<void> {
  const { signal, layout } = context;
  await sql.execute('clone', `SET GLOBAL clone_valid_donor_list=${quote(donorName(donor))}`);
  // The backup lock would stop the applier of a replica at its next DDL, and block its promotion.
  await sql.execute('clone', 'SET GLOBAL clone_block_ddl=OFF');
  if (donor.caFile !== null)
    await sql.execute('clone', `SET GLOBAL clone_ssl_ca=${quote(donor.caFile)}`);
  const statement =
    `CLONE INSTANCE FROM ${quoteAccount(donor.user, donor.dnsName ?? donor.host)}:${Math.trunc(donor.port)} IDENTIFIED BY ${quote(donor.password)} ` +
    `DATA DIRECTORY = ${quote(layout.incoming)} REQUIRE ${donor.caFile === null ? 'NO SSL' : 'SSL'}`;
  let isOver = false;
  const watching = watchProgress(sql, context, () => isOver);
  try {
    await sql.rows('clone', statement, { deadlineMs: UNLIMITED_MS, signal });
  } finally {
    isOver = true;
    await watching;
  }
}

async function watchProgress(
  sql: MysqldSqlAdapter,
  context: CloneContext,
  isOver: () => boolean,
): Promise<void> {
  while (!isOver()) {
    try {
      const [row] = await sql.rows(
        'read the clone progress',
        'SELECT COALESCE(SUM(ESTIMATE), 0) AS total, COALESCE(SUM(DATA), 0) AS done FROM performance_schema.clone_progress',
      );
      context.onProgress({
        bytesDone: Number(row?.['done'] ?? 0),
        bytesTotal: Number(row?.['total'] ?? 0),
      });
    } catch {
      // The CLONE statement reports any real failure.
    }
    await delay(PROGRESS_EVERY_MS);
  }
}

function donorName(donor: ReplicationSource): string {
  return `${donor.dnsName ?? donor.host}:${Math.trunc(donor.port)}`;
}
