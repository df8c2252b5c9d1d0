/**
 * Compares the definitions and rows of a source and its replica while both keep running. It takes
 * no lock, holds no snapshot and writes nothing. Run it in a worker process.
 */
import { hash } from 'node:crypto';
import { type Comparison, MAX_LISTED, type TableProgress } from '@radondb/api/agent-protocol';
import type { ServerLogin } from '../client/login.ts';
import type { Named } from '../sql/names.ts';
import type { SchemaSelection } from '../sql/schema-selection.ts';
import { displayName, readTables, type Table } from './catalog.ts';
import { compareDefinitions } from './compare-definitions.ts';
import { type RowOptions, rowComparer } from './compare-rows.ts';
import { readExchangeableIds } from './exchangeable.ts';
import { mayHaveComputedIndex, readComputingMode } from './index-probe.ts';
import { type PairOptions, ServerPair, type Side } from './server-pair.ts';
import { executedGtids, MYSQL_8, seriesOf, withSessions } from './session.ts';
import { TableWalk } from './table-walk.ts';

/** The number of rows of each table that was found equal, by a digest of its identity. */
export type EqualTables = Readonly<Record<string, number>>;

export interface CompareOptions extends PairOptions, Pick<RowOptions, 'ignoresJsonTypes'> {
  /** Each has a session on both servers. Default: 2. */
  readonly threads?: number | undefined;
  /** Compares these tables and nothing else. */
  readonly only?: readonly Named[] | undefined;
  /** The source's schemas that are replicated. Results use the source's names. */
  readonly schemas?: SchemaSelection | undefined;
  readonly rangeBytes?: number | undefined;
  /** From earlier calls of `onEqual`. Only the definitions of these tables are compared again. */
  readonly alreadyEqual?: EqualTables | undefined;
  readonly onEqual?: ((tables: EqualTables) => void) | undefined;
  readonly onProgress?: ((progress: TableProgress) => void) | undefined;
}

const FULL_ROW_IMAGES = `SELECT @@GLOBAL.binlog_row_image <> 'MINIMAL' AND @@GLOBAL.binlog_row_image <> 'NOBLOB'
  /*!80003 AND @@GLOBAL.binlog_row_value_options = '' */`;

/** @throws CatchUpError, or SqlError if a connection fails */
export async function compareServers(
  logins: Record<Side, ServerLogin>,
  options: CompareOptions,
): Promise<Comparison> {
  return await withSessions(options.signal, async (signal) => {
    const open = (): Promise<ServerPair> => ServerPair.open(logins, { ...options, signal });
    const first = await open();
    const others = Array.from({ length: (options.threads ?? 2) - 1 }, open);
    const pairs = [first, ...(await Promise.all(others))];
    const comparison = await compare(first, pairs, options);
    await Promise.all(pairs.flatMap(({ source, target }) => [source.end(), target.end()]));
    return comparison;
  });
}

async function compare(
  first: ServerPair,
  pairs: readonly ServerPair[],
  options: CompareOptions,
): Promise<Comparison> {
  const { only, schemas, rangeBytes, alreadyEqual = {}, onEqual, onProgress = () => {} } = options;
  const gtids = await first.catchUp('target');
  const sourceSeries = seriesOf(await first.source.value('SELECT @@version'));
  const targetSeries = seriesOf(await first.target.value('SELECT @@version'));
  const includes = ({ schema, name }: Named): boolean =>
    only?.some((it) => it.schema === schema && it.name === name) ?? true;
  const isSameSeries = sourceSeries === targetSeries;
  const { differences, changing } = await compareDefinitions(first, {
    isSameSeries,
    includes,
    schemas,
  });
  const skipped = new Map([...changing].map((name) => [name, 'its definition kept changing']));
  const reported = new Set(differences.map(({ name }) => name));
  const tables = (await readTables(first.source, schemas)).filter(includes);
  const idsOf = await readExchangeableIds(first.source, tables, schemas);
  const identityOf = (table: Table): string => digestOf(table, idsOf(table));
  const rowOptions: RowOptions = {
    hasMysql57: Math.min(sourceSeries, targetSeries) < MYSQL_8,
    ignoresJsonTypes: options.ignoresJsonTypes,
    hasFullRowImages: (await first.source.value(FULL_ROW_IMAGES)) === '1',
    mode: await readComputingMode(first.source),
    rangeBytes,
    schemas,
    onDifference(table, detail) {
      const name = displayName(table);
      if (!reported.has(name)) differences.push({ kind: 'table', name, problem: 'rows', detail });
      reported.add(name);
    },
    onSkip: (table, cause) => void skipped.set(displayName(table), cause),
    onEnd({ table, rows }) {
      const name = displayName(table);
      if (!reported.has(name) && !skipped.has(name)) onEqual?.({ [identityOf(table)]: rows });
    },
  };
  for (const pair of pairs) await pair.limitStatements();
  const wanted = tables.filter((table) => !reported.has(displayName(table)));
  const rowsOf = (table: Table): number | undefined => alreadyEqual[identityOf(table)];
  const walk = new TableWalk(wanted.filter((table) => rowsOf(table) === undefined));
  const withEarlier = countingEarlier(wanted, rowsOf);
  await walk.run(
    pairs.map((pair) => rowComparer(pair, rowOptions)),
    (progress) => onProgress(withEarlier(progress)),
  );
  const gtidsAfter = await first.retrying(() => executedGtids(first.source));
  const otherwise = skipped.size > 0 ? 'incomplete' : 'equal';
  return {
    verdict: differences.length > 0 ? 'different' : otherwise,
    tables: tables.length,
    rows: withEarlier(walk.progress()).rows,
    differenceCount: differences.length,
    differences: differences.toSorted((a, b) => a.name.localeCompare(b.name)).slice(0, MAX_LISTED),
    skippedCount: skipped.size,
    skipped: [...skipped].slice(0, MAX_LISTED).map(([name, cause]) => ({ name, cause })),
    gtids: gtidsAfter === gtids ? gtids : null,
  };
}

/** A table that is rebuilt, or replaced by another one, has another identity. */
function digestOf(table: Table, ids: string): string {
  const identity = [table.schema, table.name, table.createdAt, ids];
  // Earlier versions have recorded such a table as equal without reading its indexes.
  if (mayHaveComputedIndex(table)) identity.push('indexes');
  return hash('sha256', JSON.stringify(identity), 'base64').slice(0, 16);
}

/** Adds the tables that an earlier run has compared to the progress with the others. */
function countingEarlier(
  tables: readonly Table[],
  rowsOf: (table: Table) => number | undefined,
): (progress: TableProgress) => TableProgress {
  const earlier = tables.filter((table) => rowsOf(table) !== undefined);
  const bytesOf = (all: readonly Table[]): number => all.reduce((sum, it) => sum + it.bytes, 0);
  const share = bytesOf(earlier) / Math.max(1, bytesOf(tables));
  const rows = earlier.reduce((sum, table) => sum + (rowsOf(table) ?? 0), 0);
  return (progress) => ({
    ...progress,
    tablesDone: progress.tablesDone + earlier.length,
    tablesTotal: tables.length,
    rows: progress.rows + rows,
    rowsTotal: progress.rowsTotal + rows,
    percent: Math.floor(progress.percent + (100 - progress.percent) * share),
  });
}
