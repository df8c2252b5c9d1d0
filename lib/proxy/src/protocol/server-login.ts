/** Logs in to a MySQL server. */
import type { Socket } from 'node:net';
import {
  CLIENT_PLUGIN_AUTH,
  CLIENT_PROTOCOL_41,
  CLIENT_SECURE_CONNECTION,
  CLIENT_SSL,
  END,
  MORE_DATA,
  OK,
} from './flags.ts';
import {
  answerTo,
  CACHING_SHA2,
  type Challenge,
  FULL_AUTHENTICATION,
  type Greeting,
  type LoginRequest,
  nativeAnswerTo,
  readGreeting,
  readSwitch,
  SSL_REQUEST_BYTES,
  writeLogin,
} from './login.ts';
import { ERRORS, Refusal } from './refusal.ts';
import { type ClientTls, readAnswer, send, startTls } from './wire.ts';

export type Login = Omit<LoginRequest, 'answer' | 'plugin'>;

export interface LoggedIn {
  /** With TLS, this replaces the socket that was given. */
  readonly socket: Socket;
  readonly greeting: Greeting;
  /** The payload with which the server accepted the login. */
  readonly ok: Buffer;
}

/** The server asks for the password itself, which is sent only over TLS. */
export class PasswordWantedError extends Error {
  override readonly name = 'PasswordWantedError';
}

export const BASIC_CAPABILITIES =
  CLIENT_PROTOCOL_41 | CLIENT_SECURE_CONNECTION | CLIENT_PLUGIN_AUTH;
const UTF8MB4 = 45;

/** The login of a session that no client will use. */
export function basicLogin(user: string): Login {
  const preamble = Buffer.alloc(28);
  preamble.writeUInt32LE(2 ** 30);
  preamble[4] = UTF8MB4;
  const rest = Buffer.alloc(0);
  return {
    capabilities: BASIC_CAPABILITIES,
    preamble,
    user: Buffer.from(user),
    database: null,
    rest,
  };
}

/** @throws Refusal, PasswordWantedError, or the error of the connection */
export async function logIn(
  plain: Socket,
  login: Login,
  password: Buffer | string,
  tls: ClientTls | null,
): Promise<LoggedIn> {
  const greeting = readGreeting((await readAnswer(plain)).payload);
  const request = writeLogin({
    ...login,
    capabilities: tls === null ? login.capabilities & ~CLIENT_SSL : login.capabilities | CLIENT_SSL,
    answer: answerTo(greeting.nonce, password),
    plugin: CACHING_SHA2,
  });
  if (tls !== null) send(plain, request.subarray(0, SSL_REQUEST_BYTES), 1);
  const socket = tls === null ? plain : await startTls(plain, tls);
  send(socket, request, tls === null ? 1 : 2);
  for (;;) {
    const { payload, sequence } = await readAnswer(socket);
    if (payload[0] === OK) return { socket, greeting, ok: payload };
    if (payload[0] !== END && payload[0] !== MORE_DATA) throw unsupported('a second factor');
    if (payload[0] === MORE_DATA && payload[1] !== FULL_AUTHENTICATION) continue;
    const proof = payload[0] === END ? proofFor(readSwitch(payload), password) : null;
    if (proof !== null) send(socket, proof, sequence + 1);
    else if (tls !== null) sendPassword(socket, password, sequence + 1);
    else throw new PasswordWantedError('the server has not cached the password of this account');
  }
}

/** Null if the plugin needs the password itself. */
function proofFor({ plugin, nonce }: Challenge, password: Buffer | string): Buffer | null {
  if (plugin === CACHING_SHA2) return answerTo(nonce, password);
  if (plugin === 'mysql_native_password') return nativeAnswerTo(nonce, password);
  if (plugin === 'sha256_password') return null;
  throw unsupported(`the authentication plugin ${plugin}`);
}

function sendPassword(socket: Socket, password: Buffer | string, sequence: number): void {
  const bytes = typeof password === 'string' ? Buffer.from(password) : password;
  const packet = Buffer.alloc(4 + bytes.length + 1);
  packet.writeUIntLE(bytes.length + 1, 0, 3);
  packet[3] = sequence;
  bytes.copy(packet, 4);
  socket.write(packet, () => packet.fill(0));
}

function unsupported(what: string): Refusal {
  const message = `The account requires ${what}, which this endpoint does not support`;
  return new Refusal(ERRORS.unsupportedAuthentication, message);
}
