/**
 * Every type in `MysqlCluster.status.conditions`, in the order in which `radondb status` and
 * `radondb doctor` list them. docs/reference/conditions.md describes each of them.
 */

export interface ConditionTraits {
  /** The status in a healthy cluster. `Absent`: it exists only while there is something to report. */
  readonly healthy: 'True' | 'False' | 'Absent';
  /** Whether the controller exports it. The agents export what members report. */
  readonly metric: boolean;
  /** With these reasons it needs no attention, whatever its status. */
  readonly normalReasons?: readonly string[];
  /** Whether the status `Unknown` needs attention too. */
  readonly mustBeKnown?: true;
  /** It is about the site, so every member reports the same. */
  readonly isOfSite?: true;
}

export const CLUSTER_CONDITIONS = {
  Stalled: { healthy: 'False', metric: false },
  Available: { healthy: 'True', metric: false, normalReasons: ['Standby'] },
  Ready: { healthy: 'True', metric: false },
  TablesEmptied: { healthy: 'Absent', metric: false },
  Paused: { healthy: 'False', metric: false },
  PendingRestart: { healthy: 'False', metric: false },
  Reconciling: { healthy: 'False', metric: false },
  Redundant: { healthy: 'True', metric: false },
  ReplicationHealthy: { healthy: 'True', metric: false },
  // The spec and planned changes
  ConfigApplied: { healthy: 'True', metric: false },
  Initialized: { healthy: 'True', metric: false },
  ReadOnly: { healthy: 'Absent', metric: false, normalReasons: ['ReadWrite'], mustBeKnown: true },
  ResourcesRefused: { healthy: 'Absent', metric: true },
  Upgrading: { healthy: 'Absent', metric: false },
  UpdateAvailable: { healthy: 'Absent', metric: true },
  MaintenancePending: { healthy: 'False', metric: true },
  DisruptionAllowed: { healthy: 'Absent', metric: false },
  MembersAsWanted: { healthy: 'Absent', metric: false },
  PrimaryPlaced: { healthy: 'True', metric: true },
  Autoscaling: { healthy: 'True', metric: true },
  Separated: { healthy: 'Absent', metric: false },
  // The data
  DataConsistent: { healthy: 'True', metric: false, mustBeKnown: true },
  DataSound: { healthy: 'Absent', metric: false },
  CommitsAcknowledged: { healthy: 'Absent', metric: false },
  FenceHolds: { healthy: 'Absent', metric: false },
  MembersUnique: { healthy: 'Absent', metric: false },
  ForeignKeysUnsafe: { healthy: 'Absent', metric: false },
  TablesNotInnodb: { healthy: 'Absent', metric: false },
  TablesWithoutPrimaryKey: { healthy: 'Absent', metric: false },
  EventsSuspended: { healthy: 'Absent', metric: false },
  // Servers, pods and nodes
  MysqldStarts: { healthy: 'Absent', metric: false },
  UncleanShutdown: { healthy: 'Absent', metric: false },
  ReplicasKeepingUp: { healthy: 'Absent', metric: false },
  ReplicationBlocked: { healthy: 'Absent', metric: false },
  RelayLogGate: { healthy: 'Absent', metric: false },
  RelayLogIntact: { healthy: 'Absent', metric: false },
  StatementEnded: { healthy: 'Absent', metric: false },
  MemoryLow: { healthy: 'Absent', metric: false },
  OutOfMemory: { healthy: 'Absent', metric: true },
  SimulatedAio: { healthy: 'Absent', metric: false },
  TaskFailing: { healthy: 'Absent', metric: false },
  PodsStuck: { healthy: 'Absent', metric: false },
  SharedNode: { healthy: 'Absent', metric: false },
  SharedZone: { healthy: 'Absent', metric: false },
  ClockSkew: { healthy: 'Absent', metric: true },
  // Storage
  DiskHealthy: { healthy: 'Absent', metric: false },
  DiskSlow: { healthy: 'Absent', metric: false },
  DiskSpace: { healthy: 'Absent', metric: false },
  RoomForClone: { healthy: 'Absent', metric: false },
  VolumeCurrent: { healthy: 'Absent', metric: false },
  BinlogRetention: { healthy: 'Absent', metric: false },
  EvidenceRetention: { healthy: 'Absent', metric: false },
  VolumesExpanded: { healthy: 'Absent', metric: true },
  VolumesReplaced: { healthy: 'Absent', metric: true },
  LostMembersReplaced: { healthy: 'Absent', metric: true },
  // Clients and accounts
  CertificatesReady: { healthy: 'True', metric: false },
  ProxyReady: { healthy: 'True', metric: true },
  BinlogEndpointReady: { healthy: 'True', metric: false, normalReasons: ['Standby', 'Migrating'] },
  AccountsChecked: { healthy: 'True', metric: false },
  AccountsUnclaimed: { healthy: 'Absent', metric: false },
  AccountsDropped: { healthy: 'Absent', metric: false },
  ApplicationAccountLocked: { healthy: 'Absent', metric: false },
  ApplicationPasswordReset: { healthy: 'Absent', metric: false },
  PasswordChangePending: { healthy: 'Absent', metric: false },
  SecretsOutdated: { healthy: 'Absent', metric: false },
  // Backups
  Archiving: { healthy: 'True', metric: false },
  LaterWritesStored: { healthy: 'Absent', metric: false },
  BackupRecent: { healthy: 'True', metric: false },
  BackupCopied: { healthy: 'True', metric: false },
  RecoveryProven: { healthy: 'True', metric: false },
  RetentionApplied: { healthy: 'Absent', metric: false },
  // Sites
  SiteLinked: { healthy: 'True', metric: false, isOfSite: true },
  StandbyCurrent: { healthy: 'True', metric: false, isOfSite: true, mustBeKnown: true },
  SiteSwitching: { healthy: 'Absent', metric: false, isOfSite: true },
  SiteBlocked: { healthy: 'Absent', metric: false, isOfSite: true },
  SiteCredentialsMatch: { healthy: 'Absent', metric: false, isOfSite: true },
  SiteSettingsMatch: { healthy: 'Absent', metric: false, isOfSite: true },
  SiteCertificatesMatch: { healthy: 'Absent', metric: true, isOfSite: true },
  SiteBackupsMatch: { healthy: 'Absent', metric: true, isOfSite: true },
  SiteArchiveReadable: { healthy: 'Absent', metric: true, isOfSite: true },
  // Migration
  MigrationBlocked: { healthy: 'Absent', metric: false },
  AccountsMigrated: { healthy: 'Absent', metric: false },
  SourceInUse: { healthy: 'Absent', metric: false },
  SourceWatched: { healthy: 'Absent', metric: false },
} as const satisfies Record<string, ConditionTraits>;

export type ConditionType = keyof typeof CLUSTER_CONDITIONS;

const TRAITS: ReadonlyMap<string, ConditionTraits> = new Map(Object.entries(CLUSTER_CONDITIONS));

/** A type that only a later release knows is shown as a problem. */
export function conditionTraits(type: string): ConditionTraits {
  return TRAITS.get(type) ?? { healthy: 'Absent', metric: false };
}

/** Whether a condition of a cluster is worth showing to the user. */
export function needsAttention(condition: {
  readonly type: string;
  readonly status: string;
  readonly reason?: string;
}): boolean {
  const { healthy, normalReasons, mustBeKnown } = conditionTraits(condition.type);
  if (normalReasons?.includes(condition.reason ?? '')) return false;
  return condition.status === 'Unknown' ? mustBeKnown === true : condition.status !== healthy;
}

export function isSiteCondition(type: string): boolean {
  return conditionTraits(type).isOfSite === true;
}
