import { setTimeout as delay } from 'node:timers/promises';
import { MysqlConnection } from '@radondb/mysql/checker';
import type { ConnectionOptions } from 'mysql2';
import { INITIAL_VALUE } from '../checker/register-history.ts';
import type { FinalState } from '../checker/verdict.ts';
import { readFinalState } from './final-state.ts';
import { MysqlSession, serverOf, WHO_ANSWERS } from './mysql-session.ts';
import type {
  ChaosDatabase,
  ClusterView,
  MemberView,
  Session,
  SessionDeadlines,
  WorkloadShape,
} from './ports.ts';

export const DATABASE = 'radondb_chaos';
const LOOPBACK = '127.0.0.1';
/** The cluster has just started, and on a busy machine not everything has come to rest. */
const PREPARE_DEADLINES = { connectMs: 30_000, statementMs: 60_000 };
const PREPARE_TRIES = 5;
const PREPARE_AGAIN_MS = 2_000;
const RETURN_DEADLINES = { connectMs: 500, statementMs: 500 };
const DIRECT_DEADLINES = { connectMs: 5_000, statementMs: 60_000 };

/** No unique key on `k`: a write that is applied twice must show. */
const SCHEMA: readonly string[] = [
  `DROP DATABASE IF EXISTS ${DATABASE}`,
  `CREATE DATABASE ${DATABASE}`,
  `USE ${DATABASE}`,
  'CREATE TABLE entries (id BIGINT AUTO_INCREMENT PRIMARY KEY, k BIGINT NOT NULL, process INT NOT NULL)',
  'CREATE TABLE counters (id INT PRIMARY KEY, n BIGINT NOT NULL)',
  'CREATE TABLE lists (id INT PRIMARY KEY, items MEDIUMTEXT NOT NULL)',
  'CREATE TABLE registers (id INT PRIMARY KEY, v BIGINT NOT NULL)',
  'CREATE TABLE accounts (id INT PRIMARY KEY, balance BIGINT NOT NULL)',
  'CREATE TABLE ballast (id INT AUTO_INCREMENT PRIMARY KEY, bytes VARBINARY(1000) NOT NULL)',
  'CREATE TABLE ledger (id BIGINT AUTO_INCREMENT PRIMARY KEY, k BIGINT NOT NULL, from_account INT NOT NULL, to_account INT NOT NULL, amount BIGINT NOT NULL)',
];

/** Nobody reads or writes it again: it makes copies, pages and logs as large as they are for people. */
export const ONE_MEGABYTE = `INSERT INTO ballast (bytes)
  WITH RECURSIVE rows_of AS (SELECT 1 AS n UNION ALL SELECT n + 1 FROM rows_of WHERE n < 1000) SELECT RANDOM_BYTES(1000) FROM rows_of`;

/** Where the application account signs in. */
export interface Credentials {
  readonly host: string;
  readonly port: number;
  readonly user: string;
  readonly password: string;
  readonly ssl?: { readonly ca?: string; readonly rejectUnauthorized?: boolean } | undefined;
}

export class MysqlDatabase implements ChaosDatabase {
  readonly #credentials: Credentials;
  readonly #megabytes: number;

  /** @param megabytes that the database holds before the workload begins */
  constructor(credentials: Credentials, megabytes = 0) {
    this.#credentials = credentials;
    this.#megabytes = megabytes;
  }

  /** Tried again from the beginning: a cluster that has just started may still change its primary on a busy machine. */
  async prepare(shape: WorkloadShape): Promise<string> {
    for (let tries = 1; ; tries += 1) {
      try {
        return await this.#prepare(shape);
      } catch (error) {
        if (tries >= PREPARE_TRIES) throw error;
        await delay(PREPARE_AGAIN_MS);
      }
    }
  }

  async #prepare(shape: WorkloadShape): Promise<string> {
    const connection = await MysqlConnection.open(this.#options(), PREPARE_DEADLINES);
    try {
      for (const statement of SCHEMA) await connection.rows(statement);
      for (let id = 0; id < shape.counters; id += 1) {
        await connection.rows('INSERT INTO counters VALUES (?, 0)', [id]);
      }
      for (let id = 0; id < shape.registers; id += 1) {
        await connection.rows('INSERT INTO registers VALUES (?, ?)', [id, INITIAL_VALUE]);
      }
      for (let id = 0; id < shape.accounts; id += 1) {
        await connection.rows('INSERT INTO accounts VALUES (?, ?)', [id, shape.initialBalance]);
      }
      for (let mb = 0; mb < this.#megabytes; mb += 1) await connection.rows(ONE_MEGABYTE);
      const [row] = await connection.rows('SELECT VERSION() AS version');
      return String(row?.['version']);
    } finally {
      connection.close();
    }
  }

  async connect(deadlines: SessionDeadlines): Promise<Session> {
    const options = { ...this.#options(), database: DATABASE };
    const connection = await MysqlConnection.open(options, deadlines);
    try {
      // Waiting for the locks of a commit in doubt shall end before the client's patience does.
      await connection.rows(
        'SET SESSION session_track_gtids = OWN_GTID, innodb_lock_wait_timeout = 2',
      );
      const [row] = await connection.rows(WHO_ANSWERS);
      return new MysqlSession(connection, serverOf(row));
    } catch (error) {
      connection.close();
      throw error;
    }
  }

  async isReplicaAgain(member: MemberView): Promise<boolean> {
    try {
      const connection = await this.#direct(member, RETURN_DEADLINES);
      try {
        const [row] = await connection.rows(
          "SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync_replica_status'",
        );
        return row?.['Value'] === 'ON';
      } finally {
        connection.close();
      }
    } catch {
      return false;
    }
  }

  async unsafeCommits(member: MemberView): Promise<number | null> {
    try {
      const connection = await this.#direct(member);
      try {
        const [row] = await connection.rows("SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync_source_no_tx'");
        return row === undefined ? null : Number(row['Value']);
      } finally {
        connection.close();
      }
    } catch {
      return null;
    }
  }

  async finalState(view: ClusterView): Promise<FinalState> {
    return await readFinalState(view, (member) => this.#direct(member));
  }

  /** Past the proxies, to the member itself. */
  async #direct(
    member: MemberView,
    deadlines: SessionDeadlines = DIRECT_DEADLINES,
  ): Promise<MysqlConnection> {
    if (member.mysqlPort === null)
      throw new Error(`the status has no mysqlPort for ${member.name}`);
    const options = { ...this.#options(), host: LOOPBACK, port: member.mysqlPort };
    return await MysqlConnection.open(options, deadlines);
  }

  #options(): ConnectionOptions {
    const { host, port, user, password, ssl } = this.#credentials;
    return { host, port, user, password, ...(ssl && { ssl }) };
  }
}
