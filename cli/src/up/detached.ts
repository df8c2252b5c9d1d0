import { type ChildProcess, spawn } from 'node:child_process';
import { open } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import {
  type ClusterView,
  type DataFolderLayout,
  findHolder,
  heldMessage,
  openDataFolder,
  reasonsNotReady,
} from '@radondb/local-runtime';
import { commandName, HeldError } from '@radondb/runtime/command';
import type { Context } from '../context.ts';
import { EXIT, ExitError } from '../exit-codes.ts';
import { isDaemonMessage } from './daemon-reporter.ts';
import { createFailureMemory } from './failure-memory.ts';
import { mysqldErrors } from './mysqld-errors.ts';
import { areReady, type Reporter } from './reporter.ts';
import { onStopSignals } from './stop-signals.ts';

export interface DetachOptions {
  readonly layout: DataFolderLayout;
  /** Arguments of the `up` that goes on in the background. */
  readonly args: readonly string[];
  readonly timeoutMs: number;
  readonly reporter: Reporter;
}

/** Starts a runtime that outlives this command. Returns the exit code once everything is Ready. */
export async function startDetached(context: Context, options: DetachOptions): Promise<number> {
  const layout = await openDataFolder(options.layout.root);
  const holder = await findHolder(layout);
  if (holder !== null) throw new HeldError(heldMessage(layout, holder));
  const child = await spawnDaemon(context, layout, options.args);
  const outcome = await waitForReady(child, options);
  options.reporter.end();
  if (child.connected) child.disconnect();
  child.unref();
  const log = `Its log: ${layout.runtimeLog}`;
  switch (outcome.kind) {
    case 'ready':
      options.reporter.note(
        `Running in the background: "${commandName()} status" shows it, "${commandName()} down" stops it.`,
      );
      return EXIT.ok;
    case 'failed':
      context.terminal.err(`${outcome.message}\n`);
      throw new ExitError(outcome.exitCode);
    case 'ended':
      context.terminal.err(`The local runtime exited (${outcome.how}). ${log}\n`);
      return EXIT.failed;
    case 'late':
      for (const line of await mysqldErrors(layout, outcome.views)) {
        context.terminal.err(`${line}\n`);
      }
      context.terminal.err(
        `Not Ready after ${options.timeoutMs / 1_000} s; startup continues in the background:\n` +
          `${outcome.reasons.map((it) => `  ${it}\n`).join('')}${log}\n`,
      );
      return EXIT.failed;
    case 'interrupted':
      return EXIT.interrupted;
  }
}

type Outcome =
  | { readonly kind: 'ready' }
  | { readonly kind: 'failed'; readonly exitCode: number; readonly message: string }
  | { readonly kind: 'ended'; readonly how: string }
  | {
      readonly kind: 'late';
      readonly reasons: readonly string[];
      readonly views: readonly ClusterView[];
    }
  | { readonly kind: 'interrupted' };

async function spawnDaemon(
  context: Context,
  layout: DataFolderLayout,
  args: readonly string[],
): Promise<ChildProcess> {
  await using log = await open(layout.runtimeLog, 'a', 0o600);
  const main = fileURLToPath(new URL('../main.ts', import.meta.url));
  // An installed package cannot run without the flags that bin/launch.sh passes.
  const flags = process.execArgv.filter((it) => /^--(require|disable-warning)=/.test(it));
  return spawn(process.execPath, ['--conditions=@radondb/source', ...flags, main, ...args], {
    // Its own session: it outlives this terminal, and holds no folder of it.
    detached: true,
    cwd: '/',
    env: context.env,
    stdio: ['ignore', log.fd, log.fd, 'ipc'],
  });
}

async function waitForReady(child: ChildProcess, options: DetachOptions): Promise<Outcome> {
  const { reporter, timeoutMs } = options;
  let views: readonly ClusterView[] = [];
  const failures = createFailureMemory();
  let page: string | null = null;
  let interrupted = false;
  const { promise: outcome, resolve } = Promise.withResolvers<Outcome>();
  using late = setTimeout(() => {
    const reasons = [...failures.told(), ...views.flatMap(reasonsNotReady)];
    resolve({ kind: 'late', views, reasons });
  }, timeoutMs);
  const off = onStopSignals(
    () => {
      interrupted = true;
      clearTimeout(late);
      reporter.note('\nStopping… (again to kill)');
      child.kill('SIGTERM');
    },
    () => child.kill('SIGKILL'),
  );
  child.once('error', (error) => resolve({ kind: 'ended', how: error.message }));
  child.once('exit', (code, signal) =>
    resolve(interrupted ? { kind: 'interrupted' } : { kind: 'ended', how: signal ?? `${code}` }),
  );
  child.on('message', (message) => {
    if (!isDaemonMessage(message) || interrupted) return;
    if (message.type === 'progress') reporter.progress(message.text);
    if (message.type === 'page') page = message.url;
    if (message.type === 'failed') resolve({ ...message, kind: 'failed' });
    if (message.type !== 'views') return;
    views = message.views;
    failures.see(views);
    reporter.update(views, page, message.awaited);
    if (areReady(views, message.awaited)) resolve({ kind: 'ready' });
  });
  return await outcome.finally(off);
}
