import { homedir } from 'node:os';
import { join, resolve } from 'node:path';

/** The paths in a data folder. */
export interface DataFolderLayout {
  readonly root: string;
  /** Marks the folder as a data folder and holds its format version. */
  readonly formatFile: string;
  /** Identifies the process that is using the folder. */
  readonly lockFile: string;
  /** Bundled programs. */
  readonly programs: string;
  /** The Kubernetes API's own folder. */
  readonly api: string;
  /** The administrator's kubeconfig, for kubectl. */
  readonly kubeconfig: string;
  /** Holds images, pods, service account tokens, and volumes that belong to no member. */
  readonly node: string;
  /** Addresses of pods and Services. */
  readonly addressesFile: string;
  readonly clusters: string;
  /** The backup store of local clusters. It stays when a MysqlCluster is deleted. */
  readonly backups: string;
  readonly logs: string;
  /** The log of the local runtime, and its output when it is detached. */
  readonly runtimeLog: string;
  readonly controlPlaneLog: string;
  /** Holds the ControlAddress of the local runtime. */
  readonly controlFile: string;
  readonly controlSocket: string;
}

export interface ClusterLayout {
  readonly root: string;
  /** The manifest that `radondb up` last applied. */
  readonly specFile: string;
  readonly stateFile: string;
  readonly credentialsFile: string;
  /** A my.cnf for mysql clients: host, port, account. */
  readonly clientFile: string;
  /** The CA bundle for verifying the MySQL servers. */
  readonly caFile: string;
  /** The last status, which `radondb status` shows while the local runtime is stopped. */
  readonly lastStatusFile: string;
  readonly failoversFile: string;
  readonly members: string;
}

export interface MemberLayout {
  /** The member's volume. */
  readonly root: string;
  readonly agentLog: string;
  /** What mysqld prints. */
  readonly mysqldLog: string;
  /** Written by an agent that exits with an error that needs manual intervention. */
  readonly fatalFile: string;
}

/** The data folder if neither `--data` nor RADONDB_DATA is set. It is outside the repository. */
export function defaultDataFolder(env: NodeJS.ProcessEnv): string {
  const base = env['XDG_DATA_HOME'] || join(env['HOME'] || homedir(), '.local/share');
  return join(base, 'radondb-mysql');
}

export function dataFolderLayout(dataFolder: string): DataFolderLayout {
  const root = resolve(dataFolder);
  return {
    root,
    formatFile: join(root, 'box.json'),
    lockFile: join(root, 'lock'),
    programs: join(root, 'programs'),
    api: join(root, 'api'),
    kubeconfig: join(root, 'kubeconfig'),
    node: join(root, 'node'),
    addressesFile: join(root, 'addresses.json'),
    clusters: join(root, 'clusters'),
    backups: join(root, 'backups'),
    logs: join(root, 'logs'),
    runtimeLog: join(root, 'logs/box.log'),
    controlPlaneLog: join(root, 'logs/control-plane.log'),
    controlFile: join(root, 'control.json'),
    controlSocket: join(root, 'control.sock'),
  };
}

export function clusterLayout(folder: DataFolderLayout, cluster: string): ClusterLayout {
  const root = join(folder.clusters, cluster);
  return {
    root,
    specFile: join(root, 'cluster.yaml'),
    stateFile: join(root, 'state.json'),
    credentialsFile: join(root, 'credentials.json'),
    clientFile: join(root, 'client.cnf'),
    caFile: join(root, 'ca.crt'),
    lastStatusFile: join(root, 'last-status.json'),
    failoversFile: join(root, 'failovers.jsonl'),
    members: join(root, 'members'),
  };
}

export function memberLayout(cluster: ClusterLayout, member: string): MemberLayout {
  const root = join(cluster.members, member);
  return {
    root,
    agentLog: join(root, 'logs/agent.log'),
    mysqldLog: join(root, 'logs/mysqld.log'),
    fatalFile: join(root, 'agent/fatal.json'),
  };
}
