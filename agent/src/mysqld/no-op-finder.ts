/** Finds the transactions in the binlog that provably changed no data. mysqld may be running. */
import { createReadStream } from 'node:fs';
import {
  EMPTY_GTIDS,
  type Gtid,
  type GtidSet,
  GtidSetBuilder,
  intersectGtids,
  isEmptyGtids,
  subtractGtids,
} from '@radondb/api/gtid';
import {
  BINLOG_INDEX,
  BinlogEventReader,
  decodeGtid,
  EVENT_TYPE,
  queryLayout,
  readLogIndex,
  readPreviousGtids,
} from '@radondb/mysql/binlog';
import { ACCEPTED_SQL, tokenize } from '@radondb/mysql/sql';
import { Turn } from '@radondb/runtime';

/** MySQL logs these statements under a replica's own GTID despite `super_read_only`. */
const NO_OPS: readonly string[] = ['FLUSH', 'ANALYZE', 'OPTIMIZE', 'REPAIR'];

export function isNoOp(statement: string): boolean {
  const [first] = tokenize(statement, ACCEPTED_SQL);
  return NO_OPS.includes(first?.key ?? '');
}

/** It continues where it stopped reading, so it must be replaced when the files are. */
export class NoOpFinder {
  readonly #folder: string;
  readonly #turn = new Turn();
  #last: FileScan | null = null;

  constructor(dataFolder: string) {
    this.#folder = dataFolder;
  }

  /** Returns false if any transaction is not a no-op, or is not in the binlog. */
  async areNoOps(gtids: GtidSet): Promise<boolean> {
    return await this.#turn.take(async () => {
      let rest = gtids;
      for (const file of (await readLogIndex(this.#folder, BINLOG_INDEX)).toReversed()) {
        const earlier = intersectGtids(rest, (await readPreviousGtids(file)) ?? rest);
        const here = subtractGtids(rest, earlier);
        const found = isEmptyGtids(here) ? EMPTY_GTIDS : await this.#read(file);
        if (!isEmptyGtids(subtractGtids(here, found))) return false;
        if (isEmptyGtids(earlier)) return true;
        rest = earlier;
      }
      return false;
    });
  }

  async #read(file: string): Promise<GtidSet> {
    const scan = this.#last?.file === file ? this.#last : new FileScan(file);
    this.#last = null;
    const found = await scan.readOn();
    this.#last = scan;
    return found;
  }
}

class FileScan {
  readonly file: string;
  readonly #reader: BinlogEventReader;
  readonly #found = new GtidSetBuilder();
  #start = 0;
  /** Set if the previous event was a GTID event. */
  #begun: Gtid | null = null;

  constructor(file: string) {
    this.file = file;
    this.#reader = new BinlogEventReader(file);
  }

  /** The chunks are small, so that the event loop is never held for long. */
  async readOn(): Promise<GtidSet> {
    for await (const chunk of createReadStream(this.file, { start: this.#start })) {
      this.#start += chunk.length;
      for (const { type, body } of this.#reader.push(chunk)) {
        // A statement that follows its GTID event without a BEGIN is the whole transaction.
        if (this.#begun !== null && type === EVENT_TYPE.QUERY)
          if (isNoOp(body.toString('latin1', queryLayout(body).statementStart)))
            this.#found.add(this.#begun);
        this.#begun = type === EVENT_TYPE.GTID ? decodeGtid(body) : null;
      }
    }
    return this.#found.build();
  }
}
