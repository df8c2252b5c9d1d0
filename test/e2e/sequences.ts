import type { Scenario } from './scenario.ts';

const USUAL_MEMBERS = 3;

/**
 * Splits scenarios into the sequences that a shard or a resumed run takes as a whole. A sequence
 * ends only when the cluster has its usual size again, and never within an `inseparable` group.
 */
export function sequencesOf<T extends Pick<Scenario, 'members'>>(
  scenarios: readonly T[],
  inseparable: readonly (readonly T[])[],
): T[][] {
  const sequences: T[][] = [];
  let members = USUAL_MEMBERS;
  for (const scenario of scenarios) {
    const last = sequences.at(-1) ?? [];
    const group = inseparable.find((it) => it.includes(scenario)) ?? [];
    if (members !== USUAL_MEMBERS || last.some((it) => group.includes(it))) last.push(scenario);
    else sequences.push([scenario]);
    members = scenario.members ?? members;
  }
  return sequences;
}
