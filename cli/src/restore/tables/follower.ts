/** Shows a recorded table restore until it ends, and runs it if no Job does. */
import { IN_SWAP, IN_USE, isKeptByUser, isTrue, type MysqlCluster } from '@radondb/api';
import { JOBS, MYSQL_CLUSTERS } from '@radondb/kube/resources';
import { printable } from '@radondb/mysql/sql';
import { messageOf, pause } from '@radondb/runtime';
import { NotDoneError } from '@radondb/runtime/command';
import {
  type End,
  type Found,
  type Line,
  type Request,
  runRestore,
  type State,
} from '@radondb/transfer/tables';
import { confirm } from '../../confirm.ts';
import { EXIT, ExitError } from '../../exit-codes.ts';
import { getIfExists } from '../../kube/agent.ts';
import { conditionOf } from '../../kube/await-spec.ts';
import { asCluster } from '../../kube/clusters.ts';
import { withProgress } from '../../transfer/progress.ts';
import type { Command } from './command.ts';
import { jobName } from './job.ts';
import { isJobActive } from './start.ts';

const LOOK_MS = 250;
const CHECK_JOB_MS = 2_000;
/** With the scratch cluster ready, a Job that has not begun to copy after this time is replaced. */
const START_WITHIN_MS = 120_000;
/** Tables may lack their triggers, so the command does not wait longer for the next pod. */
const SWAP_WITHIN_MS = 10_000;

export class Follower {
  /** Whether this process works on the restore. */
  isLocal = false;
  /** Whether the request to stop has reached the cluster. */
  hasStopped = false;
  readonly #command: Command;
  readonly #request: Request;
  readonly #stop: AbortSignal;
  readonly #over = new AbortController();
  #running: Promise<void> = Promise.resolve();
  #error: Error | null = null;
  #progress = '';
  #shown = 0;
  #answered: number | undefined;
  #checkAtMs = 0;
  readonly #since = new Map<string, number>();

  /** @param stop aborts when the user wants the restore to stop */
  constructor(command: Command, request: Request, stop: AbortSignal) {
    this.#command = command;
    this.#request = request;
    this.#stop = stop;
  }

  /** If a Job runs too, the lock on the primary lets one of them work. */
  runHere(): void {
    if (this.isLocal) return;
    this.isLocal = true;
    const { routes, watcher, mayPatch } = this.#command;
    const { cluster, id } = this.#request;
    const own = { signal: this.#over.signal, memory: watcher.memory, mayPatch };
    this.#running = runRestore(cluster, id, routes.ports(this.#request, own)).then(
      () => {},
      (error: unknown) => {
        this.#error = error as Error;
      },
    );
  }

  /** @param print gets each line once @throws AbandonedError */
  async follow(print: (line: Line) => void): Promise<State & { readonly end: End }> {
    try {
      for (;;) {
        const state = await withProgress(
          this.#command.terminal,
          () => this.#progress,
          () => this.#untilNews(),
        );
        for (const line of state.lines.slice(this.#shown)) print(line);
        this.#shown = state.lines.length;
        if (state.end !== undefined) return { ...state, end: state.end };
        if (this.#isAsked(state)) await this.#answer(state.question ?? 0);
      }
    } finally {
      this.#over.abort();
      await this.#running;
    }
  }

  #isAsked({ question }: State): boolean {
    return question !== undefined && question !== this.#answered && !this.#stop.aborted;
  }

  async #answer(question: number): Promise<void> {
    const asked = this.#command.isConfirmed
      ? Promise.resolve()
      : confirm('Replace the tables anyway?');
    const isYes = await asked.then(
      () => true,
      () => false,
    );
    // If the answer is lost in a failover, the question is asked again.
    await this.#command.watcher.write({ answer: { question, isYes } }).then(
      () => {
        this.#answered = question;
      },
      () => {},
    );
  }

