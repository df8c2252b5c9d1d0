import { type Static, Type } from 'typebox';
import { READERS_SUFFIX } from '../names.ts';
import { OPTIONAL_RESTORE } from './bootstrap.ts';
import { API_VERSION } from './group.ts';
import { metadataSchema } from './metadata.ts';
import { mysqlClusterSpecSchema } from './mysql-cluster-spec.ts';
import { mysqlClusterStatusSchema } from './mysql-cluster-status.ts';
import { rules } from './structural.ts';
import { NO_DOWNGRADE } from './upgrade.ts';

export const MYSQL_CLUSTER_KIND = 'MysqlCluster';

/** The schema is the source of the type, of the checks and of the CRD. */
export const mysqlClusterSchema = Type.Object(
  {
    apiVersion: Type.Literal(API_VERSION),
    kind: Type.Literal(MYSQL_CLUSTER_KIND),
    metadata: metadataSchema,
    spec: mysqlClusterSpecSchema,
    status: Type.Optional(mysqlClusterStatusSchema),
  },
  {
    additionalProperties: false,
    description: 'A highly available cluster of MySQL servers.',
    ...rules(
      ...Object.values(OPTIONAL_RESTORE),
      {
        rule: `!self.metadata.name.endsWith('${READERS_SUFFIX}')`,
        message: `must not end with ${READERS_SUFFIX}: that suffix is reserved for the readers of a cluster`,
        reason: 'FieldValueForbidden',
        fieldPath: '.metadata.name',
      },
      NO_DOWNGRADE,
    ),
  },
);

/** A MysqlCluster before defaults are applied. */
export type MysqlCluster = Static<typeof mysqlClusterSchema>;

export type { ClusterCondition, Condition } from './condition.ts';
export { API_VERSION } from './group.ts';
export type { MysqlClusterSpec } from './mysql-cluster-spec.ts';
export type {
  FailoverStatus,
  LastFailover,
  MemberStatus,
  MysqlClusterStatus,
  OperationStatus,
} from './mysql-cluster-status.ts';
export type { ConfigValue } from './values.ts';
