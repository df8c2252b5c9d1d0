/** The page's source for local clusters, whose members have addresses on this machine. */
import { createMemberClient, readHistoryReport, type WithHistory } from '@radondb/agent-client';
import { type FindingsSource, readFindings } from '@radondb/agent-client/activity';
import type { MysqlCluster } from '@radondb/api';
import type { Backup } from '@radondb/api/v1';
import type { KubeClient, KubeObject } from '@radondb/kube';
import { objectKey, targetOf } from '@radondb/kube/clusters';
import { BACKUPS, PODS, SECRETS } from '@radondb/kube/resources';
import { quote } from '@radondb/runtime/command';
import { dataFolderLayout, defaultDataFolder } from '../data-folder/layout.ts';
import { LOCAL_SOURCE, type PageSource } from './source.ts';

export function localSource(
  client: KubeClient,
  root: string,
  { env, signal }: { readonly env: NodeJS.ProcessEnv; readonly signal: AbortSignal },
): PageSource {
  const call = { signal, timeoutMs: 15_000 };
  const data =
    root === dataFolderLayout(defaultDataFolder(env)).root ? '' : ` --data ${quote(root)}`;
  const command = (words: string): string => LOCAL_SOURCE.command(words + data);
  const agentsOf = async (cluster: MysqlCluster): Promise<FindingsSource['withAgent']> => {
    const { namespace = 'default' } = cluster.metadata;
    const objects = new Map<string, KubeObject>();
    for (const resource of [PODS, SECRETS])
      for (const object of (await client.list(resource, { namespace }, call)).items)
        objects.set(objectKey(resource.kind, object.metadata.name), object);
    return async (member, work) => {
      const target = targetOf({ cluster: cluster as unknown as KubeObject, objects }, member);
      if (target === null) throw new Error('it is not running');
      const members = createMemberClient();
      return await work(members, target).finally(() => members.close());
    };
  };
  return {
    ...LOCAL_SOURCE,
    command,
    findings: async (cluster) =>
      readFindings(cluster, { command, withAgent: await agentsOf(cluster) }),
    history: async (cluster, options) => {
      const { namespace = 'default' } = cluster.metadata;
      const withAgent = await agentsOf(cluster);
      const withHistory: WithHistory = (member, work) =>
        withAgent(member, (members, target) => work((it) => members.history(target, it, call)));
      const backups = async (): Promise<readonly Backup[]> =>
        (await client.list(BACKUPS, { namespace }, call)).items as unknown as readonly Backup[];
      return (await readHistoryReport(cluster, { withHistory, backups }, options)).report;
    },
  };
}
