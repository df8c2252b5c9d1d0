/** The applications: a checked writer, and a client that runs ordinary SQL. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { MysqlConnection } from '@radondb/mysql/checker';
import type { Random } from '../checker/random.ts';
import { type Site, until } from '../support/sites/site.ts';
import { contentOf, ordinarySql } from '../support/workloads/ordinary-sql.ts';
import { Ledger } from './ledger.ts';

const WRITE_PAUSE_MS = 40;
const STEP_PAUSE_MS = 1_500;
const SCHEMAS_KEPT = 10;
/** spec.readOnly, and the lock timeouts that it or a prepared XA transaction causes. */
const EXPECTED_ERRORS = [1290, 1205];

interface Session {
  readonly connection: MysqlConnection;
  readonly era: number;
}

/**
 * Each step of the generator has a schema of its own. Rows of the ledger mark the end of the step and
 * each attempt to drop the schema, so any copy of the data says which schemas it must have.
 */
interface Step {
  readonly schema: string;
  readonly content: unknown;
  readonly doneId: number;
  readonly dropIds: number[];
}

class StatementError extends Error {}

export class Load {
  readonly ledger = new Ledger();
  readonly steps: Step[] = [];
  /** Sessions that last worked at `sinceMs`, and that the checks have not yet seen. */
  readonly closings: { sinceMs: number; atMs: number; site: Site; cause: string }[] = [];
  readonly #site: () => Site;
  readonly #random: Random;
  readonly #sql: ReturnType<typeof ordinarySql>;
  readonly #seed: number;
  #clients: Promise<void>[] = [];
  #holds = 0;
  #busy = 0;
  #schemas = 0;
  #isStopped = false;
  #lastError = '';

  constructor(site: () => Site, random: Random, seed: number) {
    this.#site = site;
    this.#random = random;
    this.#seed = seed;
    this.#sql = ordinarySql(seed);
  }

  async start(): Promise<void> {
    await this.#site().session((it) => it.rows('CREATE TABLE app.ledger (id INT PRIMARY KEY)'));
    this.#clients = [
      this.#client(WRITE_PAUSE_MS, (session) => this.#write(session)),
      this.#client(STEP_PAUSE_MS, (session) => this.#step(session)),
    ];
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#clients);
  }

  /** No statement runs meanwhile. The sessions stay open. */
  async held<T>(work: () => Promise<T>): Promise<T> {
    this.#holds += 1;
    try {
      await until('the clients are idle', async () => this.#busy === 0);
      return await work();
    } finally {
      this.#holds -= 1;
    }
  }

  /** Until a write that begins after this call has been acknowledged. */
  async writes(): Promise<void> {
    const sent = this.ledger.writes.length;
    await until('a write is acknowledged', async () => this.ledger.latest?.id > sent);
  }

  /** Until the client that runs ordinary SQL has completed another step. */
  async step(): Promise<void> {
    const done = this.steps.length;
    await until('a step of ordinary SQL is completed', async () => {
      assert.ok(this.steps.length > done, this.#lastError);
      return true;
    });
  }

  /** Checks one copy of the data, and resolves to its rows. */
  async check(where: string, connection: MysqlConnection, atMs?: number): Promise<Set<number>> {
    const ids = await idsOf(connection);
    this.ledger.check(where, ids, atMs);
    for (const { schema, content, doneId, dropIds } of this.steps) {
      if (!ids.has(doneId) || dropIds.some((id) => ids.has(id))) continue;
      const found = await contentOf((sql) => connection.rows(sql), schema);
      assert.deepEqual(found, content, `The schema ${schema} differs on ${where}.`);
    }
    return ids;
  }

  async #client(pauseMs: number, work: (session: Session) => Promise<unknown>): Promise<void> {
    let [session, site]: [Session | null, Site] = [null, this.#site()];
    let sinceMs = 0;
    for (; !this.#isStopped; await sleep(session === null ? 250 : pauseMs)) {
      if (this.#holds > 0) continue;
      this.#busy += 1;
      try {
        if (session === null || site !== this.#site()) {
          session?.connection.close();
          [session, site] = [null, this.#site()];
          sinceMs = Date.now();
          session = await this.#open(site);
        }
        await work(session);
        sinceMs = Date.now();
      } catch (error) {
        this.#lastError = error.message;
        if (session !== null && !(error instanceof StatementError))
          this.closings.push({ sinceMs, atMs: Date.now(), site, cause: error.message });
        session?.connection.close();
        session = null;
      }
      this.#busy -= 1;
    }
    session?.connection.close();
  }

  async #open(site: Site): Promise<Session> {
    // The proxy handles encrypted and unencrypted sessions differently.
    const connection = await site.connect(
      this.#random.next() < 0.5 ? { ssl: site.runtime.profile.client.ssl } : {},
    );
    try {
      await connection.rows('SET session_track_gtids = OWN_GTID, lock_wait_timeout = 20');
      for (;;) {
        const { era, latest } = this.ledger;
        const sql = `SELECT id FROM app.ledger WHERE id = ${latest?.id ?? 0}`;
        if ((await connection.rows(sql)).length > 0 || !latest) return { connection, era };
        this.ledger.missed(latest);
      }
    } catch (error) {
      connection.close();
      throw error;
    }
  }

  async #write({ connection, era }: Session, write = this.ledger.send(era, Date.now())) {
    const { gtid } = await run(connection, `INSERT INTO app.ledger VALUES (${write.id})`);
    this.ledger.acknowledge(write, gtid!, Date.now());
  }

  async #step(session: Session): Promise<void> {
    const rows = async (sql: string) => (await run(session.connection, sql)).rows;
    // A transaction manager does this after a lost session or a restore.
    const rollBackXa = (step: number) =>
      session.connection.query(`XA ROLLBACK 'gen_${this.#seed}_${step}'`);
    await rollBackXa(this.#schemas);
    const schemas = (await rows("SHOW DATABASES LIKE 'step\\_%'")).flatMap(Object.values);
    for (const old of schemas.slice(0, -SCHEMAS_KEPT)) {
      const marker = this.ledger.send(session.era, Date.now());
      this.steps.find(({ schema }) => schema === old)?.dropIds.push(marker.id);
      await this.#write(session, marker);
      await rollBackXa(Number(old.slice('step_'.length)));
      await rows(`DROP DATABASE ${old}`);
    }
    this.#schemas += 1;
    const schema = `step_${String(this.#schemas).padStart(5, '0')}`;
    for (const sql of [`CREATE DATABASE ${schema}`, `USE ${schema}`, ...this.#sql.next().value])
      await rows(sql);
    const content = await contentOf(rows, schema);
    const marker = this.ledger.send(session.era, Date.now());
    this.steps.push({ schema, content, doneId: marker.id, dropIds: [] });
    await this.#write(session, marker);
  }
}

async function run(connection: MysqlConnection, sql: string) {
  const result = await connection.query(sql);
  if (result.ok) return result;
  const { errno, message } = result.failure;
  const Failure = EXPECTED_ERRORS.includes(errno!) ? StatementError : Error;
  throw new Failure(`${message} (${sql.slice(0, 80)})`);
}

export async function idsOf(connection: MysqlConnection, table = 'app.ledger') {
  return new Set((await connection.rows(`SELECT id FROM ${table}`)).map(({ id }) => id as number));
}
