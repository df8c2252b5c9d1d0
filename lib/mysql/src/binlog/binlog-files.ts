/** The size, the age and the transactions of a running server's binlog files. */
import { stat } from 'node:fs/promises';
import { EMPTY_GTIDS, type GtidSet, subtractGtids } from '@radondb/api/gtid';
import { readLogIndex } from './log-index.ts';
import { readPreviousGtids } from './scan-file.ts';

export interface BinlogFile {
  readonly path: string;
  readonly bytes: number;
  readonly modifiedMs: number;
}

/** Remembers the closed files, which do not change. Calls must not overlap. */
export class BinlogFiles {
  readonly #folder: string;
  readonly #indexFile: string;
  readonly #closed: BinlogFile[] = [];
  readonly #previous = new Map<string, GtidSet>();

  constructor(folder: string, indexFile: string) {
    this.#folder = folder;
    this.#indexFile = indexFile;
  }

  /** Oldest first. The last one is being written. @throws ENOENT during a concurrent purge */
  async list(): Promise<readonly BinlogFile[]> {
    const paths = await readLogIndex(this.#folder, this.#indexFile);
    const purged = this.#closed.findIndex(({ path }) => path === paths[0]);
    if (purged !== 0) this.#forget(purged < 0 ? this.#closed.length : purged);
    if (!(await this.#isCurrent(paths))) this.#forget(this.#closed.length);
    // One at a time, because raft's fsync uses the same thread pool.
    for (const path of paths.slice(this.#closed.length, -1))
      this.#closed.push(await describe(path));
    const newest = paths.at(-1);
    return newest === undefined ? [] : [...this.#closed, await describe(newest)];
  }

  #forget(oldest: number): void {
    this.#closed.splice(0, oldest);
    this.#previous.clear();
  }

  /** After a clone or a restore, other files have the same names. */
  async #isCurrent(paths: readonly string[]): Promise<boolean> {
    const last = this.#closed.at(-1);
    if (last === undefined) return true;
    const { length } = this.#closed;
    if (paths.length <= length || paths[length - 1] !== last.path) return false;
    const { bytes, modifiedMs } = await describe(last.path);
    return bytes === last.bytes && modifiedMs === last.modifiedMs;
  }

  /** The transactions of a closed file; null while the following one has no header yet. */
  async gtidsOf(file: BinlogFile, following: BinlogFile): Promise<GtidSet | null> {
    const [before, after] = [await this.#previousOf(file), await this.#previousOf(following)];
    return after === null ? null : subtractGtids(after, before ?? EMPTY_GTIDS);
  }

  async #previousOf({ path }: BinlogFile): Promise<GtidSet | null> {
    const previous = this.#previous.get(path) ?? (await readPreviousGtids(path));
    if (previous !== null) this.#previous.set(path, previous);
    return previous;
  }
}

async function describe(path: string): Promise<BinlogFile> {
  const { size, mtimeMs } = await stat(path);
  return { path, bytes: size, modifiedMs: mtimeMs };
}
