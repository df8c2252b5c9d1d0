import {
  type FieldProblem,
  MYSQL_USER_KIND,
  makeChecker,
  mysqlUserSchema,
  validateMysqlUser,
  validateMysqlUserUpdate,
} from '@radondb/api';
import { type AdmissionRequest, fieldOf } from '../admission-review.ts';
import type { Reference } from '../facts.ts';
import { clusterReferences, type KindRules, validateAgainst } from './kind-rules.ts';

export const mysqlUserRules: KindRules = {
  kind: MYSQL_USER_KIND,
  validate: validateAgainst({
    shape: makeChecker(mysqlUserSchema),
    create: validateMysqlUser,
    update: validateMysqlUserUpdate,
  }),
  checkAuthor,
  references: (object, namespace) => [
    ...clusterReferences(object, namespace),
    ...secretReferences(object, namespace),
  ],
  pins: (object, oldObject) => ({
    spec: {
      // Who may log in must not change with the operator's version.
      ...(oldObject === undefined && { hosts: ['%'] }),
      // An adopted account is kept even if `adopt` is removed later.
      ...(fieldOf(fieldOf(object, 'spec'), 'adopt') === true && { reclaimPolicy: 'Retain' }),
    },
  }),
};

/** The controller trusts the identity in a personal account, because only its holder can state it. */
function checkAuthor(object: unknown, author: AdmissionRequest['user']): readonly FieldProblem[] {
  const personal = fieldOf(fieldOf(object, 'spec'), 'personal');
  if (personal === undefined) return [];
  const refuse = (field: string, message: string): readonly FieldProblem[] => [
    { field: `spec.personal.${field}`, reason: 'FieldValueForbidden', message },
  ];
  if (fieldOf(personal, 'username') !== author.username)
    return refuse('username', `must be the author's own user name, ${author.username}`);
  const [claimed = [], held = []] = [fieldOf(personal, 'groups'), author.groups].map(
    (it): readonly unknown[] => (Array.isArray(it) ? it : []),
  );
  return claimed.every((group) => held.includes(group))
    ? []
    : refuse('groups', `must list only groups that ${author.username} is a member of`);
}

function secretReferences(object: unknown, namespace: string): readonly Reference[] {
  const name = fieldOf(fieldOf(fieldOf(object, 'spec'), 'passwordSecretRef'), 'name');
  return typeof name === 'string' && name !== ''
    ? [{ kind: 'Secret', namespace, name, field: 'spec.passwordSecretRef.name' }]
    : [];
}
