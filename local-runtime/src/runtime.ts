import {
  localName,
  type Manifest,
  type MysqlCluster,
  type SwitchoverRequest,
  seriesOf,
} from '@radondb/api';
import type { KubeClient } from '@radondb/kube';
import { MachineError, NotFoundError } from '@radondb/runtime/command';
import { readText } from '@radondb/runtime/files';
import type { Logger } from 'pino';
import { applyFile } from './cluster/apply-file.ts';
import { type Applied, checkApplied } from './cluster/check-applied.ts';
import { clusterFolders } from './cluster/cluster-folders.ts';
import { requireKeptPorts } from './cluster/cluster-ports.ts';
import type { ClusterView } from './cluster/cluster-view.ts';
import { dropCopiedWorkloads, leaveOriginalFolder } from './cluster/copied-folder.ts';
import type { LocalCluster } from './cluster/local-cluster.ts';
import { LocalClusters } from './cluster/local-clusters.ts';
import { requireSeries } from './cluster/require-series.ts';
import { refuseRetainedData } from './cluster/retained-data.ts';
import { isAwaited, storedClusters } from './cluster/stored-clusters.ts';
import { type ControlServer, type RuntimeInfo, serveControl } from './control/server.ts';
import { clientOf } from './control-plane/connection.ts';
import { keptApiPort, saveApiPort } from './control-plane/kept-port.ts';
import { ControlPlaneProcess } from './control-plane/supervise.ts';
import { takeApiKind } from './data-folder/api-kind.ts';
import type { DataFolderLayout } from './data-folder/layout.ts';
import { type Lock, takeLock } from './data-folder/lock.ts';
import { openDataFolder } from './data-folder/open.ts';
import { requireSpace } from './data-folder/space.ts';
import { writeFileAtomic } from './files/write-file-atomic.ts';
import { createRuntimeLog } from './log.ts';
import { type MachineOptions, startMachine } from './machine.ts';
import { serveKeptPage } from './page/kept-port.ts';
import { localSource } from './page/local-source.ts';
import type { StatusPage } from './page/server.ts';
import { PodAddresses } from './pods/addresses.ts';
import type { RunningNode } from './pods/run-node.ts';
import { tokensOfKube, tokensOfOwnApi } from './pods/service-account.ts';
import { requireMemberPorts } from './ports/member-ports.ts';
import { endOrphans } from './processes/orphans.ts';
import { preparePrograms } from './programs.ts';
import { findTools, type ToolProgress, type Tools } from './tools.ts';

/** A member is killed when its shutdown has made no progress for this long. */
const STOP_STALLED_MS = 120_000;

export interface RuntimeOptions {
  readonly dataFolder: string;
  /** The validated clusters to run. */
  readonly clusters: readonly MysqlCluster[];
  /** Applies `clusters` only if the data folder has none. Otherwise, the stored ones resume. */
  readonly onlyIfEmpty?: boolean;
  /** Applied at every start, after the clusters. */
  readonly accountObjects?: Manifest['accountObjects'];
  readonly env: NodeJS.ProcessEnv;
  /** The command line, which is shown to a user who finds the data folder locked. */
  readonly command: string;
  /** Cancels the startup and any download. Use `stop` once the local runtime has started. */
  readonly signal: AbortSignal;
  readonly onProgress: (progress: ToolProgress) => void;
  readonly onChange: () => void;
  /** Called when the control API receives a shutdown request. */
  readonly onDown: () => void;
  /** Replaces the entry point of the agent, for tests. */
  readonly agentEntryPoint?: string;
  /** Runs a real etcd and kube-apiserver instead of the built-in API server. Defaults to false. */
  readonly kube?: boolean;
  /** By default, the tools are found on this machine, and MySQL is downloaded if it is missing. */
  readonly tools?: Tools;
}

/** The local runtime of one data folder: a Kubernetes API, one node, and the clusters on it. */
export interface LocalRuntime {
  readonly layout: DataFolderLayout;
  readonly page: string | null;
  /** The local names of the clusters that this start should make Ready. */
  readonly awaited: readonly string[];
  views(): readonly ClusterView[];
  stop(): Promise<void>;
  kill(): void;
}

