/** `status` of a Kubernetes cluster. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { MysqlCluster } from '@radondb/api';
import { isTrue } from '@radondb/api';
import type { Context } from '../context.ts';
import { getCluster, listClusters } from '../kube/clusters.ts';
import type { KubeAccess } from '../kube/connect.ts';
import type { KubeOptions } from '../kube/kube-options.ts';
import { createScreen } from '../output/screen.ts';
import { formatted, objectOf, type StatusFormat } from '../output/status-format.ts';
import { kubeClusterLines } from '../status/kube-cluster-lines.ts';
import { lookAround, NOTHING_AROUND } from '../status/surroundings.ts';
import { whyNotReady } from '../status/why-not-ready.ts';
import type { Terminal } from '../terminal.ts';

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
  const { output: format } = options;
  const read = async (): Promise<string> => {
    const clusters =
      name === undefined
        ? await listClusters(access, options.allNamespaces === true ? null : access.namespace)
        : [await getCluster(access, name)];
    const blocks =
      format === 'table'
        ? await Promise.all(clusters.map((it) => blockOf(access, it, terminal)))
        : [];
    const none = `No MysqlCluster in namespace ${access.namespace}: use status -A to list all namespaces, or create one with kubectl apply -f (see manifests/samples)`;
    return formatted(format, objectOf(clusters), () => [blocks.join('\n\n') || none]);
  };
  if (options.watch === true) await watchStatus(terminal, format, read);
  else terminal.out(await read());
}

/** Redraws a table on a terminal. Any other output is printed again whenever it changes. */
export async function watchStatus(
  terminal: Terminal,
  format: StatusFormat,
  read: () => Promise<string>,
): Promise<never> {
  const screen = createScreen(terminal);
  let last = '';
  for (;;) {
    const text = await read();
    if (terminal.isTty && format === 'table') screen.show(text.trimEnd().split('\n'));
    else if (text !== last) terminal.out(text);
    last = text;
    await sleep(WATCH_EVERY_MS);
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
