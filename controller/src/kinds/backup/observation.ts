import type { KubeObject } from '@radondb/kube';
import type { StoredBackup } from '../stored-backups.ts';
import type { JobRun } from './job-run.ts';
import type { SourceCluster } from './source-cluster.ts';

export interface BackupObservation {
  readonly nowMs: number;
  readonly backup: StoredBackup;
  /** The Backups of the cluster, oldest first: all of them, unless this Backup is idle. */
  readonly backups: readonly StoredBackup[];
  readonly schedules: readonly KubeObject[];
  readonly cluster: SourceCluster | null;
  /** The state of the Job in `status.job`. */
  readonly run: JobRun;
  /** See `Home.uid`. Undefined until the Namespace is in the cache. */
  readonly home: string | undefined;
  /** No Job can be created in a namespace that is being deleted. */
  readonly isNamespaceDeleted: boolean;
}
