/** Lets a few sessions move at a time, so that thousands of idle ones do not delay those in use. */
import type { Socket } from 'node:net';

const AT_ONCE = 64;

export class MoveQueue {
  readonly #waiting = new Map<Socket, () => void>();
  readonly #moving = new Set<Socket>();

  get size(): number {
    return this.#waiting.size + this.#moving.size;
  }

  add(client: Socket, begin: () => void): void {
    this.#waiting.set(client, begin);
    this.#next();
  }

  /** The client has moved, or will not. */
  delete(client: Socket): void {
    this.#waiting.delete(client);
    if (this.#moving.delete(client)) queueMicrotask(() => this.#next());
  }

  #next(): void {
    if (this.#moving.size >= AT_ONCE) return;
    const clients = [...this.#waiting.keys()];
    const client = clients.find(({ readableLength }) => readableLength > 0) ?? clients[0];
    if (client === undefined) return;
    const begin = this.#waiting.get(client);
    this.#waiting.delete(client);
    this.#moving.add(client);
    begin?.();
  }
}
