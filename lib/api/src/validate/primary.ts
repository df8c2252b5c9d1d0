import { MAX_VOTERS, memberNames } from '../names.ts';
import { invalid } from './problems.ts';
import type { ProblemRule, WarningRule } from './rule.ts';

const ROLES = ['preferred', 'nonPromotable'] as const;

export const checkPrimary: ProblemRule = (cluster) => {
  const { primary, replicas } = cluster.spec;
  if (primary === undefined) return [];
  const possible = memberNames(cluster, MAX_VOTERS);
  const unknown = ROLES.flatMap((role) =>
    (primary[role]?.members ?? []).flatMap((name, index) => {
      const message = `is not a voter of this cluster: voters are named ${possible[0]}, ${possible[1]} and so on`;
      return possible.includes(name)
        ? []
        : [invalid(`spec.primary.${role}.members[${index}]`, message)];
    }),
  );
  const contradictions = (['members', 'zones'] as const).flatMap((list) =>
    (primary.preferred?.[list] ?? [])
      .filter((name) => primary.nonPromotable?.[list]?.includes(name))
      .map((name) =>
        invalid(`spec.primary.preferred.${list}`, `lists ${name}, which is also non-promotable`),
      ),
  );
  const excluded = primary.nonPromotable?.members ?? [];
  const isNoneLeft =
    replicas > 0 && memberNames(cluster, replicas).every((name) => excluded.includes(name));
  const noneLeft = invalid(
    'spec.primary.nonPromotable.members',
    'leaves no promotable voter: remove a name, or increase spec.replicas',
  );
  return [...unknown, ...contradictions, ...(isNoneLeft ? [noneLeft] : [])];
};

/** Not an error, because scaling the voters must not invalidate the spec. */
export const warnOfAbsentVoters: WarningRule = (cluster) => {
  const { primary, replicas } = cluster.spec;
  if (primary === undefined || replicas === 0) return [];
  const beyond = memberNames(cluster, MAX_VOTERS).slice(replicas);
  return ROLES.flatMap((role) => {
    const absent = (primary[role]?.members ?? []).filter((name) => beyond.includes(name));
    const message = `lists ${absent.join(', ')}, but the cluster has only ${replicas} voters`;
    return absent.length === 0 ? [] : [{ field: `spec.primary.${role}.members`, message }];
  });
};
