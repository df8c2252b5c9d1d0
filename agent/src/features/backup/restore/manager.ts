/** The agent's side of a restore: it runs the worker, and reports what is on the disk. */
import type {
  FindAnswer,
  FindRequest,
  PlanRestoreAnswer,
  PlanRestoreRequest,
  RestoreReport,
  StageRestoreRequest,
} from '@radondb/api/agent-protocol';
import type { Restored, RestoreProgress } from '@radondb/api/v1';
import { failureOf, RestoreError } from '@radondb/backup/restore';
import { killServersOf } from '@radondb/mysql/server';
import { codeOf, type Logger, messageOf, Turn } from '@radondb/runtime';
import { exists, removeDurably, renameDurably, writeJsonDurably } from '@radondb/runtime/files';
import type { AgentConfig, AgentCredentials } from '../../../config/agent-config.ts';
import {
  type RestoreLayout,
  readRestoreRecord,
  restoreLayout,
} from '../../../ha/mysqld/files/restored-folders.ts';
import { startWorker } from '../../../workers/start-worker.ts';
import { MAX_ATTEMPTS, readAttempts, removeAttempts, writeAttempts } from './attempts.ts';
import { stageEmptyServer } from './empty-start.ts';
import type { RestoreInput } from './restore.worker.ts';

const KILL_MS = 10_000;
const PLANNING = { step: 'Planning', bytesDone: 0, bytesTotal: 0 };
/** The worker or its server has been killed. */
const INTERRUPTIONS = ['WORKER_DIED', 'MYSQLD_KILLED', 'MYSQL_UNREACHABLE'];
/** An attempt that fails before these steps has cost nothing. */
const COSTLY_STEPS = ['Downloading', 'Replaying', 'Finishing'];

export class RestoreRefusedError extends Error {
  override readonly name = 'RestoreRefusedError';
  readonly code = 'REFUSED';
}

export interface RestoreManagerParts {
  readonly config: AgentConfig;
  readonly credentials: AgentCredentials;
  readonly log: Logger;
  readonly startWorker?: typeof startWorker;
}

export class RestoreManager {
  readonly #parts: RestoreManagerParts;
  readonly #layout: RestoreLayout;
  readonly #turn = new Turn();
  /** Serializes plan and find requests, so that only one worker reads the store for them. */
  readonly #inspections = new Turn();
  readonly #loaded: Promise<void>;
  #report: RestoreReport | null = null;
  /** An unfinished restore of a new cluster has left files for its next attempt. */
  #hasBootstrapFiles = false;
  #running: { readonly abort: AbortController; readonly done: Promise<void> } | null = null;

