/**
 * The header that the driver adds to each command, so that a node recognizes its own proposals when
 * it applies them.
 */
import { Buffer } from 'node:buffer';
import type { NodeId } from '../core/types.ts';

/** Identifies a proposal. `session` is random for each start, so older entries never match. */
export interface ProposalKey {
  readonly proposer: NodeId;
  readonly session: number;
  readonly sequence: number;
}

const VERSION = 1;
/** Replaces `VERSION` in entries for witnesses, which have no payload. */
const KEY_ONLY = 2;
const HEADER = 25;

export function encodeProposal(key: ProposalKey, payload: Uint8Array): Uint8Array {
  // A slice of Node's shared pool would keep the whole pool for as long as the entry is in the log.
  const out = Buffer.allocUnsafeSlow(HEADER + payload.length);
  out.writeUInt8(VERSION, 0);
  out.writeDoubleBE(key.proposer, 1);
  out.writeDoubleBE(key.session, 9);
  out.writeDoubleBE(key.sequence, 17);
  out.set(payload, HEADER);
  return out;
}

/** Returns null for an entry that is not a proposal, such as a new leader's no-op. */
export function decodeProposal(
  data: Uint8Array,
): { readonly key: ProposalKey; readonly payload: Uint8Array | null } | null {
  if (data.length < HEADER || (data[0] !== VERSION && data[0] !== KEY_ONLY)) return null;
  const view = new DataView(data.buffer, data.byteOffset, data.byteLength);
  const key = {
    proposer: view.getFloat64(1),
    session: view.getFloat64(9),
    sequence: view.getFloat64(17),
  };
  return { key, payload: data[0] === VERSION ? data.subarray(HEADER) : null };
}

/** Returns a copy of the proposal without its payload, for a witness. */
export function withoutPayload(data: Uint8Array): Uint8Array {
  if (data.length < HEADER || data[0] !== VERSION) return data;
  // `Buffer.slice` returns a view, through which this would modify the leader's own entry.
  const out = Uint8Array.from(data.subarray(0, HEADER));
  out[0] = KEY_ONLY;
  return out;
}
