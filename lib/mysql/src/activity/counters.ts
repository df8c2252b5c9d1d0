/** Reads how much MySQL's counters have grown since the last reading, for the load history. */
import {
  OTHER_STATEMENTS,
  type Period,
  type Statement,
  type StatementUse,
  statementFrom,
  UNUSED,
} from '@radondb/api/history';
import { HOUSEKEEPING } from './own-statements.ts';
import { DIGEST_TEXT, HAS_DIGEST, IS_CALL, type Query, SELECT } from './sessions.ts';

const TOP = 30;
/** The most rows of one reading. Each keeps about 200 bytes in memory. */
const MAX_ROWS = 20_000;
/** Then all digests are read again, and those that no longer exist are forgotten. */
const FULL_READ_MS = 3_600_000;

const STATUS = `${SELECT} VARIABLE_NAME, VARIABLE_VALUE FROM performance_schema.global_status
    WHERE VARIABLE_NAME IN ('Connections', 'Connection_errors_max_connections')
  UNION ALL SELECT NAME, COUNT FROM information_schema.INNODB_METRICS WHERE NAME = 'lock_deadlocks'
  UNION ALL SELECT 'executions', COUNT_STAR FROM performance_schema.events_statements_summary_global_by_event_name
    WHERE EVENT_NAME = 'statement/com/Execute'
  UNION ALL SELECT 'hasDigests', ENABLED = 'YES' AND @@performance_schema_digests_size <> 0
    FROM performance_schema.setup_consumers WHERE NAME = 'statements_digest'
  UNION ALL SELECT 'version', VERSION()`;

const DIGESTS = 'performance_schema.events_statements_summary_by_digest s';
/** The proxy sends this for each session, with the client's account. */
const PROXY_SETUP = 'SET @%`session_track_schema`%';
const DIGEST_KEY = `CONCAT(LEFT(DIGEST, 12), HEX(CRC32(COALESCE(SCHEMA_NAME, ''))))`;
/** The row without a digest counts what did not fit into the table. */
const IS_CLIENTS_DIGEST = `(DIGEST IS NULL OR ${HAS_DIGEST} AND ${IS_CALL} AND (SCHEMA_NAME IS NOT NULL OR NOT REGEXP_LIKE(DIGEST_TEXT, '${HOUSEKEEPING}', 'i'))
    AND DIGEST_TEXT NOT LIKE '${PROXY_SETUP}')`;

/**
 * FIRST_SEEN tells a row from the one that it replaced when the table was truncated.
 * @param seconds since the last reading, or null for the first
 */
function digestsQuery(seconds: number | null, isFull: boolean): string {
  const isRecent = (column: string): string =>
    seconds === null ? 'FALSE' : `${column} > NOW(6) - INTERVAL ${seconds} SECOND`;
  return `${SELECT} CONCAT(COALESCE(${DIGEST_KEY}, ''), ' ', UNIX_TIMESTAMP(FIRST_SEEN)) AS id, ${DIGEST_KEY} AS k,
    COUNT_STAR, SUM_TIMER_WAIT DIV 1000000, SUM_ROWS_EXAMINED, ${isRecent('FIRST_SEEN')} AS is_new
  FROM ${DIGESTS}
  WHERE ${IS_CLIENTS_DIGEST} ${isFull ? '' : `AND ${isRecent('LAST_SEEN')}`} LIMIT ${MAX_ROWS}`;
}

const PREPARED = `performance_schema.prepared_statements_instances p
  JOIN performance_schema.threads t ON t.THREAD_ID = p.OWNER_THREAD_ID`;
/** The key of a digest is hexadecimal, so it never starts with P. */
const isPrepared = (key: string): boolean => key.startsWith('P');
const PREPARED_KEY = `CONCAT('P', HEX(CRC32(CONCAT_WS(' ', t.PROCESSLIST_DB, p.SQL_TEXT))))`;
const PREPARED_COUNTS = `${SELECT} STRAIGHT_JOIN CONCAT(p.OWNER_THREAD_ID, ' ', p.STATEMENT_ID) AS id, ${PREPARED_KEY} AS k,
    COUNT_EXECUTE, SUM_TIMER_EXECUTE DIV 1000000, SUM_ROWS_EXAMINED, TRUE
  FROM ${PREPARED} WHERE COUNT_EXECUTE > 0 LIMIT ${MAX_ROWS}`;

type Counts = Pick<Growth, 'calls' | 'rows'> & { readonly microseconds: number };
type Growth = Omit<StatementUse, 'statement'>;

export type CounterGrowth = Pick<
  Period,
  | 'countedMs'
  | 'queries'
  | 'logins'
  | 'refusedLogins'
  | 'deadlocks'
  | 'deadlockTables'
  | 'undigestedCalls'
  | 'statements'
>;

/** Use one for each run of mysqld. */
export class CounterReader {
  #status = new Map<string, number>();
  #digests = new Map<string, Counts>();
  #prepared = new Map<string, Counts>();
  #readAtMs: number | null = null;
  #fullyReadAtMs = Number.NEGATIVE_INFINITY;

