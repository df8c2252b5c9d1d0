/**
 * Condition and event reasons of MysqlUser and MysqlDatabase. They are a stable API. The comment on
 * a condition reason starts with the condition that uses it.
 */
export const ACCOUNT_REASONS = Object.freeze({
  /** Ready: the account or schema is as declared. */
  inForce: 'InForce',
  /** Reconciling is False: no change is in progress. */
  upToDate: 'UpToDate',
  /** Stalled is False: no manual action is required. */
  progressing: 'Progressing',
  /** Stalled: the stored spec has problems. */
  invalidSpec: 'InvalidSpec',
  /** Reconciling: there is no such MysqlCluster yet. */
  clusterNotFound: 'ClusterNotFound',
  /** Reconciling: the MysqlCluster is being deleted. */
  clusterDeleting: 'ClusterDeleting',
  /** Reconciling: spec.paused of the cluster is true. */
  clusterPaused: 'ClusterPaused',
  /** Reconciling: the cluster is a standby, which receives accounts from the active site. */
  clusterIsStandby: 'ClusterIsStandby',
  /** Reconciling: the cluster has not cut over from the source of its migration yet. */
  clusterIsMigrating: 'ClusterIsMigrating',
  /** Stalled: on a standby, the Secret has another password than the active site has set. */
  passwordDiffers: 'PasswordDiffers',
  /** Stalled: the cluster does not allow this namespace. */
  namespaceNotAllowed: 'NamespaceNotAllowed',
  /** Stalled: the namespace may not grant a schema. The other grants are in effect. */
  schemaNotAllowed: 'SchemaNotAllowed',
  /** Reconciling: a MysqlDatabase of the namespace does not own its schema yet. */
  waitingForDatabase: 'WaitingForDatabase',
  /** ForeignGrants: grants on schemas of others remain from an earlier release. */
  grantsRetained: 'GrantsRetained',
  /** Reconciling: a member runs an unsupported agent, which may not enforce the spec. */
  agentTooOld: 'AgentTooOld',
  /** Reconciling: spec.administrator waits until every member protects the operator's accounts. */
  accountsNotProtected: 'AccountsNotProtected',
  /** Reconciling: expiry, auditing or a lockout waits until the agents enforce it. */
  policyNotEnforced: 'PolicyNotEnforced',
  /** Stalled: spec.expiresAt has passed. */
  expired: 'Expired',
  /** Stalled: the cluster does not give these grants to the person, or there is no webhook. */
  personalNotAllowed: 'PersonalNotAllowed',
  /** BinlogUnavailable: the cluster has no spec.binlog.endpoint. */
  endpointDisabled: 'EndpointDisabled',
  /** Reconciling: the Secret does not exist yet. */
  secretNotFound: 'SecretNotFound',
  /** Reconciling: the Secret has no such key yet. */
  secretKeyNotFound: 'SecretKeyNotFound',
  /** Stalled: the value in the Secret cannot be used as a password. */
  passwordNotUsable: 'PasswordNotUsable',
  /**
   * Stalled: the name of the connection Secret is taken. Reconciling: that Secret awaits deletion.
   */
  secretConflict: 'SecretConflict',
  /** Reconciling: the connection Secret is a copy that the cluster has not taken over yet. */
  secretCopied: 'SecretCopied',
  /** Stalled: the API server refuses to store the connection Secret. */
  secretNotWritten: 'SecretNotWritten',
  /** Stalled: another object declares the same, and has precedence. */
  declaredTwice: 'DeclaredTwice',
  /** Stalled: the object was copied with its namespace, and still names the original cluster. */
  refersToOriginal: 'RefersToOriginal',
  /** Stalled: the account or schema exists and does not belong to this object. */
  conflict: 'Conflict',
  /** Stalled: the primary's agent refuses what the object asks for. */
  refused: 'Refused',
  /** Reconciling: a table or column that a grant names is not there yet. */
  waitingForTable: 'WaitingForTable',
  /** Reconciling: a schema waits until spec.readOnly of its cluster is false. */
  clusterReadOnly: 'ClusterReadOnly',
  /** Stalled: MySQL refused a statement. */
  statementFailed: 'StatementFailed',
  /** Reconciling: the cluster has no reachable primary. */
  primaryNotReachable: 'PrimaryNotReachable',
  /** Reconciling: the account or schema is being dropped or marked as retained. */
  releasing: 'Releasing',
});
export type AccountReason = (typeof ACCOUNT_REASONS)[keyof typeof ACCOUNT_REASONS];

export const ACCOUNT_EVENT_REASONS = Object.freeze({
  /** Statements were executed. */
  changed: 'Changed',
  /** Dropped, or kept as the reclaim policy says. */
  released: 'Released',
  /** The object was deleted without any cleanup in MySQL. */
  leftBehind: 'LeftBehind',
  /** An account was locked instead of dropped, because it defines stored objects. */
  definerKept: 'DefinerKept',
  /** Manual action is required. */
  stalled: 'Stalled',
});
export type AccountEventReason = (typeof ACCOUNT_EVENT_REASONS)[keyof typeof ACCOUNT_EVENT_REASONS];
