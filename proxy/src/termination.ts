/** What a proxy needs to terminate TLS, and so to move the sessions of any account. */

import {
  type ConnectionOptions,
  checkServerIdentity,
  createSecureContext,
  type SecureContext,
  type SecureVersion,
} from 'node:tls';
import type { TlsMaterial } from '@radondb/agent-client';
import type { InspectSessionsAnswer, LocateSessionAnswer } from '@radondb/api/agent-protocol';
import { serverContext } from './protocol/wire.ts';

export interface Termination {
  /** The certificate for clients, and the CAs of mysqld. It is the same object until they change. */
  tls(): TlsMaterial;
  /** A name that the certificate of every mysqld covers. */
  readonly serverName: string;
  /** Calls `inspectSessions` of that member's agent. */
  inspect(member: string, ids: number[]): Promise<InspectSessionsAnswer>;
  /** Calls `locateSession` of that member's agent. */
  locate(member: string, id: number): Promise<LocateSessionAnswer>;
}

/** mysqld refuses the key shares that Node.js offers by default, and then asks for the much slower P-384. */
const CURVES = 'P-256:X25519:P-384:P-521';

const contexts = new WeakMap<TlsMaterial, Partial<Record<SecureVersion | 'own', SecureContext>>>();

export function tlsForClients(termination: Termination): SecureContext {
  return cached(termination, 'own', ({ cert, key }) => serverContext(cert, key, 'TLSv1.2'));
}

/** The proxy presents no certificate, because that would satisfy REQUIRE X509 for every client. */
export function tlsToServer(termination: Termination, version: SecureVersion): ConnectionOptions {
  return {
    secureContext: cached(termination, version, ({ ca }) =>
      createSecureContext({ ca, ecdhCurve: CURVES, minVersion: 'TLSv1.2', maxVersion: version }),
    ),
    rejectUnauthorized: true,
    checkServerIdentity: (_host, peer) => checkServerIdentity(termination.serverName, peer),
  };
}

function cached(
  termination: Termination,
  use: SecureVersion | 'own',
  create: (material: TlsMaterial) => SecureContext,
): SecureContext {
  const material = termination.tls();
  const known = contexts.get(material) ?? {};
  contexts.set(material, known);
  known[use] ??= create(material);
  return known[use];
}
