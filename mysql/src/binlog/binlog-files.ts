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

/** Remembers what cannot change, so it is valid for one start of mysqld. */
export class BinlogFiles {
  readonly #folder: string;
  readonly #indexFile: string;
  #closed = new Map<string, BinlogFile>();
  readonly #previous = new Map<string, GtidSet>();

  constructor(folder: string, indexFile: string) {
    this.#folder = folder;
    this.#indexFile = indexFile;
  }

  /** Oldest first. The last one is being written. @throws ENOENT during a concurrent purge */
  async list(): Promise<readonly BinlogFile[]> {
    const files: BinlogFile[] = [];
    for (const path of await readLogIndex(this.#folder, this.#indexFile)) {
      const known = this.#closed.get(path);
      const { size, mtimeMs } = known
        ? { size: known.bytes, mtimeMs: known.modifiedMs }
        : await stat(path);
      files.push({ path, bytes: size, modifiedMs: mtimeMs });
    }
    this.#closed = new Map(files.slice(0, -1).map((file) => [file.path, file]));
    for (const path of this.#previous.keys())
      if (!this.#closed.has(path)) this.#previous.delete(path);
    return files;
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
