import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process';
import { once } from 'node:events';
import { open } from 'node:fs/promises';
import { setPriority } from 'node:os';
import { lacksNativeAio, SIMULATED_AIO } from './native-aio.ts';

/** The part of an AgentConfig that is needed to start mysqld. */
export interface MysqldProgram {
  readonly directory: string;
  readonly memoryGuard?: boolean | undefined;
  readonly memoryLimitBytes?: number | undefined;
  /** Overrides the environment of this process. */
  readonly env?: NodeJS.ProcessEnv;
  readonly mysqld: {
    readonly command: { readonly file: string; readonly args: readonly string[] };
    readonly setpriv: string | null;
  };
}

/** How a mysqld ended. */
export interface ProcessExit {
  readonly code: number | null;
  readonly signal: string | null;
}

/**
 * mysqld runs at a lower priority. Otherwise its many threads could starve the agent of the
 * container's CPU time, which would cause a failover (ADR 52).
 */
export const MYSQLD_NICENESS = 10;

/**
 * Without these, the allocator keeps the memory of a closed session, and each repetition of its query
 * leaves the container closer to the limit. In glibc, one cached chunk keeps a whole arena from
 * shrinking. Some builds, such as Debian's, use TCMalloc.
 */
const RETURN_FREED_MEMORY = {
  GLIBC_TUNABLES: 'glibc.malloc.mxfast=0:glibc.malloc.tcache_count=0',
  TCMALLOC_AGGRESSIVE_DECOMMIT: 'true',
};

/** A running mysqld that is this process's child. */
export interface MysqldProcess {
  readonly pid: number;
  /** Resolves when the kernel has reported its end and it is reaped. Never rejects. */
  readonly exited: Promise<ProcessExit>;
  readonly ended: boolean;
  signal(signal: 'SIGKILL' | 'SIGTERM' | 'SIGSTOP' | 'SIGCONT'): void;
}

/**
 * Starts mysqld in a session of its own, so that a Ctrl-C in a terminal reaches the agent only,
 * with its output appended to the log. With `setpriv` it dies when the thread that spawned it ends:
 * call this from the main thread only.
 * @throws when the program cannot be started.
 */
export async function spawnMysqld(
  config: MysqldProgram,
  args: readonly string[],
  logFile: string,
): Promise<MysqldProcess> {
  const { command, setpriv } = config.mysqld;
  // An initialization cannot be repeated in the same directory, and it does little I/O.
  const isSimulated = lacksNativeAio() || args.includes('--initialize-insecure');
  const own = [...command.args, ...args, ...(isSimulated ? [SIMULATED_AIO] : [])];
  const isGuarded = config.memoryGuard === true && config.memoryLimitBytes !== undefined;
  await using log = await open(logFile, 'a', 0o640);
  const options: SpawnOptions = {
    detached: true,
    stdio: ['ignore', log.fd, log.fd],
    cwd: config.directory,
    env: { ...(isGuarded && RETURN_FREED_MEMORY), ...process.env, ...config.env },
  };
  const child =
    setpriv === null
      ? spawn(command.file, own, options)
      : spawn(setpriv, ['--pdeathsig', 'KILL', command.file, ...own], options);
  // Do this before mysqld creates its threads, which inherit the niceness.
  if (child.pid !== undefined) yieldToAgent(child.pid);
  return await watch(child);
}

async function watch(child: ChildProcess): Promise<MysqldProcess> {
  let ended = false;
  const exited = new Promise<ProcessExit>((resolve) => {
    child.once('exit', (code, signal) => {
      ended = true;
      resolve({ code, signal });
    });
  });
  await once(child, 'spawn');
  // A failing kill() reports here too; without a listener it would end the agent.
  child.on('error', () => {});
  const pid = child.pid;
  if (pid === undefined) throw new Error('a spawned mysqld has no pid');
  return {
    pid,
    exited,
    get ended() {
      return ended;
    },
    signal: (signal) => {
      if (!ended) child.kill(signal);
    },
  };
}

export function yieldToAgent(pid: number): void {
  try {
    setPriority(pid, MYSQLD_NICENESS);
  } catch {
    // The process has already exited, which `exited` reports.
  }
}
