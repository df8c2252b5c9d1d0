/**
 * Opens the same snapshot in several sessions of a source, and finds its exact GTID set, without
 * SUPER or RELOAD. See docs/design/row-copy.md.
 */
import { setTimeout as delay } from 'node:timers/promises';
import { ByteConnection, type ServerLogin, SqlError } from '@radondb/mysql/client';
import { executedGtids } from '@radondb/mysql/rows';
import { type Named, quoteName } from '@radondb/mysql/sql';
import { nameList } from '@radondb/runtime';
import { CopyError } from './copy-error.ts';
import { countPreparedXa, longWriters, usesXa } from './source-activity.ts';

const QUIET_ATTEMPTS = 20;
/** The source also releases a granted lock after this time, should this process stall. */
const LOCK_SECONDS = 1;
const PAUSE_MS = 2_000;
const LONG_WRITER_SECONDS = 2;

export interface SnapshotRequest {
  readonly login: ServerLogin;
  /** A session that takes no part in the snapshot. */
  readonly control: ByteConnection;
  readonly readers: readonly ByteConnection[];
  readonly tables: readonly Named[];
  readonly signal: AbortSignal;
  readonly timeoutMs: number;
  onWait(cause: string): void;
}

/** Returns the GTID set. @throws CopyError NO_SNAPSHOT */
export async function openSnapshot(request: SnapshotRequest): Promise<string> {
  const { control, signal } = request;
  const deadlineMs = performance.now() + request.timeoutMs;
  for (let attempt = 0; ; attempt += 1) {
    const hasXa = await usesXa(control);
    const quiet = await inQuietMoment(request, hasXa);
    if (quiet !== null) return quiet;
    let cause = await obstacle(control, hasXa);
    // A READ lock lets queries run, but writers that overlap without a gap starve it.
    const mode = attempt % 2 === 0 ? 'READ' : 'WRITE';
    const locked = cause === null ? await underLock(request, mode, hasXa) : null;
    if (locked !== null) return locked;
    cause ??= `the tables could not be locked within ${LOCK_SECONDS} s`;
    if (performance.now() > deadlineMs)
      throw new CopyError('NO_SNAPSHOT', `Cannot take a snapshot of the source: ${cause}.`);
    request.onWait(cause);
    await delay(PAUSE_MS, undefined, { signal });
  }
}

/** Needs no lock: the snapshots are exact if no transaction was committing while they began. */
async function inQuietMoment(request: SnapshotRequest, hasXa: boolean): Promise<string | null> {
  const { control } = request;
  for (let attempt = 0; attempt < QUIET_ATTEMPTS; attempt += 1) {
    const gtids = await executedGtids(control);
    const isComplete = await begin(request, hasXa);
    // In this order: a transaction that commits is first owned and then executed.
    const isQuiet = (await control.value('SELECT @@GLOBAL.gtid_owned')) === '';
    if (isComplete && isQuiet && (await executedGtids(control)) === gtids) return gtids;
  }
  return null;
}

/** Locking is not tried when it is bound to fail, because each attempt delays the application. */
async function obstacle(control: ByteConnection, hasXa: boolean): Promise<string | null> {
  const writers = await longWriters(control, LONG_WRITER_SECONDS);
  if (writers.length > 0) return `a long transaction is open in ${nameList(writers)}`;
  const prepared = hasXa ? await countPreparedXa(control) : 0;
  if (prepared === null) return 'it uses XA transactions, and the account lacks XA_RECOVER_ADMIN';
  return prepared > 0 ? 'an XA transaction is prepared and not yet committed' : null;
}

async function underLock(request: SnapshotRequest, mode: 'READ' | 'WRITE', hasXa: boolean) {
  const { control, tables } = request;
  const locks = tables.map(({ schema, name }) => `${quoteName(schema, name)} ${mode}`);
  using locker = await ByteConnection.open(request.login, request.signal);
  const id = await locker.value('SELECT CONNECTION_ID()');
  // lock_wait_timeout applies to each table, so it does not limit the whole statement.
  const kill = (): void => void control.run(`KILL ${Number(id)}`).catch(() => {});
  using _timer = setTimeout(kill, LOCK_SECONDS * 1000);
  try {
    await locker.run(`SET lock_wait_timeout = ${LOCK_SECONDS}, wait_timeout = ${LOCK_SECONDS}`);
    if (locks.length > 0) await locker.rows(`LOCK TABLES ${locks.join(', ')}`);
    const gtids = await executedGtids(control);
    const isComplete = await begin(request, hasXa);
    // Its success proves that the lock was held throughout.
    await locker.run('UNLOCK TABLES');
    return isComplete ? gtids : null;
  } catch (error) {
    if (error instanceof SqlError) return null;
    throw error;
  }
}

/** False if an XA transaction is prepared: its GTID is executed, but no snapshot has its rows. */
async function begin({ control, readers }: SnapshotRequest, hasXa: boolean): Promise<boolean> {
  await Promise.all(readers.map((it) => it.run('START TRANSACTION WITH CONSISTENT SNAPSHOT')));
  return !hasXa || (await countPreparedXa(control)) === 0;
}
