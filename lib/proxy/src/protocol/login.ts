/** The packets of a login, and caching_sha2_password's answer to a challenge. */
import { hash } from 'node:crypto';
import { Cursor } from './cursor.ts';
import {
  CLIENT_CONNECT_WITH_DB,
  CLIENT_PLUGIN_AUTH,
  CLIENT_PLUGIN_AUTH_LENENC_CLIENT_DATA,
  END,
} from './flags.ts';

export const CACHING_SHA2 = 'caching_sha2_password';
/** After MORE_DATA: caching_sha2_password asks for the password itself. */
export const FULL_AUTHENTICATION = 4;
/** A request for TLS is the beginning of a login packet, up to the user name. */
export const SSL_REQUEST_BYTES = 32;
const PROTOCOL_VERSION = 10;
const NONCE_BYTES = 20;

/** An authentication challenge. The client proves its password by hashing it with the nonce. */
export interface Challenge {
  readonly plugin: string;
  readonly nonce: Buffer;
}

export interface Greeting extends Challenge {
  readonly version: string;
  readonly connectionId: number;
  readonly capabilities: number;
}

/** The client's handshake response. */
export interface LoginRequest {
  /** It can include capabilities that the server did not offer. */
  readonly capabilities: number;
  /** Maximum packet size, character set and filler, as they came. */
  readonly preamble: Buffer;
  readonly user: Buffer;
  readonly answer: Buffer;
  readonly database: Buffer | null;
  readonly plugin: string;
  /** Connection attributes and what else follows, as it came. */
  readonly rest: Buffer;
}

/** @throws RangeError when it is no greeting of protocol 10 */
export function readGreeting(payload: Buffer): Greeting {
  const cursor = new Cursor(payload);
  if (cursor.int(1) !== PROTOCOL_VERSION) throw new RangeError('not protocol 10');
  const version = cursor.upToZero().toString('latin1');
  const connectionId = cursor.int(4);
  const begin = cursor.bytes(8);
  cursor.skip(1);
  const low = cursor.int(2);
  cursor.skip(3);
  const capabilities = (low | (cursor.int(2) << 16)) >>> 0;
  cursor.skip(11);
  const nonce = unpooled(Buffer.concat([begin, cursor.bytes(NONCE_BYTES - begin.length)]));
  cursor.skip(1);
  return {
    version,
    connectionId,
    capabilities,
    nonce,
    plugin: cursor.upToZero().toString('latin1'),
  };
}

/** A copy of a greeting without some capabilities, and optionally with another connection ID. */
export function alteredGreeting(payload: Buffer, withheld: number, connectionId?: number): Buffer {
  const offered = readGreeting(payload).capabilities & ~withheld;
  const altered = Buffer.from(payload);
  // After the version come the connection ID, eight bytes of the nonce and a filler.
  const idAt = payload.indexOf(0, 1) + 1;
  if (connectionId !== undefined) altered.writeUInt32LE(connectionId, idAt);
  altered.writeUInt16LE(offered & 0xffff, idAt + 13);
  altered.writeUInt16LE(offered >>> 16, idAt + 18);
  return altered;
}

/** AuthSwitchRequest: another plugin, another challenge. @throws RangeError */
export function readSwitch(payload: Buffer): Challenge {
  const cursor = new Cursor(payload);
  if (cursor.int(1) !== END) throw new RangeError('no AuthSwitchRequest');
  const plugin = cursor.upToZero().toString('latin1');
  return { plugin, nonce: cursor.bytes(Math.min(NONCE_BYTES, cursor.left)) };
}

/**
 * HandshakeResponse41 of a client with CLIENT_PLUGIN_AUTH and CLIENT_SECURE_CONNECTION.
 * @throws RangeError
 */
export function readLogin(payload: Buffer): LoginRequest {
  const cursor = new Cursor(unpooled(payload));
  const capabilities = cursor.int(4);
  const preamble = cursor.bytes(28);
  const user = cursor.upToZero();
  const isLong = (capabilities & CLIENT_PLUGIN_AUTH_LENENC_CLIENT_DATA) !== 0;
  const answer = cursor.bytes(isLong ? cursor.length() : cursor.int(1));
  const hasDatabase = (capabilities & CLIENT_CONNECT_WITH_DB) !== 0;
  const database = hasDatabase ? cursor.upToZero() : null;
  const plugin =
    (capabilities & CLIENT_PLUGIN_AUTH) === 0 ? '' : cursor.upToZero().toString('latin1');
  return {
    capabilities,
    preamble,
    user,
    answer,
    plugin,
    database: database === null || database.length === 0 ? null : database,
    rest: cursor.bytes(cursor.left),
  };
}

/** A session keeps these bytes. A slice of Node's buffer pool would keep all 64 KiB of it. */
function unpooled(bytes: Buffer): Buffer {
  return Buffer.from(Uint8Array.from(bytes).buffer);
}

export function writeLogin(login: LoginRequest): Buffer {
  const { database } = login;
  const flags =
    database === null
      ? login.capabilities & ~CLIENT_CONNECT_WITH_DB
      : login.capabilities | CLIENT_CONNECT_WITH_DB;
  const capabilities = Buffer.alloc(4);
  capabilities.writeUInt32LE(flags >>> 0);
  const zero = Buffer.alloc(1);
  return Buffer.concat([
    capabilities,
    login.preamble,
    login.user,
    zero,
    // Below 251 both ways to write a length are one byte.
    Buffer.from([login.answer.length]),
    login.answer,
    ...(database === null ? [] : [database, zero]),
    Buffer.from(login.plugin, 'latin1'),
    zero,
    login.rest,
  ]);
}

/**
 * XOR(SHA256(password), SHA256(SHA256(SHA256(password)), nonce)): the manual's
 * "caching_sha2_password", fast path.
 */
export function answerTo(nonce: Buffer, password: Buffer | string): Buffer {
  return scramble('sha256', password, (twice) => [twice, nonce]);
}

/** The same for mysql_native_password. */
export function nativeAnswerTo(nonce: Buffer, password: Buffer | string): Buffer {
  return scramble('sha1', password, (twice) => [nonce, twice]);
}

function scramble(
  algorithm: string,
  password: Buffer | string,
  withNonce: (twice: Buffer) => Buffer[],
): Buffer {
  if (password.length === 0) return Buffer.alloc(0);
  const once = hash(algorithm, password, 'buffer');
  const mask = hash(algorithm, Buffer.concat(withNonce(hash(algorithm, once, 'buffer'))), 'buffer');
  return Buffer.from(once.map((byte, at) => byte ^ (mask[at] ?? 0)));
}
