/** Chooses the volume that a copy continues from. They may have been copied at different times. Pure. */
import { containsGtids, parseGtidSet } from '@radondb/api';
import type { HeldVolume } from '@radondb/api/agent-protocol';

export type Volumes = ReadonlyMap<string, HeldVolume>;

/**
 * A volume that has every transaction, or else the most advanced one that has all of the last
 * primary's. What the other volumes have beyond that was never acknowledged (I4).
 * @returns null if only the user can decide
 */
export function chooseVolume(volumes: Volumes): string | null {
  const all = [...volumes]
    .flatMap(([member, { data, problem }]) =>
      data === null ? [] : [{ ...data, member, problem, content: parseGtidSet(data.gtids) }],
    )
    .toSorted((a, b) => b.primaryEpoch - a.primaryEpoch);
  const having = (others: typeof all): typeof all =>
    all.filter(
      (it) =>
        it.problem === null && others.every(({ content }) => containsGtids(it.content, content)),
    );
  // Only a majority is certain to have every acknowledged write (I2).
  if (all.length * 2 <= volumes.size) return null;
  const [primary] = all;
  // Epochs and GTIDs of different timelines cannot be compared: a restore goes back on purpose.
  const usable = all.filter(({ problem }) => problem === null);
  if (primary === undefined || usable.some((it) => it.clusterId !== primary.clusterId)) return null;
  // A volume that cannot be read may be that of the last primary.
  const isComplete = [...volumes.values()].every((it) => it.data !== null || it.problem === null);
  const [whole] = isComplete ? having(all) : [];
  if (whole !== undefined) return whole.member;
  if (all.some(({ promise }) => promise > primary.primaryEpoch)) return null;
  const candidates = having([primary]);
  return candidates.length === 0
    ? null
    : ((having(candidates)[0] ?? candidates[0])?.member ?? null);
}

export function describeVolumes(volumes: Volumes): string {
  return [...volumes]
    .map(([member, { data, problem }]) => {
      if (problem !== null) return `${member} is unusable (${problem})`;
      if (data === null) return `${member} is empty`;
      return `${member} has timeline ${data.clusterId} up to epoch ${data.promise}`;
    })
    .join(', ');
}
