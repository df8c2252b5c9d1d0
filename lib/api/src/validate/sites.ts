import type { FieldProblem } from '../schema/field-problem.ts';
import { formerSiteIn } from '../status/sites.ts';
import type { MysqlCluster } from '../v1/mysql-cluster.ts';
import { SITES_MESSAGES as M, type Sites } from '../v1/sites.ts';
import type { ProblemRule, WarningRule } from './rule.ts';

export const checkSites: ProblemRule = ({ spec: { sites } }) => {
  if (sites === undefined) return [];
  const { self, peer, active, term, force, discard } = sites;
  return problemsOf('FieldValueInvalid', [
    [peer.name === self, '.peer.name', M.samePeer],
    [active !== self && active !== peer.name, '.active', M.unknownActive],
    [(force?.term ?? 0) > term, '.force.term', M.futureTerm],
    [(discard?.term ?? 0) > term, '.discard.term', M.futureTerm],
  ]);
};

export const warnOfForcedSite: WarningRule = ({ spec: { sites }, status }) => {
  if (sites === undefined || sites.force?.term !== sites.term) return [];
  if (sites.active !== sites.self || status?.sites?.term === sites.term) return [];
  const { name } = sites.peer;
  return [
    {
      field: 'spec.sites.force',
      message: `writes that have not arrived from ${name} are lost, and ${name} keeps accepting writes until it learns of the promotion: stop its clients`,
    },
  ];
};

export function checkSitesUpdate(
  before: MysqlCluster,
  after: MysqlCluster,
): readonly FieldProblem[] {
  const isStandby = before.status?.sites?.role === 'Standby';
  const problems = checkSitesChange(before.spec.sites, after.spec.sites, isStandby);
  const former = before.spec.sites === undefined ? formerSiteIn(before.status) : undefined;
  if (former === undefined || after.spec.sites === undefined) return problems;
  const { self, term } = after.spec.sites;
  const why = `because this cluster has been the site ${former.name} in term ${former.term}`;
  return problems.concat(
    problemsOf('FieldValueForbidden', [
      [self !== former.name, '.self', `must be ${former.name}, ${why}`],
      [term < former.term, '.term', `must be at least ${former.term}, ${why}`],
    ]),
  );
}

type Roles = Pick<Sites, 'self' | 'active' | 'term'>;

/**
 * Whether an existing cluster may go from one `spec.sites` to another.
 * @param isStandby its members report a standby, as after the object was recreated without the
 *   field
 */
export function checkSitesChange(
  old: Roles | undefined,
  now: Roles | undefined,
  isStandby: boolean,
): readonly FieldProblem[] {
  if (old === undefined) {
    const demotes = now !== undefined && now.active !== now.self && !isStandby;
    const message =
      'must be spec.sites.self when spec.sites is added to an existing cluster: a standby starts as a new, empty cluster';
    return problemsOf('FieldValueForbidden', [[demotes, '.active', message]]);
  }
  if (now === undefined)
    return problemsOf('FieldValueRequired', [[old.active !== old.self, '', M.removed]]);
  return problemsOf('FieldValueForbidden', [
    [now.self !== old.self, '.self', M.renamed],
    [now.term < old.term, '.term', M.lowerTerm],
    [now.active !== old.active && now.term === old.term, '.active', M.sameTerm],
  ]);
}

function problemsOf(
  reason: FieldProblem['reason'],
  checks: readonly (readonly [isWrong: boolean, path: string, message: string])[],
): readonly FieldProblem[] {
  return checks
    .filter(([isWrong]) => isWrong)
    .map(([, path, message]) => ({ field: `spec.sites${path}`, reason, message }));
}
