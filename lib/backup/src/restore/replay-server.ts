/** Runs the private server that replays an archive, and follows each change of the settings. */
import { writeFile } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { containsGtids, equalGtids, type GtidSet, parseGtidSet } from '@radondb/api/gtid';
import { removeStandIns } from '@radondb/mysql/accounts';
import type { Session } from '@radondb/mysql/client';
import {
  hasOwnHashFunction,
  loadHashingForReplay,
  type ReplaySettings,
  readRecordedSettings,
  UNLIMITED_MS,
  type Workplace,
  withPrivateServer,
} from '@radondb/mysql/server';
import { codeOf } from '@radondb/runtime';
import { spaceOf } from '@radondb/runtime/files';
import { BackupError } from '../errors.ts';
import type { Store } from '../store/store.ts';
import { executedGtids, type ReplayServer } from './applier.ts';
import { describeAssumed } from './assumed-settings.ts';
import { type Checkpoint, requireCrashSafe } from './checkpoint.ts';
import { ReplayError, RestoreError } from './errors.ts';
import type { RestorePlan } from './plan.ts';
import { type Replayed, replaySpans, storedBytesOf } from './replay.ts';
import {
  differingSettings,
  guessSettings,
  onlineChanges,
  replayMyCnf,
  settingArgs,
} from './replay-settings.ts';
import { countReaders, sizeReplay } from './replay-size.ts';

/** The transactions that a crash loses are replayed again. */
const REPLAY_ARGS = [
  '--event-scheduler=OFF',
  '--innodb-flush-log-at-trx-commit=0',
  // The applier skips the events of its own server ID without an error.
  '--server-id=4294967295',
  // Nobody reads meanwhile, and transactions that depend on each other still keep their order.
  '--replica-preserve-commit-order=OFF',
  '--loose-mysql-native-password=ON',
  // Only the tables of the applier and its threads are read.
  ...['error', 'digests', 'accounts', 'hosts', 'users'].map(
    (it) => `--performance-schema-${it}-size=0`,
  ),
  ...['waits', 'stages', 'statements', 'transactions'].flatMap((it) =>
    ['', '-long'].map((long) => `--performance-schema-events-${it}-history${long}-size=0`),
  ),
  ...['memory-classes', 'table-instances', 'table-handles', 'file-instances', 'metadata-locks'].map(
    (it) => `--performance-schema-max-${it}=0`,
  ),
  '--performance-schema-instrument=statement/%=OFF',
  '--performance-schema-instrument=transaction=OFF',
  '--innodb-log-buffer-size=16M',
  // A session may have switched it off for a statement, and the binlog does not say so.
  '--innodb-strict-mode=OFF',
];

export interface ReplayServerOptions {
  readonly place: Workplace;
  /** An interrupted restore of the same plan continues in it. Any other content is deleted. */
  readonly folder: string;
  /** age private keys. */
  readonly identities?: readonly string[] | undefined;
  readonly ignoreConflicts?: boolean | undefined;
  /** The bytes that the server may use, asked just before it starts. By default it is small. */
  readonly serverMemory?: (() => Promise<number | undefined>) | undefined;
  /** The work reads all tables and changes nothing. It gets several sessions. */
  readonly onlyReads?: boolean;
  /** This much of the volume must stay free. */
  readonly reserveBytes?: number;
  readonly signal: AbortSignal;
  /** Counts the stored bytes of each phase. */
  readonly report: (progress: { phase: string; bytesDone: number; bytesTotal: number }) => void;
}

export type Planned = Pick<RestorePlan, 'backup' | 'spans' | 'point'>;

export interface RestoredServer extends Replayed {
  /** It has every privilege, whatever has become of the accounts. */
  readonly session: Session;
  /** More such sessions, with `onlyReads`. */
  readonly others: readonly Session[];
  /** A warning, if the settings of the replay had to be assumed and could matter. */
  readonly assumed: string | undefined;
}

interface Run {
  readonly store: Store;
  readonly plan: Planned;
  readonly checkpoint: Checkpoint;
  /** The first one with which mysqld starts is used. */
  readonly myCnfs: readonly string[];
  readonly start: 'first' | 'resumed' | Remedy;
}