/**
 * Locks the data folder, stops leftover processes, finds MySQL, starts the Kubernetes API, applies
 * the clusters, and runs their pods on this machine. On failure, it stops everything and releases
 * the lock.
 * @throws CommandError, or ToolMissingError if MySQL is not available
 */
export async function startRuntime(options: RuntimeOptions): Promise<LocalRuntime> {
  if (process.platform !== 'linux') {
    throw new MachineError(
      `Clusters run on Linux (x64, arm64) only, not on ${process.platform}: use a Linux machine, a container or WSL 2`,
    );
  }
  const layout = await openDataFolder(options.dataFolder);
  const log = createRuntimeLog(layout.runtimeLog);
  const lock = await takeLock(layout, options.command);
  const runtime = new RunningRuntime(layout, lock, log, options);
  try {
    await runtime.start();
    return runtime;
  } catch (error) {
    await runtime.stop();
    throw error;
  }
}

class RunningRuntime implements LocalRuntime {
  readonly layout: DataFolderLayout;
  awaited: readonly string[] = [];
  readonly #lock: Lock;
  readonly #options: RuntimeOptions;
  readonly #log: Logger;
  #control: ControlServer | null = null;
  #page: StatusPage | null = null;
  #controlPlane: ControlPlaneProcess | null = null;
  #closeClient = (): void => {};
  #node: RunningNode | null = null;
  #clusters: LocalClusters | null = null;
  readonly #ended = new AbortController();
  #phase: RuntimeInfo['phase'] = 'starting';

  constructor(layout: DataFolderLayout, lock: Lock, log: Logger, options: RuntimeOptions) {
    this.layout = layout;
    this.#lock = lock;
    this.#options = options;
    this.#log = log;
  }

  get page(): string | null {
    return this.#page?.url ?? null;
  }

