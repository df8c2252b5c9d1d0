/** Which tables a replica reads into its buffer pool, how far and how fast. Sizes are in pages. */
import { type HotTable, WARM_PERCENT } from '@radondb/api/agent-protocol';

/** A table with this share of its pages cached is worth evicting other pages for. */
const DENSE = 0.5;
/** A table with this share of its pages cached is worth free pages. */
const SPARSE = 0.1;
/** Index statistics are estimates. */
const SIZE_TOLERANCE = 0.15;
/** The rest of the pool is left to undo pages, BLOBs and the applier. */
const POOL_SHARE = 0.9;
const WARM = WARM_PERCENT / 100;

const PAGES_PER_SECOND = 1_000;
/** The pause after a statement is at least this many times its duration. */
const PAUSE_FACTOR = 3;
const MIN_PAUSE_MS = 5;
const PAGES_PER_STEP = 32;
export const MIN_STEP_ROWS = 64;
const MAX_STEP_ROWS = 16_384;

export interface CachedTable {
  readonly schema: string;
  readonly name: string;
  /** The cached pages of each index. InnoDB names these indexes only by opening every table. */
  readonly cached: readonly number[];
  /** A partition has one number in `cached`: the pages read from or written to its file. */
  readonly isPartition: boolean;
  /** The size of each index, by name. */
  readonly sizes: Readonly<Record<string, number>>;
}

/**
 * On the primary. The pages that InnoDB attributes to no table are attributed to the partitions
 * that have been used, in the order given.
 */
export function hotTablesOf(
  tables: readonly CachedTable[],
  pool: { readonly pages: number; readonly usedPages: number },
): readonly HotTable[] {
  let left = pool.usedPages - sum(tables.flatMap((it) => (it.isPartition ? [] : it.cached)));
  return tables.flatMap((table) => {
    if (!table.isPartition) return hotTableOf(table, pool.pages);
    const pages = Math.min(left, sum(table.cached), sum(Object.values(table.sizes)));
    left -= pages;
    return pages > 0 ? hotTableOf({ ...table, cached: [pages] }, pool.pages) : [];
  });
}

/** No scan finds the hot rows of a mostly uncached table, so only fully cached indexes count. */
function hotTableOf(table: CachedTable, poolPages: number): HotTable {
  const { schema, name, cached, sizes, isPartition } = table;
  const all = Object.entries(sizes).toSorted(([, a], [, b]) => a - b);
  const cachedPages = sum(cached);
  const size = sum(Object.values(sizes));
  const isWhole = cachedPages >= size * (size <= poolPages ? SPARSE : DENSE);
  const chosen = isWhole
    ? all
    : all.filter(([, pages]) => cached.some((n) => Math.abs(n - pages) <= pages * SIZE_TOLERANCE));
  const pages = sum(chosen.map(([, n]) => n));
  return {
    ...{ schema, name, cachedPages, isPartition, indexes: chosen.map(([index]) => index) },
    pages: isWhole ? Math.max(pages, cachedPages) : pages,
  };
}

/** The name of the table's tablespace. */
export function keyOf({ schema, name }: HotTable): string {
  return `${schema}/${name}`;
}

/** A replica's cached pages, by `keyOf`. */
export type LocalPages = ReadonlyMap<string, number>;

/** Undefined while the primary has nothing cached. */
export function warmPercent(hot: readonly HotTable[], local: LocalPages): number | undefined {
  const wanted = sum(hot.map((it) => it.cachedPages));
  return wanted === 0 ? undefined : Math.floor((100 * sharedPages(hot, local)) / wanted);
}

function sharedPages(hot: readonly HotTable[], local: LocalPages): number {
  return sum(hot.map((it) => Math.min(it.cachedPages, local.get(keyOf(it)) ?? 0)));
}

export interface Pool {
  readonly pages: number;
  /** The free pages that can be filled before InnoDB starts to evict. */
  readonly sparePages: number;
  /** Clients read from this replica, so nothing may be evicted. */
  readonly hasReaders: boolean;
}

