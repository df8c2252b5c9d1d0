/** Configures this machine as a node: the folders of pods and their environment variables. */
import { join } from 'node:path';
import { clusterOfMember, LOCAL_STORE_CLAIM, localName, possibleMembers } from '@radondb/api';
import { BACKUP_OF_LABEL } from '@radondb/api/v1';
import type { KubeClient, KubeObject } from '@radondb/kube';
import type { Logger } from 'pino';
import { AGENT_IMAGE } from './control-plane/agent-image.ts';
import type { ApiAddress } from './control-plane/supervise.ts';
import { clusterLayout, type DataFolderLayout, memberLayout } from './data-folder/layout.ts';
import { agentEnvironment } from './kubelet/agent-command.ts';
import type { PodAddresses } from './pods/addresses.ts';
import { prepareImages } from './pods/images.ts';
import { runsOnce } from './pods/pod-status.ts';
import { type RunningNode, runNode } from './pods/run-node.ts';
import { type IssueToken, serviceAccountFolder } from './pods/service-account.ts';
import type { Programs } from './programs.ts';
import type { ToolProgress, Tools } from './tools.ts';

export interface MachineOptions {
  readonly layout: DataFolderLayout;
  readonly client: KubeClient;
  readonly api: ApiAddress;
  readonly issueToken: IssueToken;
  readonly addresses: PodAddresses;
  readonly tools: Tools;
  readonly programs: Programs;
  readonly env: NodeJS.ProcessEnv;
  readonly log: Logger;
  /** Cancels a download of MySQL. */
  readonly signal: AbortSignal;
  readonly onProgress: (progress: ToolProgress) => void;
}

export async function startMachine(options: MachineOptions): Promise<RunningNode> {
  const { layout, client, addresses, tools, programs, log } = options;
  const { setpriv, mysqld } = tools;
  const imageRoot = await prepareImages({
    folder: join(layout.node, 'images'),
    mysqld,
    setpriv,
    agentImage: AGENT_IMAGE,
    env: options.env,
    signal: options.signal,
    onProgress: options.onProgress,
    programs,
  });
  const podFolder = ({ metadata }: KubeObject): string =>
    join(layout.node, 'pods', metadata.namespace ?? '', metadata.name, metadata.uid);
  return runNode({
    client,
    logger: log,
    addresses,
    imageRoot,
    setpriv,
    hostsFile: hostsFileOf(layout),
    folders: {
      pod: podFolder,
      claim: (namespace, claim) =>
        memberFolder(layout, namespace, /^data-(.+-\d+)$/.exec(claim)?.[1]) ??
        (claim === LOCAL_STORE_CLAIM
          ? layout.backups
          : join(layout.node, 'volumes', namespace, claim)),
      log: (pod, container) => {
        if (runsOnce(pod)) return join(podFolder(pod), `${container}.log`);
        const { namespace = 'default', name } = pod.metadata;
        const folder = memberFolder(layout, namespace, name) ?? join(layout.node, 'logs', name);
        return join(folder, 'logs', container === 'mysql' ? 'agent.log' : `${container}.log`);
      },
      fatalFile: ({ metadata }, container) => {
        const { namespace = 'default', name } = metadata;
        const folder = memberFolder(layout, namespace, name);
        return folder === null
          ? join(layout.node, 'logs', `${name}-${container}.fatal`)
          : join(folder, 'agent', 'fatal.json');
      },
    },
    extraEnv: async (pod) => await environmentOf(pod, options),
  });
}

function hostsFileOf(layout: DataFolderLayout): string {
  return join(layout.node, 'hosts.json');
}

/** The folder with a member's data and logs, such as `clusters/demo/members/demo-0`. */
function memberFolder(
  layout: DataFolderLayout,
  namespace: string,
  member: string | undefined,
): string | null {
  const name = clusterOfMember(member ?? '');
  if (name === null || member === undefined) return null;
  return memberLayout(clusterLayout(layout, localName({ namespace, name })), member).root;
}

/** Members find each other by address: there is no cluster DNS on this machine. */
async function environmentOf(
  pod: KubeObject,
  { layout, api, addresses, env, issueToken }: MachineOptions,
): Promise<Readonly<Record<string, string>>> {
  const { namespace = 'default', name } = pod.metadata;
  const peers = possibleMembers(
    pod.metadata.labels?.[BACKUP_OF_LABEL] ?? clusterOfMember(name) ?? name,
  );
  const known = Object.fromEntries(peers.map((it) => [it, addresses.of(`${namespace}/${it}`)]));
  await addresses.save();
  const ip = addresses.of(`${namespace}/${name}`);
  const { hostname, port } = new URL(api.url);
  const inherited = Object.entries(agentEnvironment(env)).filter(
    ([key, value]) => value !== undefined && !key.startsWith('RADONDB_'),
  );
  const { RADONDB_LOG_LEVEL } = env;
  return {
    ...(Object.fromEntries(inherited) as Record<string, string>),
    ...(RADONDB_LOG_LEVEL === undefined ? {} : { RADONDB_LOG_LEVEL }),
    RADONDB_ADDRESSES: JSON.stringify(known),
    RADONDB_HOSTS_FILE: hostsFileOf(layout),
    RADONDB_LISTEN_HOST: ip,
    RADONDB_LOOPBACK_HOST: ip,
    RADONDB_SERVICE_ACCOUNT_DIR: await serviceAccountFolder(pod, {
      issue: issueToken,
      folder: join(layout.node, 'service-accounts'),
      caPem: api.caPem,
    }),
    RADONDB_INSTALL: 'link',
    KUBERNETES_SERVICE_HOST: hostname,
    KUBERNETES_SERVICE_PORT: port,
  };
}
