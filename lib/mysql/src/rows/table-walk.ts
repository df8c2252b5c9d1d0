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

export interface WalkOptions {
  /** For visitors that count rows themselves, including those of an earlier walk. */
  readonly rowsDone?: (table: Table) => number;
  readonly isSmallestFirst?: boolean;
  /** A scan that is exhausted from the start counts as done. */
  readonly scanOf?: (table: Table) => TableScan;
  /** The tables are taken in the given order. */
  readonly keepsOrder?: boolean;
}

const PROGRESS_MS = 1_000;

export class TableWalk {
  readonly #scans: readonly TableScan[];
  readonly #waiting: TableScan[];
  /** The scans that have begun and not ended, with the number of threads that work on each. */
  readonly #active = new Map<TableScan, number>();
  readonly #done: Set<TableScan>;
  readonly #startedMs = performance.now();
  readonly #rowsDone: WalkOptions['rowsDone'];
  /** The work that an earlier walk did, which does not count toward this walk's speed. */
  readonly #initialFraction: number;

  constructor(tables: readonly Table[], options: WalkOptions = {}) {
    const { rowsDone, isSmallestFirst, keepsOrder, scanOf = (it) => new TableScan(it) } = options;
    this.#scans = tables.map(scanOf);
    this.#done = new Set(this.#scans.filter((it) => it.isExhausted));
    this.#waiting = this.#scans.filter((it) => !it.isExhausted);
    // The largest is taken first, so that a table that cannot be divided does not end up last.
    if (!keepsOrder) this.#waiting.sort((a, b) => a.table.bytes - b.table.bytes);
    if (isSmallestFirst || keepsOrder) this.#waiting.reverse();
    this.#rowsDone = rowsDone;
    this.#refreshRowCounts();
    this.#initialFraction = this.#fraction();
  }

  /** @param visitors one for each thread */
  async run(visitors: readonly Visitor[], onProgress: (progress: TableProgress) => void) {
    using _timer = setInterval(() => onProgress(this.progress()), PROGRESS_MS);
    onProgress(this.progress());
    await Promise.all(visitors.map((visitor) => this.#work(visitor)));
    onProgress(this.progress());
  }

  progress(): TableProgress {
    this.#refreshRowCounts();
    const fraction = this.#fraction();
    const gained = fraction - this.#initialFraction;
    const seconds = (performance.now() - this.#startedMs) / 1000;
    const total = (scan: TableScan): number => this.#total(scan);
    const left = gained > 0 ? Math.ceil((seconds * (1 - fraction)) / gained) : null;
    return {
      tablesDone: this.#done.size,
      tablesTotal: this.#scans.length,
      rows: this.#sum((scan) => scan.rows),
      rowsTotal: this.#sum(total),
      percent: Math.floor(100 * fraction),
      secondsLeft: fraction === 1 ? 0 : left,
      active: [...this.#active.keys()].map((scan) => ({
        table: displayName(scan.table),
        rows: scan.rows,
        rowsTotal: total(scan),
      })),
    };
  }

  #refreshRowCounts(): void {
    for (const scan of this.#scans) scan.rows = this.#rowsDone?.(scan.table) ?? scan.rows;
  }

  /** The completed part of the work, from 0 to 1, with tables weighted by size. */
  #fraction(): number {
    const share = (scan: TableScan): number =>
      this.#done.has(scan) ? 1 : Math.min(0.99, scan.rows / Math.max(1, this.#total(scan)));
    const weight = ({ table }: TableScan): number => Math.max(1, table.bytes);
    const bytes = this.#sum(weight);
    return bytes === 0 ? 1 : this.#sum((scan) => weight(scan) * share(scan)) / bytes;
  }

  #total(scan: TableScan): number {
    return this.#done.has(scan) ? scan.rows : Math.max(scan.rows, scan.table.rows);
  }

  #sum(of: (scan: TableScan) => number): number {
    return this.#scans.reduce((result, scan) => result + of(scan), 0);
  }

  async #work(visitor: Visitor): Promise<void> {
    const threadsOn = (scan: TableScan): number => this.#active.get(scan) ?? 0;
    for (let scan = this.#pick(); scan !== undefined; scan = this.#pick()) {
      this.#active.set(scan, threadsOn(scan) + 1);
      while (!scan.isExhausted) await visitor.visit(scan);
      this.#active.set(scan, threadsOn(scan) - 1);
      // The last thread to leave a table finishes it.
      if (threadsOn(scan) > 0) continue;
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
