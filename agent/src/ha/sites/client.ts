/** Connects to the link port of a site, and accepts only the certificate of that site. */

import type { ClientRequest, IncomingMessage } from 'node:http';
import { Agent, request } from 'node:https';
import type { PeerCertificate } from 'node:tls';
import { LINK_REASONS, parseRefusal } from '@radondb/api/agent-protocol';
import { codeOf, messageOf } from '@radondb/runtime';
import { lookupWith } from '@radondb/runtime/http';
import type { TunnelTarget } from '../site-ports.ts';
import type { LinkKeys } from './keys.ts';
import {
  CONTROL_PATH,
  ENCODING,
  ENCODING_HEADER,
  KEEP_ALIVE_MS,
  KEY_HEADER,
  LinkError,
  readJsonBody,
  TUNNEL_PATH,
  TUNNEL_PROTOCOL,
  type TunnelSocket,
  WRITER_HEADER,
} from './protocol.ts';

const OPEN_TUNNEL_MS = 5_000;
/** The link Service also leads to members that are down, and one failed connection ends a clone. */
const TUNNEL_ATTEMPTS = 5;
const MEMBER_IS_DOWN = /^ECONN(REFUSED|RESET)$/;
/** Codes of OpenSSL for a certificate that one of the two sides does not trust. */
const UNTRUSTED = /CERT|SIGNATURE|UNKNOWN_CA|DECRYPT_ERROR/;

export interface LinkTarget {
  /** The name in the certificate. */
  readonly site: string;
  readonly host: string;
  readonly port: number;
  readonly addressOf: (host: string) => Promise<string>;
  readonly localAddress?: string;
}

export class LinkClient {
  readonly #keys: LinkKeys;
  readonly #target: LinkTarget;
  readonly #pool: Agent;

  constructor(keys: LinkKeys, target: LinkTarget) {
    this.#keys = keys;
    this.#target = target;
    this.#pool = new Agent({
      keepAlive: true,
      maxFreeSockets: 2,
      // A resumed TLS session would skip the check of the site's name.
      maxCachedSessions: 0,
      // Node.js reuses a connection only if the pool has this check, and not just the request.
      checkServerIdentity: this.#checkSite,
    });
  }

  /** @throws LinkError */
  async control(body: unknown, timeoutMs: number, signal: AbortSignal): Promise<unknown> {
    const outgoing = this.#request(CONTROL_PATH, this.#pool, {});
    return await this.#finish(outgoing, { timeoutMs, signal }, (resolve, reject) => {
      outgoing.once('response', (response) => void answerOf(response).then(resolve, reject));
      outgoing.end(JSON.stringify(body));
    });
  }

  /** Connects to the mysqld of `writer`, behind its hold-back queue. @throws LinkError */
  async tunnel(
    writer: TunnelTarget,
    signal: AbortSignal,
    compresses = true,
  ): Promise<TunnelSocket> {
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await this.#tunnel(writer, signal, compresses);
      } catch (error) {
        const isDown = error instanceof LinkError && MEMBER_IS_DOWN.test(codeOf(error.cause));
        if (!isDown || attempt === TUNNEL_ATTEMPTS) throw error;
      }
    }
  }

  async #tunnel(
    writer: TunnelTarget,
    signal: AbortSignal,
    compresses: boolean,
  ): Promise<TunnelSocket> {
    const { clusterId, term, epoch, donor } = writer;
    const outgoing = this.#request(TUNNEL_PATH, false, {
      connection: 'upgrade',
      upgrade: TUNNEL_PROTOCOL,
      [WRITER_HEADER]: JSON.stringify({ clusterId, term, epoch, donor }),
      ...(compresses && { [ENCODING_HEADER]: ENCODING }),
    });
    const limits = { timeoutMs: OPEN_TUNNEL_MS, signal };
    return await this.#finish<TunnelSocket>(outgoing, limits, (resolve, reject) => {
      outgoing.once('response', (response) => void answerOf(response).then(reject, reject));
      outgoing.once('upgrade', (response, socket, head) => {
        socket.on('error', () => socket.destroy());
        socket.setNoDelay(true).setKeepAlive(true, KEEP_ALIVE_MS);
        if (head.length > 0) socket.unshift(head);
        resolve({ socket, isCompressed: response.headers[ENCODING_HEADER] === ENCODING });
      });
      outgoing.end();
    });
  }

  close(): void {
    this.#pool.destroy();
  }

  readonly #checkSite = (_host: string, { subject }: PeerCertificate): Error | undefined => {
    const { site, host, port } = this.#target;
    if (subject.CN === site) return undefined;
    return new LinkError(
      LINK_REASONS.wrongPeer,
      `${host}:${port} is the site ${String(subject.CN)}, not ${site}. Correct spec.sites.peer.`,
    );
  };

  #request(path: string, agent: Agent | false, headers: Record<string, string>): ClientRequest {
    const { host, port, addressOf, localAddress } = this.#target;
    return request({
      ...this.#keys.tls,
      minVersion: 'TLSv1.3',
      checkServerIdentity: this.#checkSite,
      lookup: lookupWith(addressOf),
      localAddress,
      agent,
      host,
      port,
      path,
      method: 'POST',
      headers: { ...headers, [KEY_HEADER]: this.#keys.id },
    });
  }

  async #finish<T>(
    outgoing: ClientRequest,
    { timeoutMs, signal }: { readonly timeoutMs: number; readonly signal: AbortSignal },
    send: (resolve: (value: T) => void, reject: (error: unknown) => void) => void,
  ): Promise<T> {
    let fail: (error: Error) => void = () => {};
    const timer = setTimeout(() => fail(new Error(`no answer within ${timeoutMs} ms`)), timeoutMs);
    const onAbort = (): void => fail(new Error('cancelled'));
    signal.addEventListener('abort', onAbort, { once: true });
    try {
      return await new Promise<T>((resolve, reject) => {
        fail = reject;
        outgoing.on('error', reject);
        if (signal.aborted) onAbort();
        else send(resolve, reject);
      });
    } catch (error) {
      outgoing.destroy();
      // The next request must be able to reach another member behind the same address.
      for (const socket of Object.values(this.#pool.freeSockets).flat()) socket?.destroy();
      throw this.#explain(error);
    } finally {
      clearTimeout(timer);
      signal.removeEventListener('abort', onAbort);
    }
  }

  #explain(cause: unknown): LinkError {
    if (cause instanceof LinkError) return cause;
    const { site, host, port } = this.#target;
    const code = codeOf(cause);
    if (UNTRUSTED.test(code))
      return new LinkError(
        LINK_REASONS.keysDiffer,
        `The certificates of this site and of ${host}:${port} do not trust each other (${code}). Check spec.sites.peer.address, or run radondb site pair --secrets-only --renew.`,
        { cause },
      );
    return new LinkError(
      LINK_REASONS.unreachable,
      `Cannot reach ${site} at ${host}:${port} (${code || messageOf(cause)}). Check that its members are running, and check spec.sites.peer.address and the network.`,
      { cause },
    );
  }
}

async function answerOf(response: IncomingMessage): Promise<unknown> {
  const body = await readJsonBody(response);
  if (response.statusCode === 200) return body;
  const { reason, message } = parseRefusal(body);
  throw new LinkError(reason, message);
}
