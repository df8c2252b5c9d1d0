/** `status` of a Kubernetes cluster. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { MysqlCluster } from '@radondb/api';
import { isTrue } from '@radondb/api';
import type { Context } from '../context.ts';
import { getCluster, listClusters } from '../kube/clusters.ts';
import type { KubeAccess } from '../kube/connect.ts';
import type { KubeOptions } from '../kube/kube-options.ts';
import { createScreen } from '../output/screen.ts';
import { objectOf, type StatusFormat } from '../output/status-format.ts';
import { kubeClusterLines } from '../status/kube-cluster-lines.ts';
import { lookAround, NOTHING_AROUND } from '../status/surroundings.ts';
import { whyNotReady } from '../status/why-not-ready.ts';
import type { Terminal } from '../terminal.ts';
import { toYaml } from '../yaml-documents.ts';

const WATCH_EVERY_MS = 1_000;

export interface KubeStatusOptions extends KubeOptions {
  readonly output: StatusFormat;
  readonly watch?: boolean;
  readonly allNamespaces?: boolean;
}

export async function kubeStatus(
  context: Context,
  name: string | undefined,
  options: KubeStatusOptions,
): Promise<void> {
  const { terminal } = context;
  const { connectKube } = await import('../kube/connect.ts');
  using access = await connectKube(context, options);
  const screen = createScreen(terminal);
  let last = '';
  for (;;) {
    const clusters =
      name === undefined
        ? await listClusters(access, options.allNamespaces === true ? null : access.namespace)
        : [await getCluster(access, name)];
    const text = await render(access, clusters, { terminal, format: options.output });
    if (options.watch === true && terminal.isTty && options.output === 'table')
      screen.show(text.trimEnd().split('\n'));
    else if (text !== last) terminal.out(text);
    last = text;
    if (options.watch !== true) return;
    await sleep(WATCH_EVERY_MS);
  }
}

async function render(
  access: KubeAccess,
  clusters: readonly MysqlCluster[],
  { terminal, format }: { readonly terminal: Terminal; readonly format: StatusFormat },
): Promise<string> {
  switch (format) {
    case 'json':
      return `${JSON.stringify(objectOf(clusters), null, 2)}\n`;
    case 'yaml':
      return toYaml(objectOf(clusters));
    case 'table': {
      if (clusters.length === 0)
        return `No MysqlCluster in namespace ${access.namespace}: use status -A to list all namespaces, or create one with kubectl apply -f (see manifests/samples)\n`;
      const blocks = await Promise.all(clusters.map((it) => blockOf(access, it, terminal)));
      return `${blocks.join('\n\n')}\n`;
    }
  }
}

async function blockOf(
  access: KubeAccess,
  cluster: MysqlCluster,
  terminal: Terminal,
): Promise<string> {
  // Of one that is well nothing more is asked: reading the MysqlCluster is enough.
  const around = isTrue(cluster, 'Ready') ? NOTHING_AROUND : await lookAround(access, cluster);
  const { namespace } = cluster.metadata;
  const place =
    namespace === undefined || namespace === access.namespace ? access.place : ` -n ${namespace}`;
  const words = { command: access.command, place };
  const complaints = [
    ...whyNotReady(cluster, around, words, Date.now()),
    ...around.unseen.map((what) => ({
      what: `You do not have permission to list ${what} in this namespace, so some details are not shown.`,
      todo: null,
    })),
  ];
  return kubeClusterLines(cluster, complaints, terminal).join('\n');
}
