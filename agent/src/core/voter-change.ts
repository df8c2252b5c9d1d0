/**
 * One voter more or less: what has to be true before `members` is committed (docs/design/failover.md, "Membership"; I2, I12, X6). Pure.
 *
 * What has to hold: every write that was acknowledged by then is on the primary and on as many other voters of the *new* set as any
 * Q of them cannot miss. So the primary waits for the larger of both W, nobody acknowledges that is not in both sets, and a barrier
 * that is written after that is acknowledged: acknowledgements are positions, so it covers everything before it.
 */
import { acknowledgementsFor, type ClusterState, quorumOf } from './cluster-log.ts';
import { isStandby } from './site.ts';

export interface VoterChange {
  /** Version of the `members` entry that it ends with. */
  readonly version: number;
  readonly voters: readonly string[];
  readonly w: number;
  readonly joiner: string | null;
  readonly leaver: string | null;
  /** Acknowledgements that the primary waits for until `members` is committed. */
  readonly waitBefore: number;
  /** Whoever leaves must have stopped acknowledging, provably, before the barrier; null: nobody. */
  readonly silence: string | null;
  /** False where nothing has to be shown: the same voters again, by which a change that was begun is taken back; 1 ↔ 2. */
  readonly barrier: boolean;
}

/** @throws RangeError when more than one voter moves */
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
  // Beside the primary.
  const inBoth = config.voters.length - leavers.length - 1;
  const leaver = leavers[0] ?? null;
  const joiner = joiners[0] ?? null;
  const barrier = joiner !== null || leaver !== null;
  const common = { version: config.version + 1, voters, w, joiner, leaver, barrier };
  if (!barrier) return { ...common, waitBefore: config.w, silence: null };
  if (inBoth >= larger) return { ...common, waitBefore: larger, silence: leaver };
  // 1 → 2 and 2 → 1: nobody is in both sets but the primary, and any Q of the new voters include it: W stays until `members` is there.
  if (mustMeet(voters.length) > 0)
    throw new RangeError(`${voters.length} voters cannot come from ${config.voters.length}`);
  return { ...common, waitBefore: config.w, silence: null, barrier: false };
}

/** So many voters beside the primary must hold a write, or Q of `n` could miss it: N − Q. */
function mustMeet(n: number): number {
  return n - quorumOf(n);
}

/** A leaver's word: no acknowledgement in that epoch before `members` has this version. */
export interface Silence {
  readonly epoch: number;
  readonly version: number;
}

/**
 * Whether a member that follows acknowledges: voters only (I2), not by an older voter set than one acted on (I12), and not a leaver
 * that gave its word. That word binds for its epoch: a `members` of an epoch that is over is refused, so the voter is one again, and
 * without it the next epoch might never open.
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
