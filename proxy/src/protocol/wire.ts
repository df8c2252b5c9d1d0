/** Reads and writes MySQL packets on a socket. It takes no byte early, so TLS can begin at any packet. */
import type { Socket } from 'node:net';
import { type ConnectionOptions, connect, type TLSSocket } from 'node:tls';
import { Cursor } from './cursor.ts';
import { CLIENT_DEPRECATE_EOF, CLIENT_QUERY_ATTRIBUTES, COM, END, ERROR } from './flags.ts';
import { packetOf } from './packet-reader.ts';
import { ERRORS, Refusal } from './refusal.ts';

export interface Header {
  readonly length: number;
  readonly sequence: number;
}

export interface Packet {
  readonly payload: Buffer;
  readonly sequence: number;
}

/** The limit of a packet that is held in memory, such as a login or a GTID set. */
export const WHOLE_PACKET_BYTES = 1024 ** 2;

const NULL = 0xfb;

/** Up to `most` bytes, as soon as there are any. @throws Error when the socket has closed */
export async function readSome(socket: Socket, most = Number.POSITIVE_INFINITY): Promise<Buffer> {
  while (socket.readableLength === 0 || socket.destroyed) {
    // This also makes a socket that has received its last byte end.
    socket.read(0);
    if (socket.readableEnded || socket.destroyed) throw closed(socket);
    await nextEvent(socket, 'readable');
  }
  // A larger size would raise the high-water mark for good, and a slow consumer would do so repeatedly.
  const size = Math.min(most, socket.readableLength, socket.readableHighWaterMark);
  return socket.read(size) as Buffer;
}

export async function readBytes(socket: Socket, length: number): Promise<Buffer> {
  const bytes = Buffer.allocUnsafe(length);
  for (let at = 0; at < length; ) at += (await readSome(socket, length - at)).copy(bytes, at);
  return bytes;
}

export async function readHeader(socket: Socket): Promise<Header> {
  const header = await readBytes(socket, 4);
  return { length: header.readUIntLE(0, 3), sequence: header.readUInt8(3) };
}

export async function readPacket(socket: Socket): Promise<Packet> {
  const { length, sequence } = await readHeader(socket);
  if (length > WHOLE_PACKET_BYTES)
    throw new Refusal(ERRORS.badHandshake, 'The packet exceeds the limit of 1 MiB');
  return { payload: await readBytes(socket, length), sequence };
}

export function send(socket: Socket, payload: Buffer, sequence: number): void {
  socket.write(packetOf(payload, sequence & 0xff));
}

/** Resolves when the socket can take more. @throws Error when it has closed */
export async function write(socket: Socket, bytes: Buffer): Promise<void> {
  if (socket.writable && socket.write(bytes)) return;
  if (socket.writable) await nextEvent(socket, 'drain');
  if (!socket.writable) throw closed(socket);
}

/** COM_QUERY as a session with these capabilities sends it. */
export function queryPayload(sql: string, capabilities: number): Buffer {
  const attributes = (capabilities & CLIENT_QUERY_ATTRIBUTES) === 0 ? [] : [0, 1];
  return Buffer.concat([Buffer.from([COM.query, ...attributes]), Buffer.from(sql)]);
}

/** Runs a statement, and returns the last column of its rows. NULL is empty. @throws Refusal */
export async function query(socket: Socket, sql: string, capabilities: number): Promise<Buffer[]> {
  const next = async (): Promise<Buffer> => {
    const { payload } = await readPacket(socket);
    if (payload[0] === ERROR) throw Refusal.from(payload);
    return payload;
  };
  send(socket, queryPayload(sql, capabilities), 0);
  const columns = new Cursor(await next()).length();
  if (columns === 0) return [];
  const definitions = columns + ((capabilities & CLIENT_DEPRECATE_EOF) === 0 ? 1 : 0);
  for (let i = 0; i < definitions; i += 1) await next();
  const values: Buffer[] = [];
  for (let row = await next(); row[0] !== END; row = await next()) {
    const cursor = new Cursor(row);
    const column = (): Buffer =>
      row[row.length - cursor.left] === NULL
        ? cursor.bytes(1).subarray(1)
        : cursor.bytes(cursor.length());
    for (let i = 1; i < columns; i += 1) column();
    values.push(column());
  }
  return values;
}

/** Without COM_QUIT, mysqld logs and counts an aborted connection. */
export function quit(socket: Socket): void {
  if (socket.writable) socket.end(packetOf(Buffer.from([COM.quit]), 0), () => socket.destroy());
}

/** Like a replica, it never verifies the host name. Destroying `socket` also ends the result. */
export async function startTls(socket: Socket, options: ConnectionOptions): Promise<TLSSocket> {
  const secure = connect({ ...options, socket, checkServerIdentity: () => undefined });
  secure.on('error', () => secure.destroy());
  await nextEvent(secure, 'secureConnect');
  if (secure.destroyed) throw closed(secure);
  return secure;
}

function nextEvent(socket: Socket, event: string): Promise<void> {
  const events = [event, 'end', 'close'];
  return new Promise((resolve) => {
    const done = (): void => {
      for (const name of events) socket.off(name, done);
      resolve();
    };
    for (const name of events) socket.on(name, done);
  });
}

function closed(socket: Socket): Error {
  return socket.errored ?? new Error('the connection was closed');
}
