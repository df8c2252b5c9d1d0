/** Runs the steps under load, and checks every member after each. */
import { type DrillLoad, parseDurationMs } from '@radondb/api';
import { storePathOf } from '@radondb/api/v1';
import type { KubeObject } from '@radondb/kube';
import type { Attempt } from '@radondb/mysql/checker';
import { count, messageOf } from '@radondb/runtime';
import { NotDoneError } from '../exit-codes.ts';
import { kubeLogin } from '../kube/login.ts';
import type { Call } from '../restore/follow.ts';
import { readMembers, troubles, untilReady } from './members.ts';
import type { Usable } from './preflight.ts';
import { describeCluster, figuresOf, judge, type StepResult, UNMEASURED } from './report.ts';
import { createScratch, STEPS, type Stage, type Step } from './steps.ts';
import { until } from './wait.ts';
import { ask, startWriter } from './writer.ts';

const STEADY = { clients: 4, pauseMs: 20 };
const INTERRUPTED = 'The drill was interrupted.';
/** The advice of other commands after a timeout. It is wrong here, because the cluster is removed. */
const FOLLOW_IT = / (It continues; follow|Follow) it with.*|; to withdraw it.*/;

export interface Setup extends Usable, Pick<Stage, 'call' | 'whyNoBackup'> {
  /** The endpoint of a local cluster. */
  readonly address?: () => Promise<NonNullable<DrillLoad['address']>>;
}

type Draft = { -readonly [Key in keyof StepResult]: StepResult[Key] };

/** Runs one row of the table. If `work` throws, the figures that it has set are kept. */
export async function record(
  { access, terminal }: Call,
  step: string,
  work: (row: Draft) => Promise<string>,
): Promise<StepResult> {
  const row: Draft = { step, result: 'passed', ...UNMEASURED, message: '' };
  const beganMs = performance.now();
  terminal.err(`Step: ${step}\n`);
  try {
    row.message = await work(row);
  } catch (error) {
    if (isInterrupted(access)) return skipped(step, INTERRUPTED);
    const { aborted, reason } = access.call.signal;
    row.result = 'failed';
    row.message = messageOf(aborted ? reason : error).trim();
  }
  return { ...row, seconds: Math.round((performance.now() - beganMs) / 1_000) };
}

/** An exceeded quota also aborts the signal, but it counts as a failure. */
function isInterrupted({ call: { signal } }: Call['access']): boolean {
  return signal.aborted && !(signal.reason instanceof NotDoneError);
}

function skipped(step: string, message: string): StepResult {
  return { step, result: 'skipped', ...UNMEASURED, message };
}

/** Without an archive, a restore ends at the backup. */
function lateSteps({ spec }: Stage['plan']): readonly string[] {
  return spec.backup?.archive?.enabled === false ? ['backup', 'restore'] : ['restore'];
}

export class Drill {
  /** The folder in the backup store, once the scratch cluster may have written to it. */
  folder: string | undefined;
  readonly #setup: Setup;
  /** The writes of each step. */
  readonly #writes = new Map<string, readonly Attempt[]>();
  readonly #wrong = new Set<number>();
  /** Null while the cluster or the writer is in an unknown state. */
  #ready: (Stage & { readonly writer: KubeObject }) | null = null;

  constructor(setup: Setup) {
    this.#setup = setup;
  }

