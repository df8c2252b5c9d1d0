import { open, stat } from 'node:fs/promises';
import { RELAY_LOG_INDEX, readLogIndex } from '@radondb/mysql/binlog';
import { tick } from '@radondb/runtime';
import { isMissing } from '@radondb/runtime/files';

const INTERVAL_MS = { growing: 250, idle: 1_000 };
/** Smaller amounts take no noticeable time to sync. */
const MIN_SYNC_BYTES = 1_048_576;
/** A rotation appends to the old file, so an idle server's index is read only this rarely. */
const IDLE_ROUNDS = 5;

/**
 * Syncs the newest relay log in the background as it grows. A receiver syncs it when it stops, and
 * every election waits for that: about 200 ms for 200 MB. No acknowledgement waits for these syncs,
 * so they do not guarantee durability (I8).
 */
export class RelayWriteback {
  readonly #folder: string;
  readonly #write: (file: string) => Promise<void>;
  #file = '';
  #writtenBytes = 0;
  #seen: { readonly file: string; readonly size: number } | null = null;
  #hasFailed = false;
  onError: (error: unknown) => void = () => {};

  constructor(dataFolder: string, write = writeBack) {
    this.#folder = dataFolder;
    this.#write = write;
  }

  /**
   * Whether a sync has failed. Linux may report a write error only to the first caller of fsync.
   */
  get hasFailed(): boolean {
    return this.#hasFailed;
  }

  async look(): Promise<void> {
    const newest = await newestIn(this.#folder);
    this.#seen = newest;
    if (newest === null) return;
    const { file, size } = newest;
    // A smaller file with the same name has been recreated.
    const isKnown = file === this.#file && size >= this.#writtenBytes;
    if (size - (isKnown ? this.#writtenBytes : 0) < MIN_SYNC_BYTES) return;
    try {
      await this.#write(file);
      this.#file = file;
      this.#writtenBytes = size;
    } catch (error) {
      // It may have been purged meanwhile.
      if (isMissing(error)) return;
      this.#hasFailed = true;
      this.onError(error);
    }
  }

  async follow(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const before = this.#seen?.size;
      await this.look();
      if (this.#seen?.size === before) await this.#waitForGrowth(signal);
      else await tick(INTERVAL_MS.growing, signal);
    }
  }

  async #waitForGrowth(signal: AbortSignal): Promise<void> {
    const seen = this.#seen;
    for (let round = 0; round < IDLE_ROUNDS && !signal.aborted; round += 1) {
      await tick(INTERVAL_MS.idle, signal);
      if (seen === null || (await stat(seen.file).catch(() => null))?.size !== seen.size) return;
    }
  }
}

/** Returns null on any error, because mysqld creates and purges these files at any time. */
async function newestIn(folder: string): Promise<{ file: string; size: number } | null> {
  try {
    const file = (await readLogIndex(folder, RELAY_LOG_INDEX)).at(-1);
    return file === undefined ? null : { file, size: (await stat(file)).size };
  } catch {
    return null;
  }
}

async function writeBack(file: string): Promise<void> {
  await using handle = await open(file, 'r');
  await handle.datasync();
}
