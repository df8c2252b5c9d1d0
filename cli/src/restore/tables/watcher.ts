/** The command's view of the record of a table restore. It follows the primary through failovers. */
import type { ByteConnection } from '@radondb/mysql/client';
import { NotDoneError } from '@radondb/runtime/command';
import {
  type Change,
  type Found,
  isTurnTaken,
  memoryRecord,
  type Name,
  openRecord,
  type RestoreRecord,
  storedRecord,
} from '@radondb/transfer/tables';
import type { Routes } from './routes.ts';

/** A lost node closes no connection. */
const ANSWER_MS = 15_000;

export class Watcher implements RestoreRecord, AsyncDisposable {
  /** Replaces the stored record, if `whyInMemory` says that it cannot be used. */
  memory: RestoreRecord | undefined;
  whyInMemory: string | null = null;
  readonly #routes: Routes;
  readonly #cluster: string;
  #open: { readonly session: ByteConnection; readonly route: AsyncDisposable } | null = null;

  private constructor(routes: Routes, cluster: string) {
    this.#routes = routes;
    this.#cluster = cluster;
  }

  static async open(routes: Routes, cluster: string): Promise<Watcher> {
    const watcher = new Watcher(routes, cluster);
    await using route = await routes.to(cluster);
    const session = await route.openDefiner();
    if (typeof session === 'string') {
      watcher.whyInMemory = session;
      watcher.memory = memoryRecord();
    } else {
      await using _session = session;
      await openRecord(session);
    }
    return watcher;
  }

  async read(...names: readonly Name[]): Promise<Found> {
    return await (this.memory?.read(...names) ??
      this.#use((it) => storedRecord(it).read(...names)));
  }

  async write(change: Change): Promise<void> {
    await (this.memory?.write(change) ??
      this.#use(async (session) => {
        const record = storedRecord(session);
        // The record then knows that its table exists.
        await record.read('stop');
        await record.write(change);
      }));
  }

  /** Whether any process works on a restore. */
  async isBusy(): Promise<boolean> {
    return await this.#use(isTurnTaken);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const open = this.#open;
    this.#open = null;
    await open?.session.end();
    await open?.route[Symbol.asyncDispose]();
  }

  /** After an error, the next call connects to the member that is the primary then. */
  async #use<T>(work: (session: ByteConnection) => Promise<T>): Promise<T> {
    const session = this.#open?.session ?? (await this.#connect());
    using _timer = setTimeout(() => session.close(), ANSWER_MS);
    try {
      return await work(session);
    } catch (error) {
      await this[Symbol.asyncDispose]();
      throw error;
    }
  }

  async #connect(): Promise<ByteConnection> {
    const route = await this.#routes.to(this.#cluster);
    try {
      const session = await route.openDefiner();
      if (typeof session === 'string') throw new NotDoneError(`This requires ${session}`);
      this.#open = { session, route };
      return session;
    } catch (error) {
      await route[Symbol.asyncDispose]();
      throw error;
    }
  }
}
