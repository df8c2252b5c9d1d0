/** Applies one relay log file through a replication channel of its own. */

import { link, readdir, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { containsGtids, type GtidSet, parseGtidSet, subtractGtids } from '@radondb/api/gtid';
import { applyStaleGrant } from '@radondb/mysql/accounts';
import { quote } from '@radondb/mysql/client';
import { hasStoppedAtHash, setClassicHashing } from '@radondb/mysql/server';
import { codeOf, messageOf } from '@radondb/runtime';
import { spaceOf } from '@radondb/runtime/files';
import { ReplayError, RestoreError } from './errors.ts';
import type { RelayFile } from './relay-file.ts';

const CHANNEL = 'restore';
const FOR_CHANNEL = `FOR CHANNEL '${CHANNEL}'`;
/** mysqld derives this name from `--relay-log=relay-log` and the channel. */
const RELAY_LOG = `relay-log-${CHANNEL}`;
/** Every file that a replay puts into the data folder starts with this. */
export const RELAY_FILE_PREFIX = RELAY_LOG;
const WAIT_SECONDS = 0.25;
/** An applier can hang without an error. A long statement does not count, as its worker is busy. */
const IDLE_MS = 120_000;
/** On a full disk, mysqld waits instead of failing. */
const MIN_FREE_BYTES = 32 * 1024 ** 2;
const ROW_CONFLICTS = [1032, 1062];
/** ER_DISK_FULL, ER_RECORD_FILE_FULL and ER_TEMP_FILE_WRITE_FAILURE. */
const NO_SPACE = [1021, 1114, 1878];

const WORKERS = `SELECT w.LAST_ERROR_NUMBER AS errno, w.LAST_ERROR_MESSAGE AS message,
    w.APPLYING_TRANSACTION AS gtid, t.PROCESSLIST_STATE AS state,
    UNIX_TIMESTAMP(w.APPLYING_TRANSACTION_ORIGINAL_COMMIT_TIMESTAMP) AS seconds
  FROM performance_schema.replication_applier_status_by_worker w
  LEFT JOIN performance_schema.threads t USING (THREAD_ID) WHERE w.CHANNEL_NAME = '${CHANNEL}'`;

type Row = Readonly<Record<string, unknown>>;

/** A server that runs with `--relay-log=relay-log` and a `server_id` that no event has. */
export interface ReplayServer {
  readonly dataFolder: string;
  /** It is no member, so its channel need not record a position with each transaction. */
  readonly isPrivate?: boolean;
  /** Runs any statement with the agent's privileges. */
  rows(statement: string): Promise<readonly Row[]>;
}

export interface ApplyOptions {
  readonly signal: AbortSignal;
  readonly onExecuted: (executed: GtidSet) => void;
  /** Called with executed transactions of which none has failed. */
  readonly onSucceeded?: (gtids: GtidSet) => Promise<void>;
}

/**
 * Each file needs a fresh channel: an applier hangs when the logical clock of another member's
 * binlog follows. After a failure, the channel is left for the caller to remove.
 * @throws RestoreError
 */
export async function applyRelayFile(
  server: ReplayServer,
  file: RelayFile,
  options: ApplyOptions,
): Promise<void> {
  const name = `${RELAY_LOG}.000001`;
  if (server.isPrivate === true) {
    try {
      // This mode accepts no relay log position, so the file takes the place of the first log.
      await server.rows(
        `CHANGE REPLICATION SOURCE TO SOURCE_HOST='127.0.0.1', SOURCE_AUTO_POSITION=1, REQUIRE_ROW_FORMAT=1, GTID_ONLY=1 ${FOR_CHANNEL}`,
      );
      await server.rows(`FLUSH NO_WRITE_TO_BINLOG RELAY LOGS ${FOR_CHANNEL}`);
      await rm(join(server.dataFolder, name));
      await link(file.path, join(server.dataFolder, name));
      await runChannel(server, file, options);
      return await rm(file.path);
    } catch (error) {
      // A session has logged statements. An ordinary channel skips what has been applied.
      if (!/require_row_format/i.test(messageOf(error))) throw error;
      await dropChannel(server);
    }
  }
  await rename(file.path, join(server.dataFolder, name));
  await writeFile(join(server.dataFolder, `${RELAY_LOG}.index`), `./${name}\n`);
  // The host is never dialed, but without one the channel reports no status.
  await server.rows(
    `CHANGE REPLICATION SOURCE TO SOURCE_HOST='127.0.0.1', RELAY_LOG_FILE='${name}', RELAY_LOG_POS=4 ${FOR_CHANNEL}`,
  );
  await runChannel(server, file, options);
}

async function runChannel(
  server: ReplayServer,
  file: RelayFile,
  options: ApplyOptions,
): Promise<void> {
  await server.rows(`START REPLICA SQL_THREAD ${FOR_CHANNEL}`);
  await waitUntilApplied(server, file.gtids, options).catch(async (error: unknown) => {
    if (error instanceof ReplayError || codeOf(error) !== 'ReplayFailed') throw error;
    // MySQL names no transaction, so the failure counts from the start of the file.
    const gtid = String(subtractGtids(file.gtids, await executedGtids(server)));
    throw new ReplayError({ gtid, atMs: Math.floor(file.firstCommitUs / 1_000) }, messageOf(error));
  });
  await dropChannel(server);
}

/** Removes the channel and the files that an interrupted replay left, if any. */
export async function removeReplayChannel(server: ReplayServer): Promise<void> {
  const channels = await server.rows(
    `SELECT 1 FROM performance_schema.replication_applier_status WHERE CHANNEL_NAME = '${CHANNEL}'`,
  );
  if (channels.length > 0) await dropChannel(server);
  for (const name of await readdir(server.dataFolder))
    if (name.startsWith(RELAY_FILE_PREFIX))
      await rm(join(server.dataFolder, name), { force: true });
}

export async function executedGtids(server: ReplayServer): Promise<GtidSet> {
  const [row] = await server.rows('SELECT @@GLOBAL.gtid_executed AS executed');
  return parseGtidSet(String(row?.['executed']));
}

async function dropChannel(server: ReplayServer): Promise<void> {
  await server.rows(`STOP REPLICA ${FOR_CHANNEL}`);
  await server.rows(`RESET REPLICA ALL ${FOR_CHANNEL}`);
}

async function waitUntilApplied(
  server: ReplayServer,
  gtids: GtidSet,
  { signal, onExecuted, onSucceeded }: ApplyOptions,
): Promise<void> {
  let before = '';
  let activeAtMs = performance.now();
  for (;;) {
    signal.throwIfAborted();
    await server.rows(`DO WAIT_FOR_EXECUTED_GTID_SET(${quote(String(gtids))}, ${WAIT_SECONDS})`);
    const executed = await executedGtids(server);
    const isLast = containsGtids(executed, gtids);
    const succeeded = await succeededOf(server, executed, isLast);
    if (succeeded !== null) await onSucceeded?.(succeeded);
    onExecuted(executed);
    if (succeeded !== null && isLast) return;
    if ((await spaceOf(server.dataFolder)).freeBytes < MIN_FREE_BYTES)
      throw new RestoreError('VolumeTooSmall', 'The volume became full during the replay');
    const [status] = await server.rows(`SHOW REPLICA STATUS ${FOR_CHANNEL}`);
    const workers = await server.rows(WORKERS);
    if (!/^yes$/i.test(String(status?.['Replica_SQL_Running']))) {
      if (!(await repair(server, workers).catch(() => false)))
        throw stoppedError(workers, String(status?.['Last_SQL_Error']));
      await server.rows(`START REPLICA SQL_THREAD ${FOR_CHANNEL}`);
    }
    const isBusy = workers.some(({ state }) => !/^Waiting for (an event|prec)/.test(String(state)));
    if (isBusy || String(executed) !== before) activeAtMs = performance.now();
    before = String(executed);
    if (performance.now() - activeAtMs > IDLE_MS)
      throw new RestoreError('ReplayFailed', `The replay makes no progress after ${executed}`);
  }
}

/** Whether the applier can continue. A stored function may have kept out the MD5() of a view. */
async function repair(server: ReplayServer, workers: readonly Row[]): Promise<boolean> {
  if (await applyStaleGrant(server, CHANNEL)) return true;
  if (server.isPrivate !== true || !(await hasStoppedAtHash(server))) return false;
  if (await server.rows("DO MD5('')").then(Boolean, () => false)) return false;
  const executed = await executedGtids(server);
  const isUsedUp = ({ errno, gtid }: Row): boolean =>
    Number(errno) !== 0 && containsGtids(executed, parseGtidSet(String(gtid)));
  return !workers.some(isUsedUp) && (await setClassicHashing(server, true));
}

/**
 * Without a binlog, a statement that fails can still use up its GTID, just before its worker
 * reports the error. Null if a worker has failed.
 */
async function succeededOf(
  server: ReplayServer,
  executed: GtidSet,
  isLast: boolean,
): Promise<GtidSet | null> {
  if (isLast) await server.rows(`STOP REPLICA ${FOR_CHANNEL}`);
  const workers = await server.rows(WORKERS);
  if (workers.some(({ errno }) => Number(errno) !== 0)) return null;
  const running = workers.map(({ gtid }) => String(gtid)).filter((it) => it.includes(':'));
  return isLast ? executed : subtractGtids(executed, parseGtidSet(running.join()));
}

/** Workers that were merely waiting for their turn to commit report an error too. */
function stoppedError(workers: readonly Row[], coordinatorError: string): RestoreError {
  const failed = workers.filter(({ errno }) => Number(errno) !== 0);
  const cause = failed.find(({ errno }) => Number(errno) !== 3030) ?? failed[0];
  if (cause === undefined)
    return new RestoreError('ReplayFailed', `The replay stopped: ${coordinatorError}`);
  const { errno, gtid, message, seconds } = cause;
  // The rollback has freed the space again. The archive is not at fault.
  if (NO_SPACE.includes(Number(errno)))
    return new RestoreError(
      'VolumeTooSmall',
      `The volume became full during the replay: ${message}`,
    );
  const detail = String(message).replace(/^Worker \d+ failed executing [^;]*; /, '');
  const force = ROW_CONFLICTS.includes(Number(errno))
    ? ', or ignore row conflicts (--ignore-conflicts, or ignoreConflicts: true)'
    : '';
  const problem = `MySQL cannot replay transaction ${String(gtid)} (error ${String(errno)}). Restore to before that GTID, start from a backup taken after it${force}. MySQL reported: ${detail}`;
  const atMs = Math.floor(Number(seconds) * 1_000);
  if (!(atMs > 0) || gtid === '') return new RestoreError('ReplayFailed', problem);
  return new ReplayError({ gtid: String(gtid), atMs }, problem);
}
