/** Identifies a caller by the client certificate that the TLS handshake has verified. */
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import type { CallerKind } from '@radondb/api/agent-protocol';

/** A member or proxy of this cluster, or an operator: the controller, local runtime or CLI. */
export interface Caller {
  readonly kind: CallerKind;
  readonly name: string;
}

const COMMON_NAME = /^(member|operator|proxy)\/([A-Za-z0-9](?:[A-Za-z0-9._-]{0,251}[A-Za-z0-9])?)$/;

/**
 * Reads a subject's common name, `member/<pod>`, `operator/<anyone>` or `proxy/<cluster>`. Null for
 * any other.
 */
export function parseCommonName(commonName: unknown): Caller | null {
  if (typeof commonName !== 'string') return null;
  const match = COMMON_NAME.exec(commonName);
  if (match === null) return null;
  const [, kind, name = ''] = match;
  return { kind: kind as CallerKind, name };
}

// Cached per connection, because parsing a certificate costs more than the rest of a small request.
const known = new WeakMap<Socket, Caller | null>();

/** Returns null without a verified certificate, or if its common name is not recognized. */
export function callerOf(socket: Socket): Caller | null {
  return known.getOrInsertComputed(socket, identify);
}

function identify(socket: Socket): Caller | null {
  if (!(socket instanceof TLSSocket) || !socket.authorized) return null;
  return parseCommonName(socket.getPeerCertificate().subject?.CN);
}
