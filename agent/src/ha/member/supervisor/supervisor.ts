/**
 * Starts, pauses, stops and kills the member's mysqld. The adapter below it kills by itself only
 * when a start, a stop or the relay log gate fails, and reports that through `onKill`.
 */

import type { DisconnectionReason } from '@radondb/api/agent-protocol';
import { lacksNativeAio } from '@radondb/mysql/server';
import type { Clock, Logger } from '@radondb/runtime';
import type { AgentConfig, AgentCredentials } from '../../../config/agent-config.ts';
import { isOnDisk, type MemberFile } from '../../disk/member-file.ts';
import { markRolledBack } from '../../disk/unsound.ts';
import { dropLinkAccount } from '../../mysqld/accounts/site-accounts.ts';
import { readEmptiedTables } from '../../mysqld/clone/emptied-tables.ts';
import type { InstalledSeries } from '../../mysqld/installed-series.ts';
import { mysqldLayout } from '../../mysqld/layout.ts';
import type { ControlledMysqld } from '../../ports.ts';
import { type EpochMark, liveEpoch } from '../epoch-mark.ts';
import type { Findings } from '../findings.ts';
import type { LongWork } from '../long-work.ts';
import {
  KILL_DISCONNECTIONS,
  KILL_LOG_LEVELS,
  KILL_REASONS,
  type KillReason,
} from './kill-reasons.ts';
import { stopAndRecord, stopVisibly } from './stop.ts';

const OUTLASTS_MS = 10_000;

/** What mysqld is started for. It always starts closed to clients (I9). */
export type StartReason = 'Election' | 'Promotion' | 'Replication';

interface SupervisorPorts {
  readonly server: ControlledMysqld;
  readonly config: AgentConfig;
  readonly credentials: AgentCredentials;
  readonly file: MemberFile;
  readonly clock: Clock;
  readonly log: Logger;
  readonly series?: InstalledSeries;
  readonly findings: Findings;
  readonly work: LongWork;
  readonly observed: { recordClosedSessions(reason: DisconnectionReason): void };
}

export class MysqldSupervisor {
  hasData = false;
  /** A clone has left tables of other engines than InnoDB empty here. */
  hasEmptiedTables = false;
  /** How long the last start took. */
  startMs: number | null = null;
  startFailure: string | null = null;
  /** The lease of this epoch has expired, and mysqld has received SIGSTOP (I7). */
  paused: EpochMark | null = null;
  /** How often, and for how long in total, mysqld has been paused. */
  pauses = 0;
  pausedMs = 0;
  /** When the last pause began, in monotonic milliseconds. */
  pausedAtMs = 0;
  /** This primary was killed or is stopping. It is reported as down before its process is gone. */
  exiting: EpochMark | null = null;
  isStopping = false;
  #starting: { readonly abort: AbortController; readonly sinceMs: number } | null = null;
  #lastAttemptMs = 0;
  readonly #kills = new Map(Object.keys(KILL_REASONS).map((reason) => [reason, 0]));
  readonly kills: ReadonlyMap<string, number> = this.#kills;
  readonly #ports: SupervisorPorts;
  #killedGeneration: number | null = null;
  #failingSinceMs: number | null = null;

