import { type ChildProcess, spawn } from 'node:child_process';
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import { killGroup } from '@radondb/binaries';

export type Ended = {
  readonly code: number | null;
  readonly output: string;
  readonly isLate: boolean;
};

export type WatchOptions = {
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
  /** Called with output as it comes. */
  readonly onOutput?: (text: string) => void;
};

// What a test's clean-up may take after SIGTERM before the rest is killed.
const GRACE_MS = 5_000;

/** Stops the child's group if this process dies first, even by SIGKILL, which closes the pipe. */
function guardGroup(child: ChildProcess): void {
  if (child.pid === undefined) return;
  const script = `read -r _; kill -TERM "-$0" && sleep ${GRACE_MS / 1000} && kill -KILL "-$0"`;
  const guard = spawn('/bin/sh', ['-c', script, String(child.pid)], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  child.once('exit', () => guard.kill('SIGKILL'));
}

/** Node in a process group of its own. Whatever it leaves in that group is killed. */
export class ProcessGroup {
  readonly #child: ChildProcess;
  readonly #channel: Duplex | undefined;
  readonly #closed: Promise<number | null>;
  #onText = (_text: string): void => {};

  constructor(root: string, args: readonly string[], { hasChannel = false, variables = {} } = {}) {
    const env: NodeJS.ProcessEnv = { ...variables, ...process.env };
    // Set when this runner itself runs in a test: the child would then speak node's own protocol.
    delete env['NODE_TEST_CONTEXT'];
    // Most of a short test's time is stripping types and compiling. Its children inherit the cache.
    env['NODE_COMPILE_CACHE'] ??= join(root, '.build/compile-cache');
    const child = spawn(process.execPath, ['--conditions=@radondb/source', ...args], {
      cwd: root,
      detached: true,
      env,
      stdio: ['ignore', 'pipe', 'pipe', ...(hasChannel ? (['pipe'] as const) : [])],
    });
    guardGroup(child);
    this.#child = child;
    this.#channel = child.stdio[3] as Duplex | undefined;
    // It fails when the process has died, which the exit code reports.
    this.#channel?.on('error', () => {}).resume();
    for (const stream of [child.stdout, child.stderr])
      stream?.setEncoding('utf8').on('data', (text: string) => this.#onText(text));
    this.#closed = new Promise((resolve, reject) => {
      child.once('error', reject);
      // What a test left behind in its group holds the pipes open, and would hold 'close' up.
      child.once('exit', () => killGroup(child.pid, 'SIGKILL'));
      child.once('close', resolve);
    });
  }

  get hasEnded(): boolean {
    return this.#child.exitCode !== null || this.#child.signalCode !== null;
  }

  /** Waits until the process ends or, with code 0, until it answers `request` on descriptor 3. */
  async watch(options: WatchOptions, request?: string): Promise<Ended> {
    let output = '';
    this.#onText = (text) => {
      output += text;
      options.onOutput?.(text);
    };
    let isLate = false;
    let grace: NodeJS.Timeout | undefined;
    const stop = () => {
      killGroup(this.#child.pid, 'SIGTERM');
      grace ??= setTimeout(() => killGroup(this.#child.pid, 'SIGKILL'), GRACE_MS);
    };
    const limit = setTimeout(() => {
      isLate = true;
      stop();
    }, options.timeoutMs);
    options.signal.addEventListener('abort', stop, { once: true });
    if (options.signal.aborted) stop();
    const answered = new Promise<0>((resolve) => {
      if (request === undefined) return;
      // The output that came before the answer is read in the same turn of the event loop.
      this.#channel?.once('data', () => grace ?? setImmediate(resolve, 0)).write(request);
    });
    try {
      const code = await Promise.race([this.#closed, answered]);
      return { code, output, isLate };
    } finally {
      clearTimeout(limit);
      clearTimeout(grace);
      options.signal.removeEventListener('abort', stop);
    }
  }

  /** Ends a process that waits for a request. */
  async close(): Promise<void> {
    this.#channel?.end();
    await this.watch({ timeoutMs: GRACE_MS, signal: new AbortController().signal });
  }
}