  async start(): Promise<void> {
    const { layout } = this;
    const { onlyIfEmpty, signal, env, onProgress } = this.#options;
    const original = await leaveOriginalFolder(layout);
    if (original !== null)
      this.#log.info({ original }, 'the data folder is a copy; it gets its own ports and identity');
    const ended = await endOrphans(layout.root);
    if (ended.length > 0) {
      const pids = ended.map(({ pid }) => pid);
      this.#log.warn({ pids }, 'stopped leftover processes of an earlier run');
    }
    const { kube = false } = this.#options;
    await takeApiKind(layout, kube ? 'kube' : 'own');
    // Check before any download. If the folder may still have clusters to resume, which only the
    // API knows, `#applyOrResume` checks later.
    if (onlyIfEmpty && (await clusterFolders(layout)).length > 0)
      await requireSpace(layout.root, 0);
    else await this.#check();
    await requireKeptPorts(layout);
    const addresses = await PodAddresses.open(layout.addressesFile);
    await requireMemberPorts(addresses.first);
    this.#control = await serveControl(layout, {
      info: () => this.#info(),
      clusters: () => this.views().map((view) => view.cluster),
      views: () => this.views(),
      refresh: () => this.#refresh(),
      switchover: (name, order) => this.#switchover(name, order),
      down: this.#options.onDown,
    });
    const [tools, programs] = await Promise.all([
      this.#options.tools ?? findTools({ env, kube, signal, onProgress }),
      preparePrograms(layout.programs, this.#log, this.#options.agentEntryPoint),
    ]);
    await addresses.save();
    signal.throwIfAborted();
    const { process: controlPlane, api } = await ControlPlaneProcess.start({
      program: programs.controlPlane,
      dataDir: layout.api,
      logFile: layout.controlPlaneLog,
      port: await keptApiPort(layout),
      serviceNetwork: addresses.services,
      ...(tools.kube !== undefined && { kube: tools.kube }),
      setpriv: tools.setpriv,
      env,
      logger: this.#log,
      signal,
    });
    this.#controlPlane = controlPlane;
    await saveApiPort(layout, api);
    const kubeconfig = (await readText(api.kubeconfigPath)) ?? '';
    await writeFileAtomic(layout.kubeconfig, kubeconfig, { mode: 0o600 });
    const { client, close } = clientOf(api);
    this.#closeClient = close;
    const source = localSource(client, layout.root, this.#options);
    this.#page = await serveKeptPage(layout, () => this.#currentViews(), source);
    await dropCopiedWorkloads(layout, client, signal);
    await this.#applyOrResume(client, tools);
    const issueToken = kube ? tokensOfKube(api, this.#ended.signal) : tokensOfOwnApi(layout.api);
    await this.#run(client, { api, issueToken, addresses, tools, programs });
    this.#phase = 'running';
    this.#options.onChange();
  }

  views(): readonly ClusterView[] {
    return this.#clusters?.views() ?? [];
  }

  async stop(): Promise<void> {
    this.#phase = 'stopping';
    await this.#clusters?.close();
    await this.#node?.stop(STOP_STALLED_MS);
    this.#ended.abort(new Error('the local runtime is stopping'));
    this.#closeClient();
    await this.#controlPlane?.stop();
    this.#page?.close();
    await this.#control?.close();
    await this.#lock.release();
  }

  kill(): void {
    this.#node?.kill();
    this.#controlPlane?.kill();
  }

  async #check(): Promise<Applied> {
    const applied = await checkApplied(this.layout, this.#options.clusters);
    await requireSpace(this.layout.root, applied.newMembers);
    return applied;
  }

  async #applyOrResume(client: KubeClient, tools: Tools): Promise<void> {
    const { clusters, accountObjects = [], onlyIfEmpty, env, signal, onProgress } = this.#options;
    const nameOf = ({ metadata }: MysqlCluster): string => localName(metadata);
    let stored = onlyIfEmpty ? await storedClusters(client, signal) : [];
    if (stored.length === 0) {
      const target = { layout: this.layout, client, env, signal, onProgress };
      if (onlyIfEmpty) await refuseRetainedData(target, clusters);
      await requireSeries(target, clusters, [seriesOf(tools.mysqld.version)]);
      await applyFile(target, { clusters, accountObjects }, await this.#check());
      const declared = clusters.map(nameOf);
      stored = (await storedClusters(client, signal)).filter((it) => declared.includes(nameOf(it)));
    }
    this.awaited = stored.filter(isAwaited).map(nameOf);
  }

  async #run(
    client: KubeClient,
    parts: Pick<MachineOptions, 'api' | 'issueToken' | 'addresses' | 'tools' | 'programs'>,
  ): Promise<void> {
    const { layout } = this;
    const node = await startMachine({
      ...parts,
      layout,
      client,
      env: this.#options.env,
      log: this.#log,
      signal: this.#options.signal,
      onProgress: this.#options.onProgress,
    });
    this.#node = node;
    this.#clusters = new LocalClusters({
      client,
      layout,
      log: this.#log,
      addressOf: ({ namespace, name }) => parts.addresses.of(`${namespace}/${name}`),
      agent: ({ namespace, name }) =>
        node.kubelet.runner(`${namespace}/${name}`)?.processState ?? { phase: 'stopped' },
      onChange: this.#options.onChange,
    });
    this.#clusters.start();
  }

  async #refresh(): Promise<void> {
    await Promise.all((this.#clusters?.all ?? []).map(([, cluster]) => cluster.refresh()));
  }

  async #currentViews(): Promise<readonly ClusterView[]> {
    await this.#refresh();
    if (this.#phase !== 'running') throw new Error(`The local runtime is ${this.#phase}.`);
    if (this.views().length === 0) throw new Error('No cluster is running.');
    return this.views();
  }

  #switchover(name: string, order: SwitchoverRequest): ReturnType<LocalCluster['switchover']> {
    const found = this.#clusters?.get(name);
    if (found !== undefined) return found.switchover(order);
    const names = (this.#clusters?.all ?? []).map(([it]) => it).join(', ');
    throw new NotFoundError(`There is no cluster ${name} here: ${names || 'none is running yet'}`);
  }

  #info(): RuntimeInfo {
    const known = (this.#clusters?.all ?? []).map(([name]) => name);
    const { clusters, onlyIfEmpty } = this.#options;
    const expected = onlyIfEmpty ? this.awaited : clusters.map((it) => it.metadata.name);
    const names = [...new Set([...expected, ...known])];
    return { pid: process.pid, phase: this.#phase, page: this.page, clusters: names };
  }
}
