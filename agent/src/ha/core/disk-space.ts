/** Free space thresholds. A full disk would block mysqld's commits and raft's log writes. */
import type { DiskSpace } from '@radondb/runtime/files';

/** `low` raises a warning. With `none`, a primary stops accepting writes. */
export type SpaceVerdict = 'enough' | 'low' | 'none';

const MIB = 1024 ** 2;
const STOP = { share: 0.01, least: 32 * MIB, most: 256 * MIB } as const;
const WARN = { share: 0.05, least: 128 * MIB, most: 2048 * MIB } as const;
/**
 * The kubelet lets unused images pile up until 1% before its eviction threshold. Above the reserve of
 * a node's disk, all fixed thresholds must fit into that 1%, or a healthy node would stay below them.
 */
const NODE_DISK_SCALE = 0.2;
/** Writes resume at this multiple of the stop threshold, to prevent flapping. */
const RESUME_FACTOR = 2;

/** The time that each action needs at the current fill rate, and the share of the volume that it may claim. */
const LEAD = {
  stop: { seconds: 3, share: 0.01 },
  endStatement: { seconds: 30, share: 0.04 },
  // Automatic expansion starts with at least 10% free, so it comes first.
  warn: { seconds: 300, share: 0.08 },
} as const;

/**
 * Only the fill rate raises a threshold above its fixed bound. A large disk that is nearly full and
 * stays that way, such as a laptop's, therefore keeps working.
 */
export interface FillingSpace extends DiskSpace {
  readonly bytesPerSecond?: number;
}

export function classifySpace(space: FillingSpace, before: SpaceVerdict): SpaceVerdict {
  const stopBelow = stopsBelowBytes(space);
  if (space.freeBytes < stopBelow) return 'none';
  if (before === 'none' && space.freeBytes < RESUME_FACTOR * stopBelow) return 'none';
  return space.freeBytes < lowBelowBytes(space) ? 'low' : 'enough';
}

export function stopsBelowBytes(space: FillingSpace): number {
  return Math.max(reserveBytes(space), lead(space, LEAD.stop));
}

/** The stop threshold of a disk that is not filling, and the least gap between two thresholds. */
export function reserveBytes(space: DiskSpace): number {
  return limit(space, STOP);
}

/** Below this, even binlogs that are still needed are purged, so that writes continue or resume. */
export function atRiskBelowBytes(space: FillingSpace): number {
  return RESUME_FACTOR * stopsBelowBytes(space) + reserveBytes(space);
}

/** @param commitBytes the space that the statement will need for its commit */
export function endsStatementBelowBytes(space: FillingSpace, commitBytes = 0): number {
  const beforePurge = atRiskBelowBytes(space) + reserveBytes(space);
  const forCommit = Math.min(beforePurge + commitBytes, space.totalBytes * LEAD.warn.share);
  return Math.max(beforePurge, forCommit, lead(space, LEAD.endStatement));
}

export function lowBelowBytes(space: FillingSpace): number {
  return Math.max(limit(space, WARN), lead(space, LEAD.warn));
}

export function describeSpace(space: FillingSpace, verdict: 'low' | 'none'): string {
  const { freeBytes, totalBytes, reservedBytes } = space;
  const left = `${mebibytes(freeBytes)} of ${mebibytes(totalBytes)} are free on its data volume`;
  const stop = stopsBelowBytes(space);
  const what =
    verdict === 'low'
      ? `a primary stops accepting writes below ${mebibytes(stop)}`
      : `as primary it accepts no writes until ${mebibytes(RESUME_FACTOR * stop)} are free`;
  if (reservedBytes !== undefined)
    return `${left}, besides ${mebibytes(reservedBytes)} that keep the kubelet from evicting the pod; ${what}: free space on the disk of its node, or lower spec.storage.nodeReservePercent to the kubelet's eviction threshold`;
  return `${left}; ${what}: increase spec.storage.size or free space on its volume`;
}

function limit(
  { totalBytes, reservedBytes }: DiskSpace,
  { share, least, most }: { readonly share: number; readonly least: number; readonly most: number },
): number {
  const scale = reservedBytes === undefined ? 1 : NODE_DISK_SCALE;
  return Math.min(most, Math.max(least, Math.round(totalBytes * share * scale)));
}

function lead(
  { totalBytes, bytesPerSecond = 0 }: FillingSpace,
  { seconds, share }: { readonly seconds: number; readonly share: number },
): number {
  return Math.min(totalBytes * share, bytesPerSecond * seconds);
}

function mebibytes(bytes: number): string {
  return `${Math.floor(bytes / MIB)} MiB`;
}
