/**
 * A link forwards traffic between a client and its server. It is "held" while its session must
 * leave that server, for example before a switchover.
 */
import type { Socket } from 'node:net';
import type { Obstacle } from './protocol/obstacle.ts';
import { ignoreErrors, reset } from './protocol/wire.ts';

export interface LinkOptions {
  readonly client: Socket;
  readonly server: Socket;
  /**
   * Milliseconds that the server gets to close first after the client has ended. By default, none.
   */
  readonly endDelayMs?: number;
  /** Called if the link is held before the server's greeting. The client can use another server. */
  readonly onUnmet?: () => void;
  /** The connection to the server failed, so the client is disconnected. */
  readonly onServerLost?: () => void;
  /** Called if a held link is closed before its session could move. */
  readonly onStranded?: (obstacle: Obstacle) => void;
  /** Called once, when both sockets have closed or the client has been detached. */
  readonly onClosed?: () => void;
}

/** Milliseconds that one side may keep its connection after the other has ended. */
const LINGER_MS = 10_000;
/** Milliseconds in which a new connection is not retired, so that its login can finish. */
const LOGIN_MS = 2_000;

/**
 * Copies bytes in both directions, with backpressure. A half-close is forwarded while the other
 * direction stays open, so both sockets need `allowHalfOpen`.
 */
export class Link {
  readonly client: Socket;
  protected readonly server: Socket;
  readonly #options: LinkOptions;
  /** Whether any bytes were exchanged. Until then, the client can be given to another server. */
  isMet = false;
  protected isHeld = false;
  protected isOver = false;
  /** The proxy itself uses the connection to the server. */
  protected isBorrowed = false;
  #openSockets = 2;
  readonly #joinedAtMs = performance.now();
  /** The server has sent the last bytes, so the client's next ones begin a new command. */
  #isAnswered = false;
  #close: (() => void) | null = null;

  constructor(options: LinkOptions) {
    this.#options = options;
    this.client = options.client;
    this.server = options.server;
    this.#listen('on');
    this.server.resume();
    this.client.resume();
  }

  /** Whether the proxy can tell when no statement or transaction is under way. */
  get mayEnd(): boolean {
    return false;
  }

  /** Ends both connections with a TCP reset: nothing that is still buffered reaches either side. */
  cut(): void {
    this.#reportIfStranded();
    reset(this.client);
    reset(this.server);
  }

  /** The server is about to close its sessions, so this one is to leave as soon as it can. */
  hold(): void {
    this.isHeld = true;
    if (this.isMet || this.hasClientLeft) return;
    // The greeting would begin a login that is then cut off.
    this.letGo();
    this.server.destroy();
    this.#options.onUnmet?.();
  }

  /** Cancels `hold`. */
  release(): void {
    this.isHeld = false;
  }

  /**
   * Makes the session leave a server that keeps running, without interrupting a statement. If the
   * protocol cannot be read, only the client's next command proves that the last one has ended.
   *
   * @param close called instead of forwarding that command. Null withdraws the request.
   */
  retire(close: (() => void) | null): void {
    this.#close = close;
  }

  protected get hasClientLeft(): boolean {
    return this.client.destroyed || this.client.readableEnded;
  }

  /** What has kept the session from leaving. */
  protected get obstacle(): Obstacle {
    return 'Unobservable';
  }

  protected fromServer(chunk: Buffer): void {
    this.isMet = true;
    if (!this.client.write(chunk)) this.server.pause();
  }

  protected fromClient(chunk: Buffer): void {
    this.isMet = true;
    if (!this.server.write(chunk)) this.client.pause();
  }

  protected clientEnded(): void {
    const { endDelayMs } = this.#options;
    if (endDelayMs === undefined || this.server.readableEnded) this.server.end();
    else setTimeout(() => this.server.end(), endDelayMs).unref();
  }

  /** Lets `work` read from the server instead of the client. If it fails, both are disconnected. */
  protected async borrow(work: () => Promise<void>): Promise<void> {
    this.isBorrowed = true;
    this.server.pause().off('data', this.#onServerData);
    try {
      await work();
    } catch {
      this.#onServerError();
      if (!this.isOver) this.cut();
      return;
    }
    this.isBorrowed = false;
    if (!this.isOver) this.server.on('data', this.#onServerData).resume();
  }

  /** Detaches the client and leaves it paused. The server connection is drained until it closes. */
  protected letGo(): void {
    this.isOver = true;
    ignoreErrors(this.client.pause());
    this.#listen('off');
    const { server } = this;
    ignoreErrors(server.setTimeout(LINGER_MS, () => server.destroy()).resume());
    this.#options.onClosed?.();
  }

  #listen(how: 'on' | 'off'): void {
    this.server[how]('error', this.#onServerError);
    this.server[how]('close', this.#onServerClose);
    this.server[how]('data', this.#onServerData);
    this.server[how]('drain', this.#onServerDrain);
    this.server[how]('end', this.#onServerEnd);
    this.client[how]('error', this.#onClientError);
    this.client[how]('close', this.#onClientClose);
    this.client[how]('data', this.#onClientData);
    this.client[how]('drain', this.#onClientDrain);
    this.client[how]('end', this.#onClientEnd);
  }

  #reportIfStranded(): void {
    if (this.isHeld && !this.hasClientLeft && this.client.writable)
      this.#options.onStranded?.(this.obstacle);
  }

  readonly #onServerData = (chunk: Buffer): void => {
    this.#isAnswered = true;
    this.fromServer(chunk);
  };

  readonly #onClientData = (chunk: Buffer): void => {
    const close = this.#isAnswered && !this.mayEnd ? this.#close : null;
    this.#isAnswered = false;
    if (close === null || performance.now() - this.#joinedAtMs < LOGIN_MS) this.fromClient(chunk);
    else close();
  };

  readonly #onServerDrain = (): void => void this.client.resume();

  readonly #onClientDrain = (): void => {
    if (!this.isBorrowed) this.server.resume();
  };

  readonly #onClientEnd = (): void => this.clientEnded();

  readonly #onServerEnd = (): void => {
    this.#reportIfStranded();
    if (this.client.readableEnded) this.server.end();
    this.client.end();
    // mysqld never half-closes. Its last bytes get through, and the client has some time to close.
    this.client.setTimeout(LINGER_MS, () => this.cut());
  };

  // Forward an error as a reset, because a clean close would look like a complete response.
  readonly #onServerError = (): void => {
    if (this.isOver) return;
    this.#reportIfStranded();
    // A server may also reset the connection of a client that has already left.
    if (!this.hasClientLeft) this.#options.onServerLost?.();
    reset(this.client);
  };

  readonly #onClientError = (): void => reset(this.server);

  readonly #onServerClose = (): void => this.#closed(this.client);

  readonly #onClientClose = (): void => this.#closed(this.server);

  #closed(other: Socket): void {
    if (!finished(this.client) || !finished(this.server)) reset(other);
    this.#openSockets -= 1;
    if (this.#openSockets > 0) return;
    this.isOver = true;
    this.#options.onClosed?.();
  }
}

/** Whether both directions were closed normally. Writes may still be flushing. */
function finished(socket: Socket): boolean {
  return socket.readableEnded && socket.writableEnded;
}
