import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { anySignal, codeOf, timeoutSignal } from '@radondb/runtime';

/** A program and the arguments that always come first; append your own to `args`. */
export type CommandSpec = { readonly file: string; readonly args: readonly string[] };

export type CommandResult = {
  /** The exit code, or null if a signal ended the process. */
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
};

export type RunOptions = {
  readonly args?: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
  readonly cwd?: string;
  /** Called with standard error as it comes, for progress. */
  readonly onStderr?: (text: string) => void;
  readonly signal?: AbortSignal | undefined;
  /** After this many milliseconds the whole process group is killed. */
  readonly timeoutMs?: number;
};

/**
 * Runs a program to completion and captures its output. A non-zero exit code is not an error.
 *
 * The child gets its own process group, because apt and dpkg start helpers. An abort or timeout
 * kills the whole group before this settles, so that the caller can remove their folder.
 * @throws the signal's reason, the spawn error (ENOENT, EACCES), or an Error on timeout
 */
export async function runCommand(
  command: CommandSpec,
  options: RunOptions = {},
): Promise<CommandResult> {
  options.signal?.throwIfAborted();
  const { timeoutMs, signal } = options;
  const stop = timeoutMs === undefined ? anySignal(signal) : timeoutSignal(timeoutMs, signal);
  const child = spawn(command.file, [...command.args, ...(options.args ?? [])], {
    detached: true,
    env: options.env ?? process.env,
    cwd: options.cwd,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const kill = () => killGroup(child.pid, 'SIGKILL');
  stop.addEventListener('abort', kill, { once: true });
  let stdout = '';
  let stderr = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => (stdout += text));
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr += text;
    options.onStderr?.(text);
  });
  try {
    const [code] = (await once(child, 'close')) as [number | null];
    options.signal?.throwIfAborted();
    if (stop.aborted) {
      throw new Error(`${command.file} did not end within ${options.timeoutMs} ms`);
    }
    return { code, stdout, stderr };
  } finally {
    stop.removeEventListener('abort', kill);
  }
}

/** Signals a process group, unless it has already exited. */
export function killGroup(pid: number | undefined, signal: NodeJS.Signals): void {
  if (pid === undefined) return;
  try {
    process.kill(-pid, signal);
  } catch (error) {
    if (codeOf(error) !== 'ESRCH') throw error;
  }
}

export function firstLine(text: string): string {
  return text.trim().split('\n', 1)[0] ?? '';
}
