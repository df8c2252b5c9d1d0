/** A simulated election candidate with its own clock, which can be paused at any point. */
import assert from 'node:assert/strict';
import { setImmediate as turn } from 'node:timers/promises';
import { createKubeClient } from '../../src/client/kube-client.ts';
import { LEASE_TIMES, type LeaseTimes, runElected } from '../../src/leader/run-elected.ts';
import { LeadershipLostError, type Term } from '../../src/leader/term.ts';
import { CONFIG_MAPS, LEASES } from '../../src/resources.ts';
import { aConfigMap, silent } from './builders.ts';
import { type DirectOptions, directTransport, type Fate } from './direct-transport.ts';
import type { ApiRequest, FakeApiServer } from './fake-api-server.ts';
import { ManualClock } from './manual-clock.ts';

export const LEASE = { namespace: 'default', name: 'leader' };

export class Candidate {
  readonly identity: string;
  readonly clock = new ManualClock();
  readonly stop = new AbortController();
  readonly terms: Term[] = [];
  readonly leaders: string[] = [];
  readonly done: Promise<void>;
  fate: (request: ApiRequest) => Fate = () => 'through';
  answersAfter: (request: ApiRequest) => Promise<void> = () => Promise.resolve();
  isPaused = false;
  /** The number of event loop turns that the work takes to stop. */
  turnsToStop = 0;
  writes = 0;
  #pausedMs = 0;
  readonly #server: FakeApiServer;

  constructor(
    server: FakeApiServer,
    identity: string,
    options: { readonly wallClock?: () => Date; readonly times?: LeaseTimes } = {},
  ) {
    this.identity = identity;
    this.#server = server;
    const direct: DirectOptions = {
      fate: (request) => this.fate(request),
      answersAfter: (request) => this.answersAfter(request),
    };
    this.done = runElected({
      client: createKubeClient({ transport: directTransport(server, direct) }),
      lease: LEASE,
      identity,
      stop: this.stop.signal,
      work: (term) => this.#work(term),
      onLeaderChange: (leader) => void this.leaders.push(leader.identity),
      logger: silent,
      times: options.times ?? LEASE_TIMES,
      clock: this.clock,
      random: () => 0.5,
      ...(options.wallClock === undefined ? {} : { wallClock: options.wallClock }),
    });
    this.done.catch(() => {});
  }

  /** Whether its own clock lets it write at this moment. */
  get isLeading(): boolean {
    return this.terms.at(-1)?.isHeld ?? false;
  }

  /** Lets time pass for it; a paused one notices when it resumes. */
  async advance(byMs: number): Promise<void> {
    if (this.isPaused) {
      this.#pausedMs += byMs;
      return;
    }
    this.clock.advance(byMs);
    await settle();
  }

  /** After a pause, the work runs before any timer does. */
  resume(): void {
    this.isPaused = false;
    this.clock.pause(this.#pausedMs);
    this.#pausedMs = 0;
  }

  /** Attempts one write. Returns false if the write guard rejected it. */
  async write(): Promise<boolean> {
    const guard = this.terms.at(-1);
    assert.ok(guard !== undefined, 'it has never led');
    const transport = directTransport(this.#server, {
      fate: (request) => this.fate(request),
      onWrite: () =>
        assert.equal(holderOf(this.#server), this.identity, 'a write without the lease'),
    });
    const client = createKubeClient({ transport, guard });
    const object = aConfigMap('work', { by: this.identity, n: String(this.writes) });
    const { signal } = new AbortController();
    try {
      await client.apply(CONFIG_MAPS, object, { signal, fieldManager: 'work', force: true });
      this.writes += 1;
      return true;
    } catch (error) {
      if (error instanceof LeadershipLostError) return false;
      throw error;
    }
  }

  async #work(term: Term): Promise<void> {
    this.terms.push(term);
    const ended = AbortSignal.any([term.signal, this.stop.signal]);
    await new Promise<void>((resolve) => {
      if (ended.aborted) return resolve();
      ended.addEventListener('abort', () => resolve(), { once: true });
    });
    for (let n = 0; n < this.turnsToStop; n += 1) await turn();
  }
}

/** Waits for all pending work that does not depend on a timer. */
export async function settle(): Promise<void> {
  for (let n = 0; n < 8; n += 1) await turn();
}

/** The holder of the lease as the server has it. */
export function holderOf(server: FakeApiServer): string {
  const [lease] = server.state.list({
    apiVersion: `${LEASES.group}/${LEASES.version}`,
    plural: LEASES.plural,
    namespace: LEASE.namespace,
    query: new URLSearchParams(),
  });
  return String((lease?.['spec'] as { holderIdentity?: string } | undefined)?.holderIdentity ?? '');
}
