import type { FieldProblem } from '../schema/field-problem.ts';
import type { MysqlUser } from '../v1/mysql-user.ts';
import { PERSONAL_IS_IMMUTABLE } from '../v1/mysql-user-spec.ts';
import { checkGrant } from './grants.ts';
import { forbidden } from './problems.ts';
import type { ProblemRule } from './rule.ts';

/** A field that is added later is refused until it is listed. The last two are defaults. */
const ALLOWED = ['clusterRef', 'personal', 'grants', 'expiresAt', 'hosts', 'keepOldPassword'];

export function checkPersonal({ metadata, spec }: MysqlUser): readonly FieldProblem[] {
  if (spec.personal === undefined) return [];
  const isElsewhere = (spec.clusterRef.namespace ?? metadata.namespace) !== metadata.namespace;
  return [
    ...Object.keys(spec).filter((field) => !ALLOWED.includes(field)),
    ...(isElsewhere ? ['clusterRef.namespace'] : []),
    // Such a host would change how the proxies treat other clients.
    ...(spec.hosts?.some((host) => host !== '%') ? ['hosts'] : []),
    ...(spec.grants ?? []).flatMap((it, at) =>
      it.withGrantOption ? [`grants[${at}].withGrantOption`] : [],
    ),
  ].map((field) => forbidden(`spec.${field}`, 'cannot be set for a personal account'));
}

export function checkPersonalKept(before: MysqlUser, after: MysqlUser): readonly FieldProblem[] {
  const isPersonal = (before.spec.personal ?? after.spec.personal) !== undefined;
  // The API server sorts the keys of both objects.
  return isPersonal && JSON.stringify(before.spec) !== JSON.stringify(after.spec)
    ? [forbidden('spec.personal', PERSONAL_IS_IMMUTABLE)]
    : [];
}

export const checkPersonalGroups: ProblemRule = ({ spec }) =>
  (spec.accounts.personal?.groups ?? []).flatMap(({ schemas, privileges }, at) => {
    const group = `spec.accounts.personal.groups[${at}]`;
    const problems = schemas.flatMap((schema) => checkGrant({ schema, privileges }, group));
    const named = problems.map((it) => ({ ...it, field: it.field.replace(/schema$/, 'schemas') }));
    return [...new Map(named.map((it) => [it.field, it])).values()];
  });