  constructor(ports: SupervisorPorts) {
    this.#ports = ports;
    ports.server.onKill((reason) => this.#recordKill(reason, {}));
  }

  get isPaused(): boolean {
    return liveEpoch(this.paused, this.#ports.server) !== null;
  }

  /** Whether mysqld cannot answer because the agent itself has paused it or is stopping it. */
  get isSuspended(): boolean {
    return this.isStopping || this.isPaused;
  }

  /** Call it when the agent starts, and after the data directory is replaced or removed. */
  async checkForData(): Promise<void> {
    this.hasData = await this.#ports.server.hasData();
  }

  async initialise(signal: AbortSignal): Promise<void> {
    await this.#ports.server.initialise(signal);
    await this.checkForData();
    await this.#ports.file.update({ hadData: true, stoppedAndSynced: true });
  }

  /**
   * Starts mysqld. A new epoch does not end the start, because its crash recovery would have to
   * begin again: `step` is checked only afterwards.
   * @throws MysqldStartError
   */
  async start(reason: StartReason, step: AbortSignal): Promise<void> {
    step.throwIfAborted();
    const { work, clock } = this.#ports;
    const starting = { abort: new AbortController(), sinceMs: clock.monotonicMs() };
    this.#starting = starting;
    try {
      const { signal } = starting.abort;
      await work.track('starting mysqld', (report) => this.#start(reason, report, signal));
    } finally {
      this.#starting = null;
      this.#lastAttemptMs = clock.monotonicMs() - starting.sinceMs;
    }
    step.throwIfAborted();
  }

  get isStarting(): boolean {
    return this.#starting !== null;
  }

  /** The last start has failed, and no later one has clearly outlasted it. */
  get isFailingToStart(): boolean {
    const nowMs = this.#ports.clock.monotonicMs();
    const forMs = nowMs - (this.#starting?.sinceMs ?? nowMs);
    return this.startFailure !== null && forMs < this.#lastAttemptMs + OUTLASTS_MS;
  }

  /** Ends a start whose result is no longer needed. */
  cancelStart(): void {
    this.#starting?.abort.abort(new Error('the start was canceled'));
  }

  /** Shuts a healthy replica down, so that it needs no crash recovery if commits need it again. */
  async stopForRebuild(): Promise<void> {
    const { server, observed, log } = this.#ports;
    if (server.state !== 'up') return;
    this.isStopping = true;
    observed.recordClosedSessions('Rebuild');
    const how = await stopVisibly(this.#ports, Infinity).finally(() => (this.isStopping = false));
    log.info({ how }, 'mysqld has stopped');
  }

  /** From here on, a reboot can lose unsynced writes again (I8). */
  async #start(
    reason: StartReason,
    onProgress: (progress: string) => void,
    signal: AbortSignal,
  ): Promise<void> {
    const { server, file, config, series, clock, findings, log } = this.#ports;
    await series?.mustBeStartable();
    const wasOnDisk = isOnDisk(file.record);
    // The agent may have died after an initialization or a clone, before it recorded `hadData`.
    if (file.record.stoppedAndSynced || !file.record.hadData)
      await file.update({ stoppedAndSynced: false, hadData: true });
    const emptied = await readEmptiedTables(mysqldLayout(config.directory).data);
    this.hasEmptiedTables = emptied.length > 0;
    log.info({ reason }, 'starting mysqld');
    const beganAtMs = clock.monotonicMs();
    await server.start(signal, {
      onProgress,
      onLoss: () => file.markAmnesiac(file.record.promise),
      onUnsound: (why, suspects) => file.update(markRolledBack(file.record, why, suspects)),
    });
    this.startMs = Math.round(clock.monotonicMs() - beganAtMs);
    // Recovery has left no prepared transaction to rewind (I9), or to kill mysqld for (X1).
    if (file.record.inService !== null) await file.update({ inService: null });
    await this.dropMigrationChannel();
    await this.#dropLinkAccounts(signal);
    await this.#recordRelayLogSync(wasOnDisk);
    this.forgetStartFailure();
    findings.clear('MysqldStarts');
    if (lacksNativeAio())
      findings.report({
        type: 'SimulatedAio',
        status: 'True',
        reason: 'NativeAioUnavailable',
        message:
          'mysqld runs without native asynchronous I/O, which is slower under load: raise fs.aio-max-nr on its node, and restart the member',
      });
  }

  recordStartFailure(message: string): void {
    this.startFailure = message;
  }

  /** Call it after each failed start of a replica. Returns the time since the first of them. */
  trackFailedStart(nowMs: number): number {
    this.#failingSinceMs ??= nowMs;
    return nowMs - this.#failingSinceMs;
  }

  restartFailureTimer(nowMs: number): void {
    this.#failingSinceMs = nowMs;
  }

  forgetStartFailure(): void {
    this.startFailure = null;
    this.#failingSinceMs = null;
  }

  pause(epoch: number): void {
    const { server } = this.#ports;
    server.pauseProcess();
    this.paused = { epoch, generation: server.generation };
    this.pauses += 1;
    this.pausedAtMs = this.#ports.clock.monotonicMs();
  }

  recordPausedTime(totalMs: number): void {
    this.pausedMs = totalMs;
  }

  resume(): void {
    this.#ports.server.resumeProcess();
    this.paused = null;
  }

  markExiting(mark: EpochMark): void {
    this.exiting = mark;
  }

  /** Sends SIGKILL, and resolves when the process is gone. It does nothing if none is running. */
  async kill(reason: KillReason, fields: object = {}): Promise<void> {
    const { server, observed } = this.#ports;
    const disconnection = KILL_DISCONNECTIONS[reason];
    if (disconnection !== undefined) observed.recordClosedSessions(disconnection);
    if (server.pid !== null) this.#recordKill(reason, fields);
    await server.kill();
  }

  /**
   * Shuts mysqld down for the exit of the agent. No commit may be in doubt (fact 1).
   * @param wasRunning true also if it has just been killed for that reason
   */
  async stop(withinMs: number, wasRunning: boolean): Promise<void> {
    this.isStopping = true;
    this.#ports.observed.recordClosedSessions('Shutdown');
    if (wasRunning) await stopAndRecord(this.#ports, withinMs);
  }

  /**
   * M3: a relay log from a migration's source may be applied only with its filter, and that filter
   * must never meet the cluster's own transactions. So both end with every promise and every start
   * of mysqld. Nothing in that relay log was acknowledged.
   * @throws after mysqld has been killed, because its next start tries again
   */
  async dropMigrationChannel(): Promise<void> {
    const { server, file } = this.#ports;
    if (file.record.followsSource !== true || server.state !== 'up') return;
    try {
      await server.sql.resetReplica();
      await file.update({ followsSource: false });
    } catch (error) {
      await this.kill('MigrationChannelLeft', { error: String(error) });
      throw error;
    }
  }

  /** They are not replicated, and every member restarts when `spec.sites` is removed. */
  async #dropLinkAccounts(signal: AbortSignal): Promise<void> {
    const { config, credentials, file, server, log } = this.#ports;
    const { site } = file.record;
    if (config.sites !== undefined || site === undefined || site.migrates) return;
    const use = { what: 'drop the accounts of the link', deadlineMs: 5_000, signal };
    await server.sql
      .write(use, (session) => dropLinkAccount(session, credentials.replication))
      .catch((error: unknown) => log.warn({ error: String(error) }, `cannot ${use.what}`));
  }

  /**
   * Records, before anything is received, whether a reboot is safe (I8). That needs a disk that
   * lacked nothing and a server that syncs its relay log. No answer counts as not syncing.
   */
  async #recordRelayLogSync(wasOnDisk: boolean): Promise<void> {
    const { server, file } = this.#ports;
    const seen = wasOnDisk ? await server.sql.observe().catch(() => null) : null;
    const syncsRelayLog = seen?.syncsRelayLog ?? false;
    if (syncsRelayLog !== (file.record.syncsRelayLog ?? false))
      await file.update({ syncsRelayLog });
  }

  /** Several checks can find a reason to kill the same process. Only the first one counts. */
  #recordKill(reason: KillReason, fields: object): void {
    const { server, log } = this.#ports;
    if (this.#killedGeneration === server.generation) return;
    this.#killedGeneration = server.generation;
    this.#kills.set(reason, (this.#kills.get(reason) ?? 0) + 1);
    const level = KILL_LOG_LEVELS[reason] ?? 'warn';
    log[level]({ reason, ...fields }, `${KILL_REASONS[reason]}; killing mysqld`);
  }
}
