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
import { failureOf } from '@radondb/backup/restore';
import { killServersOf } from '@radondb/mysql/server';
import { type Logger, messageOf, Turn } from '@radondb/runtime';
import { exists, removeDurably, renameDurably, writeJsonDurably } from '@radondb/runtime/files';
import type { AgentConfig, AgentCredentials } from '../config/agent-config.ts';
import {
  type RestoreLayout,
  readRestoreRecord,
  restoreLayout,
} from '../mysqld/restored-folders.ts';
import { startWorker } from '../workers/start-worker.ts';
import { stageEmptyServer } from './empty-start.ts';
import type { RestoreInput } from './worker.ts';

const KILL_MS = 10_000;

export class RestoreRefusedError extends Error {
  override readonly name = 'RestoreRefusedError';
  readonly code = 'REFUSED';
}

export interface KeeperParts {
  readonly config: AgentConfig;
  readonly credentials: AgentCredentials;
  readonly log: Logger;
  readonly startWorker?: typeof startWorker;
}

export class RestoreKeeper {
  readonly #parts: KeeperParts;
  readonly #layout: RestoreLayout;
  readonly #turn = new Turn();
  /** One worker at a time reads the store for users, whatever they ask. */
  readonly #inspections = new Turn();
  readonly #loaded: Promise<void>;
  #report: RestoreReport | null = null;
  #running: { readonly abort: AbortController; readonly done: Promise<void> } | null = null;

  constructor(parts: KeeperParts) {
    this.#parts = parts;
    this.#layout = restoreLayout(parts.config.directory);
    this.#loaded = readRestoreRecord(this.#layout).then(
      (record) => {
        this.#report = record;
      },
      (error: unknown) => parts.log.error({ error }, 'cannot read the saved state of a restore'),
    );
  }

  async report(): Promise<RestoreReport | null> {
    await this.#loaded;
    const report = this.#report;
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
      const progress = { step: 'Planning', bytesDone: 0, bytesTotal: 0 };
      this.#report = { id: request.id, state: 'running', progress };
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
    const { config, credentials, log, startWorker: start = startWorker } = this.#parts;
    const { id } = request;
    const { clusterName, directory, listen, mysqld, backup } = config;
    const member = { clusterName, directory, listen, mysqld };
    const onMessage = (progress: RestoreProgress): void => {
      this.#report = { id, state: 'running', progress };
    };
    try {
      await this.#clear();
      log.info({ id, to: request.to }, 'restore started');
      const input: RestoreInput = { kind: 'stage', request, member, credentials, backup };
      const options = { signal, onMessage };
      const restored = await start<Restored | null, RestoreProgress>('restore', input, options)
        .done;
      if (restored === null) await stageEmptyServer(this.#parts, signal);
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
      await this.#removeStaged().catch(() => {});
      this.#report = { id, state: 'failed', failure };
    }
  }

  async #stop(): Promise<void> {
    this.#running?.abort.abort(new Error('The restore was canceled'));
    await this.#running?.done;
    this.#running = null;
  }

  /** The record goes first, so that a half-deleted folder never counts as staged. */
  async #clear(): Promise<void> {
    await removeDurably(this.#layout.record);
    await this.#removeStaged();
    await removeDurably(this.#layout.work);
  }

  async #removeStaged(): Promise<void> {
    await killServersOf([this.#layout.staged], KILL_MS);
    await removeDurably(this.#layout.staged);
  }
}
