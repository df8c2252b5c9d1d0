/** The checked writer: a client that writes numbered rows and remembers which were acknowledged. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Connection } from 'mysql2/promise';
import { connectMysql } from '../cluster/profile.ts';
import { eventually } from '../wait.ts';

export interface Login {
  readonly host: string;
  readonly port: number;
  readonly user: string;
  readonly password: string;
  readonly database?: string;
  readonly ssl?: object;
}

export interface WriterOptions {
  /** Called again after each error. */
  readonly connect: () => Promise<Connection>;
  /** The default inserts `n` into the table `steady`. */
  readonly write?: (connection: Connection, n: number) => Promise<unknown>;
  /** Whether the next row needs a new connection. */
  readonly reconnects?: () => boolean;
  readonly first?: number;
  /** After a write. The default is no pause. */
  readonly pauseMs?: number;
  /** After an error. The default is 10 ms. With null, the first error ends the writer. */
  readonly retryMs?: number | null;
}

const insert = (connection: Connection, n: number) =>
  connection.query(`INSERT INTO steady VALUES (${n})`);

export class SteadyWriter {
  readonly acknowledged: number[] = [];
  readonly errors = new Set<string>();
  #period = { written: 0, longestStallMs: 0, lastMs: performance.now() };
  #isStopped = false;
  readonly #running: Promise<void>;

  constructor(options: WriterOptions, connected?: Connection) {
    this.#running = this.#run(options, connected);
  }

  async #run(options: WriterOptions, connected?: Connection): Promise<void> {
    const { connect, write = insert, reconnects, first = 1, pauseMs = 0, retryMs = 10 } = options;
    let connection = connected;
    // The outcome of a failed write is unknown, so its number is never used again.
    for (let n = first; !this.#isStopped; n += 1) {
      try {
        connection ??= (await connect()).on('error', () => {});
        await write(connection, n);
        this.acknowledged.push(n);
        this.#period = {
          written: this.#period.written + 1,
          longestStallMs: this.#stallMs(),
          lastMs: performance.now(),
        };
        if (pauseMs > 0) await sleep(pauseMs);
        if (!reconnects?.()) continue;
        connection.destroy();
      } catch (error) {
        this.errors.add(String(error));
        connection?.destroy();
        if (retryMs === null) return;
        await sleep(retryMs);
      }
      connection = undefined;
    }
    await connection?.end().catch(() => {});
  }

  #stallMs(): number {
    return Math.max(this.#period.longestStallMs, performance.now() - this.#period.lastMs);
  }

  /** Since it was asked last: writes, and the longest time between two of them. */
  measure() {
    const result = { written: this.#period.written, longestStallMs: Math.round(this.#stallMs()) };
    this.#period = { written: 0, longestStallMs: 0, lastMs: performance.now() };
    return result;
  }

  /** Waits for writes that are acknowledged after this call. */
  async writes(count: number): Promise<void> {
    const enough = this.acknowledged.length + count;
    const explain = () => [...this.errors];
    await eventually(`${count} more writes`, () => this.acknowledged.length >= enough, { explain });
  }

  /** @param stored rows with the column `n`, or the output of the mysql client for that column */
  assertStored(stored: string | readonly object[], where = 'the cluster'): void {
    assert.ok(this.acknowledged.length > 0, 'the writer has written nothing');
    const present = new Set(
      typeof stored === 'string' ? stored.split('\n').map(Number) : stored.map((row) => row['n']),
    );
    const lost = this.acknowledged.filter((n) => !present.has(n));
    assert.deepEqual(lost, [], `${where} lacks the rows ${lost}. Errors: ${[...this.errors]}`);
  }

  async stop() {
    await this.close();
    return { acknowledged: this.acknowledged, errors: [...this.errors] };
  }

  async close(): Promise<void> {
    this.#isStopped = true;
    await this.#running;
  }
}

/** Creates the table `steady`, and writes to it without a pause. */
export async function steadyWriter(login: Login): Promise<SteadyWriter> {
  const { host, port, user, password, database, ssl } = login;
  const connect = () => connectMysql({ host, port, user, password, database, ssl });
  const first = (await connect()).on('error', () => {});
  await first.query('CREATE TABLE IF NOT EXISTS steady (n INT PRIMARY KEY)');
  return new SteadyWriter({ connect }, first);
}
