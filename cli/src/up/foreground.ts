import {
  type ClusterView,
  type DataFolderLayout,
  type LocalRuntime,
  type RuntimeOptions,
  reasonsNotReady,
  startRuntime,
} from '@radondb/local-runtime';
import type { Context } from '../context.ts';
import { EXIT } from '../exit-codes.ts';
import { withLocalAdvice } from '../local-commands.ts';
import { upCommandFor } from '../require-runtime.ts';
import { archiveWarnings } from './archive-warnings.ts';
import { createFailureMemory } from './failure-memory.ts';
import { mysqldErrors } from './mysqld-errors.ts';
import { progressText } from './progress-text.ts';
import { areReady, type Reporter } from './reporter.ts';
import { onStopSignals } from './stop-signals.ts';

/** The live table is a second's work for a person's eye. */
const SHOW_EVERY_MS = 250;

export interface RunOptions
  extends Pick<RuntimeOptions, 'clusters' | 'accountObjects' | 'onlyIfEmpty' | 'command' | 'kube'> {
  readonly layout: DataFolderLayout;
  readonly timeoutMs: number;
  readonly reporter: Reporter;
}

/** Runs the local runtime in this process until it is stopped, and returns the exit code. */
export async function runForeground(context: Context, options: RunOptions): Promise<number> {
  const { reporter, layout, timeoutMs, ...declared } = options;
  const abort = new AbortController();
  const { promise: stopped, resolve: stop } = Promise.withResolvers<void>();
  let runtime: LocalRuntime | null = null;
  let isReady = false;
  const failures = createFailureMemory();
  const offSignals = onStopSignals(
    () => {
      reporter.note('\nStopping… (again to kill)');
      abort.abort();
      stop();
    },
    () => {
      runtime?.kill();
      process.exit(EXIT.interrupted);
    },
  );
  const viewsNow = (): readonly ClusterView[] =>
    (runtime?.views() ?? []).map((view) => withLocalAdvice(view, context, layout));
  const show = throttle(SHOW_EVERY_MS, () => {
    if (runtime === null || abort.signal.aborted) return;
    const views = viewsNow();
    failures.see(views);
    isReady ||= areReady(views, runtime.awaited);
    reporter.update(views, runtime.page, runtime.awaited);
  });
  const sayLate = async (): Promise<void> => {
    const views = viewsNow();
    const errors = await mysqldErrors(layout, views);
    if (isReady || abort.signal.aborted) return;
    const reasons = [...failures.told(), ...views.flatMap(reasonsNotReady), ...errors];
    if (views.length < (runtime?.awaited ?? declared.clusters).length)
      reasons.push(
        `the controller has not created all resources yet: see ${layout.controlPlaneLog}`,
      );
    reporter.note(`Not Ready after ${timeoutMs / 1_000} s:\n  ${reasons.join('\n  ')}`);
  };
  const late = setTimeout(() => void sayLate(), timeoutMs);
  try {
    runtime = await startRuntime({
      ...declared,
      dataFolder: layout.root,
      env: context.env,
      signal: abort.signal,
      onProgress: (progress) => reporter.progress(progressText(progress)),
      onChange: show.call,
      onDown: () => {
        abort.abort();
        stop();
      },
    });
    show.call();
    await stopped;
    await runtime.stop();
    for (const warning of await archiveWarnings(layout)) reporter.note(warning);
    reporter.note(`Stopped. The data is kept: "${upCommandFor(layout)}" starts it again.`);
    return isReady ? EXIT.ok : EXIT.interrupted;
  } catch (error) {
    if (abort.signal.aborted) return EXIT.interrupted;
    throw error;
  } finally {
    clearTimeout(late);
    show.cancel();
    offSignals();
    reporter.end();
  }
}

/** Calls at most so often, and always once more after the last wish. */
function throttle(everyMs: number, call: () => void): { call: () => void; cancel: () => void } {
  let timer: NodeJS.Timeout | null = null;
  let lastAtMs = 0;
  const run = (): void => {
    timer = null;
    lastAtMs = performance.now();
    call();
  };
  return {
    call: () => {
      timer ??= setTimeout(run, Math.max(0, lastAtMs + everyMs - performance.now()));
    },
    cancel: () => {
      if (timer !== null) clearTimeout(timer);
    },
  };
}
