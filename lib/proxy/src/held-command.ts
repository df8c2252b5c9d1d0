/**
 * Reads from a client whose session has no server. A socket reports its end only when its data has
 * been read, and the statement of a client that has disconnected must not be started.
 */
import type { Socket } from 'node:net';
import { ClientQueue, HEAD_BYTES } from './protocol/client-queue.ts';

export class HeldCommand {
  readonly #client: Socket;
  readonly #onCommand: () => void;
  readonly #queue = new ClientQueue();
  /** Since when the client has been waiting for an answer. Null while it is idle. */
  sinceMs: number | null;

  /** @param onCommand called when an idle client sends a command or disconnects */
  constructor(client: Socket, onCommand: () => void) {
    this.#client = client;
    this.#onCommand = onCommand;
    this.sinceMs = client.readableLength > 0 ? performance.now() : null;
    client.on('readable', this.#read).on('end', this.#wake).on('close', this.#wake);
  }

  /** Returns the bytes to the socket, for its next reader. */
  release(): void {
    const client = this.#client;
    client.off('readable', this.#read).off('end', this.#wake).off('close', this.#wake);
    if (this.#queue.size > 0 && client.readable) client.unshift(this.#queue.takeAll());
  }

  readonly #read = (): void => {
    while (this.#queue.size <= HEAD_BYTES) {
      const chunk = this.#client.read() as Buffer | null;
      if (chunk === null) break;
      this.#queue.push(chunk);
    }
    if (this.#queue.size > 0) this.#wake();
  };

  readonly #wake = (): void => {
    if (this.sinceMs !== null) return;
    this.sinceMs = performance.now();
    this.#onCommand();
  };
}
