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

  get size(): number {
    return this.#waiting.size + this.#moving.size;
  }

  add(client: Socket, hasCommand: () => boolean, begin: () => void): void {
    this.#waiting.set(client, { client, hasCommand, begin });
    this.#next();
  }

  /** The client has had its turn, or needs none. */
  delete(client: Socket): void {
    this.#waiting.delete(client);
    if (this.#moving.delete(client)) queueMicrotask(() => this.#next());
  }

  #next(): void {
    if (this.#moving.size >= AT_ONCE) return;
    const turns = [...this.#waiting.values()];
    const turn = turns.find(({ hasCommand }) => hasCommand()) ?? turns[0];
    if (turn === undefined) return;
    this.#waiting.delete(turn.client);
    this.#moving.add(turn.client);
    turn.begin();
  }
}
