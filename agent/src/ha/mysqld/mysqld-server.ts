import { readFile, rm } from 'node:fs/promises';
import path from 'node:path';
import type { GtidSet } from '@radondb/api/gtid';
import { BINLOG_INDEX, readLogIndex } from '@radondb/mysql/binlog';
import { type MysqldProcess, runServer, stopServer, withAioFallback } from '@radondb/mysql/server';
import { type Logger, Turn, timeoutSignal } from '@radondb/runtime';
import { exists, removeDurably, syncTree } from '@radondb/runtime/files';
import type { AgentConfig, AgentCredentials } from '../../config/agent-config.ts';
import { outgoingAddress } from '../../config/local-address.ts';
import type {
  AdapterKillReason,
  CloneOptions,
  ControlledMysqld,
  DiskContent,
  EvidenceRequest,
  Loader,
  MysqldServer,
  MysqldSql,
  RecoveryFindings,
  ReplicationSource,
  RewindOutcome,
  RewindRequest,
  StartHooks,
} from '../ports.ts';
import { linkUser } from '../site-ports.ts';
import { removeInitFile } from './accounts/init-file.ts';
import { withLocalAccounts } from './accounts/local-accounts.ts';
import { createDataFolder, emptyTemporary, takeOverFolders } from './clone/data-folders.ts';
import { loadData } from './clone/load.ts';
import { stageClone } from './clone/stage-clone.ts';
import { MysqldStateError, RewindFailedError } from './errors.ts';
import { previousFolders, setAside, swapIn } from './files/data-swap.ts';
import { readDiskContent } from './files/disk-content.ts';
import { saveEvidence } from './files/evidence.ts';
import { logArgs, repairLogTables } from './files/log-tables.ts';
import { NoOpFinder } from './files/no-op-finder.ts';
import { RelayWriteback } from './files/relay-writeback.ts';
import {
  failRewind,
  forgetRewind,
  type RewindRecord,
  readUnverifiedRewind,
  renewServerUuid,
  rewindBinlog,
} from './files/rewind.ts';
import { StartMarker } from './files/start-marker.ts';
import { syncLogs } from './files/sync-logs.ts';
import { type MysqldLayout, mysqldLayout, SOCKET_FILE } from './layout.ts';
import { DiskActivity } from './process/disk-activity.ts';
import { isClosing } from './process/external-shutdown.ts';
import { prepareHashing } from './process/hashing.ts';
import { listRelayLog } from './process/missing-relay-log.ts';
import { isExitingProcess, isStoppedProcess } from './process/process-state.ts';
import { checkRewound } from './process/rewind-check.ts';
import { schedulerArgs, startArgs } from './process/server-args.ts';
import { ServerLog } from './process/server-log.ts';
import { newestRelayed, reportRecovery } from './process/start-checks.ts';
import { type StartGuard, UNGUARDED } from './process/start-guard.ts';
import { StrictRelayLog } from './process/strict-relay-log.ts';
import type { ServerContext } from './process/temporary-server.ts';
import { prepareTimeZones } from './process/time-zones.ts';
import { MysqldSqlAdapter } from './sql/mysqld-sql.ts';

/** How long a start may go without progress. The caller's signal ends it earlier. */
const START_MS = 600_000;
/** The operations that change no files, and so keep the cached scan valid. */
const READ_ONLY: ReadonlySet<string> = new Set(['look', 'scan', 'save evidence']);
/** The redo log protects these files, of which there is one for each table. */
const SYNCED_BY_INNODB = /\.(?:ibd|ibu)$/;

const IGNORE_FINDINGS: RecoveryFindings = {
  onLoss: async () => {},
  onUnsound: async () => {},
};

type ExitListener = Parameters<MysqldServer['onExit']>[0];

export interface MysqldServerOptions {
  readonly hooks: StartHooks;
  readonly writeback?: RelayWriteback;
  readonly guard?: StartGuard | undefined;
}

