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
  type MarkAnswer,
  type MarkRequest,
  type MemberHealth,
  type MemberReport,
  type MemberState,
  type MysqlReport,
  type PromiseAnswer,
  type PromiseRequest,
  ProtocolError,
  parseAccountsAnswer,
  parseAccountsRequest,
  parseApiError,
  parseAppliedRequest,
  parseFailoverRecord,
  parseMarkAnswer,
  parseMarkRequest,
  parseMemberHealth,
  parseMemberReport,
  parsePromiseAnswer,
  parsePromiseRequest,
  parseRoute,
  parseSwitchoverAnswer,
  parseSwitchoverRequest,
  type RaftReport,
  type ReleaseAccountRequest,
  type ReleaseSchemaRequest,
  type Route,
  type RouteTarget,
  type SwitchoverAnswer,
  type SwitchoverRequest,
} from './agent-protocol.ts';
export * from './backup-config.ts';
export * from './binlog-retention.ts';
export * from './cluster-config.ts';
export { CONDITION_REASONS, CONDITION_TYPES, type ConditionReason } from './conditions.ts';
export {
  applyDefaults,
  type CompleteMysqlCluster,
  type CompleteMysqlClusterSpec,
  DEFAULT_MYSQL_CLUSTER_SPEC,
} from './defaults/mysql-cluster.ts';
export {
  applyDatabaseDefaults,
  type CompleteMysqlDatabase,
  type CompleteMysqlDatabaseSpec,
} from './defaults/mysql-database.ts';
export {
  applyUserDefaults,
  type CompleteMysqlUser,
  type CompleteMysqlUserSpec,
} from './defaults/mysql-user.ts';
export * from './defaults/versions.ts';
export { parseDurationMs } from './duration.ts';
export {
  collectGtids,
  containsGtids,
  countGtids,
  EMPTY_GTIDS,
  equalGtids,
  formatGtidSet,
  type Gtid,
  type GtidInterval,
  type GtidSet,
  GtidSetBuilder,
  GtidSyntaxError,
  gapsOfUuid,
  gtidsOfUuid,
  intersectGtids,
  isEmptyGtids,
  parseGtidSet,
  singleGtid,
  subtractGtids,
  unionGtids,
  uuidsOfGtids,
  withoutUuid,
} from './gtid.ts';
export * from './images.ts';
export * from './ip.ts';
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
  DEFAULT_SWITCHOVER_MS,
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
export * from './quantity.ts';
export * from './reader-count.ts';
export * from './record.ts';
export * from './references.ts';
export * from './render-my-cnf.ts';
export * from './restore-point.ts';
export * from './schema/checker.ts';
export type { FieldProblem } from './schema/field-problem.ts';
export * from './series.ts';
export * from './sites.ts';
export { computeStatus, type StatusInput } from './status.ts';
export * from './tls.ts';
export {
  API_VERSION,
  type Condition,
  type ConfigValue,
  type FailoverStatus,
  type LastFailover,
  type MemberStatus,
  MYSQL_CLUSTER_KIND,
  type MysqlCluster,
  type MysqlClusterSpec,
  type MysqlClusterStatus,
  mysqlClusterSchema,
  type ObjectMetadata,
  type OperationStatus,
} from './v1/mysql-cluster.ts';
export {
  MYSQL_DATABASE_KIND,
  type MysqlDatabase,
  type MysqlDatabaseSpec,
  type MysqlDatabaseStatus,
  mysqlDatabaseSchema,
} from './v1/mysql-database.ts';
export {
  type Grant,
  MYSQL_USER_KIND,
  type MysqlUser,
  type MysqlUserSpec,
  type MysqlUserStatus,
  mysqlUserSchema,
} from './v1/mysql-user.ts';
export { checkLocal, IGNORED_LOCALLY, warnOfIgnored } from './validate/local.ts';
export { type Manifest, type ManifestPlace, parseManifest } from './validate/manifest.ts';
export {
  type Validation,
  validateMysqlCluster,
  validateMysqlClusterUpdate,
} from './validate/mysql-cluster.ts';
export { validateMysqlDatabase, validateMysqlDatabaseUpdate } from './validate/mysql-database.ts';
export { validateMysqlUser, validateMysqlUserUpdate } from './validate/mysql-user.ts';
export type { FieldWarning, ObjectValidation } from './validate/rule.ts';
