import { EMPTY_GTIDS, type GtidSet, GtidSetBuilder } from '@radondb/api/gtid';
import type { LogFileScan } from './scan-file.ts';
import type { BinlogTransaction } from './transactions.ts';

/**
 * Summarizes the last binlog file, to decide whether a rewind can truncate it. A void transaction
 * is one that is not part of the cluster's history. See docs/design/rewind.md.
 */
export interface BinlogTailSummary
  extends Pick<LogFileScan, 'file' | 'size' | 'inUse' | 'ended' | 'anonymous' | 'previous'> {
  /** The complete transactions that are not void. */
  readonly kept: GtidSet;
  /** The complete transactions that are void. */
  readonly void_: GtidSet;
  /** Where the first void transaction begins. */
  readonly cutOffset: number | null;
  /**
   * How many void transactions crash recovery should log as rolled-back "internal" transactions.
   */
  readonly internal: number;
  /** XIDs of void XA PREPAREs. */
  readonly voidXids: readonly string[];
  /** The XIDs that this file leaves prepared, ignoring void transactions. */
  readonly preparedXids: readonly string[];
  /** The first void transaction that InnoDB cannot roll back. */
  readonly notAtomic: BinlogTransaction | null;
  /** The first transaction that is not void but follows a void one. */
  readonly survivor: BinlogTransaction | null;
}

/** Builds the summary incrementally, without keeping the transactions in memory. */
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
      file,
      size,
      inUse,
      ended,
      anonymous,
      previous,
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
