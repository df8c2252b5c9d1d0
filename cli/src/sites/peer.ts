/** Reaches the other site, which can be in another Kubernetes cluster or data folder. */
import type { MysqlCluster } from '@radondb/api';
import type { Sites } from '@radondb/api/v1';
import type { Command } from 'commander';
import type { Context } from '../context.ts';
import { UsageError } from '../exit-codes.ts';
import { getCluster, listClusters } from '../kube/clusters.ts';
import type { KubeAccess } from '../kube/connect.ts';
import type { KubeOptions } from '../kube/kube-options.ts';
import { withAccess } from '../kube/with-access.ts';

export interface PeerOptions extends KubeOptions {
  readonly peerContext?: string;
  readonly peerKubeconfig?: string;
  readonly peerNamespace?: string;
  readonly peerData?: string;
  readonly peerCluster?: string;
}

/** A MysqlCluster that has `spec.sites`, and the API server that it belongs to. */
export interface Site {
  readonly access: KubeAccess;
  readonly cluster: MysqlCluster;
  readonly sites: Sites;
}

export function withPeerOptions(context: Context, command: Command): Command {
  command
    .option('--peer-context <name>', 'kubeconfig context of the other site')
    .option('--peer-kubeconfig <file>', 'kubeconfig file of the other site')
    .option('--peer-namespace <name>', 'namespace at the other site (default: the same)')
    .option('--peer-cluster <name>', 'name of the MysqlCluster at the other site');
  if (context.isPlugin === true) return command;
  return command.option('--peer-data <folder>', 'data folder of the other site');
}

/** Whether the other site has an API server of its own. */
export function isElsewhere({ peerContext, peerKubeconfig, peerData }: PeerOptions): boolean {
  return (peerContext ?? peerKubeconfig ?? peerData) !== undefined;
}

export async function withPeerAccess<T>(
  context: Context,
  options: PeerOptions,
  here: KubeAccess,
  work: (there: KubeAccess) => Promise<T>,
): Promise<T> {
  const { peerContext, peerKubeconfig, peerNamespace, peerData, requestTimeout } = options;
  const namespace = peerNamespace ?? here.namespace;
  if (!isElsewhere(options)) return await work({ ...here, namespace });
  const kubeconfig = peerKubeconfig ?? options.kubeconfig;
  const place =
    peerData === undefined
      ? { ...(kubeconfig && { kubeconfig }), ...(peerContext && { context: peerContext }) }
      : { data: peerData };
  return await withAccess(context, { ...place, namespace, requestTimeout }, work);
}

/** @throws UsageError if the cluster has no `spec.sites` */
export async function getSite(access: KubeAccess, name: string): Promise<Site> {
  const cluster = await getCluster(access, name);
  const { sites } = cluster.spec;
  if (sites !== undefined) return { access, cluster, sites };
  throw new UsageError(
    `${name} has no spec.sites. To add a standby, run ${access.command} site pair ${name}${access.place}`,
  );
}

/** The cluster that names `site` as its peer, or null. @throws UsageError if several do */
export async function findPeer(
  access: KubeAccess,
  site: { readonly name: string; readonly self: string; readonly peer: string },
  peerCluster: string | undefined,
): Promise<Site | null> {
  const peers = (await listClusters(access, access.namespace)).flatMap((cluster) => {
    const { sites } = cluster.spec;
    const isPeer = sites?.self === site.peer && sites.peer.name === site.self;
    return isPeer ? [{ access, cluster, sites }] : [];
  });
  const named = peers.find(({ cluster }) => cluster.metadata.name === (peerCluster ?? site.name));
  if (named !== undefined || peerCluster !== undefined) return named ?? null;
  if (peers.length <= 1) return peers[0] ?? null;
  const names = peers.map(({ cluster }) => cluster.metadata.name).join(', ');
  throw new UsageError(`Several clusters are site ${site.peer} (${names}): pass --peer-cluster`);
}

export async function peerOf(
  { cluster, sites }: Site,
  there: KubeAccess,
  options: PeerOptions,
): Promise<Site | null> {
  const site = { name: cluster.metadata.name, self: sites.self, peer: sites.peer.name };
  return await findPeer(there, site, options.peerCluster);
}