  async #untilNews(): Promise<State> {
    for (; ; await pause(LOOK_MS, undefined)) {
      if (this.#error !== null) throw this.#error;
      const found = await this.#look().catch((error: unknown) => {
        this.#progress = `Waiting for ${this.#request.cluster}: ${printable(messageOf(error))}`;
        return null;
      });
      if (found === null) {
        if (this.#stop.aborted && !this.hasStopped && (await this.#stopByDeletion())) {
          this.#command.warn(
            `${this.#request.cluster} accepts no writes, so the restore was stopped by deleting its scratch cluster. The next restore of a table removes the temporary tables.`,
          );
          throw new ExitError(EXIT.interrupted);
        }
        continue;
      }
      const state = found.state?.value;
      if (state === undefined || found.request?.value.id !== this.#request.id)
        throw new NotDoneError('Another restore of tables has replaced this one');
      if (state.lines.length > this.#shown || state.end || this.#isAsked(state)) return state;
    }
  }

  async #look(): Promise<Found> {
    const { watcher } = this.#command;
    const found = await watcher.read('request', 'state', 'progress');
    const state = found.state?.value;
    if (found.request?.value.id !== this.#request.id || state === undefined || state.end)
      return found;
    if (this.#stop.aborted && !this.hasStopped) {
      await watcher.write({ stop: true });
      this.hasStopped = true;
    }
    const isBusy = this.isLocal || (await watcher.isBusy());
    if (isBusy) this.#progress = found.progress?.value ?? 'Starting';
    if (this.isLocal || performance.now() < this.#checkAtMs) return found;
    this.#checkAtMs = performance.now() + CHECK_JOB_MS;
    await this.#checkJob(state, isBusy);
    return found;
  }

  async #checkJob({ copies, done }: State, isBusy: boolean): Promise<void> {
    const { access, warn, watcher } = this.#command;
    const job = jobName(this.#request);
    const scratch = await this.#readScratch();
    if (!isBusy) {
      const ready =
        scratch && !isTrue(scratch, 'Ready') ? conditionOf(scratch, 'Ready') : undefined;
      this.#progress = ready
        ? `${this.#request.scratch.name}: ${ready.message}`
        : `Waiting for the pod of the Job ${job}`;
    }
    const isSwapLeft = !isBusy && (await watcher.read('staged')).staged !== undefined;
    const isOver = scratch === null || isTrue(scratch, 'Ready') || isTrue(scratch, 'Stalled');
    if (this.#hasLasted('start', isOver && copies + done === 0, START_WITHIN_MS)) {
      warn(
        `The Job ${job} has not begun to copy, so this command does the work. Keep it running. A quota, or a network policy that denies egress, can be the cause.`,
      );
      const name = { namespace: access.namespace, name: job };
      await access.client
        .delete(JOBS, name, { ...access.call, propagation: 'Background' })
        .catch(() => {});
      this.runHere();
    } else if (this.#hasLasted('swap', isSwapLeft, SWAP_WITHIN_MS)) this.runHere();
    else if (!isBusy && (this.#stop.aborted || !(await isJobActive(this.#command, this.#request))))
      this.runHere();
  }

  #hasLasted(what: string, isSo: boolean, ms: number): boolean {
    const sinceMs = this.#since.get(what) ?? performance.now();
    if (isSo) this.#since.set(what, sinceMs);
    else this.#since.delete(what);
    return isSo && performance.now() - sinceMs > ms;
  }

  async #readScratch(): Promise<MysqlCluster | null> {
    const { name, uid } = this.#request.scratch;
    const found = await getIfExists(this.#command.access, MYSQL_CLUSTERS, name);
    return found?.metadata.uid === uid ? asCluster(found) : null;
  }

  /** For a cluster that accepts no write. No swap starts without marking the scratch cluster first. */
  async #stopByDeletion(): Promise<boolean> {
    const { access, mayPatch } = this.#command;
    try {
      const scratch = await this.#readScratch();
      if (scratch === null || !mayPatch || isKeptByUser(scratch)) return false;
      const { name, uid = '', resourceVersion = '', annotations } = scratch.metadata;
      if (annotations?.[IN_USE] === IN_SWAP) return false;
      const options = { ...access.call, preconditions: { uid, resourceVersion } };
      await access.client.delete(MYSQL_CLUSTERS, { namespace: access.namespace, name }, options);
      return true;
    } catch {
      return false;
    }
  }
}
