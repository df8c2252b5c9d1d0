/** Copies ranges of rows from a snapshot to the target. */
import { setTimeout as delay } from 'node:timers/promises';
import { type ByteConnection, SqlError } from '@radondb/mysql/client';
import {
  displayName,
  showCreateTable,
  type TableScan,
  type Visitor,
  withoutCounter,
} from '@radondb/mysql/rows';
import { noteGarbage, quoteName, rowCodec, textLiteral, toBytes } from '@radondb/mysql/sql';
import { CopyError, sourceChanged } from './copy-error.ts';
import type { SourceTable } from './source-schema.ts';
import type { WasTruncated } from './truncation.ts';

const RANGE_BYTES = 512 * 1024;
/** The statistics may understate the size of a row, so the first range only measures it. */
const FIRST_RANGE_ROWS = 16;
/** An unknown database, column, table or index, and a table that was rebuilt after the snapshot. */
const DEFINITION_CHANGED = [1049, 1054, 1146, 1176, 1412];

export interface CopyLimits {
  readonly signal: AbortSignal;
  readonly maxBytesPerSecond?: number | undefined;
  readonly rangeBytes?: number | undefined;
}

export class RowCopy {
  bytes = 0;
  readonly #control: ByteConnection;
  readonly #wasTruncated: WasTruncated;
  readonly #limits: CopyLimits;
  readonly #rangeBytes: number;
  readonly #maxStatementBytes: number;
  /** When the rate limit allows the next statement. */
  #dueMs = 0;

  /** `control` is a session on the source that is not in the snapshot. */
  constructor(
    { control, wasTruncated }: { control: ByteConnection; wasTruncated: WasTruncated },
    limits: CopyLimits,
    maxAllowedPacket: number,
  ) {
    this.#control = control;
    this.#wasTruncated = wasTruncated;
    this.#limits = limits;
    this.#maxStatementBytes = maxAllowedPacket - 1024;
    const perQuarterSecond = (limits.maxBytesPerSecond ?? Number.POSITIVE_INFINITY) / 4;
    const wanted = limits.rangeBytes ?? RANGE_BYTES;
    this.#rangeBytes = Math.min(wanted, perQuarterSecond, maxAllowedPacket / 4);
  }

  /** @param reader a session in the snapshot, which has set the savepoint `unlocked` */
  thread(reader: ByteConnection, loader: ByteConnection): Visitor {
    return {
      visit: (scan) => this.#copyRange(reader, loader, scan).catch(explain(scan)),
      finish: (scan) => this.#assertUnchanged(scan.table as SourceTable).catch(explain(scan)),
    };
  }

  async #copyRange(reader: ByteConnection, loader: ByteConnection, scan: TableScan): Promise<void> {
    const { schema, name, columns } = scan.table;
    const codec = rowCodec(columns.filter(({ generated }) => generated === 'no'));
    const head = toBytes(`INSERT INTO ${quoteName(schema, name)} (${codec.names}) VALUES `);
    let tuples: string[] = [];
    let bytes = 0;
    const flush = (): Promise<void> => {
      const statement = head + tuples.join(',');
      const rows = tuples.length;
      scan.rowBytes = bytes / rows;
      tuples = [];
      bytes = 0;
      return this.#load(loader, scan, statement, rows);
    };
    const maxRows = scan.rows === 0 ? FIRST_RANGE_ROWS : undefined;
    const range = await scan.nextRange(reader, this.#rangeBytes, maxRows);
    if (range !== null)
      await reader.run(toBytes(`SELECT ${codec.select} FROM ${range}`), (row) => {
        const tuple = codec.tuple(row);
        const isFull = bytes > 0 && bytes + tuple.length > 2 * this.#rangeBytes;
        const loaded = isFull ? flush() : undefined;
        tuples.push(tuple);
        bytes += tuple.length + 1;
        return loaded;
      });
    // This releases the metadata lock before any wait for the target or the rate limit. DDL that
    // waits for that lock would make the source's clients wait too.
    await reader.run('ROLLBACK TO SAVEPOINT unlocked');
    if (tuples.length > 0) await flush();
  }

  async #load(loader: ByteConnection, scan: TableScan, statement: string, rows: number) {
    const { maxBytesPerSecond, signal } = this.#limits;
    if (statement.length > this.#maxStatementBytes)
      throw new CopyError(
        'COPY_FAILED',
        `A row of ${displayName(scan.table)} needs a statement of ${statement.length} bytes. Raise spec.mysql.config.max_allowed_packet above that.`,
      );
    if (maxBytesPerSecond !== undefined) {
      const nowMs = performance.now();
      this.#dueMs = Math.max(this.#dueMs, nowMs) + (1000 * statement.length) / maxBytesPerSecond;
      await delay(this.#dueMs - nowMs, undefined, { signal });
    }
    await loader.run(statement).catch((error: Error) => {
      const what = `Cannot load rows into ${displayName(scan.table)} on the target`;
      throw new CopyError('COPY_FAILED', `${what}: ${withoutValues(error.message)}.`);
    });
    scan.rows += rows;
    this.bytes += statement.length;
    noteGarbage(statement.length);
  }

  /** A snapshot does not cover definitions, and the copy does not block DDL. */
  async #assertUnchanged(table: SourceTable): Promise<void> {
    const create = await showCreateTable(this.#control, table);
    const createdAt = await this.#control.value(
      `SELECT CREATE_TIME FROM information_schema.TABLES WHERE TABLE_SCHEMA = ${textLiteral(table.schema)} AND TABLE_NAME = ${textLiteral(table.name)}`,
    );
    const isSame = withoutCounter(create) === withoutCounter(table.create);
    if (!isSame || createdAt !== table.createdAt || (await this.#wasTruncated(table)))
      throw sourceChanged(`The table ${displayName(table)}`);
  }
}

/** The message reaches the cluster's status, whose readers may not be allowed to see the data. */
function withoutValues(message: string): string {
  return message.replace(/(entry|value:?|near) '.*'(?= for | at line)/s, '$1 (not shown)');
}

function explain({ table }: TableScan): (error: unknown) => never {
  return (error) => {
    if (!(error instanceof SqlError)) throw error;
    if (DEFINITION_CHANGED.includes(error.errno ?? 0))
      throw sourceChanged(`The table ${displayName(table)}`);
    const what = `Cannot read ${displayName(table)} from the source`;
    throw new CopyError('COPY_FAILED', `${what}: ${error.message}.`);
  };
}
