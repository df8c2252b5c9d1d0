/**
 * Decisions while members run different MySQL series (docs/design/upgrade.md). A replica of an
 * older series may be unable to apply what a newer primary writes, and a clone works only within a
 * series. An unknown series never changes a decision. Pure.
 */
import { isNewerSeries, seriesDiffer } from '@radondb/api';
import type { ClusterState } from './cluster-log.ts';
import type { Promised } from './promised.ts';

/** After this long without a primary, a member whose mysqld cannot read its data may be needed. */
export const ELECTION_PATIENCE_MS = 10_000;

/**
 * U3, U4: a sort key for equally safe members. It is 1 for a member that does not run the cluster's
 * series while another one does, unless only the other one would have to start mysqld first.
 */
export function otherSeriesAmong(
  state: Pick<ClusterState, 'series'>,
  eligible: readonly Promised[],
): (promise: Promised) => number {
  const known = eligible.flatMap(({ series }) => series ?? []);
  const oldest = known.find((one) => !known.some((other) => isNewerSeries(one, other)));
  const fits = ({ series }: Promised): boolean => !seriesDiffer(series, state.series ?? oldest);
  return (promise) =>
    !fits(promise) && eligible.some((it) => fits(it) && (it.live || !promise.live)) ? 1 : 0;
}

export interface SwitchoverSeries {
  /** `ClusterState.series`, or the primary's own if the log has none. */
  readonly cluster: string | undefined;
  readonly primary: string | undefined;
  /** The series of each other voter; undefined for one that does not respond. */
  readonly others: readonly (string | undefined)[];
  readonly allowsNewer: boolean;
}

/** Why a switchover must not go to a member of the series `target`; null if it may. */
export function whyNotSwitchTo(target: string | undefined, seen: SwitchoverSeries): string | null {
  if (!seriesDiffer(target, seen.primary) || target === seen.cluster) return null;
  if (isNewerSeries(seen.cluster, target))
    return `it still runs MySQL ${target}, and the cluster has been upgraded to ${seen.cluster}`;
  if (!seen.allowsNewer)
    return `it runs MySQL ${target}, and promoting it would make the upgrade irreversible. The operator switches over when spec.upgrade.holdBeforePrimary allows it`;
  if (seen.others.every((series) => series === target)) return null;
  return `it runs MySQL ${target}, and not all other voters do yet`;
}

export interface MemberSeries {
  /** The series of its mysqld binary. */
  readonly program: string | undefined;
  /** The series that last ran on its data. */
  readonly data: string | undefined;
  /** The series of its clone donor; undefined unless it needs a clone now. */
  readonly donor: string | undefined;
  /** `ClusterState.series`, if its applier has stopped and no primary is open. */
  readonly unapplied: string | undefined;
  /** For how long no primary has been elected; 0 if there is one. */
  readonly unelectedMs: number;
  /** U7: its older data has crashed, and no clone is about to replace it. */
  readonly needsRecovery?: boolean;
}

/** U5: the series that this member must restart with to clone, apply or read its data. */
export function neededSeries({
  program,
  data,
  donor,
  unapplied,
  unelectedMs,
  needsRecovery,
}: MemberSeries): string | undefined {
  if (seriesDiffer(donor, program)) return donor;
  if (needsRecovery) return data;
  if (isNewerSeries(unapplied, program)) return unapplied;
  return isNewerSeries(data, program) && unelectedMs > ELECTION_PATIENCE_MS ? data : undefined;
}
