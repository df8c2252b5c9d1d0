export {
  type AccountGrant,
  type AccountLimits,
  type AccountOwner,
  type AccountProblem,
  type AccountsAnswer,
  type AccountsRequest,
  type AccountTls,
  type ApiError,
  type AppliedRequest,
  type EnsureAccountRequest,
  type EnsureSchemaRequest,
  type FailoverRecord,
  type Finding,
  type LogReport,
  type MemberHealth,
  type MemberReport,
  type MemberState,
  type MysqlReport,
  type PromiseAnswer,
  type PromiseRequest,
  ProtocolError,
  parseAccountsRequest,
  parseApiError,
  parseFailoverRecord,
  parseMemberReport,
  parseRoute,
  parseSwitchoverAnswer,
  parseSwitchoverRequest,
  type ReleaseAccountRequest,
  type ReleaseSchemaRequest,
  type Route,
  type RouteTarget,
  type SwitchoverAnswer,
  type SwitchoverRequest,
} from './agent-protocol.ts';
export * from './backup-config.ts';
export * from './binlog-retention.ts';
export * from './client-cnf.ts';
export * from './cluster-config.ts';
export { CONDITION_REASONS, isTrue } from './conditions.ts';
export * from './copies.ts';
export {
  applyDefaults,
  type CompleteMysqlCluster,
  type CompleteMysqlClusterSpec,
  DEFAULT_MYSQL_CLUSTER_SPEC,
} from './defaults/mysql-cluster.ts';
export { applyDatabaseDefaults, type CompleteMysqlDatabase } from './defaults/mysql-database.ts';
export {
  applyUserDefaults,
  type CompleteMysqlUser,
  defaultConnectionSecretName,
  userReclaimPolicy,
} from './defaults/mysql-user.ts';
export * from './defaults/versions.ts';
export * from './distinguished-name.ts';
export * from './drill.ts';
export { parseDurationMs } from './duration.ts';
export * from './gtid.ts';
export * from './histories.ts';
export * from './host-pattern.ts';
export * from './images.ts';
export * from './ip.ts';
export * from './label-selector.ts';
export * from './local-store.ts';
export { dropUnwritable } from './log-output.ts';
export * from './maintenance-window.ts';
export * from './memo.ts';
export { checkConfig } from './my-cnf/check-config.ts';
export { withoutRefusedLater } from './my-cnf/refused-later.ts';
export * from './names.ts';
export * from './operations/annotations.ts';
export {
  ANNOTATION_OF,
  type BadRequest,
  OPERATION_ANNOTATIONS,
  OPERATIONS,
  type OperationName,
  type OperationRequest,
  REMEMBERED_OPERATIONS,
  readFencedMembers,
  readRequest,
  writeFencedMembers,
  writeRequest,
} from './operations.ts';
export * from './personal.ts';
export * from './quantity.ts';
export * from './reader-count.ts';
export * from './record.ts';
export * from './references.ts';
export * from './render-my-cnf.ts';
export * from './restore-point.ts';
export * from './schema/checker.ts';
export type { FieldProblem } from './schema/field-problem.ts';
export * from './scratch.ts';
export * from './series.ts';
export * from './sites.ts';
export { computeStatus } from './status.ts';
export * from './tls.ts';
export {
  API_VERSION,
  type ClusterCondition,
  type Condition,
  type ConfigValue,
  type FailoverStatus,
  type MemberStatus,
  MYSQL_CLUSTER_KIND,
  type MysqlCluster,
  type MysqlClusterSpec,
  type MysqlClusterStatus,
  mysqlClusterSchema,
  type OperationStatus,
} from './v1/mysql-cluster.ts';
export {
  MYSQL_DATABASE_KIND,
  type MysqlDatabase,
  mysqlDatabaseSchema,
} from './v1/mysql-database.ts';
export { type Grant, MYSQL_USER_KIND, type MysqlUser, mysqlUserSchema } from './v1/mysql-user.ts';
export { checkCertificateNames } from './validate/account-tls.ts';
export { asWritten } from './validate/as-written.ts';
export { checkLocal } from './validate/local.ts';
export { type Manifest, parseManifest, withLocalStore } from './validate/manifest.ts';
export { validateSchemaSelection } from './validate/migration.ts';
export { validateMysqlCluster, validateMysqlClusterUpdate } from './validate/mysql-cluster.ts';
export { validateMysqlDatabase, validateMysqlDatabaseUpdate } from './validate/mysql-database.ts';
export { validateMysqlUser, validateMysqlUserUpdate } from './validate/mysql-user.ts';
export type { FieldWarning } from './validate/rule.ts';
export * from './watched-namespaces.ts';
export * from './worker-memory.ts';
