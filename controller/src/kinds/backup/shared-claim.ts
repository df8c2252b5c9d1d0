/**
 * With a StorageClass that retains volumes, the claim of each Backup would leave one behind. All
 * Backups of such a cluster therefore use one claim, which stays. Only one Job runs at a time, and
 * it deletes what another Backup has left.
 */
import { claimName, possibleMembers, recordOf } from '@radondb/api';
import { volumeSizeOf } from '@radondb/api/status';
import { ApiError, isNotFound, type KubeObject, unless } from '@radondb/kube';
import { PERSISTENT_VOLUME_CLAIMS as CLAIMS } from '@radondb/kube/resources';
import type { KindContext } from '../kind.ts';
import { isSnapshot } from '../stored-backups.ts';
import { CLAIM_REFUSED, claimNameOf, claimOf, retainedVolumeOf, usesVolume } from './claim.ts';
import type { BackupObservation } from './observation.ts';
import { BACKUP_REASONS } from './reasons.ts';
import type { SourceCluster } from './source-cluster.ts';
import { isSmallerThan, workVolumeSize } from './volume-size.ts';

type Deps = Pick<KindContext, 'client' | 'read'>;
type Write = { readonly signal: AbortSignal; readonly fieldManager: string };

const SUFFIX = '-backup-work';

/** The claim of the current Job, whether it is shared or not. A snapshot has a size of its own. */
export function claimInUse({ read }: Deps, { backup }: BackupObservation): KubeObject | undefined {
  if (!usesVolume(backup.status?.job?.task) || isSnapshot(backup)) return undefined;
  const named = (name: string) => read(CLAIMS, { ...backup.metadata, name });
  return named(claimNameOf(backup)) ?? named(backup.spec.clusterRef.name + SUFFIX);
}

/** @returns null if the Backup uses a claim of its own, or none */
export async function maintainSharedClaim(
  deps: Deps,
  seen: BackupObservation,
  write: Write,
): Promise<(BackupObservation & { readonly claimName: string }) | null> {
  const { client, read } = deps;
  const { backup, cluster, run } = seen;
  if (cluster === null || !mayShare(seen)) return null;
  if (read(CLAIMS, { ...backup.metadata, name: claimNameOf(backup) }) !== undefined) return null;
  const {
    apiVersion,
    kind,
    metadata: { name: clusterName, namespace = '', uid = '' },
  } = cluster.object;
  const name = { namespace, name: clusterName + SUFFIX };
  const found = await client.get(CLAIMS, name, write).catch(unless(isNotFound));
  const claim = claimOf(seen, cluster);
  const ownerReferences = [{ apiVersion, kind, name: clusterName, uid }];
  if (found !== null && !found.metadata.ownerReferences?.some((it) => it.uid === uid)) {
    if (!isOrphan(found, claim.metadata.labels)) return null;
    const value = { metadata: { ownerReferences } };
    await client.patch(CLAIMS, name, { type: 'merge', value }, write);
  }
  if (run.state === 'ended') {
    // A volume whose node or zone is lost would keep every later pod from starting.
    const isStuck = run.result.failure?.reason === BACKUP_REASONS.jobNotStarted;
    if (found !== null && isStuck) await remove(deps, found, write);
    return null;
  }
  const isUsable = found !== null && hasWantedClass(found, cluster);
  if (found !== null && run.state === 'missing')
    await adapt(deps, found, { ...seen, cluster }, write);
  if (!isUsable && !(await isRetained(deps, cluster, write))) return null;
  const shared = { ...seen, claimName: name.name };
  if (found !== null) return shared;
  const metadata = { ...claim.metadata, ...name, ownerReferences };
  const why = await client
    .create(CLAIMS, { ...claim, metadata }, write)
    .then(() => null, refusalOf);
  return why !== null && run.state === 'starting' ? { ...shared, run: { ...run, why } } : shared;
}

/** Velero and `kubectl delete --cascade=orphan` remove owner references. */
function isOrphan({ metadata }: KubeObject, labels: KubeObject['metadata']['labels']): boolean {
  const isOurs = Object.entries(labels ?? {}).every(([key, it]) => metadata.labels?.[key] === it);
  return isOurs && (metadata.ownerReferences ?? []).length === 0;
}

function refusalOf(error: unknown): string {
  if (!(error instanceof ApiError) || error.code >= 500) throw error;
  return `${CLAIM_REFUSED}: ${error.message}`;
}

/** The Jobs of a snapshot need a new volume that is created from it. */
function mayShare({ backup, run }: BackupObservation): boolean {
  return usesVolume(backup.status?.job?.task) && run.state !== 'running' && !isSnapshot(backup);
}

/** Expands the claim, or else deletes it. It is created again while the pod waits. */
async function adapt(
  deps: Deps,
  claim: KubeObject,
  seen: BackupObservation & { readonly cluster: SourceCluster },
  write: Write,
): Promise<void> {
  const { cluster } = seen;
  if (!hasWantedClass(claim, cluster)) return await remove(deps, claim, write);
  const storage = workVolumeSize(seen, cluster);
  if (!isSmallerThan(claim, storage)) return;
  const value = { spec: { resources: { requests: { storage } } } };
  const grown = await deps.client
    .patch(CLAIMS, claim.metadata, { type: 'merge', value }, write)
    // 403: its class cannot expand volumes. 422: it is not bound.
    .catch(unless((error) => error instanceof ApiError && [403, 422].includes(error.code)));
  // Each replacement leaves a volume behind, so a mere estimate causes none.
  if (grown === null && storage === volumeSizeOf(cluster.object)) await remove(deps, claim, write);
}

async function remove({ client }: Deps, { metadata }: KubeObject, write: Write): Promise<void> {
  const options = { signal: write.signal, preconditions: { uid: metadata.uid } };
  await client.delete(CLAIMS, metadata, options).catch(unless(isNotFound));
}

/** The operator cannot read StorageClasses, so it asks a member's volume of the same class. */
async function isRetained(
  { client, read }: Deps,
  cluster: SourceCluster,
  { signal }: Write,
): Promise<boolean> {
  const { metadata } = cluster.object;
  for (const member of possibleMembers(cluster.object)) {
    const claim = read(CLAIMS, { namespace: metadata.namespace ?? '', name: claimName(member) });
    const { volumeName: name } = recordOf(claim?.['spec']);
    if (claim === undefined || typeof name !== 'string' || !hasWantedClass(claim, cluster))
      continue;
    return (await retainedVolumeOf(client, claim, signal)) !== null;
  }
  return false;
}

function hasWantedClass(claim: KubeObject, { spec }: SourceCluster): boolean {
  const wanted = spec.backup?.job?.storageClassName ?? spec.storage.storageClassName;
  return wanted === undefined || wanted === recordOf(claim['spec'])['storageClassName'];
}
