/** A client joined to its server. */
import type { Socket } from 'node:net';
import type { Conversation } from './protocol/conversation.ts';
import { COM } from './protocol/flags.ts';
import { packetOf } from './protocol/packet-reader.ts';
import { asksForLastStatement } from './protocol/settings.ts';
import { ServerTalk } from './server-talk.ts';
import { look, type MovableSession, setUp } from './session-move.ts';

export interface LinkOptions {
  readonly client: Socket;
  readonly server: Socket;
  /** Null: bytes are copied, and nothing is known of them. */
  readonly conversation: Conversation | null;
  /** The session was moved here, and its client has not spoken since. */
  readonly isMoved?: boolean;
  /** Milliseconds that the server gets to close first after the client has ended. By default, none. */
  readonly endDelayMs?: number;
  /** While held: the server had not said a word yet, and was left. The client is paused and without a listener, and may be joined to any other. */
  readonly onUnmet: () => void;
  /** The connection to the server failed, so the client is disconnected. */
  readonly onServerLost: () => void;
  /** Called once, when both are gone or the client was let go. */
  readonly onClosed: () => void;
  /** While held, at a border: the server was left. The client is paused and without a listener; null: its session cannot be moved. */
  readonly onLeft: (session: MovableSession | null) => void;
  /** The client asks what cannot be answered after a move. It is paused and without a listener. */
  readonly onUnanswerable: () => void;
}

/** Milliseconds that a client may keep a connection whose server has already said goodbye. */
const LINGER_MS = 10_000;
/** Milliseconds for the proxy's own statements: on a new connection as patient as any client, and before a hand-over as long as that can wait. */
const SET_UP_MS = 30_000;
const LEAVE_MS = 2_000;
/** Many drivers prepare, execute and close each statement: a client may go on for so many milliseconds, for the close is on its way. */
const CLOSE_MS = 50;
/** Of a COM_STMT_CLOSE, with its header. */
const CLOSE_BYTES = 9;
/** A statement that asks for the last one's result is not longer. */
const LOOKED_AT_BYTES = 1_024;
/** What the last statement did can still be asked after these. */
const NO_STATEMENTS: ReadonlySet<number | undefined> = new Set([
  ...[COM.ping, COM.statistics, COM.stmtClose, COM.stmtReset],
]);

/**
 * Copies both ways. A slow reader stops the other side's reading, and an end is passed on while the other direction keeps flowing. Both
 * sockets must allow half-open.
 */
export class Link {
  readonly #options: LinkOptions;
  readonly #client: Socket;
  readonly #server: Socket;
  readonly #conversation: Conversation | null;
  #isHeld = false;
  /** Runs from the first border at which only prepared statements were in the way. */
  #closing: NodeJS.Timeout | null = null;
  #isLate = false;
  /** One has said something to the other. */
  #isMet: boolean;
  /** The proxy itself speaks to the server: the client waits. */
  #isTalking = false;
  #isOver = false;
  #open = 2;
  /** What a moved client has sent of its first statement; null: it has spoken. */
  #first: Buffer | null;

  constructor(options: LinkOptions) {
    this.#options = options;
    this.#client = options.client;
    this.#server = options.server;
    this.#conversation = options.conversation;
    this.#isMet = options.isMoved === true;
    this.#first = options.isMoved === true ? Buffer.alloc(0) : null;
    this.#server.on('error', this.#onServerError);
    this.#server.on('close', this.#onServerClose);
    this.#server.on('data', this.#onServerData);
    this.#server.on('drain', this.#onServerDrain);
    this.#server.on('end', this.#onServerEnd);
    this.#client.on('error', this.#onClientError);
    this.#client.on('close', this.#onClientClose);
    this.#client.on('data', this.#onClientData);
    this.#client.on('drain', this.#onClientDrain);
    this.#client.on('end', this.#onClientEnd);
    this.#client.removeListener('error', ignored);
    this.#server.resume();
    this.#client.resume();
  }

  get client(): Socket {
    return this.#client;
  }

  /** The client's account; null where it is not known. */
  get user(): string | null {
    return this.#conversation?.user ?? null;
  }

  /** False: nothing has been said yet, so the client can still be joined to another server. */
  get isMet(): boolean {
    return this.#isMet;
  }

