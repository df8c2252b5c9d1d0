/**
 * Finds the sessions at the head of lock queues, for the load history. It needs PROCESS. A queue of
 * n sessions has n² pairs in `data_lock_waits`, so that table is read only for single waiters.
 */
import { type Blocker, isConflict, statementFrom, UNKNOWN_STATEMENT } from '@radondb/api/history';
import {
  AWAITS_METADATA_LOCK,
  LAST_CALL,
  type Query,
  SELECT,
  STATEMENT_COLUMNS,
  THREADS,
} from './sessions.ts';

/** With more waiters, those that are examined stand for the others. */
const EXAMINED_WAITERS = 5;
const LONGEST_CHAIN = 4;

export interface Transaction {
  readonly id: string;
  readonly session: number;
  /** The lock that it waits for, or the empty string. */
  readonly wanted: string;
}

export interface Holder extends Pick<Blocker, 'id' | 'user' | 'host' | 'lock' | 'statement'> {
  readonly isIdle: boolean;
  readonly waiters: number;
}

type Held = Pick<Holder, 'id' | 'lock' | 'waiters'>;

const ROW_WAITERS = `${SELECT} IF(STATUS = 'enabled', COUNT, 1) FROM information_schema.INNODB_METRICS WHERE NAME = 'lock_threads_waiting'`;
const TRANSACTIONS = `${SELECT} trx_id, trx_mysql_thread_id, trx_requested_lock_id FROM information_schema.INNODB_TRX
  WHERE trx_lock_structs > 0 ORDER BY trx_wait_started`;
const METADATA_HOLDERS = `${SELECT} STRAIGHT_JOIN t.PROCESSLIST_ID, COALESCE(NULLIF(CONCAT_WS('.', h.OBJECT_SCHEMA,
      IF(h.OBJECT_TYPE = 'USER LEVEL LOCK', NULL, h.OBJECT_NAME)), ''), LOWER(h.OBJECT_TYPE)) AS object,
    w.n, w.wanted, h.LOCK_TYPE
  FROM (SELECT OBJECT_TYPE, OBJECT_SCHEMA, OBJECT_NAME, COUNT(*) AS n, GROUP_CONCAT(DISTINCT LOCK_TYPE) AS wanted
    FROM performance_schema.metadata_locks WHERE LOCK_STATUS = 'PENDING' GROUP BY 1, 2, 3 ORDER BY n DESC LIMIT 5) w
  JOIN performance_schema.metadata_locks h ON h.OBJECT_TYPE = w.OBJECT_TYPE AND h.OBJECT_SCHEMA <=> w.OBJECT_SCHEMA
    AND h.OBJECT_NAME <=> w.OBJECT_NAME AND h.LOCK_STATUS = 'GRANTED'
  JOIN performance_schema.threads t ON t.THREAD_ID = h.OWNER_THREAD_ID
  WHERE NOT ${AWAITS_METADATA_LOCK} AND t.PROCESSLIST_ID IS NOT NULL ORDER BY t.PROCESSLIST_TIME DESC LIMIT 50`;

/** The transactions that hold or want a lock. It is usually empty unless one of them waits. */
export async function contendingTransactions(query: Query): Promise<readonly Transaction[]> {
  const [[waiting] = []] = await query(ROW_WAITERS);
  if (!(Number(waiting) > 0)) return [];
  const rows = await query(TRANSACTIONS);
  return rows.map(([id = '', session, wanted = '']) => ({ id, session: Number(session), wanted }));
}

