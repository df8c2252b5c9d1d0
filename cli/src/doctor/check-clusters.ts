/** What every cluster says of itself. */
import type { MysqlCluster } from '@radondb/api';
import { isTrue } from '@radondb/api';
import type { KubeAccess } from '../kube/connect.ts';
import { lookAround, NOTHING_AROUND } from '../status/surroundings.ts';
import { whyNotReady } from '../status/why-not-ready.ts';
import { type Finding, ok, problem, warning } from './finding.ts';

export async function checkClusters(
  access: KubeAccess,
  clusters: readonly MysqlCluster[],
): Promise<readonly Finding[]> {
  if (clusters.length === 0)
    return [ok('clusters', 'There is no MysqlCluster here: see manifests/samples for examples.')];
  const findings = clusters.map((cluster) => checkCluster(access, cluster));
  return (await Promise.all(findings)).flat();
}

async function checkCluster(
  access: KubeAccess,
  cluster: MysqlCluster,
): Promise<readonly Finding[]> {
  const { namespace = 'default', name } = cluster.metadata;
  const check = `cluster ${namespace}/${name}`;
  const isReady = isTrue(cluster, 'Ready');
  const around = isReady ? NOTHING_AROUND : await lookAround(access, cluster);
  const words = {
    command: access.command,
    place: namespace === access.namespace ? access.place : ` -n ${namespace}`,
  };
  const show = `${words.command} status ${name}${words.place}`;
  const complaints = whyNotReady(cluster, around, words, Date.now());
  if (complaints.length === 0)
    return [
      isReady
        ? ok(check, `Ready, ${cluster.status?.readyMembers} members.`)
        : warning(check, 'Not Ready, and no reason is reported.', show),
    ];
  const make = isReady ? warning : problem;
  return complaints.map(({ what, todo }) => make(check, what, todo ?? `wait, or run: ${show}`));
}
