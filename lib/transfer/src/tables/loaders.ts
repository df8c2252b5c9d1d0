/** Runs the statements of a copy in a few sessions, so that one inserts while another commits. */
import { randomUUID } from 'node:crypto';
import { EventEmitter, once } from 'node:events';
import { type ByteConnection, SqlError } from '@radondb/mysql/client';
import { prepareToLoad, resetSession } from './live.ts';

/** Including the main one. The application needs the server too. */
const SESSIONS = 4;
/** A larger load runs alone. This limits both memory and what other commits wait behind. */
const RUNNING_BYTES = 4 * 1024 * 1024;
/** The server then ends an open transaction whose client has vanished, and releases its table. */
const ABANDONED_SECONDS = 20;

export type Load = (session: ByteConnection) => Promise<void>;

export class Loaders {
  readonly #main: ByteConnection;
  readonly #open: () => Promise<ByteConnection>;
  readonly #lock = `'radondb copy ${randomUUID()}'`;
  readonly #extra: ByteConnection[] = [];
  /** The sessions that run a load, and its size. */
  readonly #busy = new Map<ByteConnection, number>();
  /** False while a session is being opened, and after one has been refused. */
  #mayOpen = true;
  #isClosed = false;
  #failure: { readonly error: unknown } | null = null;
  readonly #events = new EventEmitter();

  private constructor(main: ByteConnection, open: () => Promise<ByteConnection>) {
    this.#main = main;
    this.#open = open;
  }

  /** Afterwards the further sessions are closed, and `main` is idle. */
  static async use(
    main: ByteConnection,
    open: () => Promise<ByteConnection>,
    work: (loaders: Loaders) => Promise<void>,
  ): Promise<void> {
    const loaders = new Loaders(main, open);
    await prepare(main);
    await main.run(`DO GET_LOCK(${loaders.#lock}, 0)`);
    try {
      await work(loaders);
      loaders.#isClosed = true;
      await Promise.all(loaders.#extra.map((it) => it.end()));
    } catch (error) {
      // A load that waits for a session must not begin any more.
      loaders.#failure ??= { error };
      throw error;
    } finally {
      loaders.#isClosed = true;
      for (const session of loaders.#extra) session.close();
      while (loaders.#busy.size > 0) await once(loaders.#events, 'change');
    }
    await main.run(`DO RELEASE_LOCK(${loaders.#lock})`);
    await resetSession(main);
  }

  /**
   * Resolves when the load has begun, and rejects if an earlier one has failed. A load of infinite
   * size runs alone and in the main session. Any other must be a single transaction.
   */
  async start(bytes: number, load: Load): Promise<void> {
    for (;;) {
      if (this.#failure !== null) throw this.#failure.error;
      const total = [...this.#busy.values()].reduce((sum, it) => sum + it, bytes);
      if (this.#busy.size === 0 || total <= RUNNING_BYTES) {
        const idle = [this.#main, ...this.#extra].find((it) => !this.#busy.has(it));
        if (idle !== undefined) return void this.#run(idle, bytes, load);
        if (this.#mayOpen && this.#extra.length + 1 < SESSIONS) void this.#addSession();
      }
      await once(this.#events, 'change');
    }
  }

  /** Resolves when every load is committed. */
  async finish(): Promise<void> {
    while (this.#failure === null && this.#busy.size > 0) await once(this.#events, 'change');
    if (this.#failure !== null) throw this.#failure.error;
  }

  /** Makes the loads that are running fail at once. */
  interrupt(): void {
    for (const session of [this.#main, ...this.#extra]) session.close();
  }

  async #run(session: ByteConnection, bytes: number, load: Load): Promise<void> {
    this.#busy.set(session, bytes);
    try {
      await (session === this.#main ? load(session) : this.#whileMainLives(session, load));
    } catch (error) {
      this.#failure ??= { error };
    }
    this.#busy.delete(session);
    this.#events.emit('change');
  }

  /**
   * Once the main session has ended, the next restore may create a table of the same name, and
   * must not get a late row after its comparison. It cannot drop this table before the commit.
   */
  async #whileMainLives(session: ByteConnection, load: Load): Promise<void> {
    await session.run(`SET wait_timeout = ${ABANDONED_SECONDS}`);
    await load(session);
    if ((await session.value(`SELECT IS_USED_LOCK(${this.#lock})`)) === '')
      throw new SqlError('The main session of the restore has ended', null);
    await session.run('COMMIT');
    await session.run('SET wait_timeout = @idle_timeout');
  }

  /** Whatever refuses a session, such as max_connections, the others can do its work. */
  async #addSession(): Promise<void> {
    this.#mayOpen = false;
    let session: ByteConnection | undefined;
    try {
      session = await this.#open();
      await resetSession(session);
      await prepare(session);
      await session.run('SET autocommit = 0, @idle_timeout = @@wait_timeout');
    } catch {
      return session?.close();
    }
    if (this.#isClosed) return await session.end();
    this.#extra.push(session);
    this.#mayOpen = true;
    this.#events.emit('change');
  }
}

async function prepare(session: ByteConnection): Promise<void> {
  await prepareToLoad(session);
  // The parser then does not decode each character. Literals keep the connection's character set.
  await session.run('SET character_set_client = binary');
}
