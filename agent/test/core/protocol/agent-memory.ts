/** What an agent of the simulation has in memory beside its member: what it knows of others, and what it does as raft leader. */

import { HealthTable } from '../../../src/cluster/health-table.ts';
import { Isolation } from '../../../src/core/isolation.ts';
import type { Job } from '../model/node.ts';

export class AgentMemory {
  /** Since when commits of this primary wait. */
  waitingSince: number | null = null;
  readonly health: HealthTable;
  readonly isolation = new Isolation();
  leaderSince: number | null = null;
  choosableSince: number | null = null;
  /** Voters that were asked for a promise, and until when their answer is waited for. */
  readonly asked = new Map<string, number>();
  transferredAt = Number.NEGATIVE_INFINITY;
  /** Epochs begun since the last one that opened, as this life of the agent has seen. */
  unopened = 0;
  /** What was reported last. */
  said = '';
  /** The question of a job whether its log is the newest. */
  confirming: { readonly job: Job | null; readonly since: number; done: boolean } | null = null;
  /** Since when it runs without having stood still. */
  runsSince: number;
  #actingUntil = Number.NEGATIVE_INFINITY;

  constructor(clock: { readonly now: number }) {
    this.runsSince = clock.now;
    this.health = new HealthTable({ monotonicMs: () => clock.now, unixMs: () => clock.now });
  }

  /** A decision is being carried out: no other until the log moves or that long has passed. */
  acts(now: number, ms: number): void {
    this.#actingUntil = now + ms;
  }

  actingEnds(): void {
    this.#actingUntil = Number.NEGATIVE_INFINITY;
  }

  isActing(now: number): boolean {
    return now < this.#actingUntil;
  }
}