/** To assume other settings, to apply one transaction at a time, or to leave MD5() unloaded. */
export type Remedy = 'second' | 'serial' | 'unhashed';

/** The replay has failed, and may succeed if it starts again from the backup. */
export class CurableError extends RestoreError {
  readonly remedy: Remedy;

  constructor(cause: RestoreError, remedy: Remedy) {
    super(cause.code, cause.message);
    this.remedy = remedy;
  }
}

function withRemedy(error: unknown, { start, plan }: Run, hasOtherSettings: boolean): unknown {
  // The files of a snapshot can be used only once.
  if (!(error instanceof ReplayError) || plan.backup.snapshot !== undefined) return error;
  if (start !== 'first' && start !== 'resumed') return error;
  // The component refuses DROP FUNCTION for its names, so the primary did not have it.
  if (error.message.includes('(error 3623)')) return new CurableError(error, 'unhashed');
  // The values of FTS_DOC_ID must ascend, which MySQL ignores when it finds independent transactions.
  if (error.message.includes('Invalid InnoDB FTS Doc ID')) return new CurableError(error, 'serial');
  return hasOtherSettings ? new CurableError(error, 'second') : error;
}

/** @throws CurableError, or what `withRestoredData` throws */
export async function replay<T>(
  run: Run,
  options: ReplayServerOptions,
  work: (server: RestoredServer) => Promise<T>,
): Promise<T> {
  const { backup } = run.plan;
  const [myCnf = '', ...fallbacks] = run.myCnfs;
  const guess = guessSettings(backup.mysql.settings, myCnf);
  const assumed = run.start === 'second' ? guess.second : guess.first;
  const hasSecond = differingSettings(assumed, guess.second).length > 0;
  const args = await serverArgs(run, options);
  const optionFile = join(options.place.directory, 'replay.cnf');
  await writeFile(optionFile, replayMyCnf(myCnf), { mode: 0o600 });
  let settings = assumed;
  let hasStarted = false;
  let hasLoaded = false;
  let isContinued = run.start === 'resumed';
  let isAssumed = isContinued && !('default_time_zone' in backup.mysql.settings);

  const finish = async (server: ReplayServer, done: Omit<RestoredServer, 'assumed'>) => {
    const { session, gtids, transactions } = done;
    requireExactly(gtids, await executedGtids(server));
    if (hasLoaded && backup.snapshot === undefined && (await hasOwnHashFunction(session)))
      throw new CurableError(new RestoreError('ReplayFailed', 'MD5() was replaced'), 'unhashed');
    const isWarned = isAssumed && transactions > 0;
    const others = run.start === 'second' ? guess.first : guess.ofSpec;
    const warning = isWarned ? await describeAssumed(session, assumed, others) : undefined;
    const result = await work({ ...done, assumed: warning });
    requireExactly(gtids, await executedGtids(server));
    return result;
  };
  /** Resolves to null if the server must be started again with other settings. */
  const restore = async (session: Session, others: Session[]): Promise<{ result: T } | null> => {
    const server = {
      dataFolder: options.folder,
      isPrivate: true,
      rows: (sql: string) => session.rows(sql),
    };
    if (!hasStarted) await checkData(server, run);
    if (!hasStarted && run.start !== 'unhashed') hasLoaded = await loadHashingForReplay(session);
    hasStarted = true;
    for (;;) {
      const recorded = await readRecordedSettings(session);
      const statements = recorded === null ? [] : onlineChanges(settings, recorded);
      settings = recorded ?? settings;
      if (statements === null) return null;
      for (const statement of statements) await session.execute(statement);
      isAssumed ||= recorded === null;
      const replayed = await replayNext(server, run, options, isContinued).catch(
        (cause: unknown) => {
          throw withRemedy(cause, run, recorded === null && hasSecond);
        },
      );
      isContinued = true;
      if (!replayed.endsAtSettings)
        return { result: await finish(server, { ...replayed, session, others }) };
    }
  };
  try {
    for (;;) {
      const done = await withServer(run.plan, options, { settings, args, optionFile }, restore);
      if (done !== null) return done.result;
    }
  } catch (error) {
    if (hasStarted || codeOf(error) !== 'MYSQLD_START' || fallbacks.length === 0) throw error;
    return await replay({ ...run, myCnfs: fallbacks }, options, work);
  }
}

