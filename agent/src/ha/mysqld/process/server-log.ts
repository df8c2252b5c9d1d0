/** The error log of a member's mysqld: its rotation, and what it says about the last crash. */
import { constants, copyFile, truncate } from 'node:fs/promises';
import { DAMAGED, logSize, readLogTail } from '@radondb/mysql/server';

const CRASH_WINDOW_MS = 3_600_000;
/** The error log grows by a line for each aborted connection. */
const MAX_LOG_BYTES = 128 * 1024 ** 2;

export class ServerLog {
  readonly #file: string;
  /** The offset at which the running mysqld started. */
  #from = 0;
  /** The same offset for the last mysqld, if its crash may be due to damage. */
  #failedFrom: number | null = null;
  /** When mysqld last crashed after a successful start. */
  #lastCrashAtMs = Number.NEGATIVE_INFINITY;

  constructor(file: string) {
    this.#file = file;
  }

  recordStart(offset: number): void {
    this.#from = offset;
  }

  /**
   * A running server can crash with intact data, such as after a ten-minute semaphore wait. Only a
   * failed start or a second crash within an hour can count as damage.
   */
  recordExit({ crashed, wasUp }: { readonly crashed: boolean; readonly wasUp: boolean }): void {
    const isRepeated = performance.now() - this.#lastCrashAtMs <= CRASH_WINDOW_MS;
    if (crashed && wasUp) this.#lastCrashAtMs = performance.now();
    this.#failedFrom = crashed && (!wasUp || isRepeated) ? this.#from : null;
  }

  /** Crashes on data that has been replaced say nothing about the new data. */
  forgetCrashes(): void {
    this.#failedFrom = null;
    this.#lastCrashAtMs = Number.NEGATIVE_INFINITY;
  }

  async damage(): Promise<string | null> {
    if (this.#failedFrom === null) return null;
    const { hint, lines } = await readLogTail(this.#file, this.#failedFrom);
    return hint === DAMAGED ? (lines.at(-1) ?? hint) : null;
  }

  /** @param isStillUp false once mysqld restarts, because the log of a start is read by offset */
  async rotate(isStillUp: () => boolean, maxBytes = MAX_LOG_BYTES): Promise<void> {
    if (!isStillUp() || (await logSize(this.#file)) <= maxBytes) return;
    // Copy and truncate: after a rename, there is no log if mysqld exits before reopening it.
    await copyFile(this.#file, `${this.#file}.1`, constants.COPYFILE_FICLONE);
    if (!isStillUp()) return;
    this.#from = 0;
    await truncate(this.#file);
  }
}
