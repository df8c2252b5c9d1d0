/** What differs between the page of a local runtime and that of a Kubernetes namespace. */
import type { ClientFindings } from '@radondb/agent-client/activity';
import { MEMBER_PORTS, type MemberStatus, type MysqlCluster } from '@radondb/api';
import type { HistoryReport, ReportOptions } from '@radondb/api/history';
import { commandName } from '@radondb/runtime/command';
import type { ClusterView } from '../cluster/cluster-view.ts';

/** Reads the current state. @throws an error whose message the page shows instead */
export type ReadViews = () => Promise<readonly ClusterView[]>;

export interface PageSource {
  /** A command line that the user can paste, for words such as `mysql demo`. */
  command(words: string): string;
  /** The text of a member's metrics endpoint. */
  scrape(member: MemberStatus, signal: AbortSignal): Promise<string>;
  findings(cluster: MysqlCluster): Promise<ClientFindings>;
  history(cluster: MysqlCluster, options: ReportOptions): Promise<HistoryReport>;
}

export const LOCAL_SOURCE: PageSource = {
  command: (words) => `${commandName()} ${words}`,
  scrape: async ({ local }, signal) => {
    const host = local?.mysqlAddress?.split(':')[0];
    if (host === undefined) throw new Error('its agent does not answer');
    return await fetchMetrics({ host, port: MEMBER_PORTS.metrics }, signal);
  },
  findings: () => Promise.reject(new Error('The cluster is not running yet.')),
  history: () => Promise.reject(new Error('The cluster is not running yet.')),
};

export async function fetchMetrics(
  { host, port }: { readonly host: string; readonly port: number },
  signal: AbortSignal,
): Promise<string> {
  const response = await fetch(`http://${host}:${port}/metrics`, { signal }).catch((cause) => {
    throw new Error('its agent does not answer', { cause });
  });
  const text = await response.text();
  if (!response.ok) throw new Error(`its agent answered with status ${response.status}`);
  return text;
}
