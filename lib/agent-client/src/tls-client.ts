/** How this process connects to a member. */
import { createSecureContext, type PeerCertificate, type SecureContext } from 'node:tls';
import { parseCommonName } from './caller.ts';
import type { TlsMaterial } from './tls-files.ts';

export interface TlsClientOptions {
  readonly secureContext: SecureContext;
  readonly rejectUnauthorized: true;
  readonly servername: string;
  checkServerIdentity(host: string, certificate: PeerCertificate): Error | undefined;
}

/**
 * Verifies the peer by name. A pod's address changes when it restarts, and another member may then
 * have the old address.
 */
export function tlsForPeer(material: TlsMaterial, member: string): TlsClientOptions {
  return {
    // With PEM options, Node parses them for each connection and hashes them for each request.
    secureContext: createSecureContext({ ...material, minVersion: 'TLSv1.3' }),
    rejectUnauthorized: true,
    servername: member,
    checkServerIdentity(_host, certificate) {
      const caller = parseCommonName(certificate.subject?.CN);
      if (caller?.kind === 'member' && caller.name === member) return undefined;
      return Object.assign(new Error(`the certificate is not that of member/${member}`), {
        code: 'WRONG_MEMBER',
      });
    },
  };
}
