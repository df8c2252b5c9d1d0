/** Follows the MysqlClusters of the API and keeps a LocalCluster for each. */

import { mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  authoritySecretName,
  CLUSTER_CONFIG_FILE,
  CLUSTER_LABEL,
  configMapName,
  credentialsSecretName,
  type MysqlCluster,
  parseClusterConfig,
  tlsSecretName,
} from '@radondb/api';
import { SCRATCH_LABEL } from '@radondb/api/v1';
import { type KubeClient, type KubeObject, keyOf, nameOfKey, Reflector } from '@radondb/kube';
import { CONFIG_MAPS, MYSQL_CLUSTERS, SECRETS } from '@radondb/kube/resources';
import { messageOf, Turn } from '@radondb/runtime';
import type { Logger } from 'pino';
import { type BoxLayout, type ClusterLayout, clusterLayout } from '../data-folder/layout.ts';
import type { AgentState } from '../kubelet/agent-supervisor.ts';
import { pickBinlogPort, pickClusterPorts, withMemberPorts } from '../ports/port-plan.ts';
import { forgetAppliedSpec } from './applied.ts';
import { localName } from './cluster-folders.ts';
import { pickedPorts } from './cluster-ports.ts';
import { keepClusterSecrets, readClusterSecrets } from './cluster-secrets.ts';
import { type LocalCluster, openLocalCluster } from './local-cluster.ts';
import { type LocalState, newLocalState, readLocalState, writeLocalState } from './local-state.ts';

const RETRY_MS = 1_000;

export interface LocalClustersOptions {
  readonly client: KubeClient;
  readonly layout: BoxLayout;
  readonly log: Logger;
  /** Address of a pod. */
  readonly addressOf: (pod: { readonly namespace: string; readonly name: string }) => string;
  readonly agent: (pod: { readonly namespace: string; readonly name: string }) => AgentState;
  readonly onChange: () => void;
}

export class LocalClusters {
  readonly #options: LocalClustersOptions;
  readonly #end = new AbortController();
  readonly #clusters: Reflector<KubeObject>;
  readonly #secrets: Reflector<KubeObject>;
  readonly #configMaps: Reflector<KubeObject>;
  readonly #open = new Map<string, LocalCluster>();
  /** One step of a cluster after the other. */
  readonly #turns = new Map<string, Promise<void>>();
  /** Two clusters that pick ports at the same time would pick the same ones. */
  readonly #picking = new Turn();

  constructor(options: LocalClustersOptions) {
    this.#options = options;
    const { client, log: logger } = options;
    const project = (object: KubeObject): KubeObject => object;
    const selection = { labelSelector: CLUSTER_LABEL };
    this.#clusters = new Reflector({ client, resource: MYSQL_CLUSTERS, project, logger });
    this.#secrets = new Reflector({ client, resource: SECRETS, selection, project, logger });
    this.#configMaps = new Reflector({ client, resource: CONFIG_MAPS, selection, project, logger });
  }

