import { watch } from 'node:fs';
import { anySignal, timeoutSignal } from '../signals.ts';

/** Some changes have no event, such as a change of the target of a link. */
const RECHECK_MS = 30_000;

/**
 * Tells a loop whether it has to read a mounted Secret again. Do not use it on a data volume:
 * starting a watch is synchronous, and could block the event loop on a disk that hangs.
 */
export class FolderChanges {
  readonly #folder: string;
  readonly #signal: AbortSignal;
  #watching = AbortSignal.abort();

  /** @param signal ends the watch */
  constructor(folder: string, signal: AbortSignal) {
    this.#signal = signal;
    this.#folder = folder;
  }

  /** Whether the folder may have changed since the last call. Call it before reading. */
  take(): boolean {
    if (!this.#watching.aborted) return false;
    const changed = new AbortController();
    const end = (): void => changed.abort();
    // The time limit also ends the watch of a loop that has failed.
    const signal = timeoutSignal(RECHECK_MS, anySignal(this.#signal, changed.signal));
    try {
      watch(this.#folder, { persistent: false, signal }, end).on('error', end);
      this.#watching = signal;
    } catch {
      // The folder is missing, or the node has reached its inotify limit. Every call returns true.
    }
    return true;
  }
}
