/** The parts of a copy's spec that still name the store, the other site or the source of the original. Pure. */
import type { CompleteMysqlCluster, CompleteMysqlClusterSpec, Separation } from '@radondb/api';
import type { BackupStoreSpec } from '@radondb/api/v1';
import { folderOf } from '../resources/stamp.ts';

/** A site without an address accepts any peer that has the link Secret. */
export function peerOf({ sites }: Pick<CompleteMysqlClusterSpec, 'sites'>): string | undefined {
  return sites && (sites.peer.address ?? sites.secretName);
}

export function isStoreOfOriginal(
  separation: Separation | undefined,
  store: BackupStoreSpec | undefined,
  namespace = 'default',
): boolean {
  return store !== undefined && separation?.stores.includes(folderOf(store, namespace)) === true;
}

export function withoutSuspended(
  cluster: CompleteMysqlCluster,
  separation: Separation,
): CompleteMysqlCluster {
  const spec = { ...cluster.spec };
  if (isStoreOfOriginal(separation, spec.backup?.store, cluster.metadata.namespace))
    delete spec.backup;
  if (separation.peers.includes(peerOf(spec) ?? '')) delete spec.sites;
  if (separation.isIndependent && spec.bootstrap?.migrate) {
    delete spec.bootstrap;
    delete spec.migration;
  }
  return { ...cluster, spec };
}
