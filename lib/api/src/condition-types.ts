/**
 * Every type in `MysqlCluster.status.conditions`, in the order in which `radondb status` and
 * `radondb doctor` list them. docs/reference/conditions.md describes each of them.
 */

export interface ConditionTraits {
  /** The status in a healthy cluster. `absent`: it exists only while there is something to report. */
  readonly healthy: 'True' | 'False' | 'absent';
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
  TablesEmptied: { healthy: 'absent', metric: false },
  Paused: { healthy: 'False', metric: false },
  PendingRestart: { healthy: 'False', metric: false },
  Reconciling: { healthy: 'False', metric: false },
  Redundant: { healthy: 'True', metric: false },
  ReplicationHealthy: { healthy: 'True', metric: false },
  // The spec and planned changes
  ConfigApplied: { healthy: 'True', metric: false },
  Initialized: { healthy: 'True', metric: false },
  ReadOnly: { healthy: 'absent', metric: false, normalReasons: ['ReadWrite'], mustBeKnown: true },
  ResourcesRefused: { healthy: 'absent', metric: true },
  Upgrading: { healthy: 'absent', metric: false },
  UpdateAvailable: { healthy: 'absent', metric: true },
  MaintenancePending: { healthy: 'False', metric: true },
  DisruptionAllowed: { healthy: 'absent', metric: false },
  MembersAsWanted: { healthy: 'absent', metric: false },
  PrimaryPlaced: { healthy: 'True', metric: true },
  Autoscaling: { healthy: 'True', metric: true },
  Separated: { healthy: 'absent', metric: false },
  // The data
  DataConsistent: { healthy: 'True', metric: false, mustBeKnown: true },
  DataSound: { healthy: 'absent', metric: false },
  CommitsAcknowledged: { healthy: 'absent', metric: false },
  FenceHolds: { healthy: 'absent', metric: false },
  MembersUnique: { healthy: 'absent', metric: false },
  ForeignKeysUnsafe: { healthy: 'absent', metric: false },
  TablesNotInnodb: { healthy: 'absent', metric: false },
  TablesWithoutPrimaryKey: { healthy: 'absent', metric: false },
  EventsHeld: { healthy: 'absent', metric: false },
  EventsSuspended: { healthy: 'absent', metric: false },
  // Servers, pods and nodes
  MysqldStarts: { healthy: 'absent', metric: false },
  UncleanShutdown: { healthy: 'absent', metric: false },
  ReplicasKeepingUp: { healthy: 'absent', metric: false },
  ReplicationBlocked: { healthy: 'absent', metric: false },
  RelayLogGate: { healthy: 'absent', metric: false },
  RelayLogIntact: { healthy: 'absent', metric: false },
  StatementEnded: { healthy: 'absent', metric: false },
  MemoryLow: { healthy: 'absent', metric: false },
  OutOfMemory: { healthy: 'absent', metric: true },
  SimulatedAio: { healthy: 'absent', metric: false },
  TaskFailing: { healthy: 'absent', metric: false },
  PodsStuck: { healthy: 'absent', metric: false },
  SharedNode: { healthy: 'absent', metric: false },
  SharedZone: { healthy: 'absent', metric: false },
  ClockSkew: { healthy: 'absent', metric: true },
  // Storage
  DiskHealthy: { healthy: 'absent', metric: false },
  DiskSlow: { healthy: 'absent', metric: false },
  DiskSpace: { healthy: 'absent', metric: false },
  RoomForClone: { healthy: 'absent', metric: false },
  VolumeCurrent: { healthy: 'absent', metric: false },
  BinlogRetention: { healthy: 'absent', metric: false },
  EvidenceRetention: { healthy: 'absent', metric: false },
  VolumesExpanded: { healthy: 'absent', metric: true },
  VolumesReplaced: { healthy: 'absent', metric: true },
  LostMembersReplaced: { healthy: 'absent', metric: true },
  // Clients and accounts
  CertificatesReady: { healthy: 'True', metric: false },
  ProxyReady: { healthy: 'True', metric: true },
  BinlogEndpointReady: { healthy: 'True', metric: false, normalReasons: ['Standby', 'Migrating'] },
  CascadesNotLogged: { healthy: 'absent', metric: false },
  AccountsChecked: { healthy: 'True', metric: false },
  AccountsUnclaimed: { healthy: 'absent', metric: false },
  AccountsDropped: { healthy: 'absent', metric: false },
  ApplicationAccountLocked: { healthy: 'absent', metric: false },
  ApplicationPasswordReset: { healthy: 'absent', metric: false },
  PasswordChangePending: { healthy: 'absent', metric: false },
  SecretsOutdated: { healthy: 'absent', metric: false },
  // Backups
  Archiving: { healthy: 'True', metric: false },
  LaterWritesStored: { healthy: 'absent', metric: false },
  BackupRecent: { healthy: 'True', metric: false },
  BackupCopied: { healthy: 'True', metric: false },
  RecoveryProven: { healthy: 'True', metric: false },
  ChecksOnSchedule: { healthy: 'absent', metric: false },
  RetentionApplied: { healthy: 'absent', metric: false },
  // Sites
  EmptySiteUnsafe: { healthy: 'absent', metric: false },
  SiteLinked: { healthy: 'True', metric: false, isOfSite: true },
  StandbyCurrent: { healthy: 'True', metric: false, isOfSite: true, mustBeKnown: true },
  SiteSwitching: { healthy: 'absent', metric: false, isOfSite: true },
  SiteBlocked: { healthy: 'absent', metric: false, isOfSite: true },
  SiteCredentialsMatch: { healthy: 'absent', metric: false, isOfSite: true },
  SiteSettingsMatch: { healthy: 'absent', metric: false, isOfSite: true },
  SiteCertificatesMatch: { healthy: 'absent', metric: true, isOfSite: true },
  SiteBackupsMatch: { healthy: 'absent', metric: true, isOfSite: true },
  SiteArchiveReadable: { healthy: 'absent', metric: true, isOfSite: true },
  // Migration
  MigrationBlocked: { healthy: 'absent', metric: false },
  AccountsMigrated: { healthy: 'absent', metric: false },
  SourceInUse: { healthy: 'absent', metric: false },
  SourceWatched: { healthy: 'absent', metric: false },
} as const satisfies Record<string, ConditionTraits>;

export type ConditionType = keyof typeof CLUSTER_CONDITIONS;

const TRAITS: ReadonlyMap<string, ConditionTraits> = new Map(Object.entries(CLUSTER_CONDITIONS));

/** A type that only a later release knows is shown as a problem. */
export function conditionTraits(type: string): ConditionTraits {
  return TRAITS.get(type) ?? { healthy: 'absent', metric: false };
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
