/** A session on a source and one on its replica. */
import { setTimeout as delay } from 'node:timers/promises';
import { type ByteConnection, SqlError } from '../client/connection.ts';
import type { ServerLogin } from '../client/login.ts';
import { textLiteral } from '../sql/names.ts';
import { Pace, type PaceOptions } from './pace.ts';
import { executedGtids, openReader, withSessions } from './session.ts';

export type Side = 'source' | 'target';

export interface PairOptions extends PaceOptions {
  /** A table for which a statement takes longer is skipped. Default: no limit. */
  readonly maxStatementMs?: number | undefined;
  /** How long one server may take to catch up with the other. Default: 60 seconds. */
  readonly catchUpSeconds?: number | undefined;
  /** How long a range is tried again after a lost connection or a lag. Default: not at all. */
  readonly retrySeconds?: number | undefined;
}

const RETRY_PAUSE_MS = 2_000;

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
  /** The pairs of one thread share it. */
  readonly pace: Pace;
  readonly #logins: Record<Side, ServerLogin>;
  readonly #options: PairOptions;
  #sessions!: Sessions;
  #isOpen = false;

  constructor(logins: Record<Side, ServerLogin>, pace: Pace, options: PairOptions) {
    this.pace = pace;
    this.#logins = logins;
    this.#options = options;
  }

  async open(): Promise<void> {
    this.#sessions = await openSessions(this.#logins, this.#options.signal);
    this.#isOpen = true;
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
  async retrying<T>(work: (isRepeated: boolean) => Promise<T>): Promise<T> {
    const { signal, retrySeconds = 0 } = this.#options;
    let deadlineMs: number | null = null;
    for (;;) {
      try {
        if (!this.#isOpen) {
          await this.open();
          await this.limitStatements();
          // A statement that waited for a dead connection was no load on the server.
          await this.pace.begin();
        }
        return await work(deadlineMs !== null);
      } catch (error) {
        deadlineMs ??= performance.now() + 1_000 * retrySeconds;
        if (!isTemporary(error) || performance.now() >= deadlineMs) throw error;
        for (const session of Object.values(this.#sessions ?? {})) session.close();
        this.#isOpen = false;
        await delay(RETRY_PAUSE_MS, undefined, { signal });
      }
    }
  }

  /** Waits until `side` has every transaction that the other has now, and returns that set. */
  async catchUp(side: Side): Promise<string> {
    const gtids = await executedGtids(side === 'source' ? this.target : this.source);
    const seconds = this.#options.catchUpSeconds ?? 60;
    const wait = `SELECT WAIT_FOR_EXECUTED_GTID_SET(${textLiteral(gtids)}, 1)`;
    for (let waited = 0; waited < seconds; waited += 1)
      if ((await this.pace.waiting(() => this[side].value(wait))) === '0') return gtids;
    throw new CatchUpError(side, seconds);
  }
}

/** Reads a value on both servers, once they answer and the replica has caught up. */
export function readWhenReady(
  logins: Record<Side, ServerLogin>,
  query: string,
  options: PairOptions,
): Promise<Record<Side, string>> {
  return withSessions(options.signal, (signal) => {
    const pair = new ServerPair(logins, new Pace(options, () => []), { ...options, signal });
    return pair.retrying(async () => {
      await pair.catchUp('target');
      await using source = pair.source,
        target = pair.target;
      return { source: await source.value(query), target: await target.value(query) };
    });
  });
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

export function isTemporary(error: unknown): boolean {
  if (error instanceof CatchUpError) return error.code === 'TARGET_BEHIND';
  return error instanceof SqlError && error.errno === null;
}