async function withServer<T>(
  { backup }: Planned,
  { place, folder, signal, onlyReads }: ReplayServerOptions,
  own: { settings: ReplaySettings; args: readonly string[]; optionFile: string },
  work: (session: Session, others: Session[]) => Promise<T>,
): Promise<T> {
  const { settings, optionFile } = own;
  const args = [...settingArgs(settings), ...own.args];
  const start = { folder, settings: backup.mysql.settings, args, optionFile, signal };
  const count = onlyReads ? countReaders(availableParallelism()) : 1;
  return await withPrivateServer(
    { ...place, env: { TZ: settings['TZ'] } },
    { ...start, hasBinlog: false, loadsGrants: true },
    async ({ sql, stop }) => {
      // All sessions log in first, because the replay can change the grant tables.
      const open = (others: Session[]): Promise<T> =>
        sql.use({ what: 'restore', deadlineMs: UNLIMITED_MS, signal }, (session) =>
          others.length + 1 < count ? open([...others, session]) : work(session, others),
        );
      const result = await open([]);
      await stop();
      return result;
    },
  );
}

async function checkData(server: ReplayServer, { plan, checkpoint, start }: Run): Promise<void> {
  const [{ binlog } = {}] = await server.rows('SELECT @@GLOBAL.log_bin AS binlog');
  // With a binlog, MySQL refuses some routines, and the whole archive would be written again.
  if (Number(binlog) !== 0) throw new Error('The server for the replay has its binary log enabled');
  const unpacked = await executedGtids(server);
  const { gtids } = plan.backup;
  if (!(start === 'resumed' ? containsGtids : equalGtids)(unpacked, parseGtidSet(gtids))) {
    const problem = `The restored data has the GTID set ${unpacked} instead of ${gtids}`;
    throw new BackupError('BackupDamaged', problem);
  }
  if (start === 'resumed') {
    await requireCrashSafe(server);
    await checkpoint.requireChecked(unpacked);
  }
  await removeStandIns(server);
}

async function replayNext(
  server: ReplayServer,
  { store, plan: { backup, spans, point }, checkpoint }: Run,
  { identities, signal, report }: ReplayServerOptions,
  isContinued: boolean,
): Promise<Replayed> {
  const bytesTotal = storedBytesOf(spans);
  return await replaySpans(server, store, {
    base: isContinued ? parseGtidSet(backup.gtids) : undefined,
    spans,
    point,
    identities,
    signal,
    stopsAtSettings: true,
    onProgress: (bytesDone) => report({ phase: 'Replaying', bytesDone, bytesTotal }),
    onUnchecked: (statements) => checkpoint.recordUnchecked(statements),
  });
}

function requireExactly(planned: GtidSet, executed: GtidSet): void {
  if (equalGtids(planned, executed)) return;
  const problem = `The restored data has the GTID set ${executed} instead of ${planned}`;
  throw new RestoreError('ReplayFailed', problem);
}

async function serverArgs(
  { plan: { backup, spans }, start }: Run,
  options: ReplayServerOptions,
): Promise<string[]> {
  const bytesTotal = storedBytesOf(spans);
  const { poolMib, instances, redoMib, workers, queueMib } = sizeReplay({
    memoryBytes: await options.serverMemory?.(),
    spareDiskBytes: (await spaceOf(options.folder)).freeBytes - (options.reserveBytes ?? 0),
    processors: availableParallelism(),
    archiveBytes: bytesTotal,
    dataBytes: backup.data.diskBytes,
    readsAll: options.onlyReads,
  });
  options.report({ phase: 'Replaying', bytesDone: 0, bytesTotal });
  return [
    ...REPLAY_ARGS,
    ...(options.ignoreConflicts === true ? ['--replica-exec-mode=IDEMPOTENT'] : []),
    `--innodb-buffer-pool-size=${poolMib}M`,
    `--innodb-buffer-pool-instances=${instances}`,
    `--innodb-redo-log-capacity=${redoMib}M`,
    `--replica-parallel-workers=${start === 'serial' ? 1 : workers}`,
    `--replica-pending-jobs-size-max=${queueMib}M`,
  ];
}
