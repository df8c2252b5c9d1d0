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
  unionGtids,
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
  async areNoOps(gtids: GtidSet, acceptsEmpty: boolean): Promise<boolean> {
    return await this.#turn.take(async () => {
      let rest = gtids;
      for (const file of (await readLogIndex(this.#folder, BINLOG_INDEX)).toReversed()) {
        const earlier = intersectGtids(rest, (await readPreviousGtids(file)) ?? rest);
        const here = subtractGtids(rest, earlier);
        const found = isEmptyGtids(here) ? EMPTY_GTIDS : await this.#read(file, acceptsEmpty);
        if (!isEmptyGtids(subtractGtids(here, found))) return false;
        if (isEmptyGtids(earlier)) return true;
        rest = earlier;
      }
      return false;
    });
  }

  async #read(file: string, acceptsEmpty: boolean): Promise<GtidSet> {
    const scan = this.#last?.file === file ? this.#last : new FileScan(file);
    this.#last = null;
    await scan.readOn();
    this.#last = scan;
    return unionGtids(scan.statements.build(), acceptsEmpty ? scan.empty.build() : EMPTY_GTIDS);
  }
}

class FileScan {
  readonly file: string;
  readonly #reader: BinlogEventReader;
  readonly statements = new GtidSetBuilder();
  readonly empty = new GtidSetBuilder();
  #start = 0;
  /** The current transaction, while it has had no event but a BEGIN. */
  #open: { readonly gtid: Gtid; readonly hasBegin: boolean } | null = null;

  constructor(file: string) {
    this.file = file;
    this.#reader = new BinlogEventReader(file);
  }

  /** The chunks are small, so that the event loop is never held for long. */
  async readOn(): Promise<void> {
    for await (const chunk of createReadStream(this.file, { start: this.#start })) {
      this.#start += chunk.length;
      for (const { type, body } of this.#reader.push(chunk)) this.#accept(type, body);
    }
  }

  #accept(type: number, body: Buffer): void {
    const open = this.#open;
    this.#open = type === EVENT_TYPE.GTID ? { gtid: decodeGtid(body), hasBegin: false } : null;
    if (open === null || type !== EVENT_TYPE.QUERY) return;
    const statement = body.toString('latin1', queryLayout(body).statementStart);
    if (statement === 'BEGIN') this.#open = { ...open, hasBegin: true };
    else if (statement === 'COMMIT') this.empty.add(open.gtid);
    // Without a BEGIN, the statement is the whole transaction.
    else if (!open.hasBegin && isNoOp(statement)) this.statements.add(open.gtid);
  }
}
