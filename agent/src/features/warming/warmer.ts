/** Carries out the scans that features/warming/core/warming.ts plans, one short step at a time. */
import type { HotTable, WarmthReport } from '@radondb/api/agent-protocol';
import { MysqlStatementError, type Session } from '@radondb/mysql/client';
import { printable } from '@radondb/mysql/sql';
import type { Clock, Logger } from '@radondb/runtime';
import {
  keyOf,
  MIN_STEP_ROWS,
  nextStepRows,
  planScans,
  type Scan,
  type Scanned,
  warmPercent,
} from './core/warming.ts';
import { IndexCursor, type IndexSource, readSources } from './index-cursor.ts';
import { hasReader, readLocalPages, readPool } from './survey.ts';

const ER_QUERY_TIMEOUT = 3024;
const MAX_TIMEOUTS = 6;
/** The usual causes of timeouts pass: the metadata lock of replicated DDL, or a stalled disk. */
const QUICK_RETRIES = 3;
/** More than any page holds. */
const MAX_ROWS_PER_PAGE = 4_096;
/** How long each result of a scan is valid. */
const VALID_MS = { done: 3_600_000, timedOut: 300_000, full: 30_000, failed: 5_000 };
/** A client counts for this long, because short connections are seen only now and then. */
const READERS_MS = 60_000;

type Result = keyof typeof VALID_MS;

interface Job extends Scan {
  /** The indexes that are left, the current one first. */
  readonly sources: IndexSource[];
  cursors: readonly [IndexCursor, IndexCursor] | null;
  stepRows: number;
  timeouts: number;
  /** An index was left unfinished that another attempt could finish. */
  hasTimedOut?: boolean;
  rowsRead: number;
  pagesRead: number;
}

export class Warmer {
  readonly #session: Session;
  readonly #clock: Clock;
  readonly #log: Logger;
  readonly #scanned = new Map<string, Scanned & { readonly result: Result }>();
  /** Scans whose result the next survey will show. */
  readonly #ended = new Map<string, Scanned & { readonly result: Result }>();
  /** In a full pool, InnoDB keeps a page only if it is read a second time, a little later. */
  readonly #rereads: { dueMs: number; cursor: IndexCursor; rows: number }[] = [];
  /** How many scans of each table have timed out since the last complete one. */
  readonly #timedOut = new Map<string, number>();
  #queue: Scan[] = [];
  #job: Job | null = null;
  #percent: number | undefined;
  #sinceMs: number | null = null;
  #willRetry = false;
  #lookedAtMs = Number.NEGATIVE_INFINITY;
  #readersUntilMs = Number.NEGATIVE_INFINITY;

  constructor(session: Session, parts: { readonly clock: Clock; readonly log: Logger }) {
    this.#session = session;
    this.#clock = parts.clock;
    this.#log = parts.log;
  }

  get hasWork(): boolean {
    return this.#job !== null || this.#queue.length + this.#rereads.length > 0;
  }

