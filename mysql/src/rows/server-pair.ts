/** A session on a source and one on its replica, which limit their share of the servers' time. */
import { setTimeout as delay } from 'node:timers/promises';
import { type ByteConnection, SqlError } from '../client/connection.ts';
import type { ServerLogin } from '../client/login.ts';
import { textLiteral } from '../sql/names.ts';
import { executedGtids, openReader } from './session.ts';

export type Side = 'source' | 'target';

export interface PairOptions {
  readonly signal: AbortSignal;
  /** The share of time in which a statement runs, above 0 and at most 1. Default: 1. */
  readonly load?: number | undefined;
  /** A table for which a statement takes longer is skipped. Default: no limit. */
  readonly maxStatementMs?: number | undefined;
  /** How long one server may take to catch up with the other. Default: 60 seconds. */
  readonly catchUpSeconds?: number | undefined;
}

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

export class ServerPair {
  readonly source: ByteConnection;
  readonly target: ByteConnection;
  readonly #options: PairOptions;
  #owedMs = 0;

  private constructor(source: ByteConnection, target: ByteConnection, options: PairOptions) {
    this.source = source;
    this.target = target;
    this.#options = options;
  }

  static async open(logins: Record<Side, ServerLogin>, options: PairOptions): Promise<ServerPair> {
    const open = async (side: Side): Promise<ByteConnection> => {
      const { host, port } = logins[side];
      return await openReader(logins[side], options.signal).catch((error: Error) => {
        throw new SqlError(`Cannot connect to ${host}:${port}: ${error.message}`, null);
      });
    };
    return new ServerPair(await open('source'), await open('target'), options);
  }

  /** From now on, `maxStatementMs` applies. */
  async limitStatements(): Promise<void> {
    const limit = `SET max_execution_time = ${Math.ceil(this.#options.maxStatementMs ?? 0)}`;
    await Promise.all([this.source.run(limit), this.target.run(limit)]);
  }

  /** Counts the time of `work` toward the next `rest`. */
  async timed<T>(work: () => Promise<T>): Promise<T> {
    const startedMs = performance.now();
    try {
      return await work();
    } finally {
      this.#owedMs += (performance.now() - startedMs) * (1 / (this.#options.load ?? 1) - 1);
    }
  }

  /** Pauses in proportion to the work since the last pause. */
  async rest(): Promise<void> {
    const owedMs = this.#owedMs;
    this.#owedMs = 0;
    if (owedMs > 0) await delay(owedMs, undefined, { signal: this.#options.signal });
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
