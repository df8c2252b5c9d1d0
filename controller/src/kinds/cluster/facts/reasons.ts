/** Released names that no longer occur. They must not get another meaning. */
export const RETIRED_REASONS = [
  'HostsNotEnforced',
  'LogsNeedRestart',
  'PeerCaUnknown',
  'TlsNeedsRestart',
] as const;

/** Reasons are a stable API. The comment on a reason starts with the conditions that use it. */
export const CONTROLLER_REASONS = Object.freeze({
  /** ConfigApplied, PendingRestart: all members run with what the spec says. */
  allCurrent: 'AllCurrent',
  /** ConfigApplied, PendingRestart, Reconciling: members are restarted in turn. */
  rollingRestart: 'RollingRestart',
  /** ConfigApplied, Reconciling: running members are given settings that need no restart. */
  applyingSettings: 'ApplyingSettings',
  /** PendingRestart: the next restart waits for something. */
  restartWaits: 'RestartWaits',
  /** ConfigApplied, PendingRestart: unknown, because the spec is not being applied. */
  notReconciled: 'NotReconciled',
  /** Paused: spec.paused is true. */
  asked: 'Asked',
  /** Paused: spec.paused is false. */
  notPaused: 'NotPaused',
  /**
   * Ready, Available, Redundant, ReplicationHealthy: spec.replicas is 0; all members are stopped
   * and their volumes kept.
   */
  hibernated: 'Hibernated',
  /** SharedNode: the voters on the other nodes are no majority. */
  majorityOnOneNode: 'MajorityOnOneNode',
  /** SharedZone: the voters in the other zones are no majority. */
  majorityInOneZone: 'MajorityInOneZone',
  /** PodsStuck, Stalled: the node does not confirm the deletion of a pod. */
  nodeUnresponsive: 'NodeUnresponsive',
  /** Stalled, Ready: the namespace is being deleted. */
  namespaceTerminating: 'NamespaceTerminating',
  /** Stalled: most volume claims are being deleted, and only their pods keep them. */
  claimsTerminating: 'ClaimsTerminating',
  /** ClockSkew: the message names each clock and its difference. */
  clocksDiffer: 'ClocksDiffer',
  /** MemoryLow: mysqld, the agent and its workers together can exceed the limit. */
  noRoomForWorkers: 'NoRoomForWorkers',
  /** OutOfMemory: the kernel killed mysqld or its container. */
  oomKilled: 'OOMKilled',
  /** UpdateAvailable: the cluster keeps its image until its spec changes. */
  newerPatch: 'NewerPatch',
  /** UpdateAvailable: the pod template has the patch, or gets it in the maintenance window. */
  updatePending: 'UpdatePending',
  /** ForeignKeysUnsafe: MySQL 9.7 enforces foreign keys in the SQL layer. */
  nativeForeignKeysOff: 'NativeForeignKeysOff',
  /** Initialized, Ready, Reconciling: spec.initSql has not finished. */
  initSqlPending: 'InitSqlPending',
  /** Initialized, Ready, Stalled: spec.initSql stopped at an error. */
  initSqlFailed: 'InitSqlFailed',
  /** Initialized: spec.initSql has run. */
  initSqlDone: 'InitSqlDone',
  /** Initialized: spec.initSql was not run, because the cluster already had tables. */
  initSqlSkipped: 'InitSqlSkipped',
  /** Ready: the Service for writes does not find the primary. */
  primaryNotLabelled: 'PrimaryNotLabelled',
  /** CertificatesReady. */
  certificatesCurrent: 'CertificatesCurrent',
  certificatesUnconfirmed: 'CertificatesUnconfirmed',
  rotatingCa: 'RotatingCA',
  applyingTls: 'ApplyingTls',
  certificateSecretNotFound: 'CertificateSecretNotFound',
  certificateExpired: 'CertificateExpired',
  certificateKeyMismatch: 'CertificateKeyMismatch',
  certificateNameMissing: 'CertificateNameMissing',
  certificateInvalid: 'CertificateInvalid',
  certificateRefused: 'CertificateRefused',
  certificateAmbiguous: 'CertificateAmbiguous',
  /** MaintenancePending, ConfigApplied, PendingRestart, PrimaryPlaced. */
  waitingForWindow: 'WaitingForWindow',
  /** MaintenancePending. */
  nothingPending: 'NothingPending',
  maintenanceRunning: 'MaintenanceRunning',
  /** PrimaryPlaced. */
  asPreferred: 'AsPreferred',
  noPrimary: 'NoPrimary',
  nonPromotablePrimary: 'NonPromotablePrimary',
  noPromotableVoter: 'NoPromotableVoter',
  preferredUnavailable: 'PreferredUnavailable',
  switchBackPending: 'SwitchBackPending',
  switchBackDisabled: 'SwitchBackDisabled',
  manualSwitchover: 'ManualSwitchover',
  zoneUnknown: 'ZoneUnknown',
  /** ConfigApplied: a member runs an agent that this operator does not support. */
  agentTooOld: 'AgentTooOld',
  /** Autoscaling. */
  followingLoad: 'FollowingLoad',
  draining: 'Draining',
  maximumReached: 'MaximumReached',
  loadUnknown: 'LoadUnknown',
  /** ReadOnly. */
  readOnlyInForce: 'ReadOnlyInForce',
  readOnlyPending: 'ReadOnlyPending',
  readOnlyEnding: 'ReadOnlyEnding',
  readOnlyReplicating: 'StillReplicating',
  readWrite: 'ReadWrite',
  /** ProxyReady. ProxyUnavailable is also a reason of Ready. */
  proxyAvailable: 'ProxyAvailable',
  proxyDegraded: 'ProxyDegraded',
  proxyUnavailable: 'ProxyUnavailable',
  proxyNotManaged: 'ProxyNotManaged',
  /** EmptySiteUnsafe. */
  waitForPeerOff: 'WaitForPeerOff',
  /** SiteBackupsMatch. */
  siteHasNoBackups: 'SiteHasNoBackups',
  peerHasNoBackups: 'PeerHasNoBackups',
  /** SiteCertificatesMatch. */
  extraNamesDiffer: 'ExtraNamesDiffer',
});
