/** Whether the primary should be moved, where to and when. Pure. */
import type { FailoverRecord } from '@radondb/api';
import { type ElectionSettings, rankOf } from '@radondb/api/agent-protocol';
import { kindOf } from '@radondb/api/status';
import type { PlacementStatus } from '@radondb/api/v1';

const DAY_MS = 24 * 3_600_000;
/** The delay that is doubled is at least this long, so that `delay: 0s` cannot flap either. */
const MIN_BACKOFF_MS = 30_000;
const MAX_DOUBLINGS = 6;

export type Candidate = NonNullable<PlacementStatus['candidate']>;

export interface PlacementInput {
  readonly election: ElectionSettings;
  readonly voters: readonly string[];
  readonly primary: string;
  readonly epoch: number;
  /** The voters that could take over now. */
  readonly fit: readonly string[];
  /** The user moved the primary here after `spec.primary` last changed. */
  readonly isManual: boolean;
  /** Null: switching back is disabled. */
  readonly delayMs: number | null;
  readonly failovers: readonly FailoverRecord[];
  readonly candidate: Candidate | undefined;
  readonly nowMs: number;
}

export type Placement =
  | { readonly is: 'placed' | 'no-promotable' | 'no-successor' }
  | { readonly is: 'disabled' | 'manual' | 'preferred-unavailable' }
  /** The primary is non-promotable. This never waits. */
  | { readonly is: 'hand-over'; readonly to: string }
  | { readonly is: 'switch-back'; readonly candidate: Candidate; readonly dueMs: number };

export function decidePlacement(input: PlacementInput): Placement {
  const { election, voters, primary, epoch, fit, delayMs, nowMs } = input;
  const { preferred, nonPromotable } = election;
  if (nonPromotable.includes(primary)) {
    if (voters.every((name) => nonPromotable.includes(name))) return { is: 'no-promotable' };
    const [to] = fit
      .filter((name) => !nonPromotable.includes(name))
      .toSorted((a, b) => rankOf(election, a) - rankOf(election, b))
      // A preferred voter that keeps failing must not get the role back this way.
      .toSorted((a, b) => Number(failuresOf(input, [a]) > 1) - Number(failuresOf(input, [b]) > 1));
    return to === undefined ? { is: 'no-successor' } : { is: 'hand-over', to };
  }
  if (preferred.length === 0 || preferred.includes(primary)) return { is: 'placed' };
  if (input.isManual) return { is: 'manual' };
  if (delayMs === null) return { is: 'disabled' };
  const healthy = preferred.filter((name) => fit.includes(name));
  const [member] = healthy;
  if (member === undefined) return { is: 'preferred-unavailable' };
  const known = input.candidate;
  const candidate =
    known?.epoch === epoch && healthy.includes(known.member)
      ? known
      : { member, epoch, healthySince: new Date(nowMs).toISOString() };
  const doublings = Math.min(MAX_DOUBLINGS, failuresOf(input, preferred) - 1);
  const waitMs = doublings > 0 ? Math.max(delayMs, MIN_BACKOFF_MS) * 2 ** doublings : delayMs;
  return { is: 'switch-back', candidate, dueMs: Date.parse(candidate.healthySince) + waitMs };
}

/** How often one of these members failed as the primary in the last 24 hours. */
function failuresOf({ failovers, nowMs }: PlacementInput, members: readonly string[]): number {
  return failovers.filter(
    (it) =>
      (kindOf(it) === 'failover' || it.reason === 'SlowDisk') &&
      members.includes(it.from ?? '') &&
      nowMs - it.noticedAtMs < DAY_MS,
  ).length;
}
