import { type Static, Type } from 'typebox';
import { closed, rules } from './structural.ts';

/** The cluster that an account or a schema belongs to. */
export const clusterRefSchema = Type.Object(
  {
    name: Type.String({
      minLength: 1,
      maxLength: 40,
      pattern: '^[a-z]([-a-z0-9]*[a-z0-9])?$',
      description: 'Name of the MysqlCluster.',
      'x-radondb-message':
        'must be the name of a MysqlCluster: lower case letters, digits and "-", at most 40',
    }),
    namespace: Type.Optional(
      Type.String({
        minLength: 1,
        maxLength: 63,
        pattern: '^[a-z0-9]([-a-z0-9]*[a-z0-9])?$',
        description:
          'Namespace of the MysqlCluster, whose spec.accounts must allow the namespace of this object. Defaults to the namespace of this object.',
        'x-radondb-message': 'must be the name of a namespace: lower case letters, digits and "-"',
      }),
    ),
  },
  {
    ...closed,
    description: 'The cluster that this object belongs to. Immutable.',
    ...rules({
      rule: 'self == oldSelf',
      message:
        'cannot be changed: restore the previous value, and create another object for the other cluster',
      reason: 'FieldValueForbidden',
    }),
  },
);

export type ClusterReference = Static<typeof clusterRefSchema>;
