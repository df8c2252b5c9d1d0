/**
 * Lets a lead catch up from the active site's binlog archive. It reads the store of this site's
 * own `spec.backup`, so both sites must use the same bucket and prefix.
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { ARCHIVE_KEY_FILE, containsGtids } from '@radondb/api';
import type { ArchiveLoss, LinkFacts, LinkReport, SiteWriter } from '@radondb/api/agent-protocol';
import { clusterFolder } from '@radondb/api/backup';
import { RELAY_FILE_PREFIX, removeReplayChannel } from '@radondb/backup/restore';
import { MysqlUnreachableError, Sessions } from '@radondb/mysql/client';
import { anySignal, type Clock, type Logger, messageOf } from '@radondb/runtime';
import { exists, writeFileDurably } from '@radondb/runtime/files';
import type { AgentConfig, AgentCredentials } from '../../config/agent-config.ts';
import { startWorker } from '../../workers/start-worker.ts';
import { mysqldLayout } from '../mysqld/layout.ts';
import type { Applier } from '../site-ports.ts';
import { replayServer } from './replay-server.ts';
import type { CatchUpInput, CatchUpProgress, CatchUpResult } from './site-catch-up.worker.ts';

/** How long the outcome of an attempt is reported. */
const REPORT_MS = 30_000;
/** The store is often lost with the active site, and the lead does nothing else while it waits. */
const ANSWER_MS = 10_000;
/** The worker has a low priority, so it can start slowly in a busy member. */
const START_MS = 60_000;
/** An error becomes part of the cluster log and of the status. */
const ERROR_LENGTH = 1_000;
const DRAIN_POLL_MS = 200;
/** A server that is merely busy must not cancel the replay. */
const OBSERVE_MS = 10_000;

export interface FallbackParts {
  readonly config: AgentConfig;
  readonly credentials: AgentCredentials;
  readonly clock: Clock;
  readonly log: Logger;
}

export class ArchiveFallback {
  readonly #parts: FallbackParts;
  /** Holds the other cluster's folder in the store, which is needed when the link is down. */
  readonly #file: string;
  /** The content of that file: empty if the other site has no archive, and null if unknown. */
  #written: string | null = null;
  #tidying: Promise<unknown> = Promise.resolve();
  /** An attempt reads the store, and replays only if that has transactions which the server lacks. */
  #phase: 'idle' | 'reading' | 'replaying' = 'idle';
  /** When an attempt last ended after it had applied transactions. */
  #appliedAtMs = Number.NEGATIVE_INFINITY;
  /** When an attempt last gave up on the store, unless that has answered since. */
  #silentAtMs = Number.NEGATIVE_INFINITY;
  #failure: { readonly error: string; readonly atMs: number } | null = null;
  /** What the archive had, and the server lacked, when an attempt began. */
  #listed: { readonly gtids: string; readonly atMs: number } | null = null;
  #newer: { readonly writer: SiteWriter; readonly than: SiteWriter } | null = null;

  constructor(parts: FallbackParts) {
    this.#parts = parts;
    this.#file = join(parts.config.directory, 'agent', 'peer-archive');
  }

  async remember(archive: LinkFacts['archive']): Promise<void> {
    const folder = archive === null ? '' : clusterFolder(archive);
    if (folder === this.#written) return;
    this.#written = folder;
    await writeFileDurably(this.#file, folder).catch(() => {
      this.#written = null;
    });
  }

