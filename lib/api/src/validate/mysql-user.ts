import { applyUserDefaults } from '../defaults/mysql-user.ts';
import { makeChecker } from '../schema/checker.ts';
import { type MysqlUser, mysqlUserSchema } from '../v1/mysql-user.ts';
import { checkUserName, checkUserNameKept } from './account-name.ts';
import {
  checkAdministrator,
  checkAudit,
  checkExpiry,
  checkKeepOldPassword,
  checkPasswordRotation,
} from './account-policy.ts';
import { checkAccountTls, checkCertificateNames } from './account-tls.ts';
import { checkAdopt, warnOfAdoptedDrop } from './adopt.ts';
import { checkBinlogAccess } from './binlog.ts';
import { checkClusterKept } from './cluster-ref.ts';
import { checkConnectionSecret, warnOfRotation } from './connection-secret.ts';
import { checkGrants } from './grants.ts';
import { checkHostNetworks, checkHosts } from './hosts.ts';
import { checkPersonal, checkPersonalKept } from './personal.ts';
import { newProblems } from './problems.ts';
import type { ObjectValidation, UserRule } from './rule.ts';

const RULES: readonly UserRule[] = [
  checkUserName,
  checkHosts,
  checkGrants,
  checkAccountTls,
  checkKeepOldPassword,
  checkConnectionSecret,
  checkAdopt,
  checkAdministrator,
  checkBinlogAccess,
  checkAudit,
  checkExpiry,
  checkPasswordRotation,
];

const checkSchema = makeChecker(mysqlUserSchema);

/**
 * Returns all problems and warnings of a MysqlUser. It never throws.
 *
 * @param stored the existing object, whose values are exempt from the checks that later releases added
 */
export function validateMysqlUser(value: unknown, stored?: MysqlUser): ObjectValidation<MysqlUser> {
  const shape = checkSchema(value);
  if (shape.length > 0) return { value: null, problems: shape, warnings: [] };
  const user = value as MysqlUser;
  // Problems name grants and privileges by their position as written.
  const spec = { ...applyUserDefaults(user).spec, grants: user.spec.grants ?? [] };
  const complete = { ...user, spec };
  const problems = [
    ...RULES.flatMap((rule) => rule(complete)),
    ...checkPersonal(user),
    ...newProblems(checkCertificateNames, user, stored),
    ...newProblems(checkHostNetworks, user, stored),
  ];
  return {
    value: problems.length === 0 ? user : null,
    problems,
    warnings: [...warnOfRotation(user), ...warnOfAdoptedDrop(user)],
  };
}

/** Like `validateMysqlUser`, and also checks that the change from `before` is allowed. */
export function validateMysqlUserUpdate(
  before: MysqlUser,
  value: unknown,
): ObjectValidation<MysqlUser> {
  const validation = validateMysqlUser(value, before);
  // A value that does not match the schema cannot be compared.
  if (validation.value === null && checkSchema(value).length > 0) return validation;
  const after = value as MysqlUser;
  const changes = [
    ...checkPersonalKept(before, after),
    ...checkClusterKept(before.spec.clusterRef, after.spec.clusterRef),
    ...checkUserNameKept(applyUserDefaults(before), applyUserDefaults(after)),
  ];
  if (changes.length === 0) return validation;
  return { ...validation, value: null, problems: [...validation.problems, ...changes] };
}