  start(): void {
    this.#clusters.onEvent(({ type, object }) => {
      const key = keyOf(object.metadata);
      if (type === 'deleted') this.#forget(key, SCRATCH_LABEL in (object.metadata.labels ?? {}));
      this.#look(key);
    });
    for (const source of [this.#secrets, this.#configMaps]) {
      source.onEvent(({ object: { metadata } }) => {
        const name = metadata.labels?.[CLUSTER_LABEL] ?? '';
        this.#look(keyOf({ ...metadata, name }));
      });
    }
    for (const source of [this.#clusters, this.#secrets, this.#configMaps])
      void source.run(this.#end.signal);
  }

  /** By the name under which commands know it. */
  get(name: string): LocalCluster | undefined {
    return this.#open.get(name);
  }

  get all(): readonly (readonly [string, LocalCluster])[] {
    return [...this.#open].toSorted(([a], [b]) => a.localeCompare(b));
  }

  async close(): Promise<void> {
    this.#end.abort(new Error('the box stops'));
    await Promise.all(this.#turns.values());
    await Promise.all([...this.#open.values()].map((it) => it.close()));
    this.#open.clear();
  }

  /** Done even when the box stops meanwhile: the next one asks what was applied before it asks the API. */
  #forget(key: string, isScratch: boolean): void {
    const { layout, log } = this.#options;
    const before = this.#turns.get(key) ?? Promise.resolve();
    const name = localName(nameOfKey(key));
    const turn = before
      .then(async () => await (isScratch ? this.#erase(name) : forgetAppliedSpec(layout, name)))
      .catch((error: unknown) =>
        log.warn({ cluster: key, reason: messageOf(error) }, 'cannot remove the saved spec'),
      );
    this.#turns.set(key, turn);
  }

  /** A scratch cluster keeps no ports and no credentials. Its data is deleted with its claim. */
  async #erase(name: string): Promise<void> {
    const open = this.#open.get(name);
    this.#open.delete(name);
    await open?.close();
    const { root, members } = clusterLayout(this.#options.layout, name);
    const paths = (await readdir(root).catch(() => [])).map((entry) => join(root, entry));
    for (const path of paths)
      if (path !== members) await rm(path, { recursive: true, force: true });
  }

  #look(key: string): void {
    const before = this.#turns.get(key) ?? Promise.resolve();
    const turn = before.then(async () => {
      if (this.#end.signal.aborted) return;
      try {
        await this.#step(key);
      } catch (error) {
        this.#options.log.warn({ cluster: key, reason: messageOf(error) }, 'no endpoints yet');
        setTimeout(() => this.#look(key), RETRY_MS).unref();
      }
    });
    this.#turns.set(key, turn);
  }

  async #step(key: string): Promise<void> {
    const object = this.#clusters.store.get(key);
    const name = localName(nameOfKey(key));
    const open = this.#open.get(name);
    if (object === undefined) {
      this.#open.delete(name);
      await open?.close();
      this.#options.onChange();
      return;
    }
    const cluster = object as unknown as MysqlCluster;
    const found = this.#found(object);
    if (found === null) return;
    open?.useProxyTls(found.secrets.proxy);
    const { layout, log, agent, addressOf } = this.#options;
    const { namespace = 'default' } = object.metadata;
    const files = clusterLayout(layout, name);
    const hasBinlog = cluster.spec.binlog?.endpoint === true;
    const state = await this.#picking.take(() => this.#keepState(files, found.members, hasBinlog));
    const tls = await keepClusterSecrets(files, found.secrets, state.ports.primary);
    const members = found.members.map((it) => ({
      name: it,
      host: addressOf({ namespace, name: it }),
    }));
    if (open !== undefined) {
      open.update(cluster, members, state);
      return;
    }
    const opened = await openLocalCluster({
      cluster,
      members,
      state,
      files,
      tls,
      proxyTls: found.secrets.proxy,
      addressOf: (member) => addressOf({ namespace, name: member }),
      agent: (member) => agent({ namespace, name: member }),
      log,
      onChange: this.#options.onChange,
    });
    this.#open.set(name, opened);
    this.#options.onChange();
  }

  #found({ metadata }: KubeObject) {
    const { name, namespace } = metadata;
    const at = (source: Reflector<KubeObject>, of: string): KubeObject | undefined =>
      source.store.get(keyOf({ ...(namespace === undefined ? {} : { namespace }), name: of }));
    const secrets = readClusterSecrets({
      credentials: at(this.#secrets, credentialsSecretName(name)),
      authority: at(this.#secrets, authoritySecretName(name)),
      tls: at(this.#secrets, tlsSecretName(name)),
    });
    const data = at(this.#configMaps, configMapName(name))?.['data'];
    const text = (data as Readonly<Record<string, string>> | undefined)?.[CLUSTER_CONFIG_FILE];
    if (secrets === null || text === undefined) return null;
    const config = parseClusterConfig(JSON.parse(text));
    const all = [...config.members, ...(config.readers?.members ?? [])];
    return { secrets, members: all.map((it) => it.name) };
  }

  async #keepState(
    files: ClusterLayout,
    members: readonly string[],
    hasBinlog: boolean,
  ): Promise<LocalState> {
    const kept = await readLocalState(files.stateFile);
    const isKept = members.every((name) => kept?.ports.members[name] !== undefined);
    const needsBinlog = hasBinlog && kept?.ports.binlog === undefined;
    if (kept !== null && isKept && !needsBinlog) return kept;
    const taken = await pickedPorts(this.#options.layout);
    const ports =
      kept === null
        ? await pickClusterPorts(members, taken)
        : await withMemberPorts(kept.ports, members, taken);
    const binlog = needsBinlog && { binlog: await pickBinlogPort(ports.primary, taken) };
    const state = newLocalState(members, { ...ports, ...binlog });
    await mkdir(files.root, { recursive: true, mode: 0o700 });
    await writeLocalState(files.stateFile, state);
    return state;
  }
}
