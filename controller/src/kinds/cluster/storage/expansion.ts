/** Applies the growth decision to every volume of a cluster. Pure. */
import type { Action } from '../actions.ts';
import type { Observation } from '../observation.ts';
import type { ClusterModel } from '../resources/model.ts';
import { claimAction } from './claims.ts';
import { decideGrowth, usedShare } from './growth.ts';
import { type Notice, STORAGE_REASONS } from './reasons.ts';
import { podOf, type StorageState, volumesOf } from './state.ts';
import { hasOldClass, MIB } from './volume.ts';

/** The kubelet resizes a mounted file system within two minutes, if the driver can. */
const RESTART_AFTER_MS = 5 * 60_000;
/** A volume is checked again before it can fill up at this rate. */
const FASTEST_BYTES_PER_MS = (200 * MIB) / 1_000;
const SHORTEST_PAUSE_MS = 1_000;
const URGENCY: readonly string[] = Object.values(STORAGE_REASONS);

export interface Expansion {
  readonly actions: readonly Action[];
  /** The most urgent notice of all volumes. */
  readonly notice: Notice | undefined;
  readonly usedPercent: number | undefined;
  readonly checkAgainMs: number;
}

export function planExpansion(
  state: StorageState,
  model: ClusterModel,
  dataBytes: number | null,
): Expansion {
  const { observation, claimSize } = state;
  const spec = state.spec.storage;
  const voters = volumesOf(observation, state.voters);
  const plans = [...voters, ...volumesOf(observation, state.readers)]
    .filter(({ isTerminating }) => !isTerminating)
    .map((volume) => {
      const usage = observation.reports.get(volume.member)?.volume ?? null;
      const { request, notice } = decideGrowth({
        volume,
        spec,
        usage,
        dataBytes,
        usualSize: claimSize,
      });
      const mayGrow = spec.expand !== undefined && notice === undefined;
      const hasData = observation.reports.get(volume.member)?.disk?.hasData === true;
      return {
        action: claimAction({ model, spec, volume, voters, request, hasData }),
        // Moving to another class is the remedy for one that cannot expand.
        notice: notice && hasOldClass(volume, spec) ? { ...notice, stalls: false } : notice,
        share: usage && usedShare(volume, usage),
        freeBytes: mayGrow ? usage?.freeBytes : undefined,
      };
    });
  const shares = plans.flatMap(({ share }) => share ?? []);
  const leastFree = Math.min(...plans.flatMap(({ freeBytes }) => freeBytes ?? []));
  return {
    actions: plans.flatMap(({ action }) => action ?? []),
    notice: plans
      .flatMap(({ notice }) => notice ?? [])
      .toSorted((a, b) => URGENCY.indexOf(a.reason) - URGENCY.indexOf(b.reason))[0],
    usedPercent: shares.length === 0 ? undefined : Math.floor(100 * Math.max(...shares)),
    checkAgainMs: Math.max(SHORTEST_PAUSE_MS, Math.floor(leastFree / FASTEST_BYTES_PER_MS)),
  };
}

/** The member's storage driver resizes a file system only when it is mounted again. */
export function needsRemount(observation: Observation, member: string): boolean {
  const resize = volumesOf(observation, [member])[0]?.resize;
  if (resize?.is !== 'waiting-for-node') return false;
  // A pod that was created since has had its chance, and is not restarted again.
  const createdMs = Date.parse(podOf(observation, member)?.metadata.creationTimestamp ?? '');
  return createdMs < resize.sinceMs && observation.nowMs - resize.sinceMs > RESTART_AFTER_MS;
}
