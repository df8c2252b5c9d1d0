/**
 * The client's half of a login through a proxy that terminates TLS. It only collects the password.
 * mysqld decides afterwards, so the login can be repeated if that server goes away meanwhile.
 */
import { randomInt } from 'node:crypto';
import type { Socket } from 'node:net';
import type { SecureVersion } from 'node:tls';
import {
  CLIENT_COMPRESS,
  CLIENT_PLUGIN_AUTH,
  CLIENT_SESSION_TRACK,
  CLIENT_SSL,
  END,
  MORE_DATA,
  UNREADABLE_CAPABILITIES,
} from './protocol/flags.ts';
import {
  alteredGreeting,
  CACHING_SHA2,
  FULL_AUTHENTICATION,
  type LoginRequest,
  readGreeting,
  readLogin,
} from './protocol/login.ts';
import { packetOf } from './protocol/packet-reader.ts';
import { ERRORS, Refusal } from './protocol/refusal.ts';
import { withoutChanges } from './protocol/untold.ts';
import { acceptTls, readPacket, send } from './protocol/wire.ts';
import type { Session } from './session.ts';
import { type Termination, tlsForClients } from './termination.ts';

/** MySQL allows 64 KiB of connection attributes. */
const LOGIN_BYTES = 66 * 1024;
const PASSWORD_BYTES = 1_024;
/**
 * The range of the connection IDs that clients are given. They are far above those of servers, and
 * positive for drivers that read a signed integer.
 */
const ALIASES = [2 ** 30, 2 ** 31] as const;

export class ClientLogin {
  /** A TLS socket replaces the plain one. */
  client: Socket;
  /** The number of the next packet to the client. */
  #sequence = 0;

  constructor(client: Socket) {
    this.client = client;
  }

  /**
   * An unencrypted client logs in to the server itself, so its first packet is left unread.
   * @param greeting as the server sent it
   * @throws Refusal, RangeError for a malformed packet, or the error of the connection
   */
  async run(
    greeting: Buffer,
    { conversation, kind }: Pick<Session, 'conversation' | 'kind'>,
    by: Termination,
  ): Promise<Session> {
    const { connectionId, nonce } = readGreeting(greeting);
    const alias = randomInt(...ALIASES);
    const session = { conversation, kind, ids: [connectionId], terminated: { by, alias } };
    const offer = alteredGreeting(greeting, UNREADABLE_CAPABILITIES, alias);
    conversation.handshake.fromServer(offer);
    const first = await this.#ask(offer, LOGIN_BYTES);
    if ((first.readUInt32LE() & CLIENT_SSL) === 0) {
      requireNoCompression(first.readUInt32LE());
      first.writeInt32LE(first.readUInt32LE() & ~UNREADABLE_CAPABILITIES);
      this.client.unshift(packetOf(first, 1));
      return session;
    }
    const secure = acceptTls(this.client, tlsForClients(by));
    this.client = secure;
    const login = readLogin(await this.#ask(null, LOGIN_BYTES));
    requireNoCompression(login.capabilities);
    const version = secure.getProtocol() as SecureVersion;
    const password = await this.#password(login, nonce);
    secure.once('close', () => password.fill(0));
    conversation.handshake.requested(login);
    return { ...session, encrypted: { version, password } };
  }

  /** @param ok the payload with which the server has accepted the login */
  accept(ok: Buffer, { conversation }: Session): void {
    const tracks = ((conversation.handshake.login?.capabilities ?? 0) & CLIENT_SESSION_TRACK) !== 0;
    const plain = tracks ? null : withoutChanges(ok, this.#sequence);
    this.client.write(plain ?? packetOf(ok, this.#sequence));
  }

  packetFor(refusal: Refusal): Buffer {
    return packetOf(refusal.payload, this.#sequence);
  }

  async #password(login: LoginRequest, nonce: Buffer): Promise<Buffer> {
    if ((login.capabilities & CLIENT_PLUGIN_AUTH) === 0)
      throw new Refusal(
        ERRORS.unsupportedAuthentication,
        `An encrypted connection to the proxy needs a driver that supports ${CACHING_SHA2}`,
      );
    const request = [Buffer.from([END]), Buffer.from(`${CACHING_SHA2}\0`), nonce, Buffer.alloc(1)];
    // Some drivers send no proof until they are asked for one.
    const hasProof = login.plugin === CACHING_SHA2 && login.answer.length > 1;
    const proof = hasProof ? login.answer : await this.#ask(Buffer.concat(request), PASSWORD_BYTES);
    if (proof.length <= 1) return Buffer.alloc(0);
    const sent = await this.#ask(Buffer.from([MORE_DATA, FULL_AUTHENTICATION]), PASSWORD_BYTES);
    const password = Buffer.alloc(sent.at(-1) === 0 ? sent.length - 1 : sent.length);
    sent.copy(password);
    sent.fill(0);
    return password;
  }

  async #ask(question: Buffer | null, mostBytes: number): Promise<Buffer> {
    if (question !== null) send(this.client, question, this.#sequence++);
    this.#sequence += 1;
    return (await readPacket(this.client, mostBytes)).payload;
  }
}

/** PHP's mysqlnd compresses even if the greeting does not offer it. */
function requireNoCompression(capabilities: number): void {
  if ((capabilities & CLIENT_COMPRESS) === 0) return;
  const text = 'The proxy does not support compression. Turn it off, or use the Service NAME-any';
  throw new Refusal(ERRORS.badHandshake, text);
}
