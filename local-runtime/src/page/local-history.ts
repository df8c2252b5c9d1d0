/** Reads the load history of a local cluster, whose members have addresses on this machine. */
import { createMemberClient, readHistoryReport, type WithHistory } from '@radondb/agent-client';
import type { Backup } from '@radondb/api/v1';
import type { KubeClient, KubeObject } from '@radondb/kube';
import { objectKey, targetOf } from '@radondb/kube/clusters';
import { BACKUPS, PODS, SECRETS } from '@radondb/kube/resources';
import type { PageSource } from './source.ts';

export function localHistory(client: KubeClient, signal: AbortSignal): PageSource['history'] {
  const call = { signal, timeoutMs: 15_000 };
  return async (cluster, options) => {
    const { namespace = 'default' } = cluster.metadata;
    const objects = new Map<string, KubeObject>();
    for (const resource of [PODS, SECRETS])
      for (const object of (await client.list(resource, { namespace }, call)).items)
        objects.set(objectKey(resource.kind, object.metadata.name), object);
    const members = createMemberClient();
    const withHistory: WithHistory = async (member, work) => {
      const target = targetOf({ cluster: cluster as unknown as KubeObject, objects }, member);
      if (target === null) throw new Error('it is not running');
      return await work((request) => members.history(target, request, call));
    };
    const backups = async (): Promise<readonly Backup[]> =>
      (await client.list(BACKUPS, { namespace }, call)).items as unknown as readonly Backup[];
    try {
      return (await readHistoryReport(cluster, { withHistory, backups }, options)).report;
    } finally {
      members.close();
    }
  };
}
