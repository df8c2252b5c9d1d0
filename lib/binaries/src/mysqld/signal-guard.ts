import { anySignal } from '@radondb/runtime';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/**
 * Runs work that must clean up even after Ctrl-C. A termination signal aborts the work. After the
 * cleanup, the signal is raised again unless the process has another handler for it.
 */
export async function withSignalGuard<T>(
  outer: AbortSignal | undefined,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const controller = new AbortController();
  let received: NodeJS.Signals | null = null;
  const onSignal = (signal: NodeJS.Signals) => {
    received = signal;
    controller.abort(new Error(`stopped by ${signal}`));
  };
  for (const signal of SIGNALS) process.on(signal, onSignal);
  try {
    return await work(anySignal(controller.signal, outer));
  } finally {
    for (const signal of SIGNALS) process.off(signal, onSignal);
    if (received !== null && process.listenerCount(received) === 0) {
      process.kill(process.pid, received);
    }
  }
}
