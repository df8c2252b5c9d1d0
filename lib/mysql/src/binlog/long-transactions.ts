/** Finds the transactions of a relay log that will take long to apply, from their first events. */
import type { Gtid } from '@radondb/api/gtid';
import { commitUsOf, isRelayed, transactionLengthOf } from './commit-time.ts';
import { EVENT_TYPE, HEADER_BYTES, readHeader } from './event-types.ts';
import { decodeGtid } from './gtid-events.ts';

export interface LongTransaction {
  readonly gtid: Gtid;
  /** The expected time to apply it. */
  readonly costMs: number;
}

const LONG_MS = 500;
/** Enough for a GTID event and the fixed part of the event after it. */
const HEAD_BYTES = 128;
const EXEC_TIME_AT = 4;
/** Rows are applied at a rate between these, in bytes per millisecond. */
const RATE = { slowest: 1_000, fastest: 200_000 };

/**
 * @param bytes must start at an event boundary
 * @returns `next` is the offset at which to continue, which can be beyond `bytes`, or null if the
 *   bytes are not valid events
 */
export function findLongTransactions(bytes: Buffer): {
  readonly found: readonly LongTransaction[];
  readonly next: number | null;
} {
  const found: LongTransaction[] = [];
  let at = 0;
  while (at + HEAD_BYTES <= bytes.length) {
    const { type, size } = readHeader(bytes, at);
    const isGtid = type === EVENT_TYPE.GTID;
    if (size < HEADER_BYTES || (isGtid && size > HEAD_BYTES - 2 * HEADER_BYTES))
      return { found, next: null };
    if (!isGtid) {
      at += size;
      continue;
    }
    const head = bytes.subarray(at, at + HEAD_BYTES);
    const body = head.subarray(HEADER_BYTES);
    const length = transactionLengthOf({ type: EVENT_TYPE.GTID, body });
    const costMs = costOf(body, head.subarray(size), length);
    if (costMs >= LONG_MS && isNumbered(body)) found.push({ gtid: decodeGtid(body), costMs });
    at += Math.max(size, length);
  }
  return { found, next: at };
}

function isNumbered(body: Buffer): boolean {
  const number = Number(body.readBigInt64LE(17));
  return Number.isSafeInteger(number) && number >= 1;
}

/** A replica needs about as long as the primary did. The log has whole seconds only. */
function costOf(body: Buffer, second: Buffer, length: number): number {
  const { type, timestamp, size } = readHeader(second);
  const isStatement = type === EVENT_TYPE.QUERY && length - size < HEAD_BYTES;
  // In a relayed statement, exec_time includes the replication lag.
  if (isStatement)
    return isRelayed(body) ? 0 : 1_000 * second.readUInt32LE(HEADER_BYTES + EXEC_TIME_AT);
  if (length < LONG_MS * RATE.slowest) return 0;
  // The client may have been idle for most of the transaction, so its size bounds the time.
  const tookMs = commitUsOf({ type: EVENT_TYPE.GTID, body }) / 1_000 - (timestamp + 0.5) * 1_000;
  return Math.round(Math.min(length / RATE.slowest, Math.max(length / RATE.fastest, tookMs)));
}
