import { readFencedMembers } from '@radondb/api';
import type { Action } from '../actions.ts';
import type { Observation } from '../observation.ts';
import { namesOf, type PersistedState } from '../persisted-state.ts';
import { fencedForRestore } from '../restore/in-place.ts';

/** Fences the members that the annotation or a restore names, and unfences the rest. */
export function planFences(observation: Observation, persisted: PersistedState): readonly Action[] {
  const { cluster, reports } = observation;
  const { members, voters } = namesOf(persisted);
  const forRestore = fencedForRestore(observation, voters);
  const wanted = [...readFencedMembers(cluster.metadata.annotations), ...forRestore];
  return members.flatMap((member): readonly Action[] => {
    const is = reports.get(member)?.fencedByHand;
    const fenced = wanted.includes(member);
    return is === undefined || is === fenced ? [] : [{ do: 'fence', member, fenced }];
  });
}
