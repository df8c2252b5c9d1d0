/** Lists the rows that have changed on the source since an earlier snapshot. */
import {
  containsGtids,
  countGtids,
  type GtidSet,
  parseGtidSet,
  singleGtid,
  subtractGtids,
} from '@radondb/api/gtid';
import {
  BEFORE_DUMP,
  type DumpedEvent,
  dumpedEvents,
  dumpRequest,
  RowsSplitter,
  TransactionEnd,
} from '@radondb/mysql/binlog';
import { ByteConnection, type ServerLogin, SqlError } from '@radondb/mysql/client';
import { noteGarbage } from '@radondb/mysql/sql';
import type { BinlogChanges } from './binlog-changes.ts';
import type { SourceState } from './checkpoints.ts';
import type { SourceTable } from './source-schema.ts';

const BATCH_BYTES = 128 * 1024;
const PROGRESS_MS = 1_000;
/** The time of a start is computed from two clocks that count whole seconds. */
const CLOCK_SECONDS = 2;
const CANNOT_SEND_BINLOG = 1236;

export async function readSourceState(source: ByteConnection, gtids: string): Promise<SourceState> {
  const [[uuid = '', durable, lowerCase, now] = []] = await source.rows(
    `SELECT @@server_uuid, @@sync_binlog = 1 AND @@innodb_flush_log_at_trx_commit = 1,
      @@lower_case_table_names, UNIX_TIMESTAMP()`,
  );
  const [[, uptime] = []] = await source.rows("SHOW GLOBAL STATUS LIKE 'Uptime'");
  const startedAt = Number(now) - Number(uptime);
  return { uuid, startedAt, isDurable: durable === '1', foldsCase: lowerCase !== '0', gtids };
}

/** Why the binlog may not show all differences between two snapshots, or null. Pure. */
export function whyNotContinuous(earlier: SourceState, now: SourceState): string | null {
  if (earlier.uuid !== now.uuid) return 'the source is another server';
  if (!containsGtids(parseGtidSet(now.gtids), parseGtidSet(earlier.gtids)))
    return 'the source has lost transactions';
  const hasRestarted = Math.abs(now.startedAt - earlier.startedAt) > CLOCK_SECONDS;
  return hasRestarted && !earlier.isDurable
    ? 'the source has restarted, and runs without sync_binlog=1 and innodb_flush_log_at_trx_commit=1'
    : null;
}

export interface CatchUp {
  readonly login: ServerLogin;
  readonly signal: AbortSignal;
  readonly from: GtidSet;
  readonly to: GtidSet;
  onKeys(keys: readonly (readonly [SourceTable, string])[]): Promise<void>;
  onProgress(transactionsLeft: number): void;
}

/** Gives `changes` every transaction between the two sets, or makes it give up. */
export async function catchUp(changes: BinlogChanges, request: CatchUp): Promise<void> {
  if (containsGtids(request.from, request.to)) return;
  using source = await ByteConnection.open(request.login, request.signal);
  try {
    await source.run(BEFORE_DUMP);
    if (!(await readTransactions(source, changes, request)))
      changes.giveUp('the binlog of the source lacks transactions');
  } catch (error) {
    if (error instanceof SqlError && error.errno === CANNOT_SEND_BINLOG)
      changes.giveUp('the source no longer has the binlog since the last snapshot');
    else if (error instanceof RangeError)
      changes.giveUp(`the binlog of the source cannot be read: ${error.message}`);
    else throw error;
  }
}

/** False if the binlog ends before all of them have arrived whole. */
async function readTransactions(
  source: ByteConnection,
  changes: BinlogChanges,
  { from, to, onKeys, onProgress }: CatchUp,
): Promise<boolean> {
  const wanted = subtractGtids(to, from);
  let left = countGtids(wanted);
  /** Set while a wanted transaction has begun and not ended. */
  let end: TransactionEnd | null = null;
  let reportMs = performance.now() + PROGRESS_MS;
  const keys: (readonly [SourceTable, string])[] = [];
  let keyBytes = 0;
  const onKey = (table: SourceTable, condition: string): void => {
    keys.push([table, condition]);
    keyBytes += condition.length;
  };
  const splitter = new RowsSplitter();
  const read = async (event: DumpedEvent): Promise<void> => {
    for (const body of splitter.split(event.type, event.body)) {
      changes.read({ ...event, body }, onKey);
      if (keyBytes <= BATCH_BYTES) continue;
      await onKeys(keys.splice(0));
      keyBytes = 0;
    }
  };
  for await (const event of dumpedEvents(source.replies(dumpRequest(from)))) {
    if (event.gtid !== undefined) {
      // A transaction also ends where the next one begins.
      left -= Number(end !== null);
      if (left === 0 || changes.isAllUnknown) break;
      end = containsGtids(wanted, singleGtid(event.gtid)) ? new TransactionEnd() : null;
    }
    if (end !== null) await read(event);
    if (end?.isAt(event)) [left, end] = [left - 1, null];
    noteGarbage(event.body.length);
    if (performance.now() > reportMs) {
      onProgress(left);
      reportMs = performance.now() + PROGRESS_MS;
    }
  }
  await onKeys(keys);
  return left === 0;
}
