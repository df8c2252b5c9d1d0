import type { Condition } from '../v1/condition.ts';

const HEALTHY_WHEN_TRUE: ReadonlySet<string> = new Set([
  'Ready',
  'Available',
  'Redundant',
  'ReplicationHealthy',
  'ConfigApplied',
  'Initialized',
  'CertificatesReady',
  'BackupCopied',
  'Archiving',
  'BackupRecent',
  'SiteLinked',
  'PrimaryPlaced',
  'Autoscaling',
  'DataConsistent',
  'RecoveryProven',
  'StandbyCurrent',
  'AccountsChecked',
  'BinlogEndpointReady',
  'ProxyReady',
]);
const HEALTHY_WHEN_FALSE: ReadonlySet<string> = new Set([
  'Stalled',
  'Reconciling',
  'PendingRestart',
  'MaintenancePending',
  'Paused',
]);

/**
 * Whether a condition of a cluster is worth showing to the user. A type in neither list is a
 * finding of a member, which exists only while something is wrong, whatever its status.
 */
export function needsAttention(
  condition: Pick<Condition, 'type' | 'status'> & { readonly reason?: string },
): boolean {
  const { type, status, reason } = condition;
  if (type === 'Available' && reason === 'Standby') return false;
  if (type === 'BinlogEndpointReady' && (reason === 'Standby' || reason === 'Migrating'))
    return false;
  if (type === 'ReadOnly') return reason !== 'ReadWrite';
  if (type === 'StandbyCurrent' || type === 'DataConsistent') return status !== 'True';
  if (status === 'True') return !HEALTHY_WHEN_TRUE.has(type);
  return status === 'False' && !HEALTHY_WHEN_FALSE.has(type);
}
