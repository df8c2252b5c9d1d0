/** Compares the rows of a source and its replicas, range by range. */
import { SqlError } from '../client/connection.ts';
import { viewError } from '../client/programs.ts';
import { targetSchema } from '../sql/schema-selection.ts';
import { displayName, type Table } from './catalog.ts';
import { compareIndex, type IndexOptions, QUERY_TIMEOUT, type Replica } from './compare-indexes.ts';
import { isDropped } from './definitions.ts';
import type { ComputedIndex } from './expressions.ts';
import { MAX_PROBED_ROWS, readComputedIndexes } from './index-probe.ts';
import { type HashOptions, RowHash } from './row-hash.ts';
import type { Side } from './server-pair.ts';
import { ROUNDS_FOR_ROWS, settle } from './settle.ts';
import { fromByKey, rangeKey, type TableScan } from './table-scan.ts';
import type { Visitor } from './table-walk.ts';

const RANGE_BYTES = 1024 * 1024;

export interface RowOptions extends HashOptions, IndexOptions {
  /** Each update overwrites the whole row on the replica, so a row that keeps changing is equal. */
  readonly hasFullRowImages: boolean;
  readonly rangeBytes?: number | undefined;
  /** Called when all replicas have been compared up to the rows that `rest` selects. */
  onRange(scan: TableScan, rest: string): void;
  /** Called after the last range of a table, whatever its result. */
  onEnd(scan: TableScan): void;
}

type Range = { readonly table: Table; readonly condition: string };

/** Stops comparing a table on a replica at its first range that differs there. */
export function rowComparer(all: readonly Replica[], options: RowOptions): Visitor {
  /** For each replica, those of the current table that have been equal so far. */
  let open: { readonly scan: TableScan; readonly indexes: Set<ComputedIndex>[] } | undefined;
  const compareNext = async (scan: TableScan, first: Replica, replicas: readonly Replica[]) => {
    const { table } = scan;
    const next = await attempt(first, table, async () => {
      if (open?.scan !== scan) {
        const indexes = await readComputedIndexes(first.pair.source, table);
        open = { scan, indexes: all.map(() => new Set(indexes)) };
      }
      const maxRows = open.indexes.some(({ size }) => size > 0) ? MAX_PROBED_ROWS : undefined;
      return await scan.next(first.pair.source, options.rangeBytes ?? RANGE_BYTES, maxRows);
    });
    if (!next) return;
    const range = { table, condition: next.condition };
    const total = async (side: Side, { pair }: Replica): Promise<string[] | undefined> =>
      (await pair[side].rows(new RowHash(table, options).total(rangeOn(side, range, options))))[0];
    // The source is read once, and all servers are read at the same time.
    const totals = [total('source', first), ...replicas.map((it) => total('target', it))];
    await Promise.allSettled(totals);
    let rows = 0;
    for (const [at, replica] of replicas.entries())
      await attempt(replica, table, async (isRepeated) => {
        const [ours = [], theirs = []] = await Promise.all(
          isRepeated
            ? [total('source', replica), total('target', replica)]
            : [totals[0], totals[at + 1]],
        );
        rows = Number(ours[0]);
        const size = Math.max(rows, Number(theirs[0]));
        if (ours.join() !== theirs.join()) await compareRange(replica, { ...range, size }, options);
        const probe = { ...range, hasRows: rows > 0, isLast: next.rest === 'FALSE' };
        const indexes = open?.indexes[all.indexOf(replica)];
        for (const index of indexes ?? [])
          if (!(await compareIndex(replica, { ...probe, index }, options))) indexes?.delete(index);
      });
    scan.rows += rows;
    options.onRange(scan, next.rest);
  };
  return {
    async visit(scan) {
      const replicas = all.filter(({ findings }) => !findings.ended.has(displayName(scan.table)));
      if (replicas[0] === undefined) scan.isExhausted = true;
      else await compareNext(scan, replicas[0], replicas);
      await replicas[0]?.pair.pace.rest();
    },
    finish: async (scan) => options.onEnd(scan),
  };
}

/** Gives up the table on this replica if a server rejects a statement. */
async function attempt<T>(
  { pair, findings }: Replica,
  table: Table,
  work: (isRepeated: boolean) => Promise<T>,
) {
  return await pair.retrying(work).catch(async (error: unknown) => {
    if (!(error instanceof SqlError) || error.errno === null) throw error;
    findings.ended.add(displayName(table));
    if (!isDropped(await pair.retrying(() => viewError(pair.source, table))))
      findings.skipped.set(displayName(table), causeOf(error, table));
  });
}

function rangeOn(side: Side, { table, condition }: Range, { schemas }: RowOptions): string {
  const schema = side === 'source' ? table.schema : targetSchema(table.schema, schemas);
  return `${fromByKey(table, { ...table, schema })} WHERE ${condition}`;
}

/** Examines the single rows of a range whose totals were not equal. */
async function compareRange(
  { pair, findings }: Replica,
  range: Range & { readonly size: number },
  options: RowOptions,
): Promise<void> {
  const { table, size } = range;
  const name = displayName(table);
  const catchUp = async (side: Side): Promise<string> => {
    if (side === 'source') await pair.pace.rest();
    return await pair.catchUp(side);
  };
  const differenceIn = async (columns: Table['columns']): Promise<string | null> => {
    const hash = new RowHash({ ...table, columns }, options);
    const read = async (side: Side, only: readonly string[] | null) => {
      const rows = await pair[side].rows(hash.byRow(rangeOn(side, range, options), size, only));
      return new Map(rows.map(([item = '', count, sum]) => [item, `${count} ${sum}`]));
    };
    const { different, changing, source } = await settle({ read, catchUp }, ROUNDS_FOR_ROWS);
    const isOverwritten = (item: string): boolean =>
      options.hasFullRowImages && Number.parseInt(source.get(item) ?? '0', 10) <= 1;
    const rows = table.primaryKey.length === 0 ? Math.min(1, different.length) : different.length;
    if (rows > 0) return rows === 1 ? 'at least 1 row differs' : `at least ${rows} rows differ`;
    if (!changing.every(isOverwritten))
      findings.skipped.set(name, 'some rows changed too often to be compared');
    return null;
  };
  // Rows are identified by their primary key, so a generated column in it counts as an ordinary one.
  const ordinary = table.columns.filter((it) => it.generated !== 'stored');
  const separates = options.separatesGenerated && ordinary.length < table.columns.length;
  const isKnown = findings.differsInGenerated(name);
  const inAll = await differenceIn(separates && isKnown ? ordinary : table.columns);
  if (inAll === null) return;
  const detail = separates && !isKnown ? await differenceIn(ordinary) : inAll;
  findings.differs(name, detail ?? `${inAll} in generated columns`, detail === null);
  if (detail !== null) findings.ended.add(name);
}

function causeOf(error: SqlError, table: Table): string {
  // The server's message could quote a row.
  if (error.errno !== QUERY_TIMEOUT) return `MySQL error ${error.errno}, for example after DDL`;
  return rangeKey(table).length === 0
    ? 'it is too large to read at once and has no primary key that divides it'
    : 'a query took too long';
}
