/**
 * The proxy enables CLIENT_SESSION_TRACK for clients that did not request it, and removes the
 * reported session changes from their OK packets.
 */
import { Cursor } from './cursor.ts';
import { CLIENT_SESSION_TRACK, SERVER_SESSION_STATE_CHANGED } from './flags.ts';
import { packetOf } from './packet-reader.ts';

/** Sets CLIENT_SESSION_TRACK in the login payload that begins at `start`. */
export function askForChanges(bytes: Buffer, start: number): void {
  bytes.writeUInt32LE((bytes.readUInt32LE(start) | CLIENT_SESSION_TRACK) >>> 0, start);
}

/** The OK packet without session changes, or null if it has none. */
export function withoutChanges(payload: Buffer, sequence: number): Buffer | null {
  const cursor = new Cursor(payload, 1);
  cursor.length();
  cursor.length();
  const statusAt = payload.length - cursor.left;
  const status = cursor.int(2);
  if ((status & SERVER_SESSION_STATE_CHANGED) === 0) return null;
  cursor.skip(2);
  const infoAt = payload.length - cursor.left;
  const infoBytes = cursor.length();
  cursor.skip(infoBytes);
  const end = infoBytes === 0 ? infoAt : payload.length - cursor.left;
  const told = packetOf(payload.subarray(0, end), sequence);
  told.writeUInt16LE(status & ~SERVER_SESSION_STATE_CHANGED, told.length - end + statusAt);
  return told;
}