  /** A later primary of the active site that the last attempt for `writer` found in the archive. */
  newerWriter({ clusterId, term, epoch }: SiteWriter): SiteWriter | null {
    const than = this.#newer?.than;
    const isFor = than?.clusterId === clusterId && than.term === term && than.epoch === epoch;
    return isFor ? (this.#newer?.writer ?? null) : null;
  }

  /** Whether the store has not answered since a recent attempt gave up on it. */
  isSilent(): boolean {
    return this.#silentAtMs > this.#parts.clock.monotonicMs() - REPORT_MS;
  }

  /** An earlier listing does not count, because the other site may have archived more since. */
  since(sinceMs: number): ArchiveLoss | undefined {
    if (this.#parts.config.backup === undefined)
      return this.#written ? { gtids: null, error: 'This site has no spec.backup' } : undefined;
    if (this.#written === '') return { gtids: '', error: null };
    const error = this.report().archive?.error?.slice(0, ERROR_LENGTH) ?? null;
    if (this.#listed !== null && this.#listed.atMs >= sinceMs)
      return { gtids: this.#listed.gtids, error };
    return { gtids: null, error: error ?? 'The archive was not read' };
  }

  report(): Pick<LinkReport, 'archive'> {
    const sinceMs = this.#parts.clock.monotonicMs() - REPORT_MS;
    const applied = this.#phase === 'replaying' || this.#appliedAtMs > sinceMs;
    const failure = this.#failure;
    if (failure !== null && failure.atMs > sinceMs)
      return { archive: { applied, error: failure.error } };
    return applied ? { archive: { applied } } : {};
  }

  /** A failure of the store or of the replay is reported, not thrown. */
  async apply(writer: SiteWriter, signal: AbortSignal, applier: Applier): Promise<boolean> {
    this.#phase = 'reading';
    try {
      await this.#tidying;
      return await this.#apply(writer, signal, applier);
    } finally {
      this.#phase = 'idle';
    }
  }

  /** Removes a channel that a crash has left, with which mysqld refuses to change its source. */
  async tidy(): Promise<void> {
    if (this.#phase !== 'idle' || this.#parts.config.backup === undefined) return;
    const index = join(
      mysqldLayout(this.#parts.config.directory).data,
      `${RELAY_FILE_PREFIX}.index`,
    );
    // mysqld may be down, so a failure is left to the next call.
    this.#tidying = exists(index)
      .then(async (isLeft) => (isLeft ? await this.#removeChannel() : undefined))
      .catch(() => {});
    await this.#tidying;
  }

  async #apply(writer: SiteWriter, signal: AbortSignal, applier: Applier): Promise<boolean> {
    const { config, credentials, clock, log } = this.#parts;
    const folder = await readFile(this.#file, 'utf8').catch(() => null);
    this.#written ??= folder;
    if (config.backup === undefined || config.link === undefined || !folder) return false;
    const atMs = clock.monotonicMs();
    const input: CatchUpInput = {
      store: config.backup.store,
      timeline: `${folder}${writer.clusterId}/`,
      writer,
      mysqld: { ...config.listen.admin, ...credentials.agent },
      dataFolder: mysqldLayout(config.directory).data,
      keyFile: join(config.link.folder, ARCHIVE_KEY_FILE),
    };
    const silence = new AbortController();
    const giveUpAfter = (ms: number, problem: string): NodeJS.Timeout =>
      setTimeout(() => {
        this.#silentAtMs = clock.monotonicMs();
        silence.abort(new Error(`${problem} within ${ms / 1_000} s`));
      }, ms);
    let timer = giveUpAfter(START_MS, 'The process that reads the archive did not start');
    const end = new AbortController();
    const within = anySignal(signal, silence.signal, end.signal);
    let stopping: Promise<void> | undefined;
    try {
      const onMessage = (progress: CatchUpProgress): void => {
        clearTimeout(timer);
        if (progress === 'started') {
          timer = giveUpAfter(ANSWER_MS, 'The store did not answer');
          return;
        }
        this.#silentAtMs = Number.NEGATIVE_INFINITY;
        if (typeof progress === 'object') this.#listed = { gtids: progress.archived, atMs };
        if (progress !== 'applying') return;
        this.#phase = 'replaying';
        stopping = drainAndStop(applier, within).then(worker.send, (error) => end.abort(error));
      };
      const options = { signal: within, onMessage };
      const worker = startWorker<CatchUpResult, CatchUpProgress>('site-catch-up', input, options);
      const { transactions, newerWriter, error } = await worker.done.finally(() => {
        this.#phase = 'reading';
      });
      if (transactions > 0) this.#appliedAtMs = clock.monotonicMs();
      this.#newer = newerWriter && { writer: newerWriter, than: writer };
      this.#recordOutcome(error);
      if (transactions > 0)
        log.info({ transactions }, 'applied archived binlogs of the active site');
      return transactions > 0;
    } catch (error) {
      if (!signal.aborted) this.#recordOutcome(messageOf(error));
      if (!silence.signal.aborted) await this.#removeChannel();
      return false;
    } finally {
      clearTimeout(timer);
      end.abort();
      // If this fails, the lead starts the applier when it follows the other site again.
      await stopping
        ?.then(() => applier.startApplier())
        .catch((error: unknown) =>
          log.warn({ error: messageOf(error) }, 'cannot start the applier after the replay'),
        );
    }
  }

  async #removeChannel(): Promise<void> {
    const { config, credentials } = this.#parts;
    using sessions = new Sessions({ ...config.listen.admin, ...credentials.agent });
    await removeReplayChannel(replayServer(sessions, mysqldLayout(config.directory).data));
  }

  #recordOutcome(error: string | null): void {
    const { clock, log } = this.#parts;
    if (error !== null && error !== this.#failure?.error)
      log.warn({ error }, 'cannot apply archived binlogs of the active site');
    this.#failure = error === null ? null : { error, atMs: clock.monotonicMs() };
  }
}

/**
 * An idle applier keeps its threads, and the memory limit allows for only one set of them. It also
 * owns the GTID of a partly received transaction, for which the replay would wait indefinitely.
 */
async function drainAndStop(applier: Applier, signal: AbortSignal): Promise<void> {
  for (;;) {
    signal.throwIfAborted();
    const { executed, retrieved, applierRunning } = await applier.observe(OBSERVE_MS);
    if (!applierRunning) return;
    try {
      if (containsGtids(executed, retrieved)) return await applier.stopApplier();
    } catch (error) {
      // The rollback of a large transaction can exceed the deadline of the statement.
      if (!(error instanceof MysqlUnreachableError)) throw error;
    }
    await delay(DRAIN_POLL_MS, undefined, { signal });
  }
}
