/** Moves rows from a snapshot to the target, within the rate limit. */
import { setTimeout as delay } from 'node:timers/promises';
import { type ByteConnection, SqlError } from '@radondb/mysql/client';
import { displayName, type Table } from '@radondb/mysql/rows';
import { noteGarbage, rowCodec, toBytes, weightOf } from '@radondb/mysql/sql';
import { type Computing, hasOddDate, hintFor, isZoned } from './computing.ts';
import { CopyError } from './copy-error.ts';
import type { SourceTable } from './source-schema.ts';

const RANGE_BYTES = 512 * 1024;
const DEADLOCK = 1213;
const NULL_REJECTED = 1048;

export interface CopyLimits {
  readonly signal: AbortSignal;
  readonly maxBytesPerSecond?: number | undefined;
  readonly rangeBytes?: number | undefined;
}

export interface Thread {
  /** A session in the snapshot, which has set the savepoint `unlocked`. */
  readonly reader: ByteConnection;
  readonly loader: ByteConnection;
}

export interface Transfer {
  readonly table: SourceTable;
  /** `table WHERE condition` on the source. */
  readonly from: string;
  readonly verb: 'INSERT' | 'REPLACE';
  /** The table on the target. */
  readonly into: string;
  readonly hasJsonTypes: boolean;
  onLoaded(rows: number, bytes: number): void;
}

export class RowCopy {
  bytes = 0;
  readonly rangeBytes: number;
  readonly computing: Computing;
  readonly #limits: CopyLimits;
  readonly #maxStatementBytes: number;
  /** When the rate limit allows the next statement. */
  #dueMs = 0;

  constructor(limits: CopyLimits, maxAllowedPacket: number, computing: Computing) {
    this.computing = computing;
    this.#limits = limits;
    this.#maxStatementBytes = maxAllowedPacket - 1024;
    const perQuarterSecond = (limits.maxBytesPerSecond ?? Number.POSITIVE_INFINITY) / 4;
    const wanted = limits.rangeBytes ?? RANGE_BYTES;
    this.rangeBytes = Math.min(wanted, perQuarterSecond, maxAllowedPacket / 4);
  }

  async transfer({ reader, loader }: Thread, transfer: Transfer): Promise<void> {
    const { table, from, verb, into, hasJsonTypes, onLoaded } = transfer;
    const columns = table.columns.filter(({ generated }) => generated === 'no');
    const codec = rowCodec(columns, { hasJsonTypes, hasOffsets: isZoned(table) });
    const [hint, oddHint] = [false, true].map((it) => hintFor(table, this.computing, it));
    const head = toBytes(`INTO ${into} (${codec.names}) VALUES `);
    let areOdd = false;
    let tuples: string[] = [];
    let bytes = 0;
    let weight = 0;
    const flush = (): Promise<void> => {
      const statement = `${verb} ${areOdd ? oddHint : hint} ${head}${tuples.join(',')}`;
      const size = [tuples.length, bytes] as const;
      tuples = [];
      bytes = 0;
      weight = 0;
      return this.#load(loader, table, statement).then(() => onLoaded(...size));
    };
    await reader.run(toBytes(`SELECT ${codec.select} FROM ${from}`), (row) => {
      const tuple = codec.tuple(row);
      const added = weightOf(tuple);
      const isOdd = hint !== '' && hasOddDate(columns, row, this.computing);
      const isFull = bytes > 0 && (weight + added > 2 * this.rangeBytes || isOdd !== areOdd);
      const loaded = isFull ? flush() : undefined;
      areOdd = isOdd;
      tuples.push(tuple);
      bytes += tuple.length + 1;
      weight += added + 1;
      return loaded;
    });
    await unlock(reader);
    if (tuples.length > 0) await flush();
  }

  /** Waits until the rate limit allows this many more bytes. */
  async pace(bytes: number): Promise<void> {
    const { maxBytesPerSecond, signal } = this.#limits;
    if (maxBytesPerSecond === undefined) return;
    const nowMs = performance.now();
    this.#dueMs = Math.max(this.#dueMs, nowMs) + (1000 * bytes) / maxBytesPerSecond;
    await delay(this.#dueMs - nowMs, undefined, { signal });
  }

  async #load(loader: ByteConnection, table: Table, statement: string): Promise<void> {
    if (statement.length > this.#maxStatementBytes)
      throw new CopyError(
        'COPY_FAILED',
        `A row of ${displayName(table)} needs a statement of ${statement.length} bytes. Raise spec.mysql.config.max_allowed_packet above that.`,
      );
    await this.pace(statement.length);
    // A generated NOT NULL column that is computed as NULL gets its implicit default, as it did on
    // the source, only in a statement with several rows or with IGNORE.
    const ignoring = (error: unknown): Promise<unknown> => {
      if (!(error instanceof SqlError) || error.errno !== NULL_REJECTED) throw error;
      return loader.run(statement.replace(/^\w+(.*?) INTO /, 'INSERT$1 IGNORE INTO '));
    };
    await onTarget(table, () => loader.run(statement).catch(ignoring));
    this.bytes += statement.length;
    noteGarbage(statement.length);
  }
}

/**
 * Releases the metadata lock, before any wait for the target or the rate limit. DDL that waits for
 * that lock would make the source's clients wait too.
 */
export async function unlock(reader: ByteConnection): Promise<void> {
  await reader.run('ROLLBACK TO SAVEPOINT unlocked');
}

/** Runs one statement. Those that insert where rows were deleted can deadlock, and are repeated. */
export async function onTarget<T>(table: Table, run: () => Promise<T>): Promise<T> {
  for (;;) {
    try {
      return await run();
    } catch (error) {
      if (!(error instanceof SqlError)) throw error;
      if (error.errno === DEADLOCK) continue;
      const what = `Cannot load rows into ${displayName(table)} on the target`;
      throw new CopyError('COPY_FAILED', `${what}: ${withoutValues(error.message)}.`);
    }
  }
}

/** The message reaches the cluster's status, whose readers may not be allowed to see the data. */
export function withoutValues(message: string): string {
  return message.replace(/(entry|value:?|near) '.*'(?= for | at line)/s, '$1 (not shown)');
}
