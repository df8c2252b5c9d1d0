/** Serves the status page for the clusters of a Kubernetes namespace, with the user's permissions. */
import { MEMBER_PORTS } from '@radondb/api';
import type { ClusterView } from '@radondb/local-runtime';
import { fetchMetrics, type PageSource, serveStatusPage } from '@radondb/local-runtime/page';
import { aborted, codeOf, messageOf } from '@radondb/runtime';
import { PortInUseError } from '@radondb/runtime/command';
import { getCluster, listClusters } from '../kube/clusters.ts';
import type { KubeAccess } from '../kube/connect.ts';
import { explainKubeError } from '../kube/explain-error.ts';
import { type Forwarding, forwardPort } from '../kube/forward.ts';
import { findingsOf } from '../status/client-findings.ts';
import { historyReport } from '../top/history.ts';
import { kubeView } from './kube-view.ts';

export interface KubePageOptions {
  /** Undefined: every cluster of the namespace. */
  readonly name: string | undefined;
  readonly port: number;
  readonly signal: AbortSignal;
  readonly onListening: (url: string) => void;
}

/** Resolves after the signal aborts. @throws if the first reading fails or the port is in use */
export async function serveKubePage(access: KubeAccess, options: KubePageOptions): Promise<void> {
  const { name, port, signal } = options;
  const read = async (): Promise<readonly ClusterView[]> =>
    name === undefined
      ? (await listClusters(access, access.namespace)).map(kubeView)
      : [kubeView(await getCluster(access, name))];
  let listed = (await read()).length;
  const views = async (): Promise<readonly ClusterView[]> => {
    const found = await read();
    listed = found.length;
    if (listed === 0) throw new Error(`No MysqlCluster in namespace ${access.namespace}`);
    return found;
  };
  const forwardings = new Map<string, Promise<Forwarding>>();
  const source: PageSource = {
    command: (words) => `${access.command} ${words}${access.place}`,
    scrape: async ({ name: pod }, until) => {
      const opening = forwardings.getOrInsertComputed(pod, () =>
        forwardPort(access, { pod, port: MEMBER_PORTS.metrics }),
      );
      const forwarding = await opening;
      return await fetchMetrics(forwarding, until).catch(async (error: unknown) => {
        // The next reading starts afresh, so that it does not report this failure again.
        forwardings.delete(pod);
        await forwarding.close();
        throw new Error(forwarding.failure() ?? messageOf(error));
      });
    },
    findings: (cluster) => findingsOf(access, cluster, listed),
    history: (cluster, period) =>
      historyReport(access, cluster, period).catch((error: unknown) => {
        throw explainKubeError(error);
      }),
  };
  const page = await serveStatusPage(port, views, source).catch((error: unknown) => {
    if (codeOf(error) !== 'EADDRINUSE') throw error;
    throw new PortInUseError(`Port ${port} is already in use: choose another one with --port`);
  });
  options.onListening(page.url);
  await aborted(signal);
  page.close();
  await Promise.all([...forwardings.values()].map(async (it) => await (await it).close()));
}
