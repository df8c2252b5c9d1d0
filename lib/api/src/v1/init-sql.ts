import { type Static, Type } from 'typebox';
import { referenceSchema } from './backup-store.ts';
import { keySchema } from './containers.ts';
import { closed } from './structural.ts';

const keyRef = (kind: string) =>
  Type.Optional(
    Type.Object(
      { name: referenceSchema(`Name of the ${kind}.`), key: keySchema },
      { ...closed, description: `The script, in a key of a ${kind}.` },
    ),
  );

/** `MysqlCluster.spec.initSql`. */
export const initSqlSchema = Type.Object(
  {
    sql: Type.Optional(Type.String({ maxLength: 65_536, description: 'The script itself.' })),
    configMapKeyRef: keyRef('ConfigMap'),
    secretKeyRef: keyRef('Secret'),
  },
  {
    ...closed,
    description:
      'SQL that a new cluster runs once, as the application account. Set exactly one source. It can be added only when the cluster is created.',
  },
);

export type InitSqlSpec = Static<typeof initSqlSchema>;
