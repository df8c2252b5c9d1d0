import { EMPTY_GTIDS, type GtidSet, GtidSetBuilder } from '@radondb/api/gtid';
import type { LogFileScan } from './scan-file.ts';
import type { BinlogTransaction } from './transactions.ts';

/** The last binlog file seen as what happened, followed by what did not: all that a decision to cut it rests on (rewind.md). */
export interface BinlogTailSummary {
  readonly file: string;
  readonly size: number;
  /** mysqld died with it open: only then recovery looks into it. */
  readonly inUse: boolean;
  readonly ended: boolean;
  readonly anonymous: number;
  /** What the files before it hold. Null: the file does not say. */
  readonly previous: GtidSet | null;
  /** Complete transactions that happened. */
  readonly kept: GtidSet;
  /** Complete transactions that did not. */
  readonly void_: GtidSet;
  /** Where the first void transaction begins. */
  readonly cutOffset: number | null;
  /** Void transactions that InnoDB itself rolls back at start, in the count of its log. */
  readonly internal: number;
  /** XIDs of void XA PREPAREs. */
  readonly voidXids: readonly string[];
  /** XIDs that this file prepared and did not end, void transactions left out. */
  readonly preparedXids: readonly string[];
  /** The first void transaction that InnoDB cannot roll back. */
  readonly notAtomic: BinlogTransaction | null;
  /** The first transaction that happened and stands behind a void one. */
  readonly survivor: BinlogTransaction | null;
}

/** Adds up the transactions of the last file, so that a full one needs no memory. `isVoid` of a GTID that never happened. */
export class BinlogTailCollector {
  readonly #isVoid: (transaction: BinlogTransaction) => boolean;
  readonly #kept = new GtidSetBuilder();
  readonly #void = new GtidSetBuilder();
  readonly #voidXids: string[] = [];
  readonly #preparedXids = new Set<string>();
  #cutOffset: number | null = null;
  #internal = 0;
  #notAtomic: BinlogTransaction | null = null;
  #survivor: BinlogTransaction | null = null;

  constructor(isVoid: (transaction: BinlogTransaction) => boolean) {
    this.#isVoid = isVoid;
  }

  accept(transaction: BinlogTransaction): void {
    if (this.#isVoid(transaction)) this.#acceptVoid(transaction);
    else {
      if (transaction.gtid !== null) this.#kept.add(transaction.gtid);
      if (this.#cutOffset !== null) this.#survivor ??= transaction;
      const { xa } = transaction;
      if (xa?.to === 'prepared') this.#preparedXids.add(xa.xid);
      else if (xa !== null) this.#preparedXids.delete(xa.xid);
    }
  }

  summary(scan: LogFileScan): BinlogTailSummary {
    const { file, size, inUse, ended, anonymous, previous } = scan;
    return {
      ...{ file, size, inUse, ended, anonymous, previous },
      kept: this.#kept.build(),
      void_: this.#cutOffset === null ? EMPTY_GTIDS : this.#void.build(),
      cutOffset: this.#cutOffset,
      internal: this.#internal,
      voidXids: this.#voidXids,
      preparedXids: [...this.#preparedXids],
      notAtomic: this.#notAtomic,
      survivor: this.#survivor,
    };
  }

  #acceptVoid(transaction: BinlogTransaction): void {
    this.#cutOffset ??= transaction.offset;
    if (transaction.gtid !== null) this.#void.add(transaction.gtid);
    switch (transaction.kind) {
      case 'xid':
      case 'payload':
      case 'ddl':
        this.#internal += 1;
        return;
      case 'xa-prepare':
        if (transaction.xa !== null) this.#voidXids.push(transaction.xa.xid);
        return;
      case 'other':
        this.#notAtomic ??= transaction;
    }
  }
}
