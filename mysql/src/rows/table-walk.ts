/** Shares the ranges of many tables among a few threads, and estimates the progress. */
import type { TableProgress } from '@radondb/api/agent-protocol';
import { displayName, type Table } from './catalog.ts';
import { TableScan } from './table-scan.ts';

export interface Visitor {
  /** Takes the scan's next range, if there is one, and processes it. */
  visit(scan: TableScan): Promise<void>;
  /** Called once for each table, after its last range. */
  finish?(scan: TableScan): Promise<void>;
}

const PROGRESS_MS = 1_000;

export class TableWalk {
  readonly #scans: readonly TableScan[];
  readonly #waiting: TableScan[];
  /** The scans that have begun and not ended, with the number of threads that work on each. */
  readonly #active = new Map<TableScan, number>();
  readonly #done = new Set<TableScan>();
  readonly #startedMs = performance.now();

  constructor(tables: readonly Table[]) {
    this.#scans = tables.map((table) => new TableScan(table));
    // The largest is taken first, so that a table that cannot be divided does not end up last.
    this.#waiting = this.#scans.toSorted((a, b) => a.table.bytes - b.table.bytes);
  }

  /** @param visitors one for each thread */
  async run(visitors: readonly Visitor[], onProgress: (progress: TableProgress) => void) {
    const timer = setInterval(() => onProgress(this.progress()), PROGRESS_MS);
    try {
      onProgress(this.progress());
      await Promise.all(visitors.map((visitor) => this.#work(visitor)));
      onProgress(this.progress());
    } finally {
      clearInterval(timer);
    }
  }

  progress(): TableProgress {
    const total = (scan: TableScan): number =>
      this.#done.has(scan) ? scan.rows : Math.max(scan.rows, scan.table.rows);
    const share = (scan: TableScan): number =>
      this.#done.has(scan) ? 1 : Math.min(0.99, scan.rows / Math.max(1, total(scan)));
    const sum = (of: (scan: TableScan) => number): number =>
      this.#scans.reduce((result, scan) => result + of(scan), 0);
    const weight = ({ table }: TableScan): number => Math.max(1, table.bytes);
    const bytes = sum(weight);
    const fraction = bytes === 0 ? 1 : sum((scan) => weight(scan) * share(scan)) / bytes;
    const seconds = (performance.now() - this.#startedMs) / 1000;
    return {
      tablesDone: this.#done.size,
      tablesTotal: this.#scans.length,
      rows: sum((scan) => scan.rows),
      rowsTotal: sum(total),
      percent: Math.floor(100 * fraction),
      secondsLeft: fraction === 0 ? null : Math.ceil((seconds * (1 - fraction)) / fraction),
      active: [...this.#active.keys()].map((scan) => ({
        table: displayName(scan.table),
        rows: scan.rows,
        rowsTotal: total(scan),
      })),
    };
  }

  async #work(visitor: Visitor): Promise<void> {
    const join = (scan: TableScan, threads: number): number => {
      const now = (this.#active.get(scan) ?? 0) + threads;
      this.#active.set(scan, now);
      return now;
    };
    for (let scan = this.#pick(); scan !== undefined; scan = this.#pick()) {
      join(scan, 1);
      while (!scan.isExhausted) await visitor.visit(scan);
      if (join(scan, -1) > 0) continue;
      await visitor.finish?.(scan);
      this.#active.delete(scan);
      this.#done.add(scan);
    }
  }

  /** Threads share a table only when no other table is waiting. */
  #pick(): TableScan | undefined {
    const open = [...this.#active].filter(([scan]) => !scan.isExhausted);
    return this.#waiting.pop() ?? open.toSorted((a, b) => a[1] - b[1])[0]?.[0];
  }
}
