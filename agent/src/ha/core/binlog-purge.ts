/** Decides which binlog files a member purges (B5). */
import type { BinlogRetention } from '@radondb/api/agent-protocol';
import { containsGtids, type GtidSet } from '@radondb/api/gtid';
import { type ClusterState, readersOf, wantedVoters } from './cluster-log.ts';
import { atRiskBelowBytes, classifySpace, type FillingSpace } from './disk-space.ts';

export interface ClosedBinlog {
  readonly bytes: number;
  /** When its last transaction was written, in Unix milliseconds. */
  readonly closedAtMs: number;
  readonly gtids: GtidSet;
}

/** A member, a standby site, the archive or a client. It needs every transaction that it lacks. */
export interface BinlogConsumer {
  readonly name: string;
  readonly has: GtidSet;
  /** A client of the binlog endpoint. The files it needs are purged before space gets low. */
  readonly isExternal?: true;
}

export interface PurgeInput {
  /** The oldest files that may be purged at all, oldest first. */
  readonly files: readonly ClosedBinlog[];
  /** The size of all binlog files. */
  readonly totalBytes: number;
  readonly retention: BinlogRetention;
  readonly consumers: readonly BinlogConsumer[];
  readonly space: FillingSpace;
  /** Ending a statement may free the space, so no consumer loses a file yet. */
  readonly keepsNeeded?: boolean;
  readonly nowMs: number;
}

export interface PurgePlan {
  /** How many of `files` to purge. */
  readonly count: number;
  /** The consumers that still need a file that is purged because the disk is filling up. */
  readonly deprived: readonly string[];
  /** The consumers for which files beyond the size limit are kept. */
  readonly keptFor: readonly string[];
}

export function isDiskAtRisk(space: FillingSpace): boolean {
  return space.freeBytes < atRiskBelowBytes(space);
}

/** Whether half of the free space would count as low on a disk that is not filling, or the disk is at risk. */
export function isSpaceShort(space: FillingSpace): boolean {
  const half = { totalBytes: space.totalBytes, freeBytes: space.freeBytes / 2 };
  return isDiskAtRisk(space) || classifySpace(half, 'enough') !== 'enough';
}

/** Differs from `settings.directory`, which keeps a removed voter until the settings change. */
export function replicatingMembers(state: ClusterState): readonly string[] {
  const readers = readersOf(state).map(({ name }) => name);
  return [...new Set([...state.config.voters, ...wantedVoters(state), ...readers])];
}

export function planPurge(input: PurgeInput): PurgePlan {
  const { files, totalBytes, retention, consumers, nowMs } = input;
  const { maxAgeMs = Number.POSITIVE_INFINITY, maxBytes = Number.POSITIVE_INFINITY } = retention;
  const deprived = new Set<string>();
  let freed = 0;
  let count = 0;
  for (const { bytes, closedAtMs, gtids } of files) {
    const space = { ...input.space, freeBytes: input.space.freeBytes + freed };
    const needsRoom = totalBytes - freed > maxBytes || classifySpace(space, 'enough') !== 'enough';
    if (!needsRoom && nowMs - closedAtMs <= maxAgeMs) break;
    const needing = consumers.filter(({ has }) => !containsGtids(has, gtids));
    const keptFor = needing
      .filter(
        ({ isExternal }) =>
          input.keepsNeeded || !(isExternal ? isSpaceShort(space) : isDiskAtRisk(space)),
      )
      .map(({ name }) => name);
    if (keptFor.length > 0)
      return { count, deprived: [...deprived], keptFor: needsRoom ? keptFor : [] };
    for (const { name } of needing) deprived.add(name);
    freed += bytes;
    count += 1;
  }
  return { count, deprived: [...deprived], keptFor: [] };
}
