/** The state change of an XA transaction that a binlog transaction records. */
export interface XaChange {
  /** As `xidOf` writes it. */
  readonly xid: string;
  readonly to: 'prepared' | 'ended';
}

/**
 * XA_prepare_log_event (38): one-phase flag, format id, two lengths, then both parts of the XID.
 * @throws RangeError when it is shorter than it says
 */
export function decodeXaPrepare(body: Buffer): XaChange {
  const isOnePhase = body.readUInt8(0) !== 0;
  const formatId = body.readInt32LE(1);
  const globalLength = body.readInt32LE(5);
  const end = 13 + globalLength + body.readInt32LE(9);
  if (globalLength < 0 || end < 13 + globalLength || end > body.length)
    throw new RangeError('an XID runs over the end');
  const xid = xidOf({ formatId, globalLength, data: body.subarray(13, end) });
  return { xid, to: isOnePhase ? 'ended' : 'prepared' };
}

/** How the server writes the end of a prepared transaction. */
const END = /^XA (?:COMMIT|ROLLBACK) X'([0-9a-f]*)',X'([0-9a-f]*)',(\d+)/iu;

/** `XA COMMIT` and `XA ROLLBACK` as the binlog has them; null for other statements. */
export function decodeXaEnd(statement: string): XaChange | null {
  const [, global, branch, formatId] = END.exec(statement) ?? [];
  if (global === undefined || branch === undefined || formatId === undefined) return null;
  const xid = `${Number(formatId) >>> 0}:${global}:${branch}`.toLowerCase();
  return { xid, to: 'ended' };
}

/** Formats an XID as `formatID:gtrid:bqual`, with the last two in hexadecimal. */
export function xidOf(xid: {
  readonly formatId: number;
  readonly globalLength: number;
  readonly data: Buffer;
}): string {
  const { globalLength, data } = xid;
  // The format ID is signed in the event and in XA RECOVER, but unsigned in the statement.
  const formatId = xid.formatId >>> 0;
  return `${formatId}:${data.toString('hex', 0, globalLength)}:${data.toString('hex', globalLength)}`;
}
