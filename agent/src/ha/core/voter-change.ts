/**
 * Plans adding or removing one voter (docs/design/failover.md, "Membership"; I2, I12, X6).
 *
 * Before `members` commits, every quorum of the new set must cover every acknowledged write. So the
 * primary uses the larger W, lets only voters of both sets acknowledge, and then writes a barrier.
 * An acknowledgement is a binlog position, so that of the barrier covers all earlier writes.
 */
import { acknowledgementsFor, type ClusterState, quorumOf } from './cluster-log.ts';
import { isStandby } from './site.ts';

export interface VoterChange {
  /** The version of the `members` entry that completes the change. */
  readonly version: number;
  readonly voters: readonly string[];
  readonly w: number;
  readonly joiner: string | null;
  readonly leaver: string | null;
  /** Acknowledgements that the primary waits for until `members` is committed. */
  readonly waitBefore: number;
  /** The leaver that must verifiably stop acknowledging before the barrier, if any. */
  readonly silence: string | null;
  /** False between one and two voters, and for an unchanged set, which cancels a change. */
  readonly barrier: boolean;
}

/** @throws RangeError if more than one voter changes */
export function planVoterChange(
  config: ClusterState['config'],
  voters: readonly string[],
): VoterChange {
  const joiners = voters.filter((v) => !config.voters.includes(v));
  const leavers = config.voters.filter((v) => !voters.includes(v));
  if (joiners.length + leavers.length > 1)
    throw new RangeError(`one voter at a time: ${[...joiners, ...leavers].join(', ')}`);
  const w = acknowledgementsFor(voters.length);
  const larger = Math.max(config.w, w);
  // Excludes the primary.
  const inBoth = config.voters.length - leavers.length - 1;
  const leaver = leavers[0] ?? null;
  const joiner = joiners[0] ?? null;
  const barrier = joiner !== null || leaver !== null;
  const common = { version: config.version + 1, voters, w, joiner, leaver, barrier };
  if (!barrier) return { ...common, waitBefore: config.w, silence: null };
  if (inBoth >= larger) return { ...common, waitBefore: larger, silence: leaver };
  // Between one and two voters, every quorum includes the primary. W stays until `members` commits.
  if (requiredReplicas(voters.length) > 0)
    throw new RangeError(`cannot change from ${config.voters.length} to ${voters.length} voters`);
  return { ...common, waitBefore: config.w, silence: null, barrier: false };
}

/** N − Q: the replicas that must have a write so that every quorum includes a copy. */
function requiredReplicas(n: number): number {
  return n - quorumOf(n);
}

/** A leaver's promise not to acknowledge in `epoch` until the config reaches `version`. */
export interface Silence {
  readonly epoch: number;
  readonly version: number;
}

/**
 * Whether a replica acknowledges commits. It must be a voter (I2) in a config no older than one it
 * has acted on (I12), and not a silenced leaver. Silence ends with its epoch: the pending `members`
 * entry is then rejected, and the next epoch may need this voter to open.
 */
export function acknowledges(
  member: string,
  state: Pick<ClusterState, 'config' | 'epoch' | 'site'>,
  record: { readonly configVersion: number; readonly silence: Silence | null },
): boolean {
  if (isStandby(state)) return false;
  const { config, epoch } = state;
  const { silence } = record;
  const isSilent = silence !== null && epoch <= silence.epoch && config.version < silence.version;
  return config.voters.includes(member) && config.version >= record.configVersion && !isSilent;
}
