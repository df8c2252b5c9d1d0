/** Compares the rows of a source and its replica, range by range. */
import { SqlError } from '../client/connection.ts';
import { viewError } from '../client/programs.ts';
import { targetSchema } from '../sql/schema-selection.ts';
import type { Table } from './catalog.ts';
import { compareIndex, type IndexOptions, QUERY_TIMEOUT } from './compare-indexes.ts';
import { isDropped } from './definitions.ts';
import type { ComputedIndex } from './expressions.ts';
import { MAX_PROBED_ROWS, readComputedIndexes } from './index-probe.ts';
import { type HashOptions, RowHash } from './row-hash.ts';
import type { ServerPair, Side } from './server-pair.ts';
import { ROUNDS_FOR_ROWS, settle } from './settle.ts';
import { fromByKey, rangeKey, type TableScan } from './table-scan.ts';
import type { Visitor } from './table-walk.ts';

const RANGE_BYTES = 1024 * 1024;

export interface RowOptions extends HashOptions, IndexOptions {
  /** Each update overwrites the whole row on the replica, so a row that keeps changing is equal. */
  readonly hasFullRowImages: boolean;
  readonly rangeBytes?: number | undefined;
  /** Called after the last range of a table, whatever its result. */
  onEnd(scan: TableScan): void;
}

/** Stops comparing a table at its first range that differs. */
export function rowComparer(pair: ServerPair, options: RowOptions): Visitor {
  /** Those of the current table that have been equal so far. */
  let open: { readonly scan: TableScan; readonly indexes: Set<ComputedIndex> } | undefined;
  const compareNext = async (scan: TableScan): Promise<void> => {
    const { table } = scan;
    if (open?.scan !== scan) {
      const indexes = await pair.retrying(() => readComputedIndexes(pair.source, table));
      open = { scan, indexes: new Set(indexes) };
    }
    const maxRows = open.indexes.size > 0 ? MAX_PROBED_ROWS : undefined;
    const next = () => scan.next(pair.source, options.rangeBytes ?? RANGE_BYTES, maxRows);
    const range = await pair.retrying(() => pair.timed(next));
    if (range === null) return;
    const { condition, rest } = range;
    const rows = await pair.retrying(() => compareRange(pair, { scan, condition }, options));
    scan.rows += rows;
    const probe = { table, condition, hasRows: rows > 0, isLast: rest === 'FALSE' };
    for (const index of open.indexes)
      if (!(await pair.retrying(() => compareIndex(pair, { ...probe, index }, options))))
        open.indexes.delete(index);
  };
  return {
    async visit(scan) {
      const { table } = scan;
      try {
        await compareNext(scan);
      } catch (error) {
        if (!(error instanceof SqlError) || error.errno === null) throw error;
        scan.isExhausted = true;
        if (!isDropped(await pair.retrying(() => viewError(pair.source, table))))
          options.onSkip(table, causeOf(error, table));
      }
      await pair.rest();
    },
    finish: async (scan) => options.onEnd(scan),
  };
}

/** @returns the number of rows on the source */
async function compareRange(
  pair: ServerPair,
  { scan, condition }: { readonly scan: TableScan; readonly condition: string },
  options: RowOptions,
): Promise<number> {
  const { table } = scan;
  const rangeIn = (schema: string): string =>
    `${fromByKey(table, { ...table, schema })} WHERE ${condition}`;
  const ranges = {
    source: rangeIn(table.schema),
    target: rangeIn(targetSchema(table.schema, options.schemas)),
  };
  const hash = new RowHash(table, options);
  const total = (side: Side): Promise<string[][]> => pair[side].rows(hash.total(ranges[side]));
  const [[ours = []], [theirs = []]] = await pair.timed(() =>
    Promise.all([total('source'), total('target')]),
  );
  if (ours.join() === theirs.join()) return Number(ours[0]);
  const size = Math.max(Number(ours[0]), Number(theirs[0]));
  const read = async (side: Side, only: readonly string[] | null) => {
    const rows = await pair.timed(() => pair[side].rows(hash.byRow(ranges[side], size, only)));
    return new Map(rows.map(([item = '', count, sum]) => [item, `${count} ${sum}`]));
  };
  const catchUp = async (side: Side): Promise<string> => {
    if (side === 'source') await pair.rest();
    return await pair.catchUp(side);
  };
  const { different, changing, source } = await settle({ read, catchUp }, ROUNDS_FOR_ROWS);
  const isOverwritten = (item: string): boolean =>
    options.hasFullRowImages && Number.parseInt(source.get(item) ?? '0', 10) <= 1;
  if (different.length > 0) {
    scan.isExhausted = true;
    const rows = different.length === 1 || table.primaryKey.length === 0 ? 1 : different.length;
    options.onDifference(
      table,
      rows === 1 ? 'at least 1 row differs' : `at least ${rows} rows differ`,
    );
  } else if (!changing.every(isOverwritten))
    options.onSkip(table, 'some rows changed too often to be compared');
  return Number(ours[0]);
}

function causeOf(error: SqlError, table: Table): string {
  // The server's message could quote a row.
  if (error.errno !== QUERY_TIMEOUT) return `MySQL error ${error.errno}, for example after DDL`;
  return rangeKey(table).length === 0
    ? 'it is too large to read at once and has no primary key that divides it'
    : 'a query took too long';
}
