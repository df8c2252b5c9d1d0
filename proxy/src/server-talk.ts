/** The proxy's own words with a server, on a connection that a client is or will be joined to. */
import type { Socket } from 'node:net';
import { Cursor } from './protocol/cursor.ts';
import { CLIENT_QUERY_ATTRIBUTES, COM, ERROR } from './protocol/flags.ts';
import { PacketReader, packetOf } from './protocol/packet-reader.ts';
import { ResponseReader, type SessionChange } from './protocol/response.ts';

/** The server answered with an error. Its message may name an account, never a password. */
export class ServerRefusedError extends Error {
  override readonly name = 'ServerRefusedError';
  /** As in the manual's "Server Error Message Reference". */
  readonly errno: number;

  constructor(errno: number, message: string) {
    super(`${message} (${errno})`);
    this.errno = errno;
  }
}

export interface Packet {
  readonly payload: Buffer;
  readonly sequence: number;
}

export interface Answer {
  readonly status: number;
  readonly change: SessionChange | null;
  /** The only column of the only row; empty when there is none. */
  readonly text: string;
}

export class ServerTalk {
  readonly #socket: Socket;
  readonly #timer: NodeJS.Timeout;
  readonly #packets: Packet[] = [];
  #waiting: { resolve(packet: Packet): void; reject(error: Error): void } | null = null;
  #isOver = false;

  /** The socket ends when `deadlineMs` have passed and it is still talked with. */
  constructor(socket: Socket, deadlineMs: number) {
    this.#socket = socket;
    this.#timer = setTimeout(() => socket.destroy(), deadlineMs);
    socket.on('data', this.#onData);
    socket.once('end', this.#onEnd);
    socket.once('close', this.#onEnd);
    socket.resume();
  }

  /** Lets go of the socket, which is left paused. */
  release(): void {
    clearTimeout(this.#timer);
    this.#socket.pause();
    this.#socket.removeListener('data', this.#onData);
    this.#socket.removeListener('end', this.#onEnd);
    this.#socket.removeListener('close', this.#onEnd);
  }

  /** @throws ServerRefusedError, Error when the connection is gone */
  async next(): Promise<Packet> {
    const packet = this.#packets.shift() ?? (await this.#arrival());
    if (packet.payload[0] === ERROR) throw refusalIn(packet.payload);
    return packet;
  }

  send(payload: Buffer, sequence: number): void {
    this.#socket.write(packetOf(payload, sequence));
  }

  /** One statement with at most one value as its result. @throws as `next` */
  async ask(sql: string, capabilities: number): Promise<Answer> {
    this.#socket.write(question(sql, capabilities));
    return await this.#answer(capabilities);
  }

  /**
   * Says them all, then reads the answers in their order: one way there and back instead of many. @throws as `next`, at the first that is
   * refused. Those after it are carried out all the same, and their answers still come: the connection is good for nothing else.
   */
  async askAll(statements: readonly string[], capabilities: number): Promise<readonly Answer[]> {
    this.#socket.write(Buffer.concat(statements.map((sql) => question(sql, capabilities))));
    const answers: Answer[] = [];
    while (answers.length < statements.length) answers.push(await this.#answer(capabilities));
    return answers;
  }

  async #answer(capabilities: number): Promise<Answer> {
    const response = new ResponseReader(capabilities);
    response.begin(COM.query);
    let last: Buffer = Buffer.alloc(0);
    let beforeLast = last;
    while (!response.isComplete) {
      const { payload } = await this.next();
      response.packet(payload, 0, payload.length, payload.length);
      [beforeLast, last] = [last, payload];
    }
    const { status, change } = response;
    if (beforeLast.length === 0) return { status, change, text: '' };
    const row = new Cursor(beforeLast);
    return { status, change, text: row.bytes(row.length()).toString('latin1') };
  }

  #arrival(): Promise<Packet> {
    if (this.#isOver) return Promise.reject(gone());
    return new Promise((resolve, reject) => {
      this.#waiting = { resolve, reject };
    });
  }

  readonly #reader = new PacketReader((bytes, start, end, _length, sequence) => {
    const packet = { payload: Buffer.from(bytes.subarray(start, end)), sequence };
    const waiting = this.#waiting;
    this.#waiting = null;
    if (waiting === null) this.#packets.push(packet);
    else waiting.resolve(packet);
  });

  readonly #onData = (chunk: Buffer): void => this.#reader.push(chunk);

  readonly #onEnd = (): void => {
    this.#isOver = true;
    this.#waiting?.reject(gone());
    this.#waiting = null;
  };
}

function question(sql: string, capabilities: number): Buffer {
  const attributes = (capabilities & CLIENT_QUERY_ATTRIBUTES) === 0 ? [] : [0, 1];
  return packetOf(Buffer.concat([Buffer.from([COM.query, ...attributes]), Buffer.from(sql)]), 0);
}

function gone(): Error {
  return new Error('the server closed the connection');
}

function refusalIn(payload: Buffer): ServerRefusedError {
  const errno = payload.length < 3 ? 0 : payload.readUInt16LE(1);
  // '#' and five characters of SQL state, once the client has said that it knows them.
  const from = payload[3] === 0x23 ? 9 : 3;
  return new ServerRefusedError(errno, payload.toString('utf8', from));
}
