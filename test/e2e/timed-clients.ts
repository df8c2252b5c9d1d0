/** Clients that insert rows through a Service, and record how long a fault keeps them waiting. */
import { connect, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { type ConnectionOptions, createConnection } from '../support/mysql/mysql2.ts';
import { eventually } from '../support/wait.ts';

/** Zero means no timeout. */
export interface Timeouts {
  readonly connectMs: number;
  readonly readMs: number;
}

/** One insert, including the login if it needed one. */
export interface Attempt {
  readonly id: number;
  readonly startMs: number;
  endMs?: number;
  /** `ok`, `waiting`, or the code of the error. */
  outcome: string;
}

interface Session {
  /** Returns the first column. */
  query(sql: string): Promise<unknown[]>;
  close(): void;
}

const INSERT_EVERY_MS = 200;
const CONNECT_EVERY_MS = 500;

export class TimedClients {
  readonly attempts: Attempt[] = [];
  readonly #login: ConnectionOptions;
  readonly #sockets = new Set<Socket>();
  #isStopped = false;

  constructor(login: ConnectionOptions) {
    this.#login = login;
  }

  async open({ connectMs, readMs }: Timeouts): Promise<Session> {
    const stream = connect({ host: this.#login.host, port: 3306, noDelay: true });
    this.#sockets.add(stream.on('close', () => this.#sockets.delete(stream)));
    const options = { ...this.#login, stream, connectTimeout: connectMs, rowsAsArray: true };
    const connection = (await createConnection(options)).on('error', () => {});
    return {
      query: async (sql) => [(await connection.query({ sql, timeout: readMs }))[0]].flat(2),
      close: () => void stream.destroy(),
    };
  }

  /** Starts a client whose first session is on that proxy. It reconnects after each error. */
  async startSession(proxyIp: string, timeouts: Timeouts): Promise<readonly Attempt[]> {
    const openThere = async (): Promise<Session | undefined> => {
      const candidate = await this.open(timeouts);
      const [user] = await candidate.query('SELECT USER()');
      if (String(user).endsWith(`@${proxyIp}`)) return candidate;
      candidate.close();
      return undefined;
    };
    let session: Session | undefined = await eventually(`a session on ${proxyIp}`, openThere, {
      retry: true,
    });
    return this.#repeat(INSERT_EVERY_MS, async (own) => {
      const isOk = await this.#insert(own, async () => (session ??= await this.open(timeouts)));
      if (isOk) return;
      session?.close();
      session = undefined;
    });
  }

  /** Starts to open connections at a fixed rate, each for one insert. */
  startArrivals(timeouts: Timeouts): readonly Attempt[] {
    return this.#repeat(CONNECT_EVERY_MS, async (own) => {
      let session: Session | undefined;
      const open = async (): Promise<Session> => (session = await this.open(timeouts));
      void this.#insert(own, open).then(() => session?.close());
    });
  }

  stop(): void {
    this.#isStopped = true;
    for (const socket of this.#sockets) socket.destroy();
  }

  #repeat(everyMs: number, step: (own: Attempt[]) => Promise<void>): readonly Attempt[] {
    const own: Attempt[] = [];
    const run = async (): Promise<void> => {
      for (; !this.#isStopped; await sleep(everyMs)) await step(own);
    };
    void run();
    return own;
  }

  async #insert(own: Attempt[], open: () => Promise<Session>): Promise<boolean> {
    const id = this.attempts.length;
    const attempt: Attempt = { id, startMs: performance.now(), outcome: 'waiting' };
    for (const list of [own, this.attempts]) list.push(attempt);
    try {
      await (await open()).query(`INSERT INTO app.timed (id) VALUES (${id})`);
      attempt.outcome = 'ok';
    } catch (error) {
      attempt.outcome = error.code ?? error.message;
    }
    attempt.endMs = performance.now();
    return attempt.outcome === 'ok';
  }
}
