/**
 * The relay log gate gives the guarantee of `sync_relay_log=1` with one sync for many
 * acknowledgements. This is the agent's handle of its thread, which lives as long as one mysqld.
 * No command has a deadline: a slow disk makes it late, and the exit of mysqld ends the wait.
 */
import { Worker } from 'node:worker_threads';
import { MysqlUnreachableError } from '@radondb/mysql/client';
import { messageOf } from '@radondb/runtime';
import type { Address, GateCommand, GateMessage, GateRoute, GateSettings } from './protocol.ts';

/** In a bundle, this module is part of agent.mjs, next to relay-gate.mjs. */
const THREAD = new URL(
  import.meta.url.endsWith('.ts') ? 'thread.ts' : 'relay-gate.mjs',
  import.meta.url,
);

export class RelayGate {
  readonly #host: string;
  readonly #thread: Worker;
  readonly #sources = new Map<number, Address>();
  readonly #waiting = new Map<number, (answer: number | Error) => void>();
  #lastId = 0;
  #ended: Error | null = null;
  /** Why the source cannot be reached. mysqld sees only that the gate closed its connection. */
  connectionError: string | null = null;
  /** Changes whenever the receiver is about to start. */
  admission = Symbol();

  /** @param onFailure is called if a sync fails or the thread crashes; the gate is then closed */
  constructor(settings: GateSettings, onFailure: (error: unknown) => void) {
    this.#host = settings.host;
    this.#thread = new Worker(THREAD, { workerData: settings, execArgv: [] })
      .on('message', (message: GateMessage) => {
        if ('id' in message) this.#waiting.get(message.id)?.(message.port);
        else this.connectionError = message.connectionError;
      })
      .on('error', (error) => {
        this.#ended = new MysqlUnreachableError(`the relay log gate failed: ${messageOf(error)}`);
        onFailure(error);
      })
      .on('exit', () => this.#end());
  }

  /** Resolves when the checkpoint file and the existing relay logs are durable. */
  async start(earlier: GateRoute | undefined): Promise<void> {
    if (earlier !== undefined) await this.addressFor(earlier.source, earlier.port);
    await this.sync();
  }

  /** The local address that leads to the source once it is admitted. */
  async addressFor({ host, port }: Address, preferredPort = 0): Promise<Address> {
    const local = await this.#send({ do: 'listen', source: { host, port }, port: preferredPort });
    this.#sources.set(local, { host, port });
    return { host: this.#host, port: local };
  }

  /** The source behind a local address, or null if the address is not one of this gate. */
  sourceBehind({ host, port }: Address): Address | null {
    return (host === this.#host && this.#sources.get(port)) || null;
  }

  /** Call it while the receiver is stopped and configured for this local address. */
  async admit({ port }: Address): Promise<void> {
    this.admission = Symbol();
    await this.#send({ do: 'admit', port });
  }

  /** Once this resolves, the receiver reaches no source. It does not wait for a running sync. */
  async shut(): Promise<void> {
    await this.#send({ do: 'admit', port: null });
  }

  /** Makes everything durable that was received before this call. @throws MysqlUnreachableError */
  async sync(): Promise<void> {
    await this.#send({ do: 'sync' });
  }

  async close(): Promise<void> {
    this.#end();
    await this.#thread.terminate();
  }

  #end(): void {
    this.#ended ??= new MysqlUnreachableError('the relay log gate has stopped');
    for (const settle of this.#waiting.values()) settle(this.#ended);
  }

  #send(command: GateCommand): Promise<number> {
    if (this.#ended !== null) return Promise.reject(this.#ended);
    const id = ++this.#lastId;
    return new Promise((resolve, reject) => {
      this.#waiting.set(id, (answer) => {
        this.#waiting.delete(id);
        if (answer instanceof Error) reject(answer);
        else resolve(answer);
      });
      this.#thread.postMessage({ id, ...command });
    });
  }
}
