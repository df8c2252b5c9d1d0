/** A session on a source and one on its replica, which limit their share of the servers' time. */
import { setTimeout as delay } from 'node:timers/promises';
import { isNotOperatorSql } from '@radondb/api/v1';
import { type ByteConnection, SqlError } from '../client/connection.ts';
import type { ServerLogin } from '../client/login.ts';
import { textLiteral } from '../sql/names.ts';
import { executedGtids, openReader } from './session.ts';

export type Side = 'source' | 'target';

export interface PairOptions {
  readonly signal: AbortSignal;
  /** The share of time in which a statement runs, above 0 and at most 1. Default: 1. */
  readonly load?: number | undefined;
  /** Up to this much query time is not followed by pauses while no client is at work. Default: 0. */
  readonly idleWorkMs?: number | undefined;
  /** A table for which a statement takes longer is skipped. Default: no limit. */
  readonly maxStatementMs?: number | undefined;
  /** How long one server may take to catch up with the other. Default: 60 seconds. */
  readonly catchUpSeconds?: number | undefined;
  /** How long a range is tried again after a lost connection or a lag. Default: not at all. */
  readonly retrySeconds?: number | undefined;
}

const RETRY_PAUSE_MS = 2_000;
/** Looking for clients costs about as much as a small table, so it is done only this often. */
const LOOK_AFTER_WORK_MS = 25;
const CLIENT_ACTIVITY = `SELECT
  (SELECT COUNT(*) FROM performance_schema.threads
    WHERE ${isNotOperatorSql('PROCESSLIST_USER')} AND PROCESSLIST_COMMAND IN ('Query', 'Execute')
      AND NAME = 'thread/sql/one_connection'),
  (SELECT SUM(VARIABLE_VALUE) FROM performance_schema.status_by_user
    WHERE ${isNotOperatorSql('USER')} AND VARIABLE_NAME = 'Questions'),
  @@GLOBAL.gtid_executed`;

export class CatchUpError extends Error {
  override readonly name = 'CatchUpError';
  readonly code: 'TARGET_BEHIND' | 'TARGET_AHEAD';

  constructor(late: Side, seconds: number) {
    super(
      late === 'target'
        ? `The replica is more than ${seconds} seconds behind, or its replication has stopped`
        : `The replica has had transactions that its source lacks for ${seconds} seconds`,
    );
    this.code = late === 'target' ? 'TARGET_BEHIND' : 'TARGET_AHEAD';
  }
}

type Sessions = Readonly<Record<Side, ByteConnection>>;

export class ServerPair {
  readonly #logins: Record<Side, ServerLogin>;
  readonly #options: PairOptions;
  #sessions: Sessions;
  /** The query time since the last pause. */
  #workMs = 0;
  #idleWorkMs: number;
  #activity = '';

  private constructor(logins: Record<Side, ServerLogin>, sessions: Sessions, options: PairOptions) {
    this.#logins = logins;
    this.#sessions = sessions;
    this.#options = options;
    this.#idleWorkMs = options.idleWorkMs ?? 0;
  }

  static async open(logins: Record<Side, ServerLogin>, options: PairOptions): Promise<ServerPair> {
    const pair = new ServerPair(logins, await openSessions(logins, options.signal), options);
    if (pair.#idleWorkMs > 0) await pair.#wasIdle();
    return pair;
  }

  get source(): ByteConnection {
    return this.#sessions.source;
  }

  get target(): ByteConnection {
    return this.#sessions.target;
  }

  /** From now on, `maxStatementMs` applies. */
  async limitStatements(): Promise<void> {
    const limit = `SET max_execution_time = ${Math.ceil(this.#options.maxStatementMs ?? 0)}`;
    await Promise.all([this.source.run(limit), this.target.run(limit)]);
  }

  /** Repeats `work` in new sessions, with limited statements, after a lost connection or a lag. */
  async retrying<T>(work: () => Promise<T>): Promise<T> {
    const { signal, retrySeconds = 0 } = this.#options;
    let deadlineMs: number | null = null;
    for (;;) {
      try {
        if (deadlineMs !== null) {
          this.#sessions = await openSessions(this.#logins, signal);
          await this.limitStatements();
        }
        return await work();
      } catch (error) {
        deadlineMs ??= performance.now() + 1_000 * retrySeconds;
        if (!isTemporary(error) || performance.now() >= deadlineMs) throw error;
        this.source.close();
        this.target.close();
        // A statement that waited for a dead connection was no load on the server.
        this.#workMs = 0;
        await delay(RETRY_PAUSE_MS, undefined, { signal });
      }
    }
  }

  /** Counts the time of `work` toward the next `rest`. */
  async timed<T>(work: () => Promise<T>): Promise<T> {
    const startedMs = performance.now();
    try {
      return await work();
    } finally {
      this.#workMs += performance.now() - startedMs;
    }
  }

  /** Pauses in proportion to the work since the last pause. */
  async rest(): Promise<void> {
    const { load = 1, signal } = this.#options;
    const workMs = this.#workMs;
    const mayGoOn = workMs < this.#idleWorkMs;
    if (load === 1 || workMs === 0 || (mayGoOn && workMs < LOOK_AFTER_WORK_MS)) return;
    this.#workMs = 0;
    if (mayGoOn && (await this.#wasIdle())) this.#idleWorkMs -= workMs;
    else await delay(workMs * (1 / load - 1), undefined, { signal });
  }

  /** Whether no client of either server has been at work since the last call. */
  async #wasIdle(): Promise<boolean> {
    const read = () =>
      Promise.all([this.source, this.target].map((it) => it.rows(CLIENT_ACTIVITY)));
    const rows = (await this.retrying(() => this.timed(read))).flat();
    const before = this.#activity;
    this.#activity = String(rows);
    return this.#activity === before && rows.every(([running]) => running === '0');
  }

  /** Waits until `side` has every transaction that the other has now, and returns that set. */
  async catchUp(side: Side): Promise<string> {
    const gtids = await executedGtids(side === 'source' ? this.target : this.source);
    const seconds = this.#options.catchUpSeconds ?? 60;
    const wait = `SELECT WAIT_FOR_EXECUTED_GTID_SET(${textLiteral(gtids)}, 1)`;
    for (let waited = 0; waited < seconds; waited += 1)
      if ((await this[side].value(wait)) === '0') return gtids;
    throw new CatchUpError(side, seconds);
  }
}

async function openSessions(
  logins: Record<Side, ServerLogin>,
  signal: AbortSignal,
): Promise<Sessions> {
  const open = async (side: Side): Promise<ByteConnection> => {
    const { host, port } = logins[side];
    return await openReader(logins[side], signal).catch((error: Error) => {
      throw new SqlError(`Cannot connect to ${host}:${port}: ${error.message}`, null);
    });
  };
  const source = await open('source');
  try {
    return { source, target: await open('target') };
  } catch (error) {
    source.close();
    throw error;
  }
}

function isTemporary(error: unknown): boolean {
  if (error instanceof CatchUpError) return error.code === 'TARGET_BEHIND';
  return error instanceof SqlError && error.errno === null;
}
