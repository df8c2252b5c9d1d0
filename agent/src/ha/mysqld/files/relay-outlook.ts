/** Reads ahead of the applier in the relay log, for the long transactions that it has yet to apply. */
import { open } from 'node:fs/promises';
import path from 'node:path';
import { collectGtids, containsGtids, type GtidSet } from '@radondb/api/gtid';
import {
  findLongTransactions,
  type LongTransaction,
  RELAY_LOG_INDEX,
  readLogIndex,
} from '@radondb/mysql/binlog';
import type { RelayPosition } from '../../ports.ts';

/** One call reads at most 1 MiB, which blocks the event loop for about a millisecond. */
const READ = { bytes: 256 * 1024, times: 4 };
const FIRST_EVENT_AT = 4;
const MAX_REMEMBERED = 1_000;

export class RelayOutlook {
  readonly #folder: string;
  readonly #buffer = Buffer.allocUnsafe(READ.bytes);
  #cursor: RelayPosition = { file: '', offset: 0 };
  #found: readonly LongTransaction[] = [];

  constructor(dataFolder: string) {
    this.#folder = dataFolder;
  }

  /** The costs of the long transactions that are not in `executed`, in the order of the log. */
  async look(applier: RelayPosition, executed: GtidSet): Promise<readonly number[]> {
    const files = (await readLogIndex(this.#folder, RELAY_LOG_INDEX)).map((it) =>
      path.basename(it),
    );
    const order = files.indexOf(this.#cursor.file) - files.indexOf(applier.file);
    if (order < 0 || (order === 0 && this.#cursor.offset < applier.offset)) this.#cursor = applier;
    for (let i = 0; i < READ.times && files.includes(this.#cursor.file); i += 1) {
      if (await this.#read()) continue;
      const file = files[files.indexOf(this.#cursor.file) + 1];
      if (file === undefined) break;
      this.#cursor = { file, offset: FIRST_EVENT_AT };
    }
    this.#found = this.#found
      .filter(({ gtid }) => !containsGtids(executed, collectGtids([gtid])))
      .slice(0, MAX_REMEMBERED);
    return this.#found.map(({ costMs }) => costMs);
  }

  /** The relay log is applied, or was discarded. */
  forget(): void {
    this.#cursor = { file: '', offset: 0 };
    this.#found = [];
  }

  /** False at the end of the file, and where it cannot be understood. */
  async #read(): Promise<boolean> {
    const { file, offset } = this.#cursor;
    await using handle = await open(path.join(this.#folder, file));
    const { bytesRead } = await handle.read(this.#buffer, 0, READ.bytes, offset);
    const { found, next } = findLongTransactions(this.#buffer.subarray(0, bytesRead));
    if (next === null || next === 0) return false;
    // After a reconnection, a transaction that was received in part is in the log twice.
    const isNew = ({ gtid }: LongTransaction): boolean =>
      !this.#found.some((it) => it.gtid.number === gtid.number && it.gtid.uuid === gtid.uuid);
    this.#found = [...this.#found, ...found.filter(isNew)];
    this.#cursor = { file, offset: offset + next };
    return true;
  }
}
