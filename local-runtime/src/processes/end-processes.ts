import { setTimeout as sleep } from 'node:timers/promises';
import { isAlive, type ProcessIdentity } from './proc.ts';

const POLL_MS = 25;

/** Sends a signal to processes that need not be children of this one. Errors are ignored. */
export function signalAll(processes: readonly ProcessIdentity[], signal: NodeJS.Signals): void {
  for (const { pid } of processes) {
    try {
      process.kill(pid, signal);
    } catch {
      // The process has exited, or permission is denied. `waitForEnd` detects the latter.
    }
  }
}

/** Waits for the processes to exit, and returns those that still run at the deadline. */
export async function waitForEnd(
  processes: readonly ProcessIdentity[],
  deadlineMs: number,
): Promise<readonly ProcessIdentity[]> {
  const deadline = performance.now() + deadlineMs;
  let left = processes;
  for (;;) {
    const alive = await Promise.all(left.map(isAlive));
    left = left.filter((_, index) => alive[index] === true);
    if (left.length === 0 || performance.now() >= deadline) return left;
    await sleep(POLL_MS);
  }
}

/**
 * Sends SIGTERM, then SIGKILL after the grace period. Returns the survivors, which belong to
 * another user or are stuck in the kernel.
 */
export async function endAll(
  processes: readonly ProcessIdentity[],
  graceMs: number,
): Promise<readonly ProcessIdentity[]> {
  signalAll(processes, 'SIGTERM');
  // A frozen process (SIGSTOP) handles SIGTERM only after it resumes.
  signalAll(processes, 'SIGCONT');
  const survivors = await waitForEnd(processes, graceMs);
  signalAll(survivors, 'SIGKILL');
  return await waitForEnd(survivors, 5_000);
}
