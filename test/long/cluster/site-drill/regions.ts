/** Local control planes that stand in for Kubernetes clusters, with one kubeconfig for all. */
import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { isNotFound } from '@radondb/kube';
import { MYSQL_CLUSTERS, SERVICES } from '@radondb/kube/resources';
import { parse } from 'yaml';
import { kubectlOf } from '../../../support/demo-kubectl.ts';
import { findControlPlane } from '../../../support/kube/find.ts';
import { DemoCluster } from '../../../support/radondb-command.ts';
import { named, withKube } from '../../../support/site-user.ts';

const BIN = join(import.meta.dirname, '../../../../bin');

export class Region {
  readonly name: string;
  readonly box = new DemoCluster();

  constructor(name: string) {
    this.name = name;
  }

  /** `up` needs a cluster, so it gets a standby without a peer, which starts no mysqld. */
  async start(): Promise<void> {
    const file = join(this.box.folder, 'idle.yaml');
    const sites = { self: 'a', peer: { name: 'b' }, active: 'b', term: 1, secretName: 'none' };
    const idle = { metadata: { name: 'idle' }, spec: { replicas: 1, sites } };
    await writeFile(
      file,
      JSON.stringify({ apiVersion: 'radondb.com/v1', kind: 'MysqlCluster', ...idle }),
    );
    const { err } = await this.box.run('up', '--detach', '--timeout', '1s', '--file', file);
    assert.match(err, /startup continues in the background/);
    const isReconciled = async () =>
      (await this.get(MYSQL_CLUSTERS, 'idle')).status.observedGeneration > 0;
    await this.box.eventually('the operator runs', () => isReconciled().catch(() => false));
    await (await kubectlOf(this.box))('delete', 'myc', 'idle', '--wait=false');
  }

  async get(resource = MYSQL_CLUSTERS, name = 'shop') {
    return await withKube(this, ({ client, call }) => client.get(resource, named(name), call));
  }

  /** Does what a cloud does for a LoadBalancer, as soon as the link Service exists. */
  async balance(signal: AbortSignal): Promise<void> {
    for (; !signal.aborted; await sleep(1_000)) {
      const service = await this.get(SERVICES, 'shop-link').catch((error) => {
        if (!isNotFound(error.cause ?? error)) throw error;
      });
      if (service?.spec.type !== 'LoadBalancer' || !service.spec.clusterIP) continue;
      const status = { loadBalancer: { ingress: [{ ip: service.spec.clusterIP }] } };
      const patch = { type: 'merge', value: { status } };
      await withKube(this, ({ client, call }) =>
        client.patch(SERVICES, named('shop-link'), patch, { ...call, subresource: 'status' }),
      );
      return;
    }
  }

  /** The members die in the middle of their work, and nothing of the region is left. */
  async lose(): Promise<void> {
    const { status } = JSON.parse(await this.box.ok('status', 'shop', '-o', 'json'));
    for (const { local } of status.members)
      for (const pid of [local.agentPid, local.mysqldPid]) process.kill(pid, 'SIGKILL');
    await this.box.close();
  }
}

/** The environment of a shell that has kubectl, the plugin and a context for each region. */
export async function environmentOf(regions: readonly Region[], folder: string) {
  const config = { apiVersion: 'v1', kind: 'Config', clusters: [], users: [], contexts: [] };
  for (const { name, box } of regions) {
    const { clusters, users } = parse(await readFile(join(box.data, 'kubeconfig'), 'utf8'));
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