  /** Whether the proxy can tell when nothing is under way. */
  get mayEnd(): boolean {
    return this.#isMet && this.#conversation?.isFollowed === true;
  }

  /** Ends both connections with a TCP reset, at once: nothing that is still buffered reaches either side. */
  cut(): void {
    reset(this.#client);
    reset(this.#server);
  }

  /** The server will hand over: the client's next statement waits, and the server is left as soon as nothing is under way there. */
  hold(): void {
    this.#isHeld = true;
    if (this.#isMet || this.#client.destroyed || this.#client.readableEnded) {
      this.#atBorder();
      return;
    }
    // Its greeting would begin a login that the hand-over cuts off.
    this.#letGo();
    this.#server.destroy();
    this.#options.onUnmet();
  }

  /** The server stays after all. */
  release(): void {
    this.#isHeld = false;
    this.#isLate = false;
    this.#stopWaiting();
  }

  /** Whether the client may still close what it prepared. */
  #waitsForClose(): boolean {
    if (this.#isLate || this.#conversation?.isOnlyPrepared !== true) return false;
    this.#closing ??= setTimeout(() => {
      this.#isLate = true;
      this.#atBorder();
    }, CLOSE_MS);
    return true;
  }

  #stopWaiting(): void {
    if (this.#closing !== null) clearTimeout(this.#closing);
    this.#closing = null;
  }

