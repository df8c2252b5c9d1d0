/**
 * Sends this member's health to its peers at an interval, and at once after a change that they act
 * on. Each peer has at most one request pending, which is followed by the newest one. Other
 * changes wait, because most of them happen during an election, when CPU time matters.
 */

import type { HealthStreams } from '@radondb/agent-client';
import type { MemberHealth } from '@radondb/api';
import { aborted, type Logger } from '@radondb/runtime';
import type { Peers } from '../ports.ts';
import type { HealthTable } from './health-table.ts';

const INTERVAL_MS = 400;

interface HealthSenderDeps {
  readonly peers: Peers;
  readonly streams: Pick<HealthStreams, 'of'>;
  /** The current names of the other members. */
  readonly names: () => readonly string[];
  readonly table: HealthTable;
  /** Its `sequence` is the first one to use. */
  readonly describe: () => MemberHealth;
  readonly log: Logger;
}

export class HealthSender {
  readonly #deps: HealthSenderDeps;
  #last: { readonly text: string; readonly health: MemberHealth } | null = null;
  readonly #busy = new Map<string, boolean>();
  #scheduled = false;
  /** The urgent fields of the last report. */
  #lastUrgent = '';
  #stopped = false;

  constructor(deps: HealthSenderDeps) {
    this.#deps = deps;
  }

  /** Sends one report in this turn of the event loop, if an urgent field has changed. */
  changed(): void {
    if (this.#scheduled || this.#stopped) return;
    this.#scheduled = true;
    setImmediate(() => {
      this.#scheduled = false;
      if (!this.#stopped && urgent(this.#deps.describe()) !== this.#lastUrgent) this.#send();
    });
  }

  async run(signal: AbortSignal): Promise<void> {
    const timer = setInterval(() => this.#send(), INTERVAL_MS);
    await aborted(signal);
    this.#stopped = true;
    clearInterval(timer);
  }

  /** Returns the previous object if nothing has changed, which a stream need not send again. */
  #report(): MemberHealth {
    const health = this.#deps.describe();
    const text = JSON.stringify(health);
    if (this.#last?.text !== text) {
      const sequence = (this.#last?.health ?? health).sequence + 1;
      this.#last = { text, health: { ...health, sequence } };
    }
    return this.#last.health;
  }

  #send(): void {
    const health = this.#report();
    this.#lastUrgent = urgent(health);
    this.#deps.table.hear(health);
    for (const name of this.#deps.names()) this.#sendTo(name, health);
  }

  /** Sends the current report to one peer, unless it has left the cluster. */
  resend(name: string): void {
    if (!this.#stopped && this.#deps.names().includes(name)) this.#sendTo(name, this.#report());
  }

  #sendTo(name: string, health: MemberHealth): void {
    const stream = this.#deps.streams.of(name);
    if (stream === undefined) this.#post(name, health);
    else stream.send(health);
  }

  #post(name: string, health: MemberHealth): void {
    const busy = this.#busy.get(name);
    if (busy !== undefined) {
      this.#busy.set(name, true);
      return;
    }
    this.#busy.set(name, false);
    this.#deps.peers
      .health(name, health)
      .catch((error: unknown) =>
        this.#deps.log.debug({ peer: name, error: String(error) }, 'cannot send the health report'),
      )
      .finally(() => {
        const again = this.#busy.get(name) === true;
        this.#busy.delete(name);
        if (again) this.resend(name);
      });
  }
}

/** The fields that a leader or a proxy acts on. The others can wait for the next report. */
function urgent(health: MemberHealth): string {
  const { epoch, serving, handsOver, paused, mysqld, candidate, why, bootId, synced } = health;
  return JSON.stringify([
    epoch,
    serving,
    handsOver,
    paused,
    mysqld,
    candidate,
    bootId,
    synced,
    health.keepsSessions,
    health.leaving,
    health.readersLeave,
    health.idleSessionsLeave,
    health.lagging,
    health.awaitsElection,
    health.hostsRevision,
    health.backlog?.transactions === 0,
    candidate ? null : why,
  ]);
}
