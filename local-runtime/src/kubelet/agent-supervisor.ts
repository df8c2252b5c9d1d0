import { type ChildProcess, spawn } from 'node:child_process';
import { rm } from 'node:fs/promises';
import type { CommandSpec } from '@radondb/binaries';
import { messageOf, pause } from '@radondb/runtime';
import { ioBytesOfChildren } from '../processes/proc.ts';
import { whenStalled } from '../processes/when-stalled.ts';
import { lastLines, openAgentLog, rotateAgentLog } from './agent-log.ts';
import { createBackoff } from './backoff.ts';
import { EX_CONFIG, readFatal } from './fatal.ts';
import { plainLogLine } from './plain-log-line.ts';

/** What is known of one agent process. */
export type AgentState =
  | { readonly phase: 'stopped' }
  | { readonly phase: 'running'; readonly pid: number; readonly restarts: number }
  | { readonly phase: 'waiting'; readonly why: string; readonly restarts: number }
  /** The agent reported a fatal error. It is still restarted, but at long intervals. */
  | { readonly phase: 'failed'; readonly why: string; readonly restarts: number };

export interface AgentSupervisorOptions {
  readonly command: CommandSpec;
  readonly env: NodeJS.ProcessEnv;
  readonly directory: string;
  readonly logFile: string;
  readonly fatalFile: string;
  readonly onChange?: (state: AgentState) => void;
  /** The delay before restarting an agent that reported a fatal error. */
  readonly retryFailedMs?: number;
}

/**
 * The minimum restart delay. A starting agent would take CPU from the members that are electing a
 * primary. A real kubelet is slower than this.
 */
const RESTART_MS = 400;
const ROTATE_EVERY_MS = 10_000;

/** Restarts one agent whenever it exits, as the kubelet does for a container. */
export class AgentSupervisor {
  readonly #options: AgentSupervisorOptions;
  readonly #backoff = createBackoff(RESTART_MS);
  readonly #stop = new AbortController();
  #state: AgentState = { phase: 'stopped' };
  #child: ChildProcess | null = null;
  #loop: Promise<void> = Promise.resolve();

  constructor(options: AgentSupervisorOptions) {
    this.#options = options;
  }

  get state(): AgentState {
    return this.#state;
  }

  start(): void {
    this.#loop = this.#run();
  }

  /**
   * Stops the agent and waits for it to exit. SIGINT tells it that the whole cluster is stopping,
   * and SIGTERM that another member can take over. It is killed after `deadlineMs`. With SIGINT,
   * the deadline is extended while mysqld makes progress.
   */
  async stop(
    deadlineMs: number,
    signal: 'SIGINT' | 'SIGTERM' = 'SIGINT',
  ): Promise<'clean' | 'killed'> {
    this.#stop.abort();
    const child = this.#child;
    if (child === null) {
      await this.#loop;
      return 'clean';
    }
    child.kill(signal);
    // A frozen agent (SIGSTOP) handles the signal only after it resumes.
    child.kill('SIGCONT');
    const kill = (): void => void child.kill('SIGKILL');
    const timer =
      signal === 'SIGINT'
        ? whenStalled(deadlineMs, () => ioBytesOfChildren(child.pid ?? -1), kill)
        : setTimeout(kill, deadlineMs);
    await this.#loop;
    clearTimeout(timer);
    return child.signalCode === 'SIGKILL' ? 'killed' : 'clean';
  }

  /** Kills the process, which is then restarted. */
  restart(): void {
    this.#child?.kill('SIGKILL');
  }

  /** Kills the process without restarting it. */
  kill(): void {
    this.#stop.abort();
    this.#child?.kill('SIGKILL');
  }

  async #run(): Promise<void> {
    // The cause of an earlier run's fatal error may have been fixed.
    await rm(this.#options.fatalFile, { force: true });
    for (let restarts = 0; !this.#stop.signal.aborted; restarts += 1) {
      const started = performance.now();
      const exit = await this.#runOnce(restarts);
      if (this.#stop.signal.aborted) break;
      const fatal = await readFatal(this.#options.fatalFile);
      const isFatal = fatal !== null || exit.code === EX_CONFIG;
      const why = fatal ?? (await this.#explain(exit));
      const backoffMs = this.#backoff.next(performance.now() - started);
      const waitMs = isFatal ? (this.#options.retryFailedMs ?? 30_000) : backoffMs;
      this.#set({ phase: isFatal ? 'failed' : 'waiting', why, restarts });
      if (waitMs > 0) await pause(waitMs, this.#stop.signal);
    }
    this.#set({ phase: 'stopped' });
  }

  async #runOnce(restarts: number): Promise<Exit> {
    const { command, directory, env, logFile } = this.#options;
    try {
      const log = await openAgentLog(logFile);
      // A log that cannot be rotated now, for example on a full disk, is tried again.
      const rotate = (): void => void rotateAgentLog(logFile).catch(() => {});
      const rotation = setInterval(rotate, ROTATE_EVERY_MS);
      try {
        // A `stop` during the await above had no child to signal.
        if (this.#stop.signal.aborted) return { code: null, signal: null, error: null };
        // Use a separate session, so that Ctrl-C reaches only the parent, which shuts down in
        // order.
        const child = spawn(command.file, command.args, {
          cwd: directory,
          env,
          detached: true,
          stdio: ['ignore', log.fd, log.fd],
        });
        this.#child = child;
        const ended = exitOf(child);
        if (child.pid !== undefined) this.#set({ phase: 'running', pid: child.pid, restarts });
        return await ended;
      } finally {
        this.#child = null;
        clearInterval(rotation);
        await log.close();
      }
    } catch (error) {
      return { code: null, signal: null, error: messageOf(error) };
    }
  }

  async #explain(exit: Exit): Promise<string> {
    if (exit.error !== null) return `the agent cannot be started: ${exit.error}`;
    const how = exit.signal === null ? `with code ${exit.code}` : `by ${exit.signal}`;
    const lines = exit.signal === null ? await lastLines(this.#options.logFile, 3) : [];
    const said = [...new Set(lines.map(plainLogLine))].join(' | ');
    return `the agent ended ${how}${said === '' ? '' : `: ${said}`}`;
  }

  #set(state: AgentState): void {
    this.#state = state;
    this.#options.onChange?.(state);
  }
}

interface Exit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  readonly error: string | null;
}

async function exitOf(child: ChildProcess): Promise<Exit> {
  return await new Promise((resolve) => {
    child.once('error', (error) => resolve({ code: null, signal: null, error: error.message }));
    child.once('exit', (code, signal) => resolve({ code, signal, error: null }));
  });
}
