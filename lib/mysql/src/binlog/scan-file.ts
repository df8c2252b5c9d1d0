import { EMPTY_GTIDS, type GtidSet, GtidSetBuilder, unionGtids } from '@radondb/api/gtid';
import { messageOf } from '@radondb/runtime';
import { BinlogCorruptError } from './errors.ts';
import { type BinlogEvent, EVENT_TYPE, IN_USE_FLAG } from './event-types.ts';
import { decodePreviousGtids } from './gtid-events.ts';
import { readEvents } from './read-events.ts';
import type { BinlogTransaction, TransactionTracker } from './transactions.ts';

/** What one log file holds. */
export interface LogFileScan {
  readonly file: string;
  readonly size: number;
  /** The file's Previous_gtids, or null if the file ends before that event. */
  readonly previous: GtidSet | null;
  /** Complete transactions of this file. */
  readonly own: GtidSet;
  /** Complete transactions without GTID. */
  readonly anonymous: number;
  /** The in-use flag: mysqld did not close the file. Only then does crash recovery read it. */
  readonly inUse: boolean;
  /** Whether the file has a Rotate or Stop event, which means that it was closed properly. */
  readonly ended: boolean;
  /** The offset of an incomplete last event. */
  readonly tornOffset: number | null;
  /** The offset of an unfinished last transaction, whose events may all be complete. */
  readonly incompleteOffset: number | null;
}

/**
 * Reads a whole binlog or relay log. Reuse `tracker` if transactions can span files.
 * @throws BinlogCorruptError, BinlogEncryptedError
 */
export async function scanLogFile(
  file: string,
  tracker: TransactionTracker,
  onTransaction?: (transaction: BinlogTransaction) => void,
): Promise<LogFileScan> {
  const own = new GtidSetBuilder();
  let previous: GtidSet | null = null;
  let anonymous = 0;
  let inUse = false;
  let ended = false;
  const end = await readEvents(file, (event) => {
    if (event.type === EVENT_TYPE.FORMAT_DESCRIPTION && event.offset === 4)
      inUse = (event.flags & IN_USE_FLAG) !== 0;
    if (event.type === EVENT_TYPE.PREVIOUS_GTIDS)
      previous = decode(file, event, () => decodePreviousGtids(event.body));
    if (event.type === EVENT_TYPE.ROTATE || event.type === EVENT_TYPE.STOP) ended = true;
    for (const transaction of decode(file, event, () => tracker.accept(event))) {
      if (transaction.gtid === null) anonymous += 1;
      else own.add(transaction.gtid);
      onTransaction?.(transaction);
    }
    return true;
  });
  if (end?.kind === 'torn' && end.contradicts && tracker.log === 'binlog')
    throw new BinlogCorruptError(
      file,
      end.offset,
      'the event size disagrees with the next position',
    );
  return {
    file,
    size: end?.size ?? 0,
    previous,
    own: own.build(),
    anonymous,
    inUse,
    ended,
    tornOffset: end?.kind === 'torn' ? end.offset : null,
    incompleteOffset: tracker.openOffset,
  };
}

/**
 * Reads only the Previous_gtids event of a file. Returns null if it has none.
 * @throws BinlogCorruptError, BinlogEncryptedError
 */
export async function readPreviousGtids(file: string): Promise<GtidSet | null> {
  let previous: GtidSet | null = null;
  const visit = (event: BinlogEvent): boolean => {
    if (event.type === EVENT_TYPE.FORMAT_DESCRIPTION) return true;
    if (event.type === EVENT_TYPE.PREVIOUS_GTIDS)
      previous = decode(file, event, () => decodePreviousGtids(event.body));
    return false;
  };
  // Callers read many headers in a row, and each buffer stays until the next garbage collection.
  await readEvents(file, visit, 4_096);
  return previous;
}

/** The GTIDs of this file and all earlier ones. */
export function contentOfFile(scan: LogFileScan): GtidSet {
  return unionGtids(scan.previous ?? EMPTY_GTIDS, scan.own);
}

function decode<T>(file: string, event: BinlogEvent, read: () => T): T {
  try {
    return read();
  } catch (error) {
    // The checksum is valid, so the format is unknown to this parser. Guessing could lose writes.
    const reason = messageOf(error);
    throw new BinlogCorruptError(file, event.offset, `event of type ${event.type}: ${reason}`);
  }
}