  /** The first reading only notes the counters, and returns null. */
  async read(query: Query, monotonicMs: number): Promise<CounterGrowth | null> {
    const sinceMs = this.#readAtMs;
    const seconds = sinceMs === null ? null : Math.ceil((monotonicMs - sinceMs) / 1_000) + 2;
    const isFull = monotonicMs - this.#fullyReadAtMs > FULL_READ_MS;
    const status = new Map((await query(STATUS)).map(([name = '', value = '']) => [name, value]));
    const digests = await query(digestsQuery(seconds, isFull));
    // Later versions count prepared statements in the digests.
    const isOld = status.get('version')?.startsWith('8.') === true;
    const prepared = isOld ? await query(PREPARED_COUNTS) : [];

    const growth = new Map<string, Growth>();
    this.#digests = addGrowth(growth, digests, this.#digests, isFull);
    this.#prepared = addGrowth(growth, prepared, this.#prepared, true);
    const before = this.#status;
    this.#status = new Map([...status].map(([name, value]) => [name, Number(value)]));
    this.#readAtMs = monotonicMs;
    if (isFull) this.#fullyReadAtMs = monotonicMs;
    if (sinceMs === null) return null;

    const grown = (name: string): number =>
      Math.max(0, (this.#status.get(name) ?? 0) - (before.get(name) ?? 0));
    const callsOf = (keys: readonly string[]): number =>
      keys.reduce((sum, key) => sum + (growth.get(key)?.calls ?? 0), 0);
    const keys = [...growth.keys()];
    // A prepared statement loses its counters when it is closed.
    const closed = isOld ? Math.max(0, grown('executions') - callsOf(keys.filter(isPrepared))) : 0;
    const deadlocks = grown('lock_deadlocks');
    return {
      countedMs: status.get('hasDigests') === '1' ? Math.round(monotonicMs - sinceMs) : 0,
      queries: callsOf(keys) + closed,
      logins: grown('Connections'),
      refusedLogins: grown('Connection_errors_max_connections'),
      deadlocks,
      deadlockTables: deadlocks > 0 ? await lastDeadlockTables(query) : [],
      undigestedCalls: callsOf(['']) + closed,
      statements: await withTexts(query, growth),
    };
  }
}

/** Returns the counts to compare the next reading with. */
function addGrowth(
  growth: Map<string, Growth>,
  rows: readonly string[][],
  before: Map<string, Counts>,
  isComplete: boolean,
): Map<string, Counts> {
  const next = isComplete ? new Map<string, Counts>() : before;
  for (const [id = '', key = '', calls, microseconds, examined, isNew] of rows) {
    const now = {
      calls: Number(calls),
      microseconds: Number(microseconds),
      rows: Number(examined),
    };
    // An old row that was beyond MAX_ROWS last time has grown by an unknown amount.
    const old = before.get(id) ?? (isNew === '1' ? { calls: 0, microseconds: 0, rows: 0 } : now);
    next.set(id, now);
    if (now.calls <= old.calls) continue;
    const sum = growth.get(key) ?? UNUSED;
    growth.set(key, {
      ...UNUSED,
      calls: sum.calls + now.calls - old.calls,
      // The timer wraps around after 213 days of statement time.
      totalMs: sum.totalMs + Math.max(0, now.microseconds - old.microseconds) / 1_000,
      rows: sum.rows + Math.max(0, now.rows - old.rows),
    });
  }
  return next;
}

/** Only the texts of the top statements are read. */
async function withTexts(
  query: Query,
  growth: ReadonlyMap<string, Growth>,
): Promise<readonly StatementUse[]> {
  const all = [...growth].filter(([key]) => key !== '');
  all.sort(([, a], [, b]) => b.totalMs - a.totalMs);
  const top = all.slice(0, TOP).map(([key]) => key);
  const listOf = (keys: readonly string[]): string => keys.map((key) => `'${key}'`).join();
  const prepared = listOf(top.filter(isPrepared));
  const digests = listOf(top.filter((key) => !isPrepared(key)));
  const texts = new Map<string, Statement>();
  if (digests !== '')
    for (const [key = '', schema, text] of await query(
      `${SELECT} ${DIGEST_KEY} AS k, SCHEMA_NAME, ${DIGEST_TEXT} FROM ${DIGESTS} WHERE ${DIGEST_KEY} IN (${digests})`,
    ))
      texts.set(key, statementFrom(schema, text));
  if (prepared !== '')
    for (const [key = '', schema, text] of await query(
      `${SELECT} STRAIGHT_JOIN ${PREPARED_KEY} AS k, MIN(t.PROCESSLIST_DB), MIN(LEFT(p.SQL_TEXT, 1024)) FROM ${PREPARED}
        WHERE ${PREPARED_KEY} IN (${prepared}) GROUP BY k`,
    ))
      texts.set(key, statementFrom(schema, '', text));
  return all.map(([key, use]) => ({ ...use, statement: texts.get(key) ?? OTHER_STATEMENTS }));
}

/** The rest of InnoDB's report has literal values. */
async function lastDeadlockTables(query: Query): Promise<readonly string[]> {
  const [[, , status = ''] = []] = await query('SHOW ENGINE INNODB STATUS');
  const [, report = ''] = /^LATEST DETECTED DEADLOCK$(.*?)^TRANSACTIONS$/ms.exec(status) ?? [];
  const locks = report.matchAll(
    /^RECORD LOCKS space id .* of table (`.{1,400}?`) (?:trx id|\/\*)/gm,
  );
  return [...new Set([...locks].map(([, table = '']) => table.replaceAll('`', '')))].slice(0, 5);
}
