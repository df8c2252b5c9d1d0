/**
 * Reads what a buffer pool holds. These queries open no user table: INNODB_INDEXES and
 * INNODB_TABLES would open all of them, and INNODB_BUFFER_PAGE would lock the pool.
 */
import type { HotTable, HotTablesAnswer } from '@radondb/api/agent-protocol';
import { isUserSchema } from '@radondb/mysql/sql';
import type { Clock } from '@radondb/runtime';
import { type CachedTable, hotTablesOf, surveyPauseMs } from '../core/warming.ts';
import { isClient } from '../mysqld/observe.ts';
import type { MysqldSql } from '../ports.ts';

export const SURVEY_MS = 20_000;
const MAX_TABLES = 5_000;
const MIN_PAGES = 4;

type Reader = Parameters<Parameters<MysqldSql['write']>[1]>[0];

/**
 * Nothing goes to the slow or the general log. Without a snapshot, a scan neither holds up purge
 * nor reads undo pages. Keys are compared as stored.
 */
export const WARMING_SESSION = `SET SESSION sql_log_off = ON, long_query_time = 31536000,
  min_examined_row_limit = 4294967295, transaction_isolation = 'READ-UNCOMMITTED',
  max_execution_time = ${SURVEY_MS}, sql_mode = 'ALLOW_INVALID_DATES', time_zone = '+00:00',
  optimizer_switch = 'use_invisible_indexes=on,use_index_extensions=on,skip_scan=off',
  show_gipk_in_create_table_and_information_schema = ON`;

const CACHED = `SELECT CAST(s.NAME AS BINARY) AS space, c.pages, c.cached, 0 AS partition_id
  FROM (SELECT SPACE_ID, SUM(N_CACHED_PAGES) AS pages, JSON_ARRAYAGG(N_CACHED_PAGES) AS cached
    FROM information_schema.INNODB_CACHED_INDEXES GROUP BY SPACE_ID HAVING pages >= ${MIN_PAGES}) c
  JOIN information_schema.INNODB_TABLESPACES_BRIEF s ON s.SPACE = c.SPACE_ID`;

/** INNODB_CACHED_INDEXES leaves out partitions. The I/O of their files shows which are in use. */
const PARTITIONS = `SELECT CAST(s.NAME AS BINARY), f.pages, JSON_ARRAY(f.pages), s.SPACE
  FROM (SELECT CAST(SUBSTRING_INDEX(FILE_NAME, '/', -2) AS BINARY) AS file,
      SUM(SUM_NUMBER_OF_BYTES_READ + SUM_NUMBER_OF_BYTES_WRITE) DIV @@innodb_page_size AS pages
    FROM performance_schema.file_summary_by_instance WHERE FILE_NAME LIKE '%#p#%.ibd'
    GROUP BY file HAVING pages >= ${MIN_PAGES}) f
  JOIN information_schema.INNODB_TABLESPACES_BRIEF s
    ON CAST(SUBSTRING_INDEX(s.PATH, '/', -2) AS BINARY) = f.file`;

/** The newest partitions come first. */
const HOT = `SELECT * FROM (SELECT i.db, i.name, c.pages, c.cached, c.partition_id, i.sizes
  FROM (${CACHED} UNION ALL ${PARTITIONS}) c
  JOIN (SELECT database_name AS db, table_name AS name, JSON_OBJECTAGG(index_name, stat_value) AS sizes
    FROM mysql.innodb_index_stats WHERE stat_name = 'n_leaf_pages' AND ${isUserSchema('database_name')}
    GROUP BY database_name, table_name) i ON CAST(CONCAT(i.db, '/', i.name) AS BINARY) = c.space
  ORDER BY c.pages DESC LIMIT ${MAX_TABLES}) hot ORDER BY partition_id DESC`;

const LOCAL = `SELECT space, pages FROM (${CACHED}) c ORDER BY pages DESC LIMIT ${2 * MAX_TABLES}`;

/** The page cleaner evicts as soon as an instance has fewer free pages than innodb_lru_scan_depth. */
const POOL = `SELECT SUM(POOL_SIZE) AS pages, SUM(DATABASE_PAGES) AS used, SUM(NUMBER_PAGES_READ) AS pages_read,
  SUM(FREE_BUFFERS) - COUNT(*) * @@innodb_lru_scan_depth - SUM(POOL_SIZE) DIV 50 AS spare,
  @@innodb_old_blocks_time AS old_ms FROM information_schema.INNODB_BUFFER_POOL_STATS`;

/** The operator's own accounts, such as the exporter's, read no tables. */
const READER = `SELECT 1 FROM performance_schema.processlist p
  WHERE ${isClient(['unauthenticated user'])} AND LEFT(p.USER, 8) <> 'radondb_' LIMIT 1`;

export interface PoolReading {
  readonly pages: number;
  readonly usedPages: number;
  readonly sparePages: number;
  /** By all sessions, since the server started. */
  readonly pagesRead: number;
  /** A page is protected from eviction only if it is used again after this time. */
  readonly oldBlocksMs: number;
}

export async function readPool(session: Reader): Promise<PoolReading> {
  const [row = {}] = await session.rows(POOL);
  return {
    pages: Number(row['pages']),
    usedPages: Number(row['used']),
    sparePages: Math.max(0, Number(row['spare'])),
    pagesRead: Number(row['pages_read']),
    oldBlocksMs: Number(row['old_ms']),
  };
}

export async function hasReader(session: Reader): Promise<boolean> {
  return (await session.rows(READER)).length > 0;
}

export async function readLocalPages(session: Reader): Promise<Map<string, number>> {
  const rows = await session.rows(LOCAL);
  return new Map(rows.map((row) => [String(row['space']), Number(row['pages'])]));
}

export async function readHotTables(session: Reader): Promise<readonly HotTable[]> {
  await session.execute(WARMING_SESSION);
  const tables = (await session.rows(HOT)).map(
    ({ db, name, cached, sizes, partition_id: id }) =>
      ({ schema: db, name, cached, sizes, isPartition: Number(id) > 0 }) as CachedTable,
  );
  return hotTablesOf(tables, await readPool(session));
}

/** Answers the replicas. They share one survey, which is made only when one of them asks. */
export function hotTablesHandler(parts: {
  readonly server: { readonly sql: Pick<MysqldSql, 'write'> };
  readonly clock: Clock;
}): () => Promise<HotTablesAnswer> {
  const { server, clock } = parts;
  let last: Promise<HotTablesAnswer> | null = null;
  let untilMs = 0;
  const survey = async (): Promise<HotTablesAnswer> => {
    const beganAtMs = clock.monotonicMs();
    untilMs = Number.POSITIVE_INFINITY;
    const signal = AbortSignal.timeout(SURVEY_MS);
    try {
      const use = { what: 'list the cached tables', deadlineMs: SURVEY_MS, signal };
      return { tables: await server.sql.write(use, readHotTables) };
    } finally {
      untilMs = beganAtMs + surveyPauseMs(clock.monotonicMs() - beganAtMs);
    }
  };
  return async () => {
    if (last === null || clock.monotonicMs() >= untilMs) last = survey();
    return await last;
  };
}
