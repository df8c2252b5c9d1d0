/** Reads the activity of one server from the Performance Schema. It needs only SELECT. */

/** Runs a query. NULL is returned as the empty string. */
export type Query = (sql: string) => Promise<readonly (readonly string[])[]>;

export interface Session {
  readonly id: number;
  readonly user: string;
  readonly host: string;
  readonly schema: string | null;
  readonly command: string;
  readonly state: string;
  /** Time in the current state. */
  readonly seconds: number;
  /** Age of the open transaction. */
  readonly transactionSeconds: number | null;
  /** The running statement, or the last one of an idle session. */
  readonly statement: string;
}

export interface Lock {
  readonly kind: 'row' | 'metadata';
  readonly object: string;
  readonly waiterThread: string;
  readonly holderThread: string;
}

export interface Digest {
  readonly schema: string | null;
  readonly digest: string;
  readonly statement: string;
  readonly calls: number;
  readonly totalMs: number;
  readonly rowsExamined: number;
}

export interface Sample {
  readonly atMs: number;
  readonly server: string;
  readonly maxConnections: number;
  readonly questions: number;
  /** By thread: the part of `questions` that the operator and this command have sent. */
  readonly ownQuestions: ReadonlyMap<string, number>;
  /** By thread. */
  readonly sessions: ReadonlyMap<string, Session & { readonly isClient: boolean }>;
  readonly locks: readonly Lock[];
  readonly digests: readonly Digest[];
}

const IS_OWN = `(t.PROCESSLIST_USER LIKE 'radondb|_%' ESCAPE '|' OR t.PROCESSLIST_ID = CONNECTION_ID())`;
const SERVER = `SELECT @@report_host, @@max_connections, VARIABLE_VALUE
  FROM performance_schema.global_status WHERE VARIABLE_NAME = 'Questions'`;
const OWN_QUESTIONS = `SELECT THREAD_ID, SUM(COUNT_STAR) FROM performance_schema.threads t
  JOIN performance_schema.events_statements_summary_by_thread_by_event_name USING (THREAD_ID)
  WHERE ${IS_OWN} AND EVENT_NAME LIKE 'statement/sql/%' GROUP BY THREAD_ID`;
const SESSIONS = `SELECT t.THREAD_ID, t.PROCESSLIST_ID, t.PROCESSLIST_USER, t.PROCESSLIST_HOST, t.PROCESSLIST_DB,
    t.PROCESSLIST_COMMAND, t.PROCESSLIST_STATE, t.PROCESSLIST_TIME,
    IF(x.STATE = 'ACTIVE', x.TIMER_WAIT / 1e12, NULL), LEFT(COALESCE(t.PROCESSLIST_INFO, s.SQL_TEXT), 1024),
    t.NAME = 'thread/sql/one_connection' AND NOT ${IS_OWN}
  FROM performance_schema.threads t
  LEFT JOIN performance_schema.events_transactions_current x ON x.THREAD_ID = t.THREAD_ID
  LEFT JOIN performance_schema.events_statements_current s ON s.THREAD_ID = t.THREAD_ID AND s.NESTING_EVENT_LEVEL = 0
  WHERE t.PROCESSLIST_ID IS NOT NULL`;
/** A queue on one row has a pair for every two sessions in it, so the number of pairs is limited. */
const ROW_LOCKS = `SELECT DISTINCT w.REQUESTING_THREAD_ID, w.BLOCKING_THREAD_ID, l.OBJECT_SCHEMA, l.OBJECT_NAME
  FROM (SELECT * FROM performance_schema.data_lock_waits LIMIT 500) w
  STRAIGHT_JOIN performance_schema.data_locks l ON l.ENGINE_LOCK_ID = w.REQUESTING_ENGINE_LOCK_ID AND l.ENGINE = w.ENGINE`;
const METADATA_LOCKS = `SELECT w.OWNER_THREAD_ID, h.OWNER_THREAD_ID, w.OBJECT_TYPE, w.OBJECT_SCHEMA, w.OBJECT_NAME,
    w.LOCK_TYPE, h.LOCK_TYPE, h.LOCK_STATUS
  FROM performance_schema.metadata_locks w JOIN performance_schema.metadata_locks h
    ON h.OBJECT_TYPE = w.OBJECT_TYPE AND h.OBJECT_SCHEMA <=> w.OBJECT_SCHEMA AND h.OBJECT_NAME <=> w.OBJECT_NAME
  WHERE w.LOCK_STATUS = 'PENDING' AND h.OWNER_THREAD_ID <> w.OWNER_THREAD_ID
    AND (h.LOCK_STATUS = 'GRANTED' OR h.LOCK_TYPE IN ('EXCLUSIVE', 'SHARED_NO_READ_WRITE', 'SHARED_NO_WRITE')
      OR h.LOCK_TYPE = 'SHARED' AND w.LOCK_TYPE = 'INTENTION_EXCLUSIVE')
  LIMIT 5000`;
