import { Type } from 'typebox';
import { parseDurationMs } from './duration.ts';
import type { BackupStoreSpec } from './v1/backup-store.ts';
import { type ClusterBackupSpec, DEFAULT_ARCHIVE_INTERVAL } from './v1/cluster-backup.ts';

/** The part of `spec.backup` that members use. A change restarts them one at a time. */
export interface BackupConfig {
  /** Namespace of the cluster. It is part of every key in the store. */
  readonly namespace: string;
  readonly store: BackupStoreSpec;
  readonly archive: { readonly enabled: boolean; readonly intervalMs: number };
  /** age public keys. Empty if nothing is encrypted. */
  readonly recipients: readonly string[];
  /** The timeline whose volumes this cluster was copied from, if the user chose to replace it. */
  readonly replaces?: string;
}

export function backupConfigOf(spec: ClusterBackupSpec, namespace: string): BackupConfig {
  const { enabled = true, interval = DEFAULT_ARCHIVE_INTERVAL } = spec.archive ?? {};
  return {
    namespace,
    store: spec.store,
    archive: { enabled, intervalMs: parseDurationMs(interval) },
    recipients: spec.encryption?.recipients ?? [],
  };
}

/** The store is not checked here, because a newer controller may write fields that are new. */
export const backupConfigSchema = Type.Object({
  namespace: Type.String(),
  replaces: Type.Optional(Type.String()),
  store: Type.Unsafe<BackupStoreSpec>({ type: 'object' }),
  archive: Type.Object({ enabled: Type.Boolean(), intervalMs: Type.Integer({ minimum: 1 }) }),
  recipients: Type.Array(Type.String()),
});
