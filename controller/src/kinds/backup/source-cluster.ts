/** The cluster that a Backup or a schedule names, as far as backups depend on it. */
import {
  applyDefaults,
  CONDITION_REASONS,
  type CompleteMysqlClusterSpec,
  type Condition,
  configMapName,
  type MysqlCluster,
  makeChecker,
  recordOf,
  SEPARATION_REASONS,
  statefulSetName,
} from '@radondb/api';
import { clusterBackupSchema, MYSQL_VERSIONS } from '@radondb/api/v1';
import { type KubeObject, nameOfKey } from '@radondb/kube';
import { CONFIG_MAPS, MYSQL_CLUSTERS, PODS, STATEFUL_SETS } from '@radondb/kube/resources';
import type { Verdict } from '../accounts/verdict.ts';
import { isStoreOfOriginal } from '../cluster/copy/suspended.ts';
import type { ReadObject } from '../cluster/observe.ts';
import { configIn } from '../cluster/persisted-state.ts';
import { imageIn } from '../cluster/upgrade/facts.ts';
import { BACKUP_REASONS as R } from './reasons.ts';

/** A rolling restart that takes longer than this is stuck, and backups matter all the more. */
const MAX_RESTART_WAIT_MS = 15 * 60_000;

export interface SourceCluster {
  readonly object: MysqlCluster;
  /** `backup` is undefined unless it is valid and may be used. */
  readonly spec: CompleteMysqlClusterSpec;
  /** It is a copy, and `spec.backup` still names the store folder of its original. */
  readonly sharesStore: boolean;
  /** Undefined until the cluster's ConfigMap exists. */
  readonly timeline: string | undefined;
  /** See `BackupConfig`. */
  readonly replaces?: string | undefined;
  /** The UID of the home in its ConfigMap. A copied ConfigMap still has that of the original. */
  readonly home?: string | undefined;
}

const checkBackupSpec = makeChecker(clusterBackupSchema);

/** @returns null if the cluster does not exist or is being deleted */
export function readSourceCluster(read: ReadObject, key: string): SourceCluster | null {
  const name = nameOfKey(key);
  const stored = read(MYSQL_CLUSTERS, name);
  if (stored === undefined || stored.metadata.deletionTimestamp !== undefined) return null;
  const object = stored as unknown as MysqlCluster;
  const { backup, ...asked } = applyDefaults(object).spec;
  const server = { ...keptImage(read, stored, asked), ...serverDuringUpgrade(object) };
  const spec = { ...asked, mysql: { ...asked.mysql, ...server } };
  const isValid = backup !== undefined && checkBackupSpec(backup).length === 0;
  const config = configIn(read(CONFIG_MAPS, { ...name, name: configMapName(name.name) }));
  const sharesStore =
    isValid && isStoreOfOriginal(config?.separation, backup.store, name.namespace);
  return {
    object,
    spec: isValid && !sharesStore ? { ...spec, backup } : spec,
    sharesStore,
    timeline: config?.clusterId,
    replaces: config?.backup?.replaces,
    home: config?.home?.uid,
  };
}

/** The members can run an earlier default than the operator's, or a newer patch than the spec's. */
function keptImage(
  read: ReadObject,
  { metadata, status }: KubeObject,
  { mysql, maintenance }: Pick<CompleteMysqlClusterSpec, 'mysql' | 'maintenance'>,
): { readonly image?: string } {
  if (mysql.image !== undefined && maintenance?.autoUpdate !== true) return {};
  const set = read(STATEFUL_SETS, { ...metadata, name: statefulSetName(metadata.name) });
  // The primary gets a new image last, so a patch that does not start stops no backup.
  const primary = read(PODS, { ...metadata, name: String(recordOf(status)['primary']) });
  const image = imageIn(primary ?? recordOf(set?.['spec'])['template']);
  return image === undefined ? {} : { image };
}

/** A Job clones a member, so it must run the series of the primary, whatever the spec asks for. */
function serverDuringUpgrade({ status }: MysqlCluster): Partial<CompleteMysqlClusterSpec['mysql']> {
  const { upgrade, mysqlVersion } = status ?? {};
  const version = MYSQL_VERSIONS.find((it) => it === mysqlVersion);
  if (upgrade === undefined || version === undefined) return {};
  return { version, image: version === upgrade.from ? upgrade.fromImage : upgrade.toImage };
}

export function conditionOf(
  status: { readonly conditions?: readonly Condition[] } | undefined,
  type: string,
): Condition | undefined {
  return status?.conditions?.find((it) => it.type === type);
}

/** Only the active site takes backups. */
export function isStandby(status: MysqlCluster['status']): boolean {
  return conditionOf(status, 'Available')?.reason === CONDITION_REASONS.standby;
}

/** Null if the cluster exists and has a store. */
export function whyNoStore(name: string, cluster: SourceCluster | null): Verdict<string> | null {
  if (cluster === null) {
    const message = `The MysqlCluster ${name} does not exist in this namespace.`;
    return { state: 'waiting', reason: R.clusterNotFound, message };
  }
  if (cluster.spec.backup !== undefined) return null;
  if (cluster.sharesStore) {
    const message = `The MysqlCluster ${name} is a copy that still has the store of its original: see its condition Separated.`;
    return { state: 'stalled', reason: SEPARATION_REASONS.storeOfOriginal, message };
  }
  const message = `The MysqlCluster ${name} has no backup store: set spec.backup.store.`;
  return { state: 'stalled', reason: R.notConfigured, message };
}

/** Null if a member can be cloned now. */
export function whyNotAvailable(
  { object: { metadata, status }, timeline }: SourceCluster,
  nowMs: number,
): Verdict<string> | null {
  const waiting = (why: string): Verdict<string> => ({
    state: 'waiting',
    reason: R.waitingForCluster,
    message: `Waiting for ${metadata.name}: ${why}`,
  });
  if (timeline === undefined || status?.observedGeneration !== metadata.generation)
    return waiting('the operator has not applied its spec yet.');
  if (isStandby(status))
    return waiting(
      'this site is a standby, so the backup starts when this site becomes active. To take a backup now, create it at the active site.',
    );
  const available = conditionOf(status, 'Available');
  if (available?.status !== 'True') return waiting(available?.message ?? 'it is not available.');
  const restart = conditionOf(status, 'PendingRestart');
  // While an upgrade waits, so do the restarts.
  const isRestarting =
    !['BackingUp', 'Held'].includes(status?.upgrade?.phase ?? '') &&
    restart?.status === 'True' &&
    restart.reason !== 'WaitingForWindow' &&
    nowMs - Date.parse(restart.lastTransitionTime) < MAX_RESTART_WAIT_MS;
  return isRestarting ? waiting('a rolling restart is in progress.') : null;
}
