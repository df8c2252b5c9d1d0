/**
 * TLS sessions that later connections to the same server can resume, which saves both sides CPU
 * time.
 */
import type { Socket } from 'node:net';
import type { DetailedPeerCertificate, TLSSocket } from 'node:tls';

const LIFETIME_MS = 60_000;

/**
 * A resumed handshake does not verify the certificate again. An instance must therefore serve only
 * one set of CAs and one server name, and a session expires no later than its certificates.
 * mysqld itself rejects earlier sessions after a restart or ALTER INSTANCE RELOAD TLS.
 */
export class TlsSessions {
  readonly #byServer = new Map<string, { readonly session: Buffer; readonly untilMs: number }>();

  find(socket: Socket): Buffer | undefined {
    for (const [server, { untilMs }] of this.#byServer)
      if (!(Date.now() < untilMs)) this.#byServer.delete(server);
    return this.#byServer.get(addressOf(socket))?.session;
  }

  /**
   * Call it before the handshake ends. Only a full handshake is recorded, so resuming extends no
   * lifetime.
   */
  record(socket: TLSSocket): void {
    socket.once('session', (session) => {
      if (socket.destroyed || !socket.authorized || socket.isSessionReused()) return;
      const untilMs = Math.min(Date.now() + LIFETIME_MS, expiryOf(socket));
      this.#byServer.set(addressOf(socket), { session, untilMs });
    });
  }
}

function addressOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress} ${remotePort}`;
}

function expiryOf(socket: TLSSocket): number {
  const chain = new Set<Partial<DetailedPeerCertificate>>([socket.getPeerCertificate(true)]);
  for (const { issuerCertificate } of chain) if (issuerCertificate) chain.add(issuerCertificate);
  return Math.min(...[...chain].map((it) => Date.parse(it.valid_to ?? '')));
}
