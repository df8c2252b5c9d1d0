/** The two requests of the link port: a control request in JSON, and an upgrade to a tunnel. */

import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { readLimited } from '@radondb/runtime/http';

export const CONTROL_PATH = '/v1/control';
export const TUNNEL_PATH = '/v1/tunnel';
export const TUNNEL_PROTOCOL = 'radondb-tunnel';
/** Identifies the shared key, so that a mismatch is reported as such and not as a wrong password. */
export const KEY_HEADER = 'radondb-key';
export const WRITER_HEADER = 'radondb-writer';
/** Offers compression in a request, and accepts it in the answer. */
export const ENCODING_HEADER = 'radondb-encoding';
export const ENCODING = 'zstd';
export const KEEP_ALIVE_MS = 15_000;
const MAX_BODY_BYTES = 1024 * 1024;

/** One end of a tunnel. */
export interface TunnelSocket {
  readonly socket: Duplex;
  readonly isCompressed: boolean;
}

/** The link does not work. `reason` is one of LINK_REASONS, and the message says what to do. */
export class LinkError extends Error {
  override readonly name = 'LinkError';
  readonly code = 'LINK';
  readonly reason: string;

  constructor(reason: string, message: string, options?: ErrorOptions) {
    super(message, options);
    this.reason = reason;
  }
}

export async function readJsonBody(message: IncomingMessage): Promise<unknown> {
  const body = await readLimited(message, MAX_BODY_BYTES);
  if (body === null) throw new RangeError('the message is larger than 1 MiB');
  return JSON.parse(body.toString());
}
