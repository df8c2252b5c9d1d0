/** How the scratch clusters of table restores and drills expire. */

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
 * The Job that copies tables from a scratch cluster, and its ServiceAccount, Role and RoleBinding.
 * No cluster name contains a dot, so these are never the objects of a cluster's members.
 */
export function tableRestoreName(scratch: string): string {
  return `${scratch}.tables`;
}
