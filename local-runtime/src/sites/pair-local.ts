import type { MysqlCluster } from '@radondb/api';
import type { KubeClient } from '@radondb/kube';
import { copyCredentials, type PairedSite, pairLinkSecrets } from './pair-secrets.ts';

/** Does what `radondb site pair` does for two sites that are declared in the same file. */
export async function pairLocalSites(
  client: KubeClient,
  clusters: readonly MysqlCluster[],
  signal: AbortSignal,
): Promise<void> {
  const declared = clusters.flatMap(({ metadata, spec: { sites } }) => {
    if (sites === undefined) return [];
    const { name: cluster, namespace = 'default' } = metadata;
    const { self, secretName } = sites;
    const site: PairedSite = {
      client,
      call: { signal },
      namespace,
      cluster,
      site: self,
      secretName,
    };
    return [{ site, sites }];
  });
  for (const active of declared.filter(({ sites }) => sites.active === sites.self)) {
    const standby = declared.find(
      ({ sites }) => sites.self === active.sites.peer.name && sites.peer.name === active.sites.self,
    );
    if (standby === undefined) continue;
    const isNew = await pairLinkSecrets(active.site, standby.site);
    if (isNew) await copyCredentials(active.site, standby.site);
  }
}
