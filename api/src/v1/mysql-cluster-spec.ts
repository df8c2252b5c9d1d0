import { type Static, Type } from 'typebox';
import { accountsSchema } from './accounts.ts';
import { podSchema } from './pod.ts';
import { readersSchema } from './readers.ts';
import { resourcesSchema } from './resources.ts';
import { routingSchema } from './routing.ts';
import { DEFAULT_STORAGE_SIZE, storageSchema } from './storage.ts';
import { closed, rules } from './structural.ts';
import { configSchema, DURATION_PATTERN, durationSchema, MYSQL_VERSIONS } from './values.ts';

const versionOf = (self: string): string =>
  `(has(${self}.version) ? ${self}.version : '${MYSQL_VERSIONS[0]}')`;

const mysqlSchema = Type.Object(
  {
    version: Type.Optional(
      Type.Enum([...MYSQL_VERSIONS], {
        type: 'string',
        description: 'Series of MySQL. Default: 9.7; pinned when the cluster is made.',
        ...rules({
          rule: 'double(self) >= double(oldSelf)',
          message:
            'cannot go back: MySQL cannot read the newer data; put the version back, or load a dump into a new cluster',
          reason: 'FieldValueForbidden',
        }),
      }),
    ),
    image: Type.Optional(
      Type.String({
        minLength: 1,
        maxLength: 512,
        pattern: '^[A-Za-z0-9]([A-Za-z0-9._:/-]*[A-Za-z0-9])?(@sha256:[0-9a-f]{64})?$',
        description:
          "Image with mysqld of that series; the operator adds its agent. Default: the operator's, pinned when the cluster is made. A new version needs another one: name it, or remove this.",
        'x-radondb-message':
          'must be the name of an image, as registry.example.com/mysql:9.7 or with @sha256:…',
      }),
    ),
    config: Type.Optional(configSchema),
    resources: Type.Optional(resourcesSchema),
  },
  {
    ...closed,
    description: 'The MySQL servers.',
    ...rules({
      rule: `!has(self.image) || !has(oldSelf.image) || self.image != oldSelf.image || ${versionOf('self')} == ${versionOf('oldSelf')}`,
      message:
        "is the one for the former version: name an image of the new one as well, or remove it (null) to have the operator's",
      reason: 'FieldValueInvalid',
      fieldPath: '.image',
    }),
  },
);

const failoverSchema = Type.Object(
  {
    enabled: Type.Optional(
      Type.Boolean({
        default: true,
        description: 'Whether another member takes over by itself when the primary fails.',
      }),
    ),
    delay: Type.Optional(durationSchema),
  },
  { ...closed, description: 'Unplanned change of primary.' },
);

const maxLagSchema = Type.String({
  pattern: DURATION_PATTERN,
  maxLength: 32,
  default: '30s',
  description:
    'A member that is further behind the primary is not read from through the Services until it has caught up: 30s, 5m.',
  'x-radondb-message': 'must be a duration like 30s, 1m30s or 500ms',
  ...rules({
    rule: `!self.matches('${DURATION_PATTERN}') || duration(self) >= duration('1s')`,
    message: 'must be at least 1s: members are looked at twice a second',
    reason: 'FieldValueInvalid',
  }),
});

const quorumLossPolicySchema = Type.Enum(['block', 'degrade'], {
  type: 'string',
  default: 'block',
  description:
    'block: without a majority of the voters there are no writes. degrade: when the majority is known to be gone for quorumLossTimeout, ' +
    'the cluster goes on with the data of a member that is left; acknowledged writes can be lost.',
});

const quorumLossTimeoutSchema = Type.String({
  pattern: DURATION_PATTERN,
  maxLength: 32,
  default: '10m',
  description:
    'How long quorumLossPolicy: degrade waits for the majority. Choose more than a pod needs to start on another node.',
  'x-radondb-message': 'must be a duration like 30s, 1m30s or 10m',
  ...rules({
    rule: `!self.matches('${DURATION_PATTERN}') || duration(self) >= duration('30s')`,
    message: 'must be at least 30s: members that only restart must not be given up',
    reason: 'FieldValueInvalid',
  }),
});

const haSchema = Type.Object(
  {
    failover: Type.Optional(failoverSchema),
    maxLag: Type.Optional(maxLagSchema),
    quorumLossPolicy: Type.Optional(quorumLossPolicySchema),
    quorumLossTimeout: Type.Optional(quorumLossTimeoutSchema),
    durability: Type.Optional(
      Type.Enum(['standard', 'strict'], {
        type: 'string',
        default: 'standard',
        description:
          'standard: an acknowledged write survives the loss of any minority of members, and a power loss of all ' +
          "if the last primary's disk comes back. strict: replicas sync what they receive before they acknowledge it; then any majority of the disks is enough, and commits take longer.",
      }),
    ),
  },
  { ...closed, description: 'High availability.' },
);

const sizeOf = (self: string): string =>
  `(has(${self}.storage) && has(${self}.storage.size) ? ${self}.storage.size : '${DEFAULT_STORAGE_SIZE}')`;
const classOf = (self: string): string =>
  `(has(${self}.storage) && has(${self}.storage.storageClassName) ? ${self}.storage.storageClassName : '')`;

/** `MysqlCluster.spec`: what a person asks for. Every field has a default. */
export const mysqlClusterSpecSchema = Type.Object(
  {
    replicas: Type.Optional(
      Type.Integer({
        minimum: 0,
        maximum: 7,
        default: 3,
        description:
          'Members that vote: an odd number. 0 stops all members, readers too, and keeps their volumes.',
        'x-radondb-message': 'must be 1 to 7 members, or 0 to hibernate',
      }),
    ),
    readers: Type.Optional(readersSchema),
    mysql: Type.Optional(mysqlSchema),
    storage: Type.Optional(storageSchema),
    ha: Type.Optional(haSchema),
    accounts: Type.Optional(accountsSchema),
    routing: Type.Optional(routingSchema),
    pod: Type.Optional(podSchema),
    paused: Type.Optional(
      Type.Boolean({
        default: false,
        description:
          'Hands off: the operator changes nothing of this cluster. Its members fail over all the same.',
      }),
    ),
    deletionProtection: Type.Optional(
      Type.Boolean({
        default: false,
        description:
          'Refuses to delete the MysqlCluster while it is true. Not what is around it: who deletes the namespace deletes the volume claims.',
      }),
    ),
  },
  {
    ...closed,
    description: 'What the cluster should be.',
    ...rules(
      {
        rule: `!isQuantity(${sizeOf('self')}) || quantity(${sizeOf('self')}).compareTo(quantity(${sizeOf('oldSelf')})) >= 0`,
        message: 'cannot shrink: put the former size back, or load a dump into a new cluster',
        reason: 'FieldValueForbidden',
        fieldPath: '.storage.size',
      },
      {
        rule: `${classOf('self')} == ${classOf('oldSelf')}`,
        message: 'cannot be changed: put the former class back, or load a dump into a new cluster',
        reason: 'FieldValueForbidden',
        fieldPath: '.storage.storageClassName',
      },
      {
        rule: '!has(oldSelf.mysql) || !has(oldSelf.mysql.version) || has(self.mysql) && has(self.mysql.version)',
        message:
          'cannot be left out any more, or the newest would be run: put the former version back',
        reason: 'FieldValueRequired',
        fieldPath: '.mysql.version',
      },
    ),
  },
);

/** As written by a person: everything may be left out. */
export type MysqlClusterSpec = Static<typeof mysqlClusterSpecSchema>;
