/** Limits the share of time in which one thread of a comparison uses its servers. */
import { setTimeout as delay } from 'node:timers/promises';
import { isNotOperatorSql } from '@radondb/api/v1';
import type { ByteConnection } from '../client/connection.ts';

export interface PaceOptions {
  readonly signal: AbortSignal;
  /** The share of time in which the comparison works, above 0 and at most 1. Default: 1. */
  readonly load?: number | undefined;
  /** There are no pauses while no client is at work. */
  readonly usesIdleTime?: boolean | undefined;
}

/** Looking for clients costs about as much as a small table, so it is done only this often. */
const LOOK_AFTER_WORK_MS = 25;
const CLIENT_ACTIVITY = `SELECT
  (SELECT COUNT(*) FROM performance_schema.threads
    WHERE ${isNotOperatorSql('PROCESSLIST_USER')} AND PROCESSLIST_COMMAND IN ('Query', 'Execute')
      AND NAME = 'thread/sql/one_connection'),
  (SELECT SUM(VARIABLE_VALUE) FROM performance_schema.status_by_user
    WHERE ${isNotOperatorSql('USER')} AND VARIABLE_NAME = 'Questions'),
  @@GLOBAL.gtid_executed`;

/** All time counts as work, except for pauses and what runs in `waiting`. */
export class Pace {
  readonly #options: PaceOptions;
  readonly #servers: () => readonly ByteConnection[];
  #workSinceMs = performance.now();
  #activity = '';

  constructor(options: PaceOptions, servers: () => readonly ByteConnection[]) {
    this.#options = options;
    this.#servers = servers;
  }

  /** Earlier time does not count. */
  async begin(): Promise<void> {
    if (this.#options.usesIdleTime) await this.#wasIdle();
    this.#workSinceMs = performance.now();
  }

  async waiting<T>(wait: () => Promise<T>): Promise<T> {
    const startedMs = performance.now();
    const result = await wait();
    this.#workSinceMs += performance.now() - startedMs;
    return result;
  }

  /** Pauses in proportion to the work since the last pause. */
  async rest(): Promise<void> {
    const { load = 1, usesIdleTime, signal } = this.#options;
    const workMs = (): number => performance.now() - this.#workSinceMs;
    if (load === 1 || (usesIdleTime && workMs() < LOOK_AFTER_WORK_MS)) return;
    const isIdle = usesIdleTime && (await this.#wasIdle());
    if (!isIdle) await delay(workMs() * (1 / load - 1), undefined, { signal });
    this.#workSinceMs = performance.now();
  }

  /** Whether no client of any server has been at work since the last call. */
  async #wasIdle(): Promise<boolean> {
    const rows = (await Promise.all(this.#servers().map((it) => it.rows(CLIENT_ACTIVITY)))).flat();
    const before = this.#activity;
    this.#activity = String(rows);
    return this.#activity === before && rows.every(([running]) => running === '0');
  }
}
