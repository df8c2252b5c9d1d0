/**
 * Lets a few sessions leave or enter a server at a time. Thousands at once would overload mysqld,
 * and the idle ones would delay those in use.
 */
import type { Socket } from 'node:net';

const AT_ONCE = 64;

interface Turn {
  readonly client: Socket;
  readonly hasCommand: () => boolean;
  readonly begin: () => void;
}

export class MoveQueue {
  readonly #waiting = new Map<Socket, Turn>();
  readonly #moving = new Set<Socket>();
  readonly #idleLimit: () => number;

  /** @param idleLimit a session without a command begins only while fewer than this are moving */
  constructor(idleLimit: () => number = () => AT_ONCE) {
    this.#idleLimit = idleLimit;
  }

  get size(): number {
    return this.#waiting.size + this.#moving.size;
  }

  add(client: Socket, hasCommand: () => boolean, begin: () => void): void {
    this.#waiting.set(client, { client, hasCommand, begin });
    this.advance();
  }

  /** The client has had its turn, or needs none. */
  delete(client: Socket): void {
    this.#waiting.delete(client);
    if (this.#moving.delete(client)) queueMicrotask(() => this.advance());
  }

  /** Call it when a session has got a command, or when the limit has changed. */
  advance(): void {
    for (let turn = this.#next(); turn !== undefined; turn = this.#next()) {
      this.#waiting.delete(turn.client);
      this.#moving.add(turn.client);
      turn.begin();
    }
  }

  #next(): Turn | undefined {
    if (this.#moving.size >= AT_ONCE) return undefined;
    for (const turn of this.#waiting.values()) if (turn.hasCommand()) return turn;
    return this.#moving.size < this.#idleLimit() ? this.#waiting.values().next().value : undefined;
  }
}
