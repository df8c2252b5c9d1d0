/** Notices a transaction whose transfer is interrupted repeatedly: MySQL cannot resume within one. */
import { formatGtidSet, singleGtid } from '@radondb/api';
import type { LinkReport } from '@radondb/api/agent-protocol';
import {
  decodeGtidEvent,
  HEADER_BYTES,
  isGtidEvent,
  readHeader,
  transactionLengthOf,
} from '@radondb/mysql/binlog';

type Transaction = NonNullable<LinkReport['interrupted']>;

const REPORTED_AFTER = 2;
const PACKET_HEADER_BYTES = 4;
/** An event follows the header of its packet and one status byte. */
const EVENT_AT = PACKET_HEADER_BYTES + 1;
const MAX_GTID_PACKET_BYTES = 256;

/** Follows the packets that one connection receives, and holds at most one small packet. */
export class Transfer {
  #carried: Buffer = Buffer.alloc(0);
  #skipped = 0;
  /** The latest GTID event, and the bytes of its transaction that have not arrived. */
  #event: Buffer | null = null;
  #missing = 0;

  push(chunk: Buffer): void {
    const input = this.#carried.length === 0 ? chunk : Buffer.concat([this.#carried, chunk]);
    let at = this.#skipped;
    this.#missing -= chunk.length;
    while (at + PACKET_HEADER_BYTES <= input.length) {
      const end = at + PACKET_HEADER_BYTES + input.readUIntLE(at, 3);
      if (end - at <= MAX_GTID_PACKET_BYTES) {
        if (end > input.length) break;
        this.#notice(input.subarray(at + EVENT_AT, end), input.length - at - EVENT_AT);
      }
      at = end;
    }
    this.#skipped = Math.max(0, at - input.length);
    this.#carried = input.subarray(at);
  }

  /** The transaction that has begun and not ended. */
  incomplete(): Transaction | null {
    if (this.#event === null || this.#missing <= 0) return null;
    const { type } = readHeader(this.#event, 0);
    const body = this.#event.subarray(HEADER_BYTES);
    const gtid = decodeGtidEvent(type, body);
    return { gtid: formatGtidSet(singleGtid(gtid)), bytes: transactionLengthOf({ type, body }) };
  }

  #notice(event: Buffer, arrived: number): void {
    if (event.length < HEADER_BYTES) return;
    const { type, size } = readHeader(event, 0);
    if (!isGtidEvent(type) || size !== event.length) return;
    this.#missing = transactionLengthOf({ type, body: event.subarray(HEADER_BYTES) }) - arrived;
    this.#event = event;
  }
}

export class Interruptions {
  #last: { readonly transaction: Transaction; readonly count: number } | null = null;

  /** Watches a connection of the tunnel from a packet boundary until it closes. */
  watch(remote: NodeJS.EventEmitter): void {
    const transfer = new Transfer();
    const attempt = (work: () => void): void => {
      try {
        work();
      } catch {
        // The pages of a clone can resemble an event.
      }
    };
    const isRepeating = (): boolean =>
      this.#last !== null && transfer.incomplete()?.gtid === this.#last.transaction.gtid;
    remote.on('data', (chunk: Buffer) =>
      attempt(() => {
        const wasRepeating = isRepeating();
        transfer.push(chunk);
        if (wasRepeating && !isRepeating()) this.#last = null;
      }),
    );
    remote.once('close', () => attempt(() => this.#record(transfer.incomplete())));
  }

  /** It may have arrived since, from the archive or in a single read. */
  repeated(): Transaction | null {
    return this.#last !== null && this.#last.count >= REPORTED_AFTER
      ? this.#last.transaction
      : null;
  }

  #record(transaction: Transaction | null): void {
    if (transaction === null) return;
    const earlier = this.#last?.transaction.gtid === transaction.gtid ? this.#last.count : 0;
    this.#last = { transaction, count: earlier + 1 };
  }
}
