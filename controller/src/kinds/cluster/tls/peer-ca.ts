/** The CAs of the other site, which only the bundle for applications gets. Pure. */
import { type CompleteMysqlCluster, PEER_CA_FILE } from '@radondb/api';
import type { SecretTexts } from '@radondb/kube/clusters';
import { readCertificate } from '../../../certificates/facts.ts';
import { splitBundle } from '../../../certificates/server-certificate.ts';
import type { Observation } from '../observation.ts';

/**
 * What `PEER_CA_FILE` should hold. While the other site is silent, its last CAs stay.
 * @param cluster null while its spec is not in force
 */
export function peerCaOf(
  { reports }: Observation,
  cluster: CompleteMysqlCluster | null,
  authority: SecretTexts,
): string {
  if (cluster !== null && cluster.spec.sites === undefined) return '';
  // During a rotation, members can hear different bundles from the members of the other site.
  const bundles = [...reports.values()].map((it) => it?.link?.peerProfile?.ca ?? '');
  // Each keeps its order, which decides between CAs of the same name.
  const heard = bundles.sort().flatMap((it) => splitBundle(it));
  // One damaged certificate would make clients reject the whole bundle.
  const usable = [...new Set(heard)].filter((it) => readCertificate(it, undefined) !== null);
  return usable.length === 0 ? (authority[PEER_CA_FILE] ?? '') : usable.join('');
}
