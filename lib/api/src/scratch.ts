/** How the scratch clusters of table restores and drills expire, and who works with them. */
import type { MysqlCluster } from './v1/mysql-cluster.ts';

/** A duration, counted from the time in `IN_USE`, or `never`. Without it, a cluster never expires. */
export const EXPIRES_AFTER = 'radondb.com/expires-after';
export const NEVER_EXPIRES = 'never';
export const SCRATCH_LIFETIME = '24h';

/** Whoever works with the cluster writes the current time here every `IN_USE_EVERY_MS`. */
export const IN_USE = 'radondb.com/in-use';
export const IN_USE_EVERY_MS = 60_000;
/** Instead of a time: tables are being moved into place, and the cluster must not expire. */
export const IN_SWAP = 'swap';

/**
 * The ServiceAccount, Role and RoleBinding of the Job that copies tables from a scratch cluster.
 * No cluster name contains a dot, so these are never the objects of a cluster's members.
 */
export function tableRestoreName(scratch: string): string {
  return `${scratch}.tables`;
}

/** Whether the user wants a scratch cluster to stay after its work. */
export function isKeptByUser({ metadata, spec }: MysqlCluster): boolean {
  return (
    metadata.annotations?.[EXPIRES_AFTER] === NEVER_EXPIRES || spec.deletionProtection === true
  );
}

/** What the command tells the Job of a table restore. The rest is in the cluster's record. */
export interface TableRestoreJob {
  readonly id: string;
  readonly cluster: string;
  readonly scratch: { readonly name: string; readonly uid: string };
  /** By cluster. They replace the Services, because a local cluster has no DNS. */
  readonly addresses?: Readonly<Record<string, { readonly host: string; readonly port: number }>>;
}

/** The first has a `TableRestoreJob`. The others name folders with the key `agent` or `ca.crt`. */
export const TABLE_RESTORE_VARIABLES = Object.freeze({
  job: 'RADONDB_TABLE_RESTORE',
  live: { password: 'RADONDB_LIVE_PASSWORD_DIR', ca: 'RADONDB_LIVE_CA_DIR' },
  scratch: { password: 'RADONDB_SCRATCH_PASSWORD_DIR', ca: 'RADONDB_SCRATCH_CA_DIR' },
});
