/**
 * Each member's last health report, and when its raft connection was lost. Every agent keeps this
 * table, so that a new leader can act at once.
 */
import type { MemberHealth } from '@radondb/api';
import type { Clock } from '@radondb/runtime';
import type { MemberObservation } from '../core/leader-view.ts';
import { isFit } from '../core/stalled-primary.ts';

interface Heard {
  readonly health: MemberHealth;
  readonly heardAtMs: number;
}

const REORDER_MS = 1_000;
const CURRENT_MS = 1_000;
/** The average time from a member's last report to its failure. */
const HALF_INTERVAL_MS = 200;
/** After a longer gap between two reports, nothing is known about the time before. */
const GAP_MS = 2_000;
const STATE = ['epoch', 'mysqld', 'disk', 'working', 'retrieved'] as const;

export class HealthTable {
  readonly #clock: Clock;
  readonly #heard = new Map<string, Heard>();
  readonly #brokenSinceMs = new Map<string, number>();
  readonly #servedAtMs = new Map<string, number>();
  /** When a member last stopped serving, and which epoch. */
  readonly #stopped = new Map<string, { readonly epoch: number; readonly atMs: number }>();
  readonly #since = new Map<string, { readonly fitMs: number; readonly unchangedMs: number }>();
  readonly #listeners = new Set<() => void>();
  readonly #startedAtMs: number;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#startedAtMs = clock.monotonicMs();
  }

  of(member: string): Heard | null {
    return this.#heard.get(member) ?? null;
  }

  /** The last report, if it is recent enough to describe the present. */
  current(member: string): MemberHealth | undefined {
    const { health, heardAtMs = 0 } = this.#heard.get(member) ?? {};
    return this.#clock.monotonicMs() - heardAtMs < CURRENT_MS ? health : undefined;
  }

  /** The listener is not called for a report that a stream repeats on time. */
  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /**
   * Records a report unless it is out of order. Sequence numbers start at the Unix time of the
   * agent's start, so they increase across restarts, and a replaced agent is ignored while its
   * successor reports. A lower number is accepted after REORDER_MS of silence, in case the member's
   * clock was set back.
   * @returns whether the report was recorded
   */
  hear(health: MemberHealth): boolean {
    const known = this.#heard.get(health.member);
    const heardAtMs = this.#clock.monotonicMs();
    const isOutOfOrder = known !== undefined && known.health.sequence > health.sequence;
    if (isOutOfOrder && heardAtMs - known.heardAtMs < REORDER_MS) return false;
    this.#heard.set(health.member, { health, heardAtMs });
    this.#noteChanges(known, { health, heardAtMs });
    this.#noteOutage(known, { health, heardAtMs });
    if (health.serving !== null && health.paused !== true)
      this.#servedAtMs.set(`${health.member} ${health.serving}`, heardAtMs);
    if (known?.health === health && heardAtMs - known.heardAtMs < CURRENT_MS) return true;
    for (const listener of this.#listeners) listener();
    return true;
  }

  #noteOutage(before: Heard | undefined, { health, heardAtMs }: Heard): void {
    const { member, epoch, serving, outageForMs, hungForMs = 0 } = health;
    if (outageForMs !== undefined) {
      // The report that was delayed least gives the earliest time.
      const forMs = Math.max(outageForMs, this.outageMs(member, epoch));
      this.#stopped.set(member, { epoch, atMs: heardAtMs - forMs });
    } else if (serving !== null) this.#stopped.delete(member);
    else if (before !== undefined && before.health.serving !== null) {
      // An agent that has restarted does not know when its predecessor stopped serving.
      const silentMs = heardAtMs - before.heardAtMs;
      const forMs = Math.max(hungForMs, silentMs < CURRENT_MS ? 0 : silentMs - HALF_INTERVAL_MS);
      this.#stopped.set(member, { epoch: before.health.serving, atMs: heardAtMs - forMs });
    }
  }

  #noteChanges(before: Heard | undefined, { health, heardAtMs }: Heard): void {
    const isContinued = before !== undefined && heardAtMs - before.heardAtMs < GAP_MS;
    if (isContinued && before.health === health) return;
    const since = this.#since.get(health.member);
    const isAsFit = isContinued && since !== undefined && isFit(before.health) === isFit(health);
    const isUnchanged = isAsFit && STATE.every((key) => before.health[key] === health[key]);
    this.#since.set(health.member, {
      fitMs: isAsFit ? since.fitMs : heardAtMs,
      unchangedMs: isUnchanged ? since.unchangedMs : heardAtMs,
    });
  }

  durationsOf(member: string): Pick<MemberObservation, 'fitMs' | 'unchangedMs'> {
    const [heard, since] = [this.#heard.get(member), this.#since.get(member)];
    const nowMs = this.#clock.monotonicMs();
    if (!heard || !since || nowMs - heard.heardAtMs >= GAP_MS) return { fitMs: 0, unchangedMs: 0 };
    const fitMs = isFit(heard.health) ? nowMs - since.fitMs : 0;
    return { fitMs, unchangedMs: nowMs - since.unchangedMs };
  }

  /** How long the member has been disconnected; null while it is connected. */
  disconnectedMs(member: string, connected: boolean): number | null {
    if (connected) {
      this.#brokenSinceMs.delete(member);
      return null;
    }
    const since = this.#brokenSinceMs.getOrInsertComputed(member, () => this.#clock.monotonicMs());
    return this.#clock.monotonicMs() - since;
  }

  /** How long ago the member stopped serving `epoch`, by its own report; zero without one. */
  outageMs(member: string, epoch: number): number {
    const stopped = this.#stopped.get(member);
    return stopped?.epoch === epoch ? this.#clock.monotonicMs() - stopped.atMs : 0;
  }

  /** The time since the member last reported that it serves `epoch`. */
  notServingMs(member: string, epoch: number): number {
    return (
      this.#clock.monotonicMs() - (this.#servedAtMs.get(`${member} ${epoch}`) ?? this.#startedAtMs)
    );
  }
}