  get #hasReaders(): boolean {
    return this.#clock.monotonicMs() < this.#readersUntilMs;
  }

  report(): WarmthReport {
    const nowMs = this.#clock.monotonicMs();
    this.#sinceMs = this.hasWork || this.#willRetry ? (this.#sinceMs ?? nowMs) : null;
    return {
      ...(this.#percent !== undefined && { percent: this.#percent }),
      ...(this.#sinceMs !== null && { warmingForMs: Math.round(nowMs - this.#sinceMs) }),
    };
  }

  async lookForReaders(): Promise<void> {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs < Math.max(this.#lookedAtMs + 1_000, this.#readersUntilMs - READERS_MS / 2)) return;
    this.#lookedAtMs = nowMs;
    if (await hasReader(this.#session)) this.#readersUntilMs = nowMs + READERS_MS;
  }

  /** Compares the pool with the primary's and plans the scans. @returns how long that took */
  async plan(hot: readonly HotTable[]): Promise<number> {
    const beganAtMs = this.#clock.monotonicMs();
    const local =
      hot.length === 0 ? new Map<string, number>() : await readLocalPages(this.#session);
    const pool = { ...(await readPool(this.#session)), hasReaders: this.#hasReaders };
    const nowMs = this.#clock.monotonicMs();
    const scanned = this.#scanned;
    for (const [key, { untilMs }] of scanned) if (untilMs <= nowMs) scanned.delete(key);
    for (const [key, it] of this.#ended)
      scanned.set(key, { ...it, localPages: local.get(key) ?? it.localPages });
    this.#ended.clear();
    // A partition counts as cached for as long as its last scan is valid.
    for (const key of hot.filter((it) => it.isPartition).map(keyOf))
      local.set(key, scanned.get(key)?.localPages ?? 0);
    const current = this.#job && keyOf(this.#job.table);
    const scans = planScans({ hot, local, pool, scanned, nowMs });
    this.#queue = scans.filter(({ table }) => keyOf(table) !== current).toReversed();
    this.#willRetry = hot.some((it) => scanned.get(keyOf(it))?.result === 'failed');
    this.#percent = warmPercent(hot, local);
    return this.#clock.monotonicMs() - beganAtMs;
  }

  /** @returns the number of pages that the server read from disk meanwhile */
  async step(): Promise<number> {
    const session = this.#session;
    const reread = this.#rereads[0];
    if (reread !== undefined && reread.dueMs <= this.#clock.monotonicMs()) {
      this.#rereads.shift();
      await reread.cursor.advance(session, reread.rows).catch(errnoOf);
      return 0;
    }
    if (this.#job !== null) return await this.#read(this.#job);
    const scan = this.#queue.pop();
    if (scan === undefined) return 0;
    const sources = await readSources(session, scan.table).catch(errnoOf);
    const counts = { stepRows: MIN_STEP_ROWS, timeouts: 0, rowsRead: 0, pagesRead: 0 };
    this.#job = {
      ...scan,
      ...counts,
      sources: Array.isArray(sources) ? sources : [],
      cursors: null,
    };
    // DDL may have renamed the table since the primary listed it.
    if (this.#job.sources.length === 0) this.#end(this.#job, 'failed');
    return 0;
  }

  async #read(job: Job): Promise<number> {
    const session = this.#session;
    const [source] = job.sources;
    const before = await readPool(session);
    const isFull = before.sparePages === 0 && (this.#hasReaders || !job.evicts);
    const isSpent =
      job.pagesRead >= job.maxPages || job.rowsRead > job.table.pages * MAX_ROWS_PER_PAGE;
    if (source === undefined || isFull || isSpent) {
      const result = job.hasTimedOut ? 'timedOut' : 'done';
      this.#end(job, isFull && source !== undefined ? 'full' : result);
      return 0;
    }
    job.cursors ??= [new IndexCursor(source, 'first'), new IndexCursor(source, 'second')];
    const [first, second] = job.cursors;
    const rows = job.stepRows;
    const result = await first.advance(session, rows).catch(errnoOf);
    const pages = (await readPool(session)).pagesRead - before.pagesRead;
    const hasTimedOut = result === ER_QUERY_TIMEOUT;
    job.pagesRead += pages;
    job.timeouts = hasTimedOut ? job.timeouts + 1 : 0;
    job.stepRows = nextStepRows({ rows, pagesRead: pages, hasTimedOut }, source.rowsPerPage);
    if (typeof result === 'boolean') {
      job.rowsRead += rows;
      const dueMs = this.#clock.monotonicMs() + before.oldBlocksMs;
      if (job.evicts) this.#rereads.push({ dueMs, cursor: second, rows });
    } else if (!hasTimedOut) {
      // Usually DDL has changed the table. The error's message could contain a key.
      const table = printable(keyOf(job.table));
      this.#log.debug({ table, errno: result }, 'buffer pool warming skipped a table');
      this.#end(job, 'failed');
    }
    if (result === false || job.timeouts >= MAX_TIMEOUTS) {
      job.hasTimedOut ||= hasTimedOut && (source.parts.length > 0 || job.rowsRead === 0);
      job.sources.shift();
      Object.assign(job, { cursors: null, stepRows: MIN_STEP_ROWS, timeouts: 0 });
    }
    return pages;
  }

  #end(job: Job, outcome: Result): void {
    const { table, sources, pagesRead } = job;
    const key = keyOf(table);
    const timedOut = this.#timedOut.get(key) ?? 0;
    if (outcome === 'timedOut') this.#timedOut.set(key, timedOut + 1);
    if (outcome === 'done') this.#timedOut.delete(key);
    const result = outcome === 'timedOut' && timedOut < QUICK_RETRIES ? 'failed' : outcome;
    const read = result === 'done' && sources.length === 0 ? table.pages : pagesRead;
    this.#ended.set(key, {
      cachedPages: table.cachedPages,
      localPages: table.isPartition ? read : 0,
      untilMs: this.#clock.monotonicMs() + VALID_MS[result],
      result,
      ...(pagesRead >= job.maxPages && { stoppedFrom: job.localPages }),
    });
    this.#job = null;
  }
}

function errnoOf(error: unknown): number {
  if (error instanceof MysqlStatementError) return error.errno;
  throw error;
}
