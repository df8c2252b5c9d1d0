import type { Gtid } from '@radondb/api/gtid';
import { type BinlogEvent, EVENT_TYPE, isGtidEvent } from './event-types.ts';
import { decodeGtidEvent } from './gtid-events.ts';
import { decodeQuery } from './query-event.ts';
import { decodeXaEnd, decodeXaPrepare, type XaChange } from './xa.ts';

/**
 * How a transaction ends, which determines whether InnoDB can roll it back while it is only
 * prepared (docs/design/rewind.md, "Two traps"). It can for all kinds except `other`, such as
 * non-transactional changes that end with a COMMIT statement, or DDL without an XID.
 */
export type TransactionKind = 'xid' | 'payload' | 'ddl' | 'xa-prepare' | 'other';

/** A complete transaction of a file. */
export interface BinlogTransaction {
  /** Null for an anonymous transaction, which was written while gtid_mode was not ON. */
  readonly gtid: Gtid | null;
  /** Where its Gtid event begins. */
  readonly offset: number;
  /** Where its last event ends. */
  readonly end: number;
  readonly kind: TransactionKind;
  readonly xa: XaChange | null;
}

interface Open {
  readonly gtid: Gtid | null;
  readonly offset: number;
  hasBegin: boolean;
  end: number;
}

/**
 * Groups events into complete transactions. In a binlog, a transaction is complete whenever another
 * follows it, because mysqld truncates an incomplete one before it writes more. That does not hold
 * in a relay log: after a lost connection, the receiver fetches the whole transaction again.
 */
export class TransactionTracker {
  readonly log: 'binlog' | 'relay-log';
  #open: Open | null = null;

  constructor(log: 'binlog' | 'relay-log') {
    this.log = log;
  }

  /** The offset of the unfinished transaction, or null if there is none. */
  get openOffset(): number | null {
    return this.#open?.offset ?? null;
  }

  /**
   * Returns the transactions that this event completes.
   * @throws RangeError if the event is malformed
   */
  accept(event: BinlogEvent): readonly BinlogTransaction[] {
    if (isGtidEvent(event.type)) return this.#begin(event, decodeGtidEvent(event.type, event.body));
    if (event.type === EVENT_TYPE.ANONYMOUS_GTID) return this.#begin(event, null);
    return this.#continue(event);
  }

  #begin(event: BinlogEvent, gtid: Gtid | null): readonly BinlogTransaction[] {
    const before = this.#open;
    this.#open = { gtid, offset: event.offset, hasBegin: false, end: event.offset + event.size };
    if (before === null || this.log === 'relay-log') return [];
    const { gtid: gtidBefore, offset, end } = before;
    return [{ gtid: gtidBefore, offset, end, kind: 'other', xa: null }];
  }

  #continue(event: BinlogEvent): readonly BinlogTransaction[] {
    const open = this.#open;
    if (open === null) return [];
    const ending = endedBy(event, open);
    open.end = event.offset + event.size;
    if (ending === null) return [];
    this.#open = null;
    return [{ gtid: open.gtid, offset: open.offset, end: open.end, ...ending }];
  }
}

/** Recognizes the last event of one transaction, among events without offsets. */
export class TransactionEnd {
  readonly #open: Begun = { hasBegin: false };

  /** Call it with each event, in order. */
  isAt(event: Content): boolean {
    return endedBy(event, this.#open) !== null;
  }
}

type Ending = Pick<BinlogTransaction, 'kind' | 'xa'>;
type Content = Pick<BinlogEvent, 'type' | 'body'>;
type Begun = Pick<Open, 'hasBegin'>;

function endedBy(event: Content, open: Begun): Ending | null {
  switch (event.type) {
    case EVENT_TYPE.XID:
      return { kind: 'xid', xa: null };
    case EVENT_TYPE.TRANSACTION_PAYLOAD:
      return { kind: 'payload', xa: null };
    case EVENT_TYPE.XA_PREPARE:
      return { kind: 'xa-prepare', xa: decodeXaPrepare(event.body) };
    case EVENT_TYPE.QUERY:
      return endedByQuery(event, open);
    default:
      return null;
  }
}

function endedByQuery(event: Content, open: Begun): Ending | null {
  const query = decodeQuery(event.body);
  const words = query.statement.toUpperCase();
  if (open.hasBegin)
    return words === 'COMMIT' || words === 'ROLLBACK' ? { kind: 'other', xa: null } : null;
  if (words === 'BEGIN' || words.startsWith('XA START')) {
    open.hasBegin = true;
    return null;
  }
  return { kind: query.ddlHasXid ? 'ddl' : 'other', xa: decodeXaEnd(query.statement) };
}
