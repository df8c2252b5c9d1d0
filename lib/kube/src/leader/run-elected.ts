/** Leader election with a Lease, so that only one process at a time runs the work. */

import { aborted, anySignal, timeoutSignal } from '@radondb/runtime';
import type { Logger } from 'pino';
import { isAlreadyExists, isConflict, isNotFound } from '../client/api-error.ts';
import { type Clock, leaseClock, sleep } from '../clock.ts';
import type { ObjectName } from '../kube-object.ts';
import type { KubeClient } from '../ports.ts';
import { LEASES } from '../resources.ts';
import {
  type LeaseRecord,
  leaseObject,
  nextLeaseStep,
  type Observation,
  observe,
  parseLease,
} from './lease-record.ts';
import { Term } from './term.ts';

/** A release is retried if it conflicts with a late renewal. */
const RELEASE_TRIES = 3;

export interface LeaseTimes {
  /** After this long without a renewal others take over. */
  readonly leaseDurationMs: number;
  /** After this long without a renewal the leader stops, well before the others start. */
  readonly renewDeadlineMs: number;
  /** The interval between renewals, and between a candidate's attempts to acquire the lease. */
  readonly retryMs: number;
  /** How long the work may take to stop after the lease is lost. See WorkNotEndedError. */
  readonly endOfWorkMs: number;
}

export const LEASE_TIMES: LeaseTimes = Object.freeze({
  leaseDurationMs: 15_000,
  renewDeadlineMs: 10_000,
  retryMs: 2_000,
  endOfWorkMs: 10_000,
});

export interface ElectionOptions {
  /** Must not have a write guard. */
  readonly client: KubeClient;
  readonly lease: ObjectName;
  /** Must be unique for each process start, so that a restarted process inherits no lease. */
  readonly identity: string;
  /** Stops gracefully: a leader finishes its work and releases the lease for its successor. */
  readonly stop: AbortSignal;
  /**
   * The leader's work. It must stop gracefully when `stop` aborts, and immediately when
   * `term.signal` aborts. All its writes must use a client that is guarded by the term. When it
   * resolves, the lease is released and the election ends.
   */
  readonly work: (term: Term) => Promise<void>;
  /** Called when the holder seen in the lease changes; empty when nobody holds it. */
  readonly onLeaderChange?: (leader: { readonly identity: string; readonly isMe: boolean }) => void;
  readonly logger: Logger;
  readonly times?: LeaseTimes;
  readonly clock?: Clock;
  readonly random?: () => number;
  /** For the times written into the lease. */
  readonly wallClock?: () => Date;
}

/**
 * Campaigns, works, and campaigns again after a lost term, until `stop` aborts or the work
 * resolves.
 * @throws what the work rejects with (unless its term was lost), or WorkNotEndedError
 */
export async function runElected(options: ElectionOptions): Promise<void> {
  const times = options.times ?? LEASE_TIMES;
  const { leaseDurationMs, renewDeadlineMs, retryMs } = times;
  if (!(retryMs < renewDeadlineMs && renewDeadlineMs < leaseDurationMs))
    throw new RangeError('lease times: retryMs < renewDeadlineMs < leaseDurationMs must hold');
  await new Election(options, times).run();
}

/** The work kept running after the lease was lost. The process should exit. */
export class WorkNotEndedError extends Error {
  override readonly name = 'WorkNotEndedError';
  readonly code = 'WORK_NOT_ENDED';

  constructor(afterMs: number) {
    super(`the leader's work did not end within ${afterMs} ms of losing the lease`);
  }
}

class Election {
  readonly #options: ElectionOptions;
  readonly #times: LeaseTimes;
  readonly #clock: Clock;
  readonly #random: () => number;
  #seen: Observation | null = null;
  #leader: string | null = null;

  constructor(options: ElectionOptions, times: LeaseTimes) {
    this.#options = options;
    this.#times = times;
    this.#clock = options.clock ?? leaseClock;
    this.#random = options.random ?? Math.random;
  }