/** Use it from the main thread: with setpriv, mysqld dies with the thread that spawned it. */
export class MysqldServerAdapter implements ControlledMysqld {
  readonly #config: AgentConfig;
  readonly #credentials: AgentCredentials;
  readonly #log: Logger;
  readonly #layout: MysqldLayout;
  readonly #marker: StartMarker;
  readonly #sql: MysqldSqlAdapter;
  readonly #writeback: RelayWriteback;
  readonly #strict: StrictRelayLog;
  readonly #guard: StartGuard;
  readonly #hooks: StartHooks;
  readonly #disk = new DiskActivity();
  readonly #listeners: ExitListener[] = [];
  #onKill: (reason: AdapterKillReason) => void = () => {};
  #child: MysqldProcess | null = null;
  #state: 'down' | 'starting' | 'up' = 'down';
  #generation = 0;
  /** Gives access to `layout.incoming`, which a canceled clone may still be deleting. */
  readonly #incoming = new Turn();
  #isCloning = false;
  #isStopRequested = false;
  readonly #errorLog: ServerLog;
  /** Cached, because the leader asks repeatedly and a large scan can outlast its timeout. */
  #scanned: DiskContent | null = null;
  #noOps: NoOpFinder | null = null;
  /** The last operation that `#whileDown` has queued. */
  #turn: Promise<unknown> | null = null;

