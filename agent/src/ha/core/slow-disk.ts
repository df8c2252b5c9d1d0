/** Tells a degraded disk from a loaded one, and decides whether the primary leaves it. Pure. */
import { type MemberHealth, seriesDiffer } from '@radondb/api';
import {
  drainTimeMs,
  type ElectionSettings,
  type HaSettings,
  matchesPrimary,
  rankOf,
} from '@radondb/api/agent-protocol';
import { type ClusterState, wantedVoters } from './cluster-log.ts';
import { canCommit, isFit, SLOW_SYNC_MS } from './stalled-primary.ts';

const SAMPLES = 5;
/** At 100 pages a second, mysqld's own load may have reached the IOPS limit of a small volume. */
export const LOADED_BYTES_PER_MS = (100 * 16 * 1024) / 1_000;
const FASTER = 10;
/** A health report rounds up to a multiple of this, so that it rarely changes. */
export const FAST_SYNC_MS = SLOW_SYNC_MS / FASTER;
const MOVE_AFTER_MS = 20_000;
const CAUGHT_UP_MS = 5_000;
/** If the next primary becomes slow this soon, the cause has followed it. */
const RECURS_WITHIN_MS = 3_600_000;

export interface SyncSample {
  /** When the sync began. */
  readonly atMs: number;
  readonly tookMs: number;
  /** The bytes that mysqld has read from and written to the disk so far. */
  readonly ioBytes: number;
}

export interface SyncLatency {
  readonly samples: readonly SyncSample[];
  readonly medianMs: number;
  /** Since when syncs have been slow without a load that explains it. */
  readonly degradedSinceMs: number | null;
}

export function withSync(before: SyncLatency | null, sample: SyncSample): SyncLatency {
  const samples = [...(before?.samples ?? []), sample].slice(-SAMPLES);
  const sorted = samples.map(({ tookMs }) => tookMs).toSorted((a, b) => a - b);
  const medianMs = sorted[Math.floor((sorted.length - 1) / 2)] ?? 0;
  const first = samples.find(({ tookMs }) => tookMs >= SLOW_SYNC_MS) ?? sample;
  const isLoaded =
    sample.ioBytes - first.ioBytes >= LOADED_BYTES_PER_MS * (sample.atMs - first.atMs);
  const isDegraded = medianMs >= SLOW_SYNC_MS && !isLoaded;
  const degradedSinceMs = isDegraded ? (before?.degradedSinceMs ?? first.atMs) : null;
  return { samples, medianMs, degradedSinceMs };
}

export interface SlowDiskView {
  readonly self: string;
  readonly state: ClusterState;
  readonly unixMs: number;
  readonly failover: HaSettings['failover'];
  readonly election?: ElectionSettings | undefined;
  readonly latency: SyncLatency;
  readonly nowMs: number;
  /** The current reports of the other voters. */
  readonly others: readonly MemberHealth[];
}

/** The voter that the primary should switch over to, or null if it should stay. */
export function fasterVoter(view: SlowDiskView): string | null {
  const { self, state, failover, election, latency, nowMs } = view;
  const forMs = nowMs - (latency.degradedSinceMs ?? nowMs);
  if (!failover.enabled || failover.onSlowDisk !== true) return null;
  if (forMs < Math.max(MOVE_AFTER_MS, failover.delayMs)) return null;
  const last = state.failovers.findLast(({ reason }) => reason === 'SlowDisk');
  if (last && view.unixMs - forMs - last.revokedAtMs < RECURS_WITHIN_MS) return null;
  // The last sample counts too, because the median is still high just after a recovery.
  const ownMs = Math.min(latency.medianMs, latency.samples.at(-1)?.tookMs ?? 0);
  const faster = view.others.filter((it) => isFit(it) && FASTER * (it.syncMs ?? ownMs) <= ownMs);
  if (!canCommit(state, faster)) return null;
  const targets = faster.filter(
    ({ member, candidate, backlog, series }) =>
      candidate &&
      backlog !== undefined &&
      drainTimeMs(backlog) < CAUGHT_UP_MS &&
      wantedVoters(state).includes(member) &&
      !seriesDiffer(series, state.series) &&
      !election?.nonPromotable.includes(member) &&
      matchesPrimary(election?.differing ?? [], self, member),
  );
  const names = targets.map(({ member }) => member);
  return names.toSorted((a, b) => rankOf(election, a) - rankOf(election, b))[0] ?? null;
}
