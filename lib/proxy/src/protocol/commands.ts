/** Runs commands on a connection that is logged in. */
import type { Socket } from 'node:net';
import { Cursor } from './cursor.ts';
import { CLIENT_QUERY_ATTRIBUTES, COM } from './flags.ts';
import { packetOf } from './packet-reader.ts';
import { Refusal } from './refusal.ts';
import { ResponseReader, type SessionChange } from './response.ts';
import { readPacket } from './wire.ts';

export interface Column {
  readonly type: number;
  readonly isUnsigned: boolean;
}

export interface Answer {
  readonly error: Refusal | null;
  readonly status: number;
  readonly change: SessionChange | null;
  /** The ID of a prepared statement. */
  readonly statement: number;
  readonly columns: readonly Column[];
  /** NULL is returned as an empty buffer. */
  readonly rows: readonly (readonly Buffer[])[];
}

const NULL = 0xfb;
const UNSIGNED_FLAG = 0x20;

/** COM_QUERY as a session with these capabilities sends it. */
export function queryPayload(sql: string, capabilities: number): Buffer {
  const attributes = (capabilities & CLIENT_QUERY_ATTRIBUTES) === 0 ? [] : [0, 1];
  return Buffer.concat([Buffer.from([COM.query, ...attributes]), Buffer.from(sql)]);
}

/**
 * Sends all commands at once, and reads their answers. The server runs each, even after an error.
 * @param commands statements, or the payloads of other commands
 */
export async function exchange(
  socket: Socket,
  commands: readonly (string | Buffer)[],
  capabilities: number,
): Promise<Answer[]> {
  const payloads = commands.map((it) =>
    typeof it === 'string' ? queryPayload(it, capabilities) : it,
  );
  socket.write(Buffer.concat(payloads.map((payload) => packetOf(payload, 0))));
  const answers: Answer[] = [];
  for (const [command = 0] of payloads) answers.push(await read(socket, command, capabilities));
  return answers;
}

/** @throws Refusal if the command has failed */
export function succeeded(answer: Answer | undefined): Answer {
  if (answer?.error === null) return answer;
  throw answer?.error ?? new RangeError('a command has no answer');
}

/** Runs a statement, and returns the last column of its rows. @throws Refusal */
export async function query(socket: Socket, sql: string, capabilities: number): Promise<Buffer[]> {
  const [answer] = await exchange(socket, [sql], capabilities);
  return succeeded(answer).rows.flatMap((row) => row.slice(-1));
}

async function read(socket: Socket, command: number, capabilities: number): Promise<Answer> {
  const response = new ResponseReader(capabilities);
  response.begin(command);
  const rows: Buffer[][] = [];
  const columns: Column[] = [];
  for (;;) {
    const { payload } = await readPacket(socket);
    if (response.isInColumns) columns.push(definitionOf(payload));
    const mayBeRow = response.isInRows;
    response.packet(payload, 0, payload.length, payload.length);
    if (mayBeRow && response.isInRows) rows.push(columnsOf(payload));
    if (!response.isComplete) continue;
    const { failed, status, change, statement } = response;
    return {
      error: failed ? Refusal.from(payload) : null,
      status,
      change,
      statement,
      columns,
      rows,
    };
  }
}

/**
 * A column definition ends with its type, two bytes of flags, its decimals and two unused bytes.
 */
function definitionOf(payload: Buffer): Column {
  const at = payload.length - 6;
  return {
    type: payload.readUInt8(at),
    isUnsigned: (payload.readUInt16LE(at + 1) & UNSIGNED_FLAG) !== 0,
  };
}

function columnsOf(row: Buffer): Buffer[] {
  const columns: Buffer[] = [];
  for (const cursor = new Cursor(row); cursor.left > 0;) {
    const isNull = row[row.length - cursor.left] === NULL;
    columns.push(isNull ? cursor.bytes(1).subarray(1) : cursor.bytes(cursor.length()));
  }
  return columns;
}