  async run(): Promise<readonly StepResult[]> {
    const { call, plan, missing } = this.#setup;
    const rows = [await record(call, 'create', () => this.#explained(plan.name, this.#create()))];
    for (const step of STEPS) {
      const stage = this.#ready;
      const failed = rows.findLast((it) => it.result === 'failed' && !missing[it.step])?.step;
      const why = isInterrupted(call.access) ? INTERRUPTED : stage && step.whyNot?.(stage);
      const message = missing[step.name];
      // A manifest for Kubernetes is expected to lack its Secrets on one machine.
      if (message)
        rows.push({
          ...skipped(step.name, message),
          result: call.access.isLocal ? 'skipped' : 'failed',
        });
      else if (why || stage === null)
        rows.push(skipped(step.name, why ?? `The step ${failed} failed.`));
      else rows.push(await record(call, step.name, (row) => this.#play(step, stage, row)));
    }
    return rows;
  }

  async #create(): Promise<string> {
    const { call, plan } = this.#setup;
    await createScratch(call.access, plan, plan);
    this.folder = plan.spec.backup && storePathOf(plan.spec.backup.store);
    if (this.folder) call.terminal.err(`Backups go to ${this.folder}/ in the store.\n`);
    const cluster = await untilReady(call, plan.name);
    const { endpoints } = cluster.status ?? {};
    await until(call, async () => {
      const { ca, host } = await kubeLogin(call.access, plan.name, 'primary');
      return ca !== '' && (endpoints?.proxy ?? host).startsWith(host)
        ? null
        : 'Waiting for the connection Secret.';
    });
    const writer = await startWriter(call, cluster);
    // The failover delay does not count toward the timeout of a step.
    const waitMs = call.waitMs + parseDurationMs(cluster.spec.ha?.failover?.delay ?? '0s');
    this.#ready = { ...this.#setup, call: { ...call, waitMs }, cluster, writer, checkedAtMs: 0 };
    return describeCluster(cluster);
  }

  async #play(
    step: Step,
    stage: Stage & { readonly writer: KubeObject },
    row: Draft,
  ): Promise<string> {
    const { call, plan, writer } = stage;
    const isRestore = step.name === 'restore';
    const address = await this.#setup.address?.();
    // A step waits at most three times.
    const limitMs = 3 * call.waitMs + 180_000;
    this.#ready = null;
    const endpoint = await ask(call.access, writer, 'start', {
      ...(step.load ?? STEADY),
      limitMs,
      ...(address && { address }),
    });
    const problems: string[] = [];
    const fail = (error: unknown): null => {
      call.access.call.signal.throwIfAborted();
      problems.push(messageOf(error));
      return null;
    };
    const subject = isRestore ? plan.copy.name : plan.name;
    const outcome = await this.#explained(subject, Promise.resolve(step.act(stage))).catch(fail);
    const isDone = problems.length === 0;
    const cluster = await untilReady(call, plan.name).catch(fail);
    const history = await ask(call.access, writer, 'stop', null).catch(fail);
    if (history !== null) {
      this.#writes.set(step.name, history.writes);
      Object.assign(row, figuresOf(history));
      if (!history.isWriting) problems.push(`Writes did not resume: ${history.lastError}`);
    }
    if (cluster !== null && history !== null) {
      const checkedAtMs = await this.#check(plan.name, [], row, problems).catch(fail);
      const whyNoBackup =
        step.name === 'backup' && !isDone ? 'The step backup failed.' : stage.whyNoBackup;
      if (checkedAtMs !== null) this.#ready = { ...stage, cluster, checkedAtMs, whyNoBackup };
      if (isRestore && isDone)
        await this.#check(plan.copy.name, lateSteps(plan), row, problems).catch(fail);
    }
    if (problems.length > 0) throw new Error(problems.join(' '));
    if (outcome?.result === 'skipped') Object.assign(row, skipped(step.name, outcome.message));
    const lastError = history?.lastError && `Last error: ${history.lastError}`;
    if (step.load === undefined) return [outcome?.message, lastError].filter(Boolean).join(' ');
    return `${count(step.load.clients, 'client')} of ${endpoint}: ${row.commitsPerSecond} commits/s, p50 ${row.p50Ms} ms, p99 ${row.p99Ms} ms.`;
  }

  /**
   * @param late the steps whose writes may be after the point of a restore
   * @returns the time of the primary
   */
  async #check(
    name: string,
    late: readonly string[],
    row: Draft,
    problems: string[],
  ): Promise<number> {
    const attempts = [...this.#writes].flatMap(([step, writes]) =>
      late.includes(step)
        ? writes.map(({ key }): Attempt => ({ key, outcome: 'unknown' }))
        : writes,
    );
    const { keys, atMs } = await readMembers(this.#setup.call, name);
    const verdict = judge(attempts, keys, this.#wrong);
    for (const key of verdict.wrong) this.#wrong.add(key);
    row.lostWrites = (row.lostWrites ?? 0) + verdict.lost.length;
    problems.push(...verdict.problems);
    return atMs;
  }

  async #explained<T>(name: string, work: Promise<T>): Promise<T> {
    return await work.catch(async (cause: unknown) => {
      const more = await troubles(this.#setup.call.access, name).catch(() => []);
      throw new Error([messageOf(cause).replace(FOLLOW_IT, ''), ...more].join(' '), { cause });
    });
  }
}