  async run(): Promise<void> {
    const { stop } = this.#options;
    while (!stop.aborted) {
      const term = await this.#campaign();
      if (term === null) return;
      if (await this.#serve(term)) return;
    }
  }

  /** Resolves with a term, or with null when stopped. */
  async #campaign(): Promise<Term | null> {
    const { stop, logger } = this.#options;
    while (!stop.aborted) {
      try {
        const term = await this.#tryAcquire();
        if (term !== null) return term;
      } catch (error) {
        if (stop.aborted) return null;
        logger.warn(
          { err: error, lease: this.#options.lease },
          'the lease cannot be read or written',
        );
      }
      const delayMs = this.#times.retryMs * (0.8 + 0.4 * this.#random());
      await sleep(this.#clock, delayMs, stop).catch(() => {});
    }
    return null;
  }

  async #tryAcquire(): Promise<Term | null> {
    const { stop, identity } = this.#options;
    const seen = await this.#readLease(stop);
    if (seen !== null) {
      const step = nextLeaseStep(seen, identity, this.#clock.now());
      if (step.kind === 'wait') return null;
    }
    const sentAt = this.#clock.now();
    if (!(await this.#write(seen?.record ?? null, identity, stop))) return null;
    const { renewDeadlineMs } = this.#times;
    const term = new Term({ clock: this.#clock, renewDeadlineMs, sentAt });
    // After a slow response, the term may already have expired.
    return term.isHeld ? term : null;
  }

  /** Returns null if the lease does not exist. */
  async #readLease(signal: AbortSignal): Promise<Observation | null> {
    const { client, lease } = this.#options;
    try {
      const object = await client.get(LEASES, lease, { signal, timeoutMs: this.#callTimeoutMs() });
      const record = parseLease(object, this.#times.leaseDurationMs);
      this.#recordObservation(record);
    } catch (error) {
      if (!isNotFound(error)) throw error;
      this.#seen = null;
    }
    return this.#seen;
  }

  /** Returns false if another process has changed the lease first. */
  async #write(
    replaces: LeaseRecord | null,
    identity: string,
    signal: AbortSignal,
  ): Promise<boolean> {
    const { client, lease, wallClock } = this.#options;
    const object = leaseObject({
      name: lease,
      identity,
      durationMs: identity === '' ? 1000 : this.#times.leaseDurationMs,
      time: wallClock?.() ?? new Date(),
      replaces,
    });
    const options = { signal, timeoutMs: this.#callTimeoutMs() };
    try {
      const written =
        replaces === null
          ? await client.create(LEASES, object, options)
          : await client.replace(LEASES, object, options);
      this.#recordObservation(parseLease(written, this.#times.leaseDurationMs));
      return true;
    } catch (error) {
      if (isConflict(error) || isAlreadyExists(error) || isNotFound(error)) return false;
      throw error;
    }
  }

  /** A call that hangs must leave time for another try before the deadline. */
  #callTimeoutMs(): number {
    return Math.max(this.#times.retryMs, this.#times.renewDeadlineMs / 2);
  }

  #recordObservation(record: LeaseRecord): void {
    this.#seen = observe(this.#seen, record, this.#clock.now());
    if (record.holder === this.#leader) return;
    this.#leader = record.holder;
    const { identity, onLeaderChange, logger } = this.#options;
    logger.info({ leader: record.holder, identity }, 'leader changed');
    onLeaderChange?.({ identity: record.holder, isMe: record.holder === identity });
  }

  /** Works for one term. True when the election is over, false when the term was lost. */
  async #serve(term: Term): Promise<boolean> {
    const { work, stop, logger } = this.#options;
    const stopRenewing = new AbortController();
    const renewing = this.#renew(term, anySignal(stopRenewing.signal, term.signal));
    const working = work(term);
    const ended = working.then(
      () => 'ended' as const,
      () => 'ended' as const,
    );
    await Promise.race([ended, aborted(term.signal)]);
    if (term.signal.aborted) await this.#waitForWork(ended);
    stopRenewing.abort();
    await renewing;
    if (!term.isHeld) {
      logger.warn({ err: term.signal.reason }, 'leader election lost');
      await working.catch((error: unknown) => {
        logger.debug({ err: error }, 'the work ended with its term');
      });
      return stop.aborted;
    }
    await this.#release();
    term.end('the lease was released');
    await working;
    return true;
  }

  async #waitForWork(ended: Promise<'ended'>): Promise<void> {
    const { endOfWorkMs } = this.#times;
    const timeout = new AbortController();
    const late = sleep(this.#clock, endOfWorkMs, timeout.signal).then(() => 'late' as const);
    // The sleep rejects when it is canceled below.
    late.catch(() => {});
    const first = await Promise.race([ended, late]);
    timeout.abort();
    if (first === 'late') throw new WorkNotEndedError(endOfWorkMs);
  }

  async #renew(term: Term, signal: AbortSignal): Promise<void> {
    const { retryMs } = this.#times;
    let waitMs = retryMs;
    while (!signal.aborted) {
      try {
        await sleep(this.#clock, waitMs, signal);
        const outcome = await this.#renewOnce(term, signal);
        // `still-mine` means that an earlier renewal was applied but its response was lost, so our
        // resourceVersion was stale. Retry once without waiting.
        waitMs = outcome === 'still-mine' && waitMs > 0 ? 0 : retryMs;
      } catch (error) {
        if (signal.aborted) return;
        waitMs = retryMs;
        this.#options.logger.warn({ err: error }, 'cannot renew the lease; retrying');
      }
    }
  }

  async #renewOnce(term: Term, signal: AbortSignal): Promise<'renewed' | 'still-mine' | 'lost'> {
    const { identity } = this.#options;
    const sentAt = this.#clock.now();
    // A term that expired while the process was paused must end instead of being renewed.
    if (!term.isHeld) return 'lost';
    const mine = this.#seen?.record;
    if (mine !== undefined && (await this.#write(mine, identity, signal)))
      return term.renewed(sentAt) ? 'renewed' : 'lost';
    const seen = await this.#readLease(signal);
    if (seen?.record.holder === identity) return 'still-mine';
    term.end(seen === null ? 'the lease was deleted' : `${seen.record.holder} holds the lease`);
    return 'lost';
  }

  /** Best effort. If it fails, the next leader waits for the lease to expire. */
  async #release(): Promise<void> {
    const { identity } = this.#options;
    const signal = timeoutSignal(this.#times.retryMs);
    try {
      let mine = this.#seen?.record;
      for (let tries = 0; tries < RELEASE_TRIES && mine?.holder === identity; tries += 1) {
        if (await this.#write(mine, '', signal)) return;
        // An aborted renewal may still have been applied, so read the current resourceVersion.
        mine = (await this.#readLease(signal))?.record;
      }
    } catch (error) {
      this.#options.logger.warn({ err: error }, 'cannot release the lease');
    }
  }
}