/** What a scan achieved. It is not repeated until `untilMs`, unless these numbers change. */
export interface Scanned {
  readonly cachedPages: number;
  readonly localPages: number;
  readonly untilMs: number;
  /** If the scan reached its page limit: the locally cached pages before it began. */
  readonly stoppedFrom?: number;
}

export interface Scan {
  readonly table: HotTable;
  readonly localPages: number;
  /** The scan ends when it has read this many pages from disk. */
  readonly maxPages: number;
  /** It may evict other pages. Otherwise it ends when there is no spare page. */
  readonly evicts: boolean;
}

/** The scans that are due, densest table first. Together they fit into the pool. */
export function planScans(input: {
  readonly hot: readonly HotTable[];
  readonly local: LocalPages;
  readonly pool: Pool;
  readonly scanned: ReadonlyMap<string, Scanned>;
  readonly nowMs: number;
}): readonly Scan[] {
  const { hot, local, pool, scanned, nowMs } = input;
  const density = (it: HotTable): number => it.cachedPages / Math.max(1, it.pages);
  const localOf = (it: HotTable): number => local.get(keyOf(it)) ?? 0;
  const isDue = (it: HotTable): boolean => {
    if (localOf(it) >= WARM * Math.min(it.cachedPages, it.pages)) return false;
    const last = scanned.get(keyOf(it));
    if (last === undefined || nowMs >= last.untilMs) return true;
    // A scan in a full pool also evicts pages of its own table, so it continues while it gains.
    if (!it.isPartition && WARM * last.localPages > (last.stoppedFrom ?? Number.POSITIVE_INFINITY))
      return true;
    return localOf(it) < WARM * last.localPages || WARM * it.cachedPages > last.cachedPages;
  };
  let spare = pool.sparePages;
  let room = pool.hasReaders
    ? spare
    : Math.max(spare, POOL_SHARE * pool.pages - sharedPages(hot, local));
  const scans: Omit<Scan, 'evicts'>[] = [];
  for (const table of hot.filter(isDue).toSorted((a, b) => density(b) - density(a))) {
    const missing = table.pages - localOf(table);
    if (density(table) < DENSE ? missing > spare : room < PAGES_PER_STEP) continue;
    const pages = missing <= room ? missing : Math.min(room, table.cachedPages - localOf(table));
    // A table that fits is read to its end, although its size is only an estimate.
    scans.push({ table, localPages: localOf(table), maxPages: missing <= room ? room : pages });
    spare -= pages;
    room -= pages;
  }
  return scans.map((scan) => ({ ...scan, evicts: spare < 0 }));
}

/** The size of the next step. It is limited, because cold pages can follow cached ones. */
export function nextStepRows(
  last: { readonly rows: number; readonly pagesRead: number; readonly hasTimedOut: boolean },
  rowsPerPage: number,
): number {
  const { rows, pagesRead, hasTimedOut } = last;
  const factor = hasTimedOut ? 1 / 4 : Math.min(2, PAGES_PER_STEP / Math.max(1, pagesRead));
  const most = Math.min(MAX_STEP_ROWS, 4 * PAGES_PER_STEP * rowsPerPage);
  return Math.max(MIN_STEP_ROWS, Math.round(Math.min(most, rows * factor)));
}

export function pauseMsAfter(tookMs: number, pagesRead: number): number {
  return Math.max(
    MIN_PAUSE_MS,
    PAUSE_FACTOR * tookMs,
    (1_000 * pagesRead) / PAGES_PER_SECOND - tookMs,
  );
}

/**
 * Counting cached pages takes longer with many tables, and gets 0.5 % of one core. The shorter of
 * the last two durations counts, because a busy or cold server can make any one survey slow.
 */
export function surveyPauseMs(tookMs: number, previousMs: number): number {
  return Math.min(300_000, Math.max(10_000, 200 * Math.min(tookMs, previousMs)));
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, n) => total + n, 0);
}
