/**
 * B9: an optional restore starts empty only if the second store has nothing either. Members cannot
 * read that store, so a copy Job does. Pure.
 */
import type { MysqlClusterStatus } from '@radondb/api';
import type { BackupCopySpec, BootstrapStatus } from '@radondb/api/v1';
import { contentDigest } from '../../../content-digest.ts';

export const SECOND_STORE_REASONS = Object.freeze({
  checking: 'CheckingSecondStore',
  notEmpty: 'SecondStoreNotEmpty',
  unreadable: 'SecondStoreUnreadable',
});

export function awaitsSecondStore({ restore }: MysqlClusterStatus): boolean {
  return Object.values(SECOND_STORE_REASONS).some((it) => it === restore?.reason);
}

/** The answer is valid only for this store and this MysqlCluster. */
export function inspectionId({ store }: BackupCopySpec, uid: string): string {
  return contentDigest({ store, uid });
}

/** Null if the cluster may start empty. */
export function whyNotEmpty(
  copy: BackupCopySpec | undefined,
  { name, uid }: { readonly name: string; readonly uid: string },
  { backupCopy }: MysqlClusterStatus,
): BootstrapStatus | null {
  if (copy === undefined) return null;
  const { checking, notEmpty, unreadable } = SECOND_STORE_REASONS;
  const { settings, reason, message } = backupCopy?.lastRun ?? {};
  const start = 'spec.backup.store has nothing for this namespace and name';
  if (settings !== inspectionId(copy, uid))
    return {
      phase: 'Restoring',
      reason: checking,
      message: `${start}. Checking the second store.`,
    };
  if (reason === undefined) return null;
  if (reason !== notEmpty) {
    const problem = `${start}, and the second store cannot be read: ${message}`;
    return { phase: 'Failed', reason: unreadable, message: problem };
  }
  const advice = `To restore that data, remove spec.bootstrap.restore.optional, and set spec.bootstrap.restore.from.cluster.name to ${name} and from.store to the second store. Use read-only credentials there, because a member receives them`;
  const problem = `${start}, but the second store has, so the cluster does not start empty. ${advice}.`;
  return { phase: 'Failed', reason, message: problem };
}
