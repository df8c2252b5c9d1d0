import { RECOVERY_PROVEN } from '@radondb/api/status';
import { NOT_ADOPTED } from '@radondb/api/v1';

/** Conditions, reasons and events of backups. A failed Backup has one of `JOB_FAILURE_REASONS`. */
export const BACKUP_CONDITIONS = Object.freeze({
  /** Of a Backup. */
  verified: 'Verified',
  /** Of a MysqlCluster. */
  retentionApplied: 'RetentionApplied',
  backupRecent: 'BackupRecent',
  recoveryProven: RECOVERY_PROVEN,
});

export const BACKUP_REASONS = Object.freeze({
  clusterNotFound: 'ClusterNotFound',
  notConfigured: 'BackupNotConfigured',
  waitingForCluster: 'WaitingForCluster',
  invalidSpec: 'InvalidSpec',
  queued: 'Queued',
  backingUp: 'BackingUp',
  adopting: 'Adopting',
  notAdopted: NOT_ADOPTED,
  verifying: 'Verifying',
  deleting: 'Deleting',
  retrying: 'Retrying',
  completed: 'Completed',
  verified: 'Verified',
  notVerified: 'NotVerified',
  verificationFailed: 'VerificationFailed',
  archiveDamaged: 'ArchiveDamaged',
  proven: 'Proven',
  notProven: 'NotProven',
  dataDiffers: 'DataDiffers',
  proofFailed: 'ProofFailed',
  proofIncomplete: 'ProofIncomplete',
  proofOverdue: 'ProofOverdue',
  deleteFailed: 'DeleteFailed',
  jobNotStarted: 'JobNotStarted',
  scheduled: 'Scheduled',
  suspended: 'Suspended',
  backupFailed: 'BackupFailed',
  noBackup: 'NoBackup',
  backupTooOld: 'BackupTooOld',
  withinMaxAge: 'WithinMaxAge',
});

export const BACKUP_EVENT_REASONS = Object.freeze({
  created: 'BackupCreated',
  completed: BACKUP_REASONS.completed,
  verified: BACKUP_REASONS.verified,
  notVerified: BACKUP_REASONS.notVerified,
  verificationFailed: BACKUP_REASONS.verificationFailed,
  backupFailed: BACKUP_REASONS.backupFailed,
  retrying: BACKUP_REASONS.retrying,
  proven: BACKUP_REASONS.proven,
  notProven: BACKUP_REASONS.notProven,
  dataDiffers: BACKUP_REASONS.dataDiffers,
  proofFailed: BACKUP_REASONS.proofFailed,
  proofIncomplete: BACKUP_REASONS.proofIncomplete,
  proofYielded: 'ProofYielded',
  lockTooShort: 'LockTooShort',
  retentionFailed: 'RetentionFailed',
  volumeLeftBehind: 'VolumeLeftBehind',
});
