/** When a transaction committed, and its place in the logical clock of its binlog file. */
import { type BinlogEvent, EVENT_TYPE } from './event-types.ts';
import { VarlenReader } from './varlen.ts';

export interface CommitOrder {
  /** `original_commit_timestamp` in Unix microseconds. It is the same on every member. */
  readonly commitUs: number;
  /** Starts again at 1 in each binlog file. */
  readonly sequenceNumber: number;
}

type GtidEvent = Pick<BinlogEvent, 'type' | 'body'>;

const SEQUENCE_NUMBER_AT = 34;
const TIMESTAMP_AT = 42;
const TIMESTAMP_BYTES = 7;
/** In the last byte of the immediate timestamp: a different original timestamp follows. */
const HAS_ORIGINAL = 0x80;
/** Field ids of a tagged GTID event. */
const FIELD = { UUID: 1n, TAG: 3n, SEQUENCE_NUMBER: 5n, IMMEDIATE: 6n, ORIGINAL: 7n } as const;

/** Reads a GTID event, tagged or not. @throws RangeError when the event is too short */
export function commitOrderOf({ type, body }: GtidEvent): CommitOrder {
  if (type === EVENT_TYPE.GTID_TAGGED) return taggedCommitOrder(body);
  const hasOriginal = (body.readUInt8(TIMESTAMP_AT + TIMESTAMP_BYTES - 1) & HAS_ORIGINAL) !== 0;
  const at = hasOriginal ? TIMESTAMP_AT + TIMESTAMP_BYTES : TIMESTAMP_AT;
  return {
    commitUs: body.readUIntLE(at, 6) + body.readUInt8(at + 6) * 2 ** 48,
    sequenceNumber: body.readUIntLE(SEQUENCE_NUMBER_AT, 6),
  };
}

function taggedCommitOrder(body: Buffer): CommitOrder {
  const reader = new VarlenReader(body);
  // The version, the size and the last field that may not be ignored.
  for (let i = 0; i < 3; i += 1) reader.unsigned();
  let sequenceNumber = 0;
  let commitUs: number | null = null;
  while (reader.position < body.length) {
    const field = reader.unsigned();
    if (field > FIELD.ORIGINAL) break;
    if (field === FIELD.UUID) for (let i = 0; i < 16; i += 1) reader.unsigned();
    else if (field === FIELD.TAG) reader.text();
    else if (field === FIELD.SEQUENCE_NUMBER) sequenceNumber = Number(reader.signed());
    else if (field >= FIELD.IMMEDIATE) commitUs = Number(reader.unsigned());
    else reader.unsigned();
  }
  if (commitUs === null) throw new RangeError('a tagged GTID event without a commit timestamp');
  return { commitUs, sequenceNumber };
}