  readonly #onServerData = (chunk: Buffer): void => {
    if (this.#isTalking) return;
    this.#isMet = true;
    const told = this.#conversation?.fromServer(chunk) ?? chunk;
    if (!this.#client.write(told)) this.#server.pause();
    if (this.#conversation === null) return;
    if (this.#isHeld || this.#conversation.isFresh) this.#atBorder();
  };

  readonly #onClientData = (chunk: Buffer): void => {
    if (this.#isTalking) {
      // Its stream was resumed by whoever had it before.
      this.#client.pause();
      this.#client.unshift(chunk);
      return;
    }
    if (this.#first !== null) {
      this.#speakFirst(chunk);
      return;
    }
    if (this.#isHeld && chunk[4] === COM.stmtClose && chunk.length > CLOSE_BYTES) {
      if (this.#conversation?.isAtBorder === true) {
        // What comes after it may be for the next primary.
        this.#onClientData(chunk.subarray(0, CLOSE_BYTES));
        this.#onClientData(chunk.subarray(CLOSE_BYTES));
        return;
      }
    }
    this.#isMet = true;
    this.#conversation?.fromClient(chunk);
    if (!this.#server.write(chunk)) this.#client.pause();
    // A close has no answer.
    if (this.#isHeld) this.#atBorder();
  };

  /** At a border nothing is under way, so that the proxy may speak to the server and hear the answer. */
  #atBorder(): void {
    const conversation = this.#conversation;
    if (conversation === null || this.#isTalking || this.#isOver) return;
    if (!conversation.isAtBorder || this.#server.readableEnded || this.#client.readableEnded)
      return;
    // Not a word to the server meanwhile: the client's next statement may ask what its last one did.
    if (this.#isHeld && !conversation.isFresh && this.#waitsForClose()) return;
    this.#isTalking = true;
    this.#client.pause();
    this.#speak(conversation).catch(() => {
      this.#onServerError();
      this.cut();
    });
  }

  async #speak(conversation: Conversation): Promise<void> {
    const talk = new ServerTalk(this.#server, this.#isHeld ? LEAVE_MS : SET_UP_MS);
    let found: Awaited<ReturnType<typeof look>> = 'in-transaction';
    try {
      if (conversation.isFresh) await setUp(talk, conversation);
      if (this.#isHeld) found = await look(talk, conversation);
    } finally {
      talk.release();
    }
    this.#isTalking = false;
    if (found !== 'in-transaction') return this.#leave(found);
    // What it asks about its last statement would be answered for the proxy's.
    if (this.#isHeld) this.#first ??= Buffer.alloc(0);
    this.#client.resume();
    this.#server.resume();
  }

  #leave(session: MovableSession | null): void {
    if (this.#isOver || this.#client.destroyed) return;
    this.#server.end(packetOf(Buffer.from([COM.quit]), 0));
    this.#letGo();
    // The beginning of a statement that has not left the proxy.
    if (this.#first !== null && this.#first.length > 0) this.#client.unshift(this.#first);
    this.#options.onLeft(session);
  }

  /** The client is somebody else's from here on; the server's end is awaited and nothing more. */
  #letGo(): void {
    this.#isOver = true;
    this.#stopWaiting();
    const client = this.#client;
    client.pause();
    client.on('error', ignored);
    client.removeListener('error', this.#onClientError);
    client.removeListener('close', this.#onClientClose);
    client.removeListener('data', this.#onClientData);
    client.removeListener('drain', this.#onClientDrain);
    client.removeListener('end', this.#onClientEnd);
    const server = this.#server;
    server.removeListener('data', this.#onServerData);
    server.removeListener('end', this.#onServerEnd);
    server.removeListener('close', this.#onServerClose);
    server.setTimeout(LEAVE_MS, () => server.destroy());
    server.resume();
    this.#options.onClosed();
  }

  /** The first statement after a move may ask what the one before did, and the new server would answer for another. */
  #speakFirst(chunk: Buffer): void {
    const said = Buffer.concat([this.#first ?? Buffer.alloc(0), chunk]);
    const length = said.length < 4 ? LOOKED_AT_BYTES : said.readUIntLE(0, 3) + 4;
    if (said.length < Math.min(length, LOOKED_AT_BYTES)) {
      this.#first = said;
      return;
    }
    this.#first = null;
    if (!this.#asksForLast(said)) {
      this.#onClientData(said);
      if (said.length === length && NO_STATEMENTS.has(said[4])) this.#first = Buffer.alloc(0);
      return;
    }
    this.#server.end(packetOf(Buffer.from([COM.quit]), 0));
    this.#letGo();
    this.#options.onUnanswerable();
  }

  #asksForLast(said: Buffer): boolean {
    const command = said[4];
    if (command === COM.stmtExecute)
      return said.length >= 9 && this.#conversation?.asksForLast(said.readUInt32LE(5)) === true;
    const isSql = command === COM.query || command === COM.stmtPrepare;
    return isSql && asksForLastStatement(said.toString('latin1', 5, LOOKED_AT_BYTES));
  }

  readonly #onServerDrain = (): void => {
    if (!this.#isTalking) this.#client.resume();
  };

  readonly #onClientDrain = (): void => {
    if (!this.#isTalking) this.#server.resume();
  };

  readonly #onClientEnd = (): void => {
    const { endDelayMs } = this.#options;
    if (endDelayMs === undefined || this.#server.readableEnded) this.#server.end();
    else setTimeout(() => this.#server.end(), endDelayMs).unref();
  };

  readonly #onServerEnd = (): void => {
    if (this.#client.readableEnded) this.#server.end();
    this.#client.end();
    // mysqld never half-closes. What it still had to say gets through, then the client has some time to go by itself.
    this.#client.setTimeout(LINGER_MS, () => this.cut());
  };

  // A broken side is passed on as a broken side: a clean end would look like a complete answer.
  readonly #onServerError = (): void => {
    if (this.#isOver) return;
    // A server may also reset the connection of a client that has already left.
    if (!this.#client.destroyed && !this.#client.readableEnded) this.#options.onServerLost();
    reset(this.#client);
  };

  readonly #onClientError = (): void => reset(this.#server);

  readonly #onServerClose = (): void => this.#closed(this.#client);

  readonly #onClientClose = (): void => this.#closed(this.#server);

  #closed(other: Socket): void {
    this.#stopWaiting();
    if (!finished(this.#client) || !finished(this.#server)) reset(other);
    this.#open -= 1;
    if (this.#open > 0) return;
    this.#isOver = true;
    this.#options.onClosed();
  }
}

/** Both directions have come to their regular end (the writing one may still be flushing). */
function finished(socket: Socket): boolean {
  return socket.readableEnded && socket.writableEnded;
}

export function reset(socket: Socket): void {
  // While the FIN is being sent, a reset fails with EINVAL and Node never closes the descriptor.
  if (socket.writableEnded && !socket.writableFinished && socket.writableLength === 0)
    socket.destroy();
  if (!socket.destroyed) socket.resetAndDestroy();
}

/** The close that follows tells what is needed. */
function ignored(): void {}