export async function findHolders(
  query: Query,
  transactions: readonly Transaction[],
  hasMetadataWaits: boolean,
): Promise<readonly Holder[]> {
  const found = [...(await rowHolders(query, transactions))];
  for (const holder of hasMetadataWaits ? await metadataHolders(query) : []) {
    // If it waits for a row itself, its waiters are those of that row's holder.
    const waiter = transactions.find((it) => it.session === holder.id && it.wanted !== '');
    const roots = waiter ? await rootsOf(query, transactions, waiter, LONGEST_CHAIN) : [holder];
    found.push(...roots.map((it) => ({ ...it, waiters: holder.waiters })));
  }
  const sums = new Map<string, Held>();
  for (const it of found) {
    const key = `${it.id} ${it.lock}`;
    sums.set(key, { ...it, waiters: it.waiters + (sums.get(key)?.waiters ?? 0) });
  }
  const held = [...sums.values()].map((it) => ({ ...it, waiters: Math.round(it.waiters) }));
  if (held.length === 0) return [];
  const sessions = await query(`${SELECT} t.PROCESSLIST_ID, t.PROCESSLIST_USER, t.PROCESSLIST_HOST,
      t.PROCESSLIST_COMMAND, t.NAME, ${LAST_CALL} AS called, ${STATEMENT_COLUMNS}
    FROM ${THREADS} WHERE t.PROCESSLIST_ID IN (${held.map(({ id }) => id).join()})`);
  return held.flatMap((it) => {
    const row = sessions.find(([id]) => Number(id) === it.id);
    if (row === undefined) {
      const nobody = { ...it, user: '', host: '', isIdle: true, statement: UNKNOWN_STATEMENT };
      return it.id === 0 ? [nobody] : [];
    }
    const [, user = '', host = '', command, thread, called, schema, digested, raw] = row;
    // The workers of the applier wait for each other all the time.
    if (thread === 'thread/sql/replica_worker' && it.lock.startsWith('row')) return [];
    const isIdle = command === 'Sleep';
    const statement = statementFrom(schema, (isIdle && !raw && called) || digested, raw);
    return [{ ...it, user, host, isIdle, statement }];
  });
}

async function rowHolders(
  query: Query,
  transactions: readonly Transaction[],
): Promise<readonly Held[]> {
  const waiters = transactions.filter(({ wanted }) => /^[\d:]+$/.test(wanted));
  const examined = Math.min(EXAMINED_WAITERS, waiters.length);
  const held: Held[] = [];
  for (let index = 0; index < examined; index += 1) {
    const waiter = waiters[Math.floor((index * waiters.length) / examined)];
    for (const root of await rootsOf(query, transactions, waiter, LONGEST_CHAIN))
      held.push({ ...root, waiters: waiters.length / examined });
  }
  return held;
}

/** Follows a waiter to the transactions that block it and that do not wait themselves. */
async function rootsOf(
  query: Query,
  transactions: readonly Transaction[],
  waiter: Transaction | undefined,
  steps: number,
): Promise<readonly Omit<Held, 'waiters'>[]> {
  if (waiter === undefined || steps === 0 || !/^[\d:]+$/.test(waiter.wanted)) return [];
  const running = transactions.filter(({ wanted }) => wanted === '').map(({ id }) => id);
  const rows =
    await query(`${SELECT} BLOCKING_ENGINE_TRANSACTION_ID AS id FROM performance_schema.data_lock_waits
    WHERE REQUESTING_ENGINE_LOCK_ID = '${waiter.wanted}' AND ENGINE = 'INNODB'
    ORDER BY id IN (${['0', ...running].join()}) DESC, id LIMIT 3`);
  const blocking = transactions.filter((it) => rows.some(([id]) => id === it.id));
  const roots = blocking.filter(({ wanted }) => wanted === '');
  if (roots.length === 0) return await rootsOf(query, transactions, blocking[0], steps - 1);
  const [table] =
    await query(`${SELECT} OBJECT_SCHEMA, OBJECT_NAME FROM performance_schema.data_locks
    WHERE ENGINE_LOCK_ID = '${waiter.wanted}' AND ENGINE = 'INNODB'`);
  if (table === undefined) return [];
  return roots.map(({ session }) => ({ id: session, lock: `row ${table.join('.')}` }));
}

async function metadataHolders(query: Query): Promise<readonly Held[]> {
  const held = (await query(METADATA_HOLDERS))
    .filter(([, , , wanted = '', type = '']) =>
      wanted.split(',').some((it) => isConflict(it, type)),
    )
    .map(([id, object, n]) => ({ id: Number(id), lock: `metadata ${object}`, waiters: Number(n) }));
  return [...new Map(held.map((it) => [`${it.id} ${it.lock}`, it])).values()].slice(0, 5);
}