  constructor(parts: RestoreManagerParts) {
    this.#parts = parts;
    this.#layout = restoreLayout(parts.config.directory);
    this.#loaded = readRestoreRecord(this.#layout).then(
      async (record) => {
        this.#report = record;
        this.#hasBootstrapFiles = (await readAttempts(this.#layout))?.isBootstrap === true;
      },
      (error: unknown) => parts.log.error({ error }, 'cannot read the saved state of a restore'),
    );
  }

  async report(): Promise<RestoreReport | null> {
    await this.#loaded;
    const report = this.#report;
    if (this.#hasBootstrapFiles && report?.state !== 'running') await this.#dropIfAbandoned();
    if (report?.state !== 'applied') return report;
    return { ...report, hasUndo: await exists(this.#layout.undo) };
  }

  /** Starts the restore, unless it is running or done. @throws RestoreRefusedError */
  async stage(request: StageRestoreRequest): Promise<void> {
    await this.#turn.take(async () => {
      const known = await this.report();
      // A new cluster that has lost its restored data again restores it again.
      if (known?.id === request.id && ['running', 'staged'].includes(known.state)) return;
      const refusal = await this.#refusalOf(request, known);
      if (refusal !== null) throw new RestoreRefusedError(refusal);
      await this.#stop();
      this.#report = { id: request.id, state: 'running', progress: PLANNING };
      const abort = new AbortController();
      this.#running = { abort, done: this.#run(request, abort.signal) };
    });
  }

  /** Stops the restore, and deletes its data that is not in use, including the undo copy. */
  async discard(id: string): Promise<void> {
    await this.#turn.take(async () => {
      const known = await this.report();
      // After a restart, an interrupted restore has left files but no record.
      if (known !== null && known.id !== id) return;
      await this.#stop();
      // One rename, so that a crash cannot leave half of an undo copy under its name.
      const { undo, staged } = this.#layout;
      if (known?.hasUndo === true) await renameDurably(undo, staged);
      // The record of an undo stays, because the answer to this request can be lost.
      if (known?.state === 'undone') return await this.#removeStaged();
      await this.#clear();
      this.#report = null;
    });
  }

  plan(request: PlanRestoreRequest, signal: AbortSignal): Promise<PlanRestoreAnswer> {
    return this.#inspect({ kind: 'plan', request, backup: this.#parts.config.backup }, signal);
  }

  find(request: FindRequest, signal: AbortSignal): Promise<FindAnswer> {
    return this.#inspect({ kind: 'find', request, backup: this.#parts.config.backup }, signal);
  }

  async #inspect<Answer>(input: RestoreInput, signal: AbortSignal): Promise<Answer> {
    try {
      return await this.#inspections.take(
        () => startWorker<Answer>('restore', input, { signal }).done,
      );
    } catch (cause) {
      throw new RestoreRefusedError(messageOf(cause), { cause });
    }
  }

  async #refusalOf(
    { clusterId, bootstrap }: StageRestoreRequest,
    known: RestoreReport | null,
  ): Promise<string | null> {
    const { config } = this.#parts;
    const { data, undo } = this.#layout;
    if (clusterId !== config.clusterId) return `it is on timeline ${config.clusterId}`;
    if (await exists(undo)) return `it still has the undo copy of an earlier restore in ${undo}`;
    if (bootstrap !== undefined) return (await exists(data)) ? 'it already has data' : null;
    const isBusy = known?.state === 'running' || known?.state === 'staged';
    return isBusy ? 'another restore is in progress' : null;
  }

  async #run(request: StageRestoreRequest, signal: AbortSignal): Promise<void> {
    const { log } = this.#parts;
    const { id } = request;
    try {
      const restored = await this.#attempt(request, signal);
      if (restored === null) {
        await this.#removeStaged();
        await stageEmptyServer(this.#parts, signal);
      }
      const result = restored === null ? { isEmpty: true } : { restored };
      await removeDurably(this.#layout.work);
      await writeJsonDurably(this.#layout.record, { id, state: 'staged', ...result });
      this.#report = { id, state: 'staged', ...result };
      // Every log record has its own `time`.
      const { time: restoredUntil, ...fields } = restored ?? {};
      const outcome = restored ? 'restored data is ready' : 'the store is empty';
      log.info({ id, ...fields, restoredUntil }, outcome);
    } catch (error) {
      if (signal.aborted) return;
      const failure = failureOf(error);
      log.error({ id, ...failure }, 'restore failed');
      // A new cluster continues later. In place, a failure is final, and the member needs its space.
      const continues = failure.mayPass || failure.reason === 'TooManyAttempts';
      this.#hasBootstrapFiles = request.bootstrap !== undefined && continues;
      if (!this.#hasBootstrapFiles) await this.#removeUnfinished().catch(() => {});
      this.#report = { id, state: 'failed', failure };
    }
  }

  /** Runs the worker, and retries if it is interrupted. Each attempt reuses the earlier files. */
  async #attempt(request: StageRestoreRequest, signal: AbortSignal): Promise<Restored | null> {
    const { id } = request;
    const isBootstrap = request.bootstrap !== undefined;
    const save = (count: number, problem: string): Promise<void> =>
      writeAttempts(this.#layout, { id, isBootstrap, count, problem });
    const earlier = await readAttempts(this.#layout);
    if (earlier?.id !== id) await this.#clear();
    let { count, problem } = earlier?.id === id ? earlier : { count: 0, problem: '' };
    while (count < MAX_ATTEMPTS) {
      await save(count + 1, 'The member was restarted, for example after an OOM kill');
      this.#parts.log.info({ id, to: request.to, attempt: count + 1 }, 'restore started');
      try {
        return await this.#work(request, signal);
      } catch (error) {
        signal.throwIfAborted();
        const { reason, message, mayPass } = failureOf(error);
        const isInterrupted = INTERRUPTIONS.includes(codeOf(error));
        const isCostly = COSTLY_STEPS.includes(this.#report?.progress?.step ?? '');
        if (isInterrupted || (isCostly && reason !== 'KeyInvalid')) count += 1;
        problem = message;
        // The volume may be full.
        await save(count, problem).catch(() => {});
        if (!mayPass || (!isInterrupted && count < MAX_ATTEMPTS)) throw error;
        this.#parts.log.warn({ id, reason, message }, 'an attempt to restore has failed');
      }
    }
    // The failure is reported until the agent restarts, which allows more attempts.
    await save(0, '').catch(() => {});
    const advice = isBootstrap ? `To continue, delete the pod ${this.#parts.config.member}. ` : '';
    const summary = `The restore has failed ${MAX_ATTEMPTS} times. ${advice}The last cause`;
    throw new RestoreError('TooManyAttempts', `${summary}: ${problem}`);
  }

  async #work(request: StageRestoreRequest, signal: AbortSignal): Promise<Restored | null> {
    const { config, credentials, startWorker: start = startWorker } = this.#parts;
    const { clusterName, directory, listen, mysqld, backup } = config;
    const { binlogEndpoint, memoryLimitBytes, reservedPercent } = config;
    const limits = { memoryLimitBytes, reservedPercent };
    const member = { clusterName, directory, listen, mysqld, binlogEndpoint, ...limits };
    const onMessage = (progress: RestoreProgress): void => {
      this.#report = { id: request.id, state: 'running', progress };
    };
    const input: RestoreInput = { kind: 'stage', request, member, credentials, backup };
    onMessage(PLANNING);
    try {
      await killServersOf([this.#layout.staged], KILL_MS);
      return await start<Restored | null, RestoreProgress>('restore', input, { signal, onMessage })
        .done;
    } finally {
      // The server of a killed worker would keep its memory.
      await killServersOf([this.#layout.staged], KILL_MS);
    }
  }

  /** The cluster has started without its restore, for example because the spec no longer has one. */
  async #dropIfAbandoned(): Promise<void> {
    if (!(await exists(this.#layout.data))) return;
    this.#hasBootstrapFiles = false;
    const drop = async (): Promise<void> => {
      if (this.#report?.state === 'running') return;
      if ((await readAttempts(this.#layout))?.isBootstrap === true) await this.#removeUnfinished();
    };
    // Not awaited, because the caller may already hold the lock.
    this.#turn
      .take(drop)
      .catch((error: unknown) =>
        this.#parts.log.warn({ error }, 'cannot delete an unfinished restore'),
      );
  }

  /** The server's log stays. */
  async #removeUnfinished(): Promise<void> {
    await removeAttempts(this.#layout);
    await this.#removeStaged();
  }

  async #stop(): Promise<void> {
    this.#running?.abort.abort(new Error('The restore was canceled'));
    await this.#running?.done;
    this.#running = null;
  }

  /** The record goes first, so that a half-deleted folder never counts as staged. */
  async #clear(): Promise<void> {
    await removeDurably(this.#layout.record);
    await this.#removeUnfinished();
    await removeDurably(this.#layout.work);
  }

  async #removeStaged(): Promise<void> {
    await killServersOf([this.#layout.staged], KILL_MS);
    await removeDurably(this.#layout.staged);
  }
}
