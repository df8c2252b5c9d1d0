import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { LINK_PORT } from '@radondb/api';

/** Stands in for a site's link Service. While it is cut, bytes vanish and nothing is reset. */
export class Relay {
  isCut = false;
  /** Asked before each chunk passes. */
  cutsWhen: (() => boolean) | null = null;
  /** Applies to later connections. */
  roundTripMs = 0;
  /** Of all connections and both directions together. */
  bytesPerSecond = Number.POSITIVE_INFINITY;
  bytes = 0;
  #freeAtMs = 0;
  hosts: readonly string[] = [];
  readonly #sockets = new Set<Socket>();
  #turn = 0;
  readonly #server = createServer({ noDelay: true }, (from) => {
    const host = this.hosts[this.#turn++ % this.hosts.length]!;
    const to = connect({ host, port: LINK_PORT, noDelay: true });
    const delayMs = this.roundTripMs / 2;
    const later = (work: () => void) => (delayMs === 0 ? work() : setTimeout(work, delayMs));
    for (const [a, b] of [
      [from, to],
      [to, from],
    ] as const) {
      this.#sockets.add(a);
      a.on('data', (bytes) => {
        this.isCut ||= this.cutsWhen?.() === true;
        if (!this.isCut) later(() => b.write(bytes));
        this.#throttle(a, bytes.length);
      });
      a.on('error', () => {});
      a.on('close', () => {
        this.#sockets.delete(a);
        if (!this.isCut) later(() => b.end());
      });
    }
  });

  /** Small messages do not wait behind a transfer, as with a fair queue. */
  #throttle(socket: Socket, bytes: number): void {
    this.bytes += bytes;
    const nowMs = performance.now();
    this.#freeAtMs = Math.max(this.#freeAtMs, nowMs) + (bytes * 1_000) / this.bytesPerSecond;
    if (bytes < 8_192 || this.#freeAtMs - nowMs < 20) return;
    socket.pause();
    setTimeout(() => socket.resume(), this.#freeAtMs - nowMs - 10).unref();
  }

  async listen(): Promise<string> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    return `127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Connections that have lost bytes cannot go on. */
  mend(): void {
    this.isCut = false;
    this.cutsWhen = null;
    for (const socket of this.#sockets) socket.destroy();
  }

  close(): void {
    this.#server.close();
    this.mend();
  }
}
