/** A simulated agent's in-memory state about its peers and its work as raft leader. */

import { HealthTable } from '../../../src/ha/cluster/health-table.ts';
import type { CommitWatch } from '../../../src/ha/core/commit-watch.ts';
import { Isolation } from '../../../src/ha/core/isolation.ts';
import type { SyncLatency } from '../../../src/ha/core/slow-disk.ts';
import type { Job } from '../model/node.ts';

export class AgentMemory {
  /** When this primary's commits began to wait. */
  waitingSince: number | null = null;
  commits: CommitWatch | null = null;
  latency: SyncLatency | null = null;
  readonly health: HealthTable;
  readonly isolation = new Isolation();
  leaderSince: number | null = null;
  choosableSince: number | null = null;
  /** The deadline of each pending promise request, by voter. */
  readonly asked = new Map<string, number>();
  progressedAt = Number.NEGATIVE_INFINITY;
  transferredAt = Number.NEGATIVE_INFINITY;
  /** The epochs since the last opened one that this agent process has seen. */
  unopened = 0;
  /** A summary of the last health report. */
  said = '';
  /** A job's pending raft read, which confirms that its log is up to date (X13). */
  confirming: { readonly job: Job | null; readonly since: number; done: boolean } | null = null;
  /** When the agent last started or resumed. */
  runsSince: number;
  #actingUntil = Number.NEGATIVE_INFINITY;

  constructor(clock: { readonly now: number }) {
    this.runsSince = clock.now;
    this.health = new HealthTable({ monotonicMs: () => clock.now, unixMs: () => clock.now });
  }

  /** Blocks further decisions until the phase or epoch changes, or `ms` have passed. */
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
