import { setTimeout as sleep } from 'node:timers/promises';
import { ConnectionError, NotDoneError } from '../exit-codes.ts';
import { isTransient } from '../kube/patient-look.ts';
import type { Call } from '../restore/follow.ts';
import { withProgress } from '../transfer/progress.ts';

const LOOK_EVERY_MS = 500;

/** Repeats `look` while it returns a text, which says what it is waiting for. */
export async function until<T extends object | null>(
  { access, terminal, waitMs }: Call,
  look: () => Promise<T | string>,
): Promise<T> {
  const endMs = performance.now() + waitMs;
  let why = 'Working.';
  const repeat = async (): Promise<T> => {
    do {
      const found = await look().catch((error: Error) => {
        if (isTransient(error) || error instanceof ConnectionError) return error.message;
        throw error;
      });
      if (typeof found !== 'string') return found;
      why = found;
      await sleep(LOOK_EVERY_MS, undefined, { signal: access.call.signal });
    } while (performance.now() < endMs);
    throw new NotDoneError(`Not finished after ${waitMs / 1_000} s: ${why}`);
  };
  return await withProgress(terminal, () => why, repeat);
}
