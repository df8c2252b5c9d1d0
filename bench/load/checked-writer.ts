/** A client that inserts numbered rows, and remembers which were acknowledged, and when. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Connection } from 'mysql2/promise';
import mysql from '../../test/support/mysql/mysql2.ts';
import { query } from './subjects.ts';
import type { Login } from './sysbench.ts';

const PAUSE_MS = 10;

export class CheckedWriter {
  /** In `performance.now()` time. */
  readonly acknowledged: { id: number; sentAtMs: number; atMs: number }[] = [];
  readonly #logins: Login[];
  #lastId = 0;

  /** After an error, it tries the next of the logins. */
  constructor(...logins: Login[]) {
    this.#logins = logins;
  }

  async createTable(): Promise<void> {
    await query(this.#logins[0], 'CREATE TABLE checked (id INT PRIMARY KEY)');
  }

  async run(signal: AbortSignal): Promise<void> {
    let connection: Connection | null = null;
    while (!signal.aborted) {
      try {
        if (connection === null) {
          connection = await mysql.createConnection(this.#logins[0]);
          connection.on('error', () => {});
        }
        // The outcome of a failed insert is unknown, so its number is never used again.
        const [id, sentAtMs] = [++this.#lastId, performance.now()];
        await connection.query(`INSERT INTO checked VALUES (${id})`);
        this.acknowledged.push({ id, sentAtMs, atMs: performance.now() });
      } catch {
        connection?.destroy();
        connection = null;
        this.#logins.push(this.#logins.shift());
      }
      await sleep(PAUSE_MS);
    }
    connection?.destroy();
  }

  /** The number of acknowledged rows that this server does not have. */
  async missingOn(server: Login): Promise<number> {
    const present = new Set((await query(server, 'SELECT id FROM checked')).map(({ id }) => id));
    return this.acknowledged.filter(({ id }) => !present.has(id)).length;
  }
}