  constructor(
    config: AgentConfig,
    credentials: AgentCredentials,
    log: Logger,
    { hooks, writeback, guard = UNGUARDED }: MysqldServerOptions,
  ) {
    this.#config = config;
    this.#credentials = credentials;
    this.#log = log;
    this.#layout = mysqldLayout(config.directory);
    this.#errorLog = new ServerLog(this.#layout.log);
    this.#marker = new StartMarker(this.#layout.startsFile);
    const { admin, mysql } = config.listen;
    const gate = { dataFolder: this.#layout.data, host: admin.host, ...outgoingAddress(mysql) };
    this.#strict = new StrictRelayLog(gate, log, () => this.#killFor('RelayGateFailed'));
    this.#sql = this.#connection(this.#layout.data);
    this.#hooks = hooks;
    this.#writeback = writeback ?? new RelayWriteback(this.#layout.data);
    this.#guard = guard;
  }

  get state(): 'down' | 'starting' | 'up' {
    return this.#state;
  }

  get pid(): number | null {
    return this.#child?.pid ?? null;
  }

  get generation(): number {
    return this.#generation;
  }

  get relayLog(): MysqldServer['relayLog'] {
    return this.#strict;
  }

  get sql(): MysqldSql {
    return this.#sql;
  }

  onExit(listener: ExitListener): void {
    this.#listeners.push(listener);
  }

  onWritebackError(listener: (error: unknown) => void): void {
    this.#writeback.onError = listener;
  }

  async hasData(): Promise<boolean> {
    if (this.#child === null && this.#turn === null) await this.#whileDown('look', async () => {});
    // A data directory is renamed into place only when it is complete, so one file proves it.
    return await exists(path.join(this.#layout.data, 'mysql.ibd'));
  }

  async initialise(signal: AbortSignal): Promise<void> {
    await this.#guard.run(() => this.#initialise(signal));
  }

  async #initialise(signal: AbortSignal): Promise<void> {
    await this.#whileDown('initialise', async () => {
      await createDataFolder(this.#layout, this.#config, this.#credentials, signal);
      this.#log.info({ folder: this.#layout.data }, 'initialized the data directory');
    });
  }

  async start(signal: AbortSignal, found: RecoveryFindings = IGNORE_FINDINGS): Promise<void> {
    await this.#guard.start(() => withAioFallback(() => this.#start(signal, found)));
  }

  async #start(signal: AbortSignal, found: RecoveryFindings): Promise<void> {
    await this.#whileDown('start', async () => {
      if (!(await exists(this.#layout.data)))
        throw new MysqldStateError('cannot start mysqld: the data directory does not exist');
      const beganMs = performance.now();
      await emptyTemporary(this.#layout);
      await this.#disk.locate(this.#layout.root);
      await repairLogTables(this.#layout.data);
      const rewound = await readUnverifiedRewind(this.#layout);
      if (rewound?.state === 'failed')
        throw new RewindFailedError(rewound.why ?? 'an earlier rewind failed');
      const { configFile } = this.#config.mysqld;
      const timeZones = await prepareTimeZones(this.#layout, configFile, this.#log);
      // mysqld itself reports a my.cnf that it cannot read.
      const myCnf = await readFile(configFile, 'utf8').catch(() => '');
      const closed = startArgs(this.#config, this.#layout.data, 'closed', timeZones.args);
      const args = await withLocalAccounts(
        [...closed, ...schedulerArgs(myCnf), ...logArgs(this.#config.logs)],
        this.#credentials,
        this.#layout.temporary,
        this.#hooks.initStatements(this.#credentials),
      );
      await this.#strict.beforeStart(found);
      const relayed = await newestRelayed(this.#layout, this.#log);
      const relayLog = await listRelayLog(this.#layout.data);
      const logFrom = await syncLogs(this.#layout);
      const binlog = (await readLogIndex(this.#layout.data, BINLOG_INDEX)).at(-1) ?? null;
      // An interrupted start may already have truncated the relay logs without reporting it.
      const began = await this.#marker.beforeStart({ logFrom, binlog, relayed });
      // A killed mysqld leaves its PID in this file. After a container restart, another thread can
      // have that PID, which would block every start. InnoDB's own lock protects the data.
      await rm(path.join(this.#layout.data, `${SOCKET_FILE}.lock`), { force: true });
      this.#state = 'starting';
      const onFailure = (): void => this.#killFor(signal.aborted ? 'StartCanceled' : 'StartFailed');
      try {
        const child = await runServer({
          config: this.#config,
          args,
          logFile: this.#layout.log,
          deadlineMs: START_MS,
          signal,
          onFailure,
          onProgress: found.onProgress,
          onSpawn: (spawned) => this.#adopt(spawned, logFrom),
          connect: async (deadlineMs) => await this.#sql.connect(deadlineMs),
        });
        await removeInitFile(args);
        if (rewound !== null) await this.#verify(rewound);
        await reportRecovery({
          sql: this.#sql,
          layout: this.#layout,
          log: this.#log,
          found,
          began,
          relayLog,
          cut: rewound?.voidXids.length ?? 0,
        });
        await this.#marker.afterStart();
        await this.#strict.afterStart(this.#sql, relayed);
        await timeZones.finish(this.#sql);
        await prepareHashing(this.#sql, this.#config, this.#log);
        await this.#hooks.beforeClients({ sql: this.#sql, config: this.#config, log: this.#log });
        if (child.ended) throw new MysqldStateError('mysqld exited immediately after starting');
        this.#state = 'up';
        this.#log.info(
          { pid: child.pid, tookMs: Math.round(performance.now() - beganMs) },
          'mysqld started with offline_mode=ON and super_read_only=ON',
        );
      } catch (error) {
        // mysqld must not keep running, and holding the ports and files, in the state 'down'.
        onFailure();
        await this.#child?.exited;
        throw error;
      } finally {
        if (this.#state === 'starting') this.#state = 'down';
      }
    });
  }

  async kill(): Promise<void> {
    const child = this.#child;
    if (child === null) return;
    child.signal('SIGKILL');
    await child.exited;
  }

  onKill(listener: (reason: AdapterKillReason) => void): void {
    this.#onKill = listener;
  }

  #killFor(reason: AdapterKillReason): void {
    if (this.#child === null || this.#child.ended) return;
    this.#onKill(reason);
    this.#child.signal('SIGKILL');
  }

  pauseProcess(): void {
    this.#child?.signal('SIGSTOP');
  }

  resumeProcess(): void {
    this.#child?.signal('SIGCONT');
  }

  isEnding(): boolean {
    return this.#child !== null && isExitingProcess(this.#child.pid);
  }

  async isClosing(): Promise<boolean> {
    const child = this.#child;
    if (this.#state !== 'up' || this.#isStopRequested || child === null) return false;
    const socket = path.join(this.#layout.data, SOCKET_FILE);
    // mysqld may exit or restart during the check.
    return (
      (await isClosing(socket, this.#config.listen.admin)) &&
      this.#child === child &&
      !this.#isStopRequested
    );
  }

  async isDiskBusy(): Promise<boolean> {
    return this.#child !== null && (await this.#disk.isBusy(this.#child.pid).catch(() => false));
  }

  async isStopped(): Promise<boolean> {
    const child = this.#child;
    return child !== null && (await isStoppedProcess(child.pid));
  }

  async stop(deadlineMs: number): ReturnType<ControlledMysqld['stop']> {
    const child = this.#child;
    if (child === null) return 'clean';
    this.#isStopRequested = true;
    const signal = timeoutSignal(deadlineMs);
    // A frozen process would not see SIGTERM.
    child.signal('SIGCONT');
    await this.#sql.disconnectBeforeShutdown();
    const exit = await stopServer(child, {
      signal,
      onKill: () => this.#onKill('ShutdownTimedOut'),
    });
    // A crash may be due to a write error, which a later sync would not report again.
    if (exit.code !== 0 && exit.signal !== 'SIGKILL') return 'killed';
    // mysqld does not sync relay logs at shutdown, but a stop must survive power loss (I8).
    await syncTree(this.#layout.data, SYNCED_BY_INNODB);
    if (this.#writeback.hasFailed) return 'killed';
    if (exit.code !== 0) return 'killed-and-synced';
    await this.#strict.markComplete();
    return 'clean';
  }

  async rotateErrorLog(maxBytes?: number): Promise<void> {
    const generation = this.#generation;
    const isStillUp = (): boolean => this.#state === 'up' && this.#generation === generation;
    await this.#errorLog.rotate(isStillUp, maxBytes);
  }

  async damage(): Promise<string | null> {
    return await this.#errorLog.damage();
  }

  async scan(): Promise<DiskContent> {
    return await this.#whileDown('scan', async () => {
      if (this.#scanned === null) await this.#strict.repair();
      this.#scanned ??= await readDiskContent(this.#layout.data);
      return this.#scanned;
    });
  }

  async clone(donor: ReplicationSource, options: CloneOptions): Promise<string | null> {
    return await this.#incoming.take(async () => {
      options.signal.throwIfAborted();
      await this.hasData();
      this.#isCloning = true;
      try {
        const { unsound } = await stageClone(donor, options, this.#serverContext(), this.#guard);
        await this.#whileDown('replace the data', () => this.#swapIn());
        return unsound;
      } finally {
        this.#isCloning = false;
      }
    });
  }

  async load(loader: Loader, signal: AbortSignal): Promise<void> {
    await this.#incoming.take(async () => {});
    await this.#whileDown('load', async () => {
      await this.#guard.run(() => loadData(loader, { ...this.#serverContext(), signal }));
      await this.#swapIn();
    });
  }

  #serverContext(): Omit<ServerContext, 'signal'> & { readonly log: Logger } {
    return {
      config: this.#config,
      credentials: this.#credentials,
      layout: this.#layout,
      log: this.#log,
      connection: (folder, socket) => this.#connection(folder, socket),
    };
  }

  async #swapIn(): Promise<void> {
    await swapIn(this.#layout);
    // The files are new, and their server was stopped cleanly.
    this.#errorLog.forgetCrashes();
    await this.#marker.afterStart();
  }

  async removeData(): Promise<void> {
    await this.#whileDown('remove the data', async () => {
      await setAside(this.#layout);
      await this.dropPrevious();
    });
  }

  async dropPrevious(): Promise<void> {
    for (const folder of await previousFolders(this.#layout)) await removeDurably(folder);
  }

  async saveEvidence({ signal, ...evidence }: EvidenceRequest): Promise<string> {
    return await this.#whileDown(
      'save evidence',
      async () => await saveEvidence(this.#layout, evidence, signal),
    );
  }

  async saveRelayLog(request: EvidenceRequest): Promise<string> {
    return await saveEvidence(this.#layout, { ...request, only: 'relay-log' }, request.signal);
  }

  async saveBinlogs(request: EvidenceRequest): Promise<string> {
    return await saveEvidence(this.#layout, { ...request, only: 'binlog' }, request.signal);
  }

  async areNoOps(gtids: GtidSet, { acceptsEmpty } = { acceptsEmpty: false }): Promise<boolean> {
    this.#noOps ??= new NoOpFinder(this.#layout.data);
    return await this.#noOps.areNoOps(gtids, acceptsEmpty);
  }

  async renewServerUuid(): Promise<void> {
    await this.#whileDown(
      'renew server_uuid',
      async () => await renewServerUuid(this.#layout.data),
    );
  }

  async rewind(request: RewindRequest): Promise<RewindOutcome> {
    return await this.#whileDown(
      'rewind',
      async () => await rewindBinlog(this.#layout, this.#marker, request),
    );
  }

  /** Fails the start unless the rewind had exactly the expected result. */
  async #verify(rewound: RewindRecord): Promise<void> {
    const why = await checkRewound(this.#sql, rewound, this.#layout.log);
    if (why === null) {
      this.#log.info(
        { epoch: rewound.epoch, void: rewound.void_.toString() },
        'rewind completed: unacknowledged transactions were rolled back',
      );
      await forgetRewind(this.#layout);
      return;
    }
    await failRewind(this.#layout, rewound, why);
    throw new RewindFailedError(why);
  }

  #connection(dataFolder: string, socketPath?: string): MysqldSqlAdapter {
    const { agent, replication } = this.#credentials;
    const { host, port } = this.#config.listen.admin;
    return new MysqldSqlAdapter({
      target: {
        host,
        port,
        user: agent.user,
        password: agent.password,
        ...(socketPath && { socketPath }),
      },
      ownUsers: [agent.user, replication.user, linkUser(replication)],
      replication,
      ...outgoingAddress(this.#config.listen.mysql),
      dataFolder,
      log: this.#log,
      isDiskBusy: () => this.isDiskBusy(),
      gate: () => (socketPath === undefined ? this.#strict.gate : null),
      onGated: (gate) => this.#strict.relax(this.#sql, gate),
    });
  }

  #adopt(child: MysqldProcess, logFrom: number): void {
    this.#generation += 1;
    this.#isStopRequested = false;
    this.#scanned = null;
    const generation = this.#generation;
    this.#child = child;
    this.#errorLog.recordStart(logFrom);
    const ended = new AbortController();
    void this.#writeback.follow(ended.signal);
    void child.exited.then((exit) => {
      ended.abort();
      const crashed = exit.signal !== 'SIGKILL' && exit.code !== 0;
      this.#errorLog.recordExit({ crashed, wasUp: this.#state === 'up' });
      this.#child = null;
      this.#state = 'down';
      this.#sql.reset();
      this.#strict.afterExit();
      this.#log.info({ ...exit, generation }, 'mysqld exited');
      for (const listener of this.#listeners) listener({ ...exit, generation });
    });
  }

  /** Gives `work` exclusive access to the files, after killing any mysqld of a previous agent. */
  async #whileDown<T>(what: string, work: () => Promise<T>): Promise<T> {
    const before = this.#turn ?? Promise.resolve();
    const turn = before.then(async () => {
      if (!READ_ONLY.has(what)) this.#scanned = null;
      this.#noOps = null;
      if (this.#child !== null)
        throw new MysqldStateError(`cannot ${what} while mysqld is running`);
      await takeOverFolders(this.#layout, this.#log, this.#isCloning);
      return await work();
    });
    const settled = turn.then(
      () => {},
      () => {},
    );
    this.#turn = settled;
    try {
      return await turn;
    } finally {
      if (this.#turn === settled) this.#turn = null;
    }
  }
}
