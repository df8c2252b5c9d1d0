/**
 * Joins the replies of several binlog dumps into one stream, and finds where its transactions
 * begin. It holds no event in memory, so events of any size pass through. Pure.
 */
import { containsGtids, type Gtid, type GtidSet, singleGtid } from '@radondb/api/gtid';
import {
  commitUsOf,
  decodeGtidEvent,
  EVENT_TYPE,
  isGtidEvent,
  transactionLengthOf,
} from '@radondb/mysql/binlog';
import { END, FULL_PACKET, OK, Refusal } from '@radondb/proxy/protocol';

export interface TransactionStart {
  /** The offset of its first packet in `Batch.bytes`. */
  readonly at: number;
  readonly gtid: Gtid;
  readonly sequence: number;
}

export interface Batch {
  readonly bytes: Buffer;
  readonly starts: readonly TransactionStart[];
  /** When the last of `starts` committed, in Unix milliseconds. */
  readonly commitMs: number | null;
  /** The source has ended after `bytes`, with the payload of its EOF packet or with an error. */
  readonly end: Buffer | Refusal | null;
}

const HEADER_BYTES = 4;
/** Longer than any GTID event and any error. */
const HEAD_BYTES = 1024;
/** In a payload, the event follows one status byte. */
const TYPE_AT = 1 + 4;
const SIZE_AT = 1 + 9;
const BODY_AT = 1 + 19;
const NOTHING: Buffer = Buffer.alloc(0);
const OUTSIDE_TRANSACTIONS: ReadonlySet<number> = new Set([
  EVENT_TYPE.ROTATE,
  EVENT_TYPE.STOP,
  EVENT_TYPE.FORMAT_DESCRIPTION,
  EVENT_TYPE.PREVIOUS_GTIDS,
  EVENT_TYPE.HEARTBEAT,
  EVENT_TYPE.HEARTBEAT_V2,
]);

export class EventScanner {
  /** The number of the next packet. */
  sequence = 1;
  /** After a format description event, the consumer expects a checksum in every event. */
  hasFormat = false;
  #wanted: GtidSet | null = null;
  #carried = NOTHING;
  #left = 0;
  #isContinued = false;
  /** Bytes of the events that the last transaction still lacks. */
  #owed = 0;
  #keepsTransaction = true;
  #keepsPacket = true;

  get isBetweenPackets(): boolean {
    return this.#left === 0 && !this.#isContinued;
  }

  get isBetweenTransactions(): boolean {
    return this.isBetweenPackets && this.#owed <= 0;
  }

  /** Starts the next source. Transactions outside `wanted` are dropped; null keeps all. */
  begin(wanted: GtidSet | null): void {
    this.#wanted = wanted;
    this.#carried = NOTHING;
    this.#keepsTransaction = true;
  }

  /** Renumbers the packets of `chunk` in place. @throws RangeError if an event is malformed */
  push(chunk: Buffer): Batch {
    const input = this.#carried.length === 0 ? chunk : Buffer.concat([this.#carried, chunk]);
    const kept: Buffer[] = [];
    const starts: TransactionStart[] = [];
    let [at, keptFrom, dropped, lastStartAt] = [0, 0, 0, -1];
    while (at < input.length && (this.#left > 0 || this.#isEventAt(input, at))) {
      const from = at;
      if (this.#left === 0) {
        const { sequence } = this;
        const gtid = this.#beginFrame(input, at);
        if (gtid !== null) {
          starts.push({ at: at - dropped, gtid, sequence });
          lastStartAt = at;
        }
      }
      const taken = Math.min(this.#left, input.length - at);
      this.#left -= taken;
      at += taken;
      if (this.#keepsPacket) continue;
      if (from > keptFrom) kept.push(input.subarray(keptFrom, from));
      dropped += at - from;
      keptFrom = at;
    }
    this.#carried = input.subarray(at);
    const last = input.subarray(keptFrom, at);
    return {
      bytes: kept.length === 0 ? last : Buffer.concat([...kept, last]),
      starts,
      commitMs: lastStartAt === -1 ? null : commitMsOf(payloadAt(input, lastStartAt)),
      end: endOf(this.#carried),
    };
  }

  /** Whether a frame of an event begins there, and enough of it has arrived to decide on it. */
  #isEventAt(input: Buffer, at: number): boolean {
    if (this.#isContinued) return input.length - at >= HEADER_BYTES;
    return hasHeadAt(input, at) && input[at + HEADER_BYTES] === OK;
  }

  /** @returns the GTID if the frame begins a transaction that is kept */
  #beginFrame(input: Buffer, at: number): Gtid | null {
    const length = input.readUIntLE(at, 3);
    const gtid = this.#isContinued ? null : this.#readEvent(input, at + HEADER_BYTES, length);
    this.#isContinued = length === FULL_PACKET;
    this.#left = HEADER_BYTES + length;
    if (!this.#keepsPacket) return null;
    input[at + 3] = this.sequence;
    this.sequence = (this.sequence + 1) & 0xff;
    return gtid;
  }

  /** Decides whether the event is kept. @returns the GTID if it begins a transaction */
  #readEvent(input: Buffer, at: number, length: number): Gtid | null {
    if (length < BODY_AT) throw new RangeError('an event is too short');
    const type = input[at + TYPE_AT] ?? 0;
    // Nothing could tell whether such a transaction has committed.
    if (type === EVENT_TYPE.ANONYMOUS_GTID) throw new RangeError('a transaction has no GTID');
    if (type === EVENT_TYPE.FORMAT_DESCRIPTION) this.hasFormat = true;
    if (!isGtidEvent(type)) {
      this.#keepsPacket = this.#keepsTransaction || OUTSIDE_TRANSACTIONS.has(type);
      if (!OUTSIDE_TRANSACTIONS.has(type)) this.#owed -= input.readUInt32LE(at + SIZE_AT);
      return null;
    }
    const body = input.subarray(at + BODY_AT, at + length);
    const gtid = decodeGtidEvent(type, body);
    this.#keepsTransaction = this.#wanted === null || containsGtids(this.#wanted, singleGtid(gtid));
    this.#keepsPacket = this.#keepsTransaction;
    this.#owed = transactionLengthOf({ type, body }) - length + 1;
    return gtid;
  }
}

function hasHeadAt(input: Buffer, at: number): boolean {
  const left = input.length - at - HEADER_BYTES;
  return left >= 0 && left >= Math.min(input.readUIntLE(at, 3), HEAD_BYTES);
}

function payloadAt(input: Buffer, at: number): Buffer {
  return input.subarray(at + HEADER_BYTES, at + HEADER_BYTES + input.readUIntLE(at, 3));
}

/** @param rest what follows the events of a chunk */
function endOf(rest: Buffer): Batch['end'] {
  if (!hasHeadAt(rest, 0)) return null;
  const payload = payloadAt(rest, 0);
  return payload[0] === END ? payload : Refusal.from(payload);
}

function commitMsOf(payload: Buffer): number {
  const event = { type: payload[TYPE_AT] ?? 0, body: payload.subarray(BODY_AT, -4) };
  return Math.floor(commitUsOf(event) / 1_000);
}
