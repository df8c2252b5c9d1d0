/** Runs the agent's background tasks in the roles that they ask for, and restarts failed ones. */

import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from './errors.ts';
import type { Logger } from './ports.ts';
import { aborted, pause } from './signals.ts';

/** What this member's mysqld does now. Each epoch and each start of mysqld is a new role. */
export interface Role {
  /** `primary`: it accepts writes from clients. `replica`: it replicates from the primary. */
  readonly name: 'primary' | 'replica';
  readonly epoch: number;
  /** Counts the starts of mysqld. */
  readonly generation: number;
}

export interface Task {
  readonly name: string;
  /** `any-role`: primary or replica. `always`: as long as the agent runs, even without mysqld. */
  readonly runsOn: Role['name'] | 'any-role' | 'always';
  /** The failure of a critical task ends the agent. Any other task is restarted after a delay. */
  readonly critical: boolean;
  /** The signal aborts when the role ends. A task that returns runs again in the next role. */
  run(signal: AbortSignal): Promise<void>;
}

export interface TaskStatus {
  readonly name: string;
  /** Since the agent started. */
  readonly failures: number;
  /** The last error, until the task returns, its role ends, or it runs for `recoveredMs`. */
  readonly error: string | null;
}

export const SUPERVISOR_TIMES = Object.freeze({
  /** The delay before a restart doubles from the first value to the second. */
  firstBackoffMs: 1_000,
  longestBackoffMs: 60_000,
  recoveredMs: 30_000,
  /** How long the end of the agent waits for a non-critical task that ignores its signal. */
  stopMs: 2_000,
});

interface Supervised {
  readonly task: Task;
  failures: number;
  error: string | null;
  /** The role of the latest run, as returned by `roleKey`. */
  role: string | null;
  stop: AbortController;
  ended: Promise<void>;
}

export class Supervisor {
  readonly #log: Logger;
  readonly #role: () => Role | null;
  readonly #times: Readonly<Record<keyof typeof SUPERVISOR_TIMES, number>>;
  #tasks: readonly Supervised[] = [];
  #signal: AbortSignal | null = null;
  #fail: (error: unknown) => void = () => {};

  constructor(options: {
    readonly log: Logger;
    readonly role: () => Role | null;
    readonly times?: Readonly<Record<keyof typeof SUPERVISOR_TIMES, number>>;
  }) {
    this.#log = options.log;
    this.#role = options.role;
    this.#times = options.times ?? SUPERVISOR_TIMES;
  }

  /** Resolves after the signal aborts. @throws the first error of a critical task */
  async run(tasks: readonly Task[], signal: AbortSignal): Promise<void> {
    const failed = new Promise<never>((_, reject) => {
      this.#fail = reject;
    });
    this.#signal = signal;
    this.#tasks = tasks.map((task) => ({
      task,
      failures: 0,
      error: null,
      role: null,
      stop: new AbortController(),
      ended: Promise.resolve(),
    }));
    this.roleChanged();
    await Promise.race([failed, aborted(signal)]);
    this.roleChanged();
    const patience = sleep(this.#times.stopMs, undefined, { ref: false });
    const ends = this.#tasks.map(({ task, ended }) =>
      task.critical ? ended : Promise.race([ended, patience]),
    );
    await Promise.race([failed, Promise.all(ends)]);
  }

  /** Starts and stops tasks to match the current role. Cheap when nothing has changed. */
  roleChanged(): void {
    if (this.#signal === null) return;
    const role = this.#role();
    for (const entry of this.#tasks) {
      const key = this.#signal.aborted ? null : roleKey(entry.task, role);
      if (key === entry.role) continue;
      entry.role = key;
      entry.stop.abort(this.#signal.reason ?? new Error('the role of this member changed'));
      if (key === null) continue;
      entry.stop = new AbortController();
      const { signal } = entry.stop;
      // Two runs of one task never overlap.
      entry.ended = entry.ended.then(async () => await this.#keepRunning(entry, signal));
    }
  }

  /** The non-critical tasks. A critical one cannot be seen failing: the agent ends with it. */
  statuses(): readonly TaskStatus[] {
    return this.#tasks
      .filter(({ task }) => !task.critical)
      .map(({ task, failures, error }) => ({ name: task.name, failures, error }));
  }

  async #keepRunning(entry: Supervised, signal: AbortSignal): Promise<void> {
    const { task } = entry;
    const { firstBackoffMs, longestBackoffMs, recoveredMs } = this.#times;
    let backoffMs = firstBackoffMs;
    while (!signal.aborted) {
      const recovered = setTimeout(() => {
        entry.error = null;
        backoffMs = firstBackoffMs;
      }, recoveredMs).unref();
      try {
        await task.run(signal);
        break;
      } catch (error) {
        if (task.critical) return this.#fail(error);
        // An error after the abort is its consequence, for example a closed connection.
        if (signal.aborted) break;
        entry.failures += 1;
        entry.error = messageOf(error);
        this.#log.warn({ task: task.name, error, retryMs: backoffMs }, 'background task failed');
      } finally {
        clearTimeout(recovered);
      }
      await pause(backoffMs, signal);
      backoffMs = Math.min(longestBackoffMs, backoffMs * 2);
    }
    entry.error = null;
  }
}

/** Null when the task must not run now. The task is restarted when the value changes. */
function roleKey({ runsOn }: Task, role: Role | null): string | null {
  if (runsOn === 'always') return runsOn;
  if (role === null || (runsOn !== 'any-role' && runsOn !== role.name)) return null;
  return `${role.name} ${role.epoch} ${role.generation}`;
}
