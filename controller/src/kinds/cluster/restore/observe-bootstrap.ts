import type { MysqlCluster } from '@radondb/api';
import type { KubeObject, KubeReader, ObjectName, Resource } from '@radondb/kube';
import { resolveSource, SourceError, withSecrets } from '@radondb/kube/clusters';
import type { Observation } from '../observation.ts';

interface Readers {
  readonly read: (resource: Resource, name: ObjectName) => KubeObject | undefined;
  readonly client?: Pick<KubeReader, 'get'>;
}

/** The source of a new cluster's restore. Its Secrets are looked up only when one is due. */
export async function observeBootstrap(
  { read, client }: Readers,
  object: KubeObject,
  signal: AbortSignal,
): Promise<Pick<Observation, 'bootstrapSource'>> {
  const cluster = object as unknown as Partial<MysqlCluster> & Pick<MysqlCluster, 'metadata'>;
  const { metadata, spec = {}, status } = cluster;
  const restore = spec.bootstrap?.restore;
  if (restore === undefined || status?.epoch !== undefined) return {};
  const { from = { cluster: { name: metadata.name } } } = restore;
  const { namespace = 'default' } = metadata;
  const source = resolveSource(from, { metadata, spec }, (resource, name) =>
    read(resource, { namespace, name }),
  );
  const isRunning = (status?.restore?.progress ?? status?.restore?.cutover) !== undefined;
  if (source instanceof SourceError || isRunning || client === undefined)
    return { bootstrapSource: source };
  try {
    await withSecrets(source, client, { namespace, signal });
    return { bootstrapSource: source };
  } catch (error) {
    if (error instanceof SourceError) return { bootstrapSource: error };
    throw error;
  }
}