const DIGESTS = `SELECT SCHEMA_NAME, DIGEST, LEFT(DIGEST_TEXT, 1024), COUNT_STAR, SUM_TIMER_WAIT / 1e9, SUM_ROWS_EXAMINED
  FROM performance_schema.events_statements_summary_by_digest`;

/** The metadata lock types that a request of each type waits for. EXCLUSIVE conflicts with all. */
const CONFLICTS: Readonly<Record<string, RegExp>> = {
  INTENTION_EXCLUSIVE: /^SHARED$/,
  SHARED: /^INTENTION_EXCLUSIVE$/,
  SHARED_READ: /NO_READ_WRITE/,
  SHARED_WRITE: /READ_ONLY|_NO_/,
  SHARED_WRITE_LOW_PRIO: /READ_ONLY|_NO_/,
  SHARED_UPGRADABLE: /UPGRADABLE|_NO_/,
  SHARED_READ_ONLY: /SHARED_WRITE|NO_READ_WRITE/,
  SHARED_NO_WRITE: /WRITE|UPGRADABLE/,
  SHARED_NO_READ_WRITE: /WRITE|UPGRADABLE|READ/,
};

export async function takeSample(query: Query): Promise<Sample> {
  const [[server = '', maxConnections, questions] = []] = await query(SERVER);
  const atMs = performance.now();
  const own = await query(OWN_QUESTIONS);
  const locks = [
    ...rowLocks(await query(ROW_LOCKS)),
    ...metadataLocks(await query(METADATA_LOCKS)),
  ];
  return {
    atMs,
    server,
    maxConnections: Number(maxConnections),
    questions: Number(questions),
    ownQuestions: new Map(own.map(([thread = '', count]) => [thread, Number(count)])),
    locks,
    sessions: new Map((await query(SESSIONS)).map((row) => [row[0] ?? '', sessionOf(row)])),
    digests: (await query(DIGESTS)).map(([schema, digest = '', statement, calls, ms, rows]) => ({
      schema: schema || null,
      digest,
      statement: statement || '(statements that did not fit the digest table)',
      calls: Number(calls),
      totalMs: Number(ms),
      rowsExamined: Number(rows),
    })),
  };
}

function sessionOf(row: readonly string[]): Session & { readonly isClient: boolean } {
  const [, id, user = '', host = '', schema, command = '', state = '', seconds, age, text] = row;
  return {
    id: Number(id),
    user,
    host,
    schema: schema || null,
    command,
    state,
    seconds: Number(seconds),
    transactionSeconds: age ? Math.floor(Number(age)) : null,
    statement: text ?? '',
    isClient: row.at(-1) === '1',
  };
}

function rowLocks(rows: Awaited<ReturnType<Query>>): readonly Lock[] {
  return rows.map(([waiterThread = '', holderThread = '', schema, table]) => ({
    kind: 'row',
    object: `${schema}.${table}`,
    waiterThread,
    holderThread,
  }));
}

/** A session waits for a queued request, such as an ALTER TABLE, if no granted lock blocks it. */
export function metadataLocks(rows: Awaited<ReturnType<Query>>): readonly Lock[] {
  const conflicts = rows.filter(
    ([, , , , , wanted = '', held = '']) =>
      wanted === 'EXCLUSIVE' || held === 'EXCLUSIVE' || CONFLICTS[wanted]?.test(held) === true,
  );
  const isGranted = (row: readonly string[]): boolean => row.at(-1) === 'GRANTED';
  const blocked = new Set(conflicts.filter(isGranted).map(([waiter]) => waiter));
  return conflicts
    .filter((row) => isGranted(row) || !blocked.has(row[0]))
    .map(([waiterThread = '', holderThread = '', type = '', schema, name]) => ({
      kind: 'metadata',
      object: [schema, name].filter(Boolean).join('.') || type.toLowerCase(),
      waiterThread,
      holderThread,
    }));
}
