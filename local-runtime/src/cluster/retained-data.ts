/** Prevents the sample cluster of `radondb up` from reusing the volumes of a deleted cluster. */
import { CLUSTER_LABEL, type MysqlCluster } from '@radondb/api';
import { PERSISTENT_VOLUME_CLAIMS } from '@radondb/kube/resources';
import { commandName, quote, SpecRefusedError } from '@radondb/runtime/command';
import type { Target } from './apply-target.ts';

/** @throws SpecRefusedError if the sample would adopt retained claims */
export async function refuseRetainedData(
  { client, layout, env, signal }: Target,
  sample: readonly MysqlCluster[],
): Promise<void> {
  const { items } = await client.list(
    PERSISTENT_VOLUME_CLAIMS,
    { namespace: 'default' },
    { signal },
  );
  const retained = items
    .filter(({ metadata }) => metadata.deletionTimestamp === undefined)
    .map(({ metadata }) => metadata.labels?.[CLUSTER_LABEL]);
  const name = sample.map(({ metadata }) => metadata.name).find((it) => retained.includes(it));
  if (name === undefined) return;
  const [radondb, folder] = [commandName(env), quote(layout.root)];
  throw new SpecRefusedError(
    [
      `The deleted cluster ${name} still has its data, and the sample could change its settings and its MySQL version. Nothing was changed. Run one of these commands:`,
      `  ${radondb} up -f FILE --data ${folder}  # recover it with its manifest`,
      `  ${radondb} up --data DIR  # start the sample in another folder`,
      `  ${radondb} down --delete --data ${folder}  # delete all data and backups in this folder`,
    ].join('\n'),
  );
}
