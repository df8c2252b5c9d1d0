/** Clients that insert unique keys, reconnect after an error, and record every outcome. */
import { setTimeout as sleep } from 'node:timers/promises';
import { DRILL_TABLE, type DrillHistory, type DrillLoad, type DrillWrite } from '@radondb/api';
import { MysqlConnection, outcomeOfCommit } from '@radondb/mysql/checker';
import { messageOf } from '@radondb/runtime';
import type { ConnectionOptions } from 'mysql2';

const DEADLINES = { connectMs: 5_000, statementMs: 10_000 };
const RETRY_MS = 100;
const RETRY_FOR_MS = 60_000;
/** The key has no unique index, so that a write that is applied twice is found. */
const CREATE = `CREATE TABLE IF NOT EXISTS ${DRILL_TABLE} (id BIGINT AUTO_INCREMENT PRIMARY KEY, k BIGINT NOT NULL)`;

/** The loads of one drill share a table. */
export class Writer {
  #nextKey = 0;
  #hasTable = false;
  #writes: DrillWrite[] = [];
  #errors = 0;
  #lastError = '';
  #fromMs = 0;
  #endMs = 0;
  /** When each client sent its last acknowledged write. */
  #sentMs: number[] = [];
  #clients: Promise<unknown> = Promise.resolve();

  /** @throws Error with the cause if a client cannot write */
  async start(login: ConnectionOptions, load: DrillLoad): Promise<void> {
    await this.#end();
    this.#endMs = performance.now() + load.limitMs;
    this.#sentMs = Array.from({ length: load.clients }, () => 0);
    this.#clients = Promise.all(this.#sentMs.map((_, id) => this.#client(id, login, load)));
    if (!(await this.#allWrite())) {
      await this.#end();
      throw new Error(`Cannot write to ${login.host}:${login.port}: ${this.#lastError}`);
    }
    this.#fromMs = performance.now();
    this.#errors = 0;
    this.#lastError = '';
  }

  /** Waits for the end of an outage first. Each write is returned once. */
  async stop(): Promise<DrillHistory> {
    const isWriting = await this.#allWrite();
    await this.#end();
    return {
      fromMs: this.#fromMs,
      untilMs: performance.now(),
      writes: this.#writes.splice(0),
      errors: this.#errors,
      lastError: this.#lastError,
      isWriting,
    };
  }

  async #end(): Promise<void> {
    this.#endMs = 0;
    await this.#clients;
  }

  async #allWrite(): Promise<boolean> {
    const sinceMs = performance.now();
    while (this.#sentMs.some((it) => it < sinceMs)) {
      if (performance.now() > Math.min(sinceMs + RETRY_FOR_MS, this.#endMs)) return false;
      await sleep(10);
    }
    return true;
  }

  async #client(id: number, login: ConnectionOptions, { pauseMs }: DrillLoad): Promise<void> {
    while (performance.now() < this.#endMs) {
      let session: MysqlConnection | undefined;
      try {
        session = await MysqlConnection.open(login, DEADLINES);
        // With autocommit off in spec.mysql.config, an OK would not acknowledge a commit.
        await session.rows('SET autocommit = 1');
        if (!this.#hasTable) await session.rows(CREATE);
        this.#hasTable = true;
        while (performance.now() < this.#endMs) {
          this.#sentMs[id] = await this.#insert(session);
          if (pauseMs > 0) await sleep(pauseMs);
        }
      } catch (error) {
        this.#errors += 1;
        this.#lastError = messageOf(error);
        await sleep(RETRY_MS);
      } finally {
        session?.close();
      }
    }
  }

  /** @returns when the write was sent */
  async #insert(session: MysqlConnection): Promise<number> {
    if (session.isClosed) throw new Error('The server closed the connection.');
    const [key, sentMs] = [this.#nextKey++, performance.now()];
    const result = await session.query(`INSERT INTO ${DRILL_TABLE} (k) VALUES (?)`, [key]);
    const outcome = result.ok ? 'ok' : outcomeOfCommit(result.failure);
    this.#writes.push({ key, outcome, sentMs, endedMs: performance.now() });
    if (!result.ok) throw new Error(result.failure.message);
    return sentMs;
  }
}
