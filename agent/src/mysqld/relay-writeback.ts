import { open, stat } from 'node:fs/promises';
import { setTimeout as delay } from 'node:timers/promises';
import { RELAY_LOG_INDEX, readLogIndex } from '@radondb/mysql/binlog';
import { isMissing } from '@radondb/runtime/files';

const LOOK_MS = { growing: 250, idle: 1_000 };
/** Less than that is on a disk in no time. */
const MUCH_BYTES = 1_048_576;

/**
 * A receiver that stops writes what is left of its relay log to the disk first, and every election waits for that: 200 ms after 200 MB had been loaded. So the
 * newest relay log is written there bit by bit as it grows. Nothing is promised by it, since it is never waited for (I8).
 */
export class RelayWriteback {
  readonly #folder: string;
  readonly #write: (file: string) => Promise<void>;
  #file = '';
  #writtenBytes = 0;
  #seenBytes = 0;
  #hasFailed = false;

  constructor(dataFolder: string, write = writeBack) {
    this.#folder = dataFolder;
    this.#write = write;
  }

  /** The system tells one who asks that a file's content did not reach the disk, and may tell nobody after that. */
  get hasFailed(): boolean {
    return this.#hasFailed;
  }

  /** One look. */
  async look(): Promise<void> {
    const newest = await newestIn(this.#folder);
    if (newest === null) return;
    const { file, size } = newest;
    this.#seenBytes = size;
    // A smaller one of that name is another one.
    const isKnown = file === this.#file && size >= this.#writtenBytes;
    if (size - (isKnown ? this.#writtenBytes : 0) < MUCH_BYTES) return;
    try {
      await this.#write(file);
      this.#file = file;
      this.#writtenBytes = size;
    } catch (error) {
      // It may have been purged meanwhile.
      if (!isMissing(error)) this.#hasFailed = true;
    }
  }

  async follow(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const before = this.#seenBytes;
      await this.look();
      const waitMs = this.#seenBytes === before ? LOOK_MS.idle : LOOK_MS.growing;
      await delay(waitMs, undefined, { signal, ref: false }).catch(() => undefined);
    }
  }
}

/** Null also where it cannot be told: files come and go, and whoever needs them says what is wrong. */
async function newestIn(folder: string): Promise<{ file: string; size: number } | null> {
  try {
    const file = (await readLogIndex(folder, RELAY_LOG_INDEX)).at(-1);
    return file === undefined ? null : { file, size: (await stat(file)).size };
  } catch {
    return null;
  }
}

async function writeBack(file: string): Promise<void> {
  const handle = await open(file, 'r');
  try {
    await handle.datasync();
  } finally {
    await handle.close();
  }
}
