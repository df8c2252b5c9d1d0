/**
 * A server that logs an account in by caching_sha2_password and answers each statement with a word
 * of its own.
 */
import { randomBytes } from 'node:crypto';
import type { Socket } from 'node:net';
import { COM, SERVER_STATUS_IN_TRANS } from '../src/protocol/flags.ts';
import { answerTo, CACHING_SHA2, readLogin } from '../src/protocol/login.ts';
import { PacketReader, packetOf } from '../src/protocol/packet-reader.ts';
import { aServer, type FakeServer } from './fakes.ts';

export const USER = 'app';
export const PASSWORD = 'secret';

export interface FakeMysql extends FakeServer {
  /** Every statement, in order. */
  readonly said: string[];
  /** Connections that logged in. */
  logins: number;
  /** All login attempts, including those that failed. */
  readonly users: string[];
  /** What a login gets instead of an OK packet's payload. */
  refuses: Buffer | null;
  /** Simulates an expired password: every statement is refused. */
  isExpired: boolean;
  /** What CURRENT_ROLE() says. */
  roles: string;
  /** Does not greet. */
  isShy: boolean;
  /** A login gets no answer. */
  isSilent: boolean;
}

const CAPABILITIES = 0x0088_8208 | 0x0020_0000;
const AUTOCOMMIT = 0x0002;

function greeting(nonce: Buffer): Buffer {
  const low = Buffer.alloc(2);
  low.writeUInt16LE(CAPABILITIES & 0xffff);
  const high = Buffer.alloc(2);
  high.writeUInt16LE(CAPABILITIES >>> 16);
  const zero = Buffer.alloc(1);
  return Buffer.concat([
    Buffer.from([10]),
    Buffer.from('9.7.4\0'),
    Buffer.from([1, 0, 0, 0]),
    nonce.subarray(0, 8),
    zero,
    low,
    Buffer.from([255, AUTOCOMMIT, 0]),
    high,
    Buffer.from([21]),
    Buffer.alloc(10),
    nonce.subarray(8),
    zero,
    Buffer.from(`${CACHING_SHA2}\0`),
  ]);
}

const ok = (status: number): Buffer => Buffer.from([0, 0, 0, status, 0, 0, 0]);

/** Rows, as a client without CLIENT_DEPRECATE_EOF reads them. */
function resultOf(rows: string[][], status: number): Buffer {
  const word = (value: string): Buffer =>
    Buffer.concat([Buffer.from([value.length]), Buffer.from(value)]);
  const column = Buffer.concat([
    ...['def', '', '', '', 'value', ''].map(word),
    Buffer.from([12, 45, 0, 255, 0, 0, 0, 253, 0, 0, 0, 0, 0]),
  ]);
  const end = Buffer.from([0xfe, 0, 0, status, 0]);
  const columns = rows[0].map(() => column);
  const values = rows.map((row) => Buffer.concat(row.map(word)));
  const payloads = [Buffer.from([columns.length]), ...columns, end, ...values, end];
  return Buffer.concat(payloads.map((payload, i) => packetOf(payload, i + 1)));
}

const VARIABLES = { session_track_schema: 1, session_track_system_variables: '*' };

/**
 * The answers of a session without state to the proxy's questions. Any other gets the member's
 * name.
 */
function rowsFor(sql: string, { roles, said, target }: FakeMysql): string[][] {
  if (sql.startsWith('SHOW SESSION'))
    return [...sql.matchAll(/'(\w+)'/g)].map(([, it]) => [it, '0']);
  const seen = { variables: Object.keys(VARIABLES), sessions: [{ id: 1, holds: null }] };
  if (sql.includes('JSON_OBJECT')) return [[JSON.stringify(seen)]];
  if (!sql.includes('JSON_ARRAY')) return [[target.member]];
  const values = { ...VARIABLES, CURRENT_ROLE: roles, timestamp: said.length };
  const asked = sql.match(/(?<=@@)[\w.]+|DATABASE|CURRENT_\w+|TIMESTAMPDIFF/g);
  return [[JSON.stringify(asked.map((it) => values[it] ?? ''))]];
}

export async function aMysql(member: string): Promise<FakeMysql> {
  const said: string[] = [];
  const more = {
    said,
    logins: 0,
    users: [] as string[],
    refuses: null as Buffer | null,
    isExpired: false,
    roles: 'NONE',
    isShy: false,
    isSilent: false,
  };
  const converse = (socket: Socket): void => {
    const nonce = Buffer.from(randomBytes(20).map((byte) => byte | 1));
    if (!fake.isShy) socket.write(packetOf(greeting(nonce), 0));
    let isIn = false;
    let statements = 0;
    let status = AUTOCOMMIT;
    const reader = new PacketReader((bytes, start, end, _length, sequence) => {
      const payload = Buffer.from(bytes.subarray(start, end));
      if (!isIn) {
        // It has no TLS.
        if (payload.length === 32 || socket.destroyed) return void socket.destroy();
        const { answer, plugin, user } = readLogin(payload);
        if (plugin !== CACHING_SHA2 || !answer.equals(answerTo(nonce, PASSWORD)))
          throw new Error(`a bad login of ${String(user)} by ${plugin}`);
        fake.users.push(user.toString());
        if (fake.isSilent) return;
        if (fake.refuses !== null) {
          socket.end(packetOf(fake.refuses, sequence + 1));
          return;
        }
        isIn = true;
        fake.logins += 1;
        socket.write(packetOf(Buffer.from([1, 3]), sequence + 1));
        socket.write(packetOf(ok(status), sequence + 2));
        return;
      }
      if (payload[0] === COM.quit) {
        socket.end();
        return;
      }
      if (payload[0] === COM.stmtClose) return;
      const sql = payload[0] === COM.stmtExecute ? 'EXECUTE' : payload.toString('utf8', 1);
      said.push(sql);
      if (sql === 'BEGIN') status |= SERVER_STATUS_IN_TRANS;
      if (sql === 'COMMIT') status &= ~SERVER_STATUS_IN_TRANS;
      if (sql.startsWith('HANG')) return;
      if (fake.isExpired) {
        socket.write(packetOf(Buffer.from('\xff\x1c\x07#HY000Expired', 'latin1'), 1));
        return;
      }
      if (payload[0] === COM.stmtPrepare) {
        socket.write(packetOf(Buffer.from([0, ++statements, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0]), 1));
        return;
      }
      if (/^(SELECT|SHOW SESSION)/.test(sql)) socket.write(resultOf(rowsFor(sql, fake), status));
      else socket.write(packetOf(ok(status), 1));
    });
    socket.on('data', (chunk) => reader.push(chunk));
    socket.on('end', () => socket.end());
  };
  const server = await aServer(member, { greet: false, onSocket: converse });
  // The server's own fields change: one object, not a copy.
  const fake: FakeMysql = Object.assign(server, more);
  return fake;
}
