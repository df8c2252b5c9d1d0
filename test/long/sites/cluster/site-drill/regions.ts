/** Local control planes that stand in for Kubernetes clusters, with one kubeconfig for all. */
import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { isNotFound } from '@radondb/kube';
import { MYSQL_CLUSTERS, SERVICES } from '@radondb/kube/resources';
import { parse } from 'yaml';
import { kubectlOf } from '../../../../support/cluster/demo-kubectl.ts';
import { findControlPlane } from '../../../../support/kube/find.ts';
import { manifest, type Site } from '../../../../support/sites/site.ts';
import { named, objectOf, withKube } from '../../../../support/sites/site-user.ts';

const BIN = join(import.meta.dirname, '../../../../../bin');

/** `up` needs a cluster, so it gets a standby without a peer, which starts no mysqld. */
export async function startRegion(site: Site): Promise<void> {
  const file = join(site.runtime.folder, 'idle.yaml');
  const sites = { self: 'a', peer: { name: 'b' }, active: 'b', term: 1, secretName: 'none' };
  await writeFile(file, JSON.stringify(manifest('MysqlCluster', 'idle', { replicas: 1, sites })));
  const { err } = await site.runtime.run('up', '--detach', '--timeout', '1s', '--file', file);
  assert.match(err, /startup continues in the background/);
  const isReconciled = async () =>
    (await objectOf(site, MYSQL_CLUSTERS, 'idle')).status.observedGeneration > 0;
  await site.runtime.eventually('the operator runs', isReconciled, { retry: true });
  await (await kubectlOf(site.runtime))('delete', 'myc', 'idle', '--wait=false');
}

/** Does what a cloud does for a LoadBalancer, as soon as the link Service exists. */
export async function balance(site: Site, signal: AbortSignal): Promise<void> {
  for (; !signal.aborted; await sleep(1_000)) {
    const service = await objectOf(site, SERVICES, 'shop-link').catch((error) => {
      if (!isNotFound(error.cause ?? error)) throw error;
    });
    if (service?.spec.type !== 'LoadBalancer' || !service.spec.clusterIP) continue;
    const status = { loadBalancer: { ingress: [{ ip: service.spec.clusterIP }] } };
    const patch = { type: 'merge', value: { status } };
    await withKube(site, ({ client, call }) =>
      client.patch(SERVICES, named('shop-link'), patch, { ...call, subresource: 'status' }),
    );
    return;
  }
}

/** The members die in the middle of their work, and nothing of the region is left. */
export async function lose(site: Site): Promise<void> {
  for (const { local } of (await site.status()).members)
    for (const pid of [local.agentPid, local.mysqldPid]) process.kill(pid, 'SIGKILL');
  await site.runtime.close();
}

/** The environment of a shell that has kubectl, the plugin and a context for each region. */
export async function environmentOf(regions: readonly Site[], folder: string) {
  const config = { apiVersion: 'v1', kind: 'Config', clusters: [], users: [], contexts: [] };
  for (const { name, runtime } of regions) {
    const { clusters, users } = parse(await readFile(join(runtime.data, 'kubeconfig'), 'utf8'));
    config.clusters.push({ ...clusters[0], name });
    config.users.push({ ...users[0], name });
    config.contexts.push({ name, context: { cluster: name, user: name } });
  }
  await writeFile(join(folder, 'kubeconfig'), JSON.stringify(config));
  return {
    PATH: `${BIN}:${dirname((await findControlPlane()).kubectl.file)}:${process.env['PATH']}`,
    KUBECONFIG: join(folder, 'kubeconfig'),
    KUBECACHEDIR: join(folder, 'kubectl'),
  };
}
