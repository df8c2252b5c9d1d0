/** Resolves the names and zones of `spec.primary` to voters. Pure. */
import type { ElectionSettings } from '@radondb/api/agent-protocol';
import type { PrimarySpec } from '@radondb/api/v1';
import { contentDigest } from '../../../content-digest.ts';
import { storedStatus } from '../facts/stored-status.ts';
import type { Observation } from '../observation.ts';
import { differingMembers } from '../verify/differing.ts';
import { verifyStatus } from '../verify/status.ts';

export interface Roles {
  readonly election: ElectionSettings;
  readonly revision: string;
  /** Voters that have a node of an unknown zone, although the spec names zones. */
  readonly withoutZone: readonly string[];
}

/** A voter that both selectors match is non-promotable. */
export function selectRoles(
  observation: Observation,
  spec: PrimarySpec,
  voters: readonly string[],
): Roles {
  const revision = contentDigest([spec.preferred ?? {}, spec.nonPromotable ?? {}]);
  const { placement } = storedStatus(observation);
  const before = placement?.revision === revision ? placement : undefined;
  const select = (role: 'preferred' | 'nonPromotable'): readonly string[] =>
    voters.filter((name) => {
      const { members = [], zones = [] } = spec[role] ?? {};
      if (members.includes(name)) return true;
      const zone = observation.zones?.get(name);
      // A member keeps its role while its pod is being recreated.
      return zone === undefined ? before?.[role].includes(name) === true : zones.includes(zone);
    });
  const nonPromotable = select('nonPromotable');
  const preferred = select('preferred').filter((name) => !nonPromotable.includes(name));
  const usesZones = [spec.preferred, spec.nonPromotable].some((it) => it?.zones?.length);
  const lacksZone = (name: string): boolean =>
    Boolean(observation.reports.get(name)) && observation.zones?.get(name) === undefined;
  return {
    election: { preferred, nonPromotable },
    revision,
    withoutZone: usesZones ? voters.filter(lacksZone) : [],
  };
}

/** What the agents are told. Voters whose rows are known to differ are elected last. */
export function electionSettings(
  observation: Observation,
  roles: Roles | undefined,
  voters: readonly string[],
): ElectionSettings | undefined {
  // The agents learn of a difference before the status shows it.
  const known = differingMembers(verifyStatus(observation, voters).fields);
  const differing = voters.filter((name) => known.includes(name));
  if (differing.length === 0) return roles?.election;
  const { preferred = [], nonPromotable = [] } = roles?.election ?? {};
  // A switchover to such a voter may mean that the former primary had the wrong rows.
  if (differing.includes(storedStatus(observation).primary ?? ''))
    return { preferred, nonPromotable, differing };
  return {
    preferred: preferred.filter((name) => !differing.includes(name)),
    nonPromotable: [...new Set([...nonPromotable, ...differing])],
    differing,
  };
}
