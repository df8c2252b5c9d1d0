import {
  MYSQL_USER_KIND,
  makeChecker,
  mysqlUserSchema,
  validateMysqlUser,
  validateMysqlUserUpdate,
} from '@radondb/api';
import { fieldOf } from '../admission-review.ts';
import type { Reference } from '../facts.ts';
import { clusterReferences } from './cluster-references.ts';
import { validateAgainst } from './compare.ts';
import type { KindRules } from './kind-rules.ts';

export const mysqlUserRules: KindRules = {
  kind: MYSQL_USER_KIND,
  validate: validateAgainst({
    shape: makeChecker(mysqlUserSchema),
    create: validateMysqlUser,
    update: validateMysqlUserUpdate,
  }),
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

function secretReferences(object: unknown, namespace: string): readonly Reference[] {
  const name = fieldOf(fieldOf(fieldOf(object, 'spec'), 'passwordSecretRef'), 'name');
  return typeof name === 'string' && name !== ''
    ? [{ kind: 'Secret', namespace, name, field: 'spec.passwordSecretRef.name' }]
    : [];
}
