/**
 * A Kubernetes cluster in memory, as far as a MysqlCluster needs one: an API server, the
 * StatefulSet controller, a kubelet and agents that elect. Nothing happens by itself: `tick` moves
 * it, in an order that the caller chooses.
 */
import { parseClusterConfig, recordOf } from '@radondb/api';
import {
  BACKUPS,
  CONFIG_MAPS,
  MYSQL_CLUSTERS,
  PERSISTENT_VOLUME_CLAIMS,
  PODS,
  STATEFUL_SETS,
} from '@radondb/kube/resources';
import type { PlannedEvent } from '../../../../src/kinds/cluster/actions.ts';
import type { Observation } from '../../../../src/kinds/cluster/observation.ts';
import { observe } from '../../../../src/kinds/cluster/observe.ts';
import type { OperatorSettings } from '../../../../src/kinds/cluster/resources/model-of.ts';
import { REVISION_ANNOTATION } from '../../../../src/kinds/cluster/resources/pod-template.ts';
import { AgentWorld, isRunning, START_MS } from './agent-world.ts';
import { dataOf } from './api-world.ts';
import type { Json } from './api-writes.ts';

export { at, dataOf } from './api-world.ts';

export const OPERATOR: OperatorSettings = {
  agentImage: 'radondb/mysql-agent:test',
  namespace: 'radondb-system',
  mysqlImages: { '9.7': 'mysql:9.7', '8.4': 'mysql:8.4' },
};

export class World extends AgentWorld {
  nowMs = START_MS;
  readonly events: PlannedEvent[] = [];
  /** Pods that start next read this instead of the ConfigMap. */
  staleConfig: string | null = null;

  /** The parts that can take a step. */
  readonly parts = ['stateful-set', 'kubelet-stop', 'kubelet-start', 'agents'] as const;

  tick(part: (typeof this.parts)[number]): void {
    if (part === 'stateful-set') {
      for (const set of ['demo', 'demo-reader']) this.#statefulSet(set);
    } else if (part === 'kubelet-stop') this.#stopPods();
    else if (part === 'kubelet-start') this.#startPods();
    else {
      this.elect();
      this.label();
    }
  }

  /** Everything moves as far as it can. */
  settle(): void {
    for (let turn = 0; turn < 3; turn += 1) for (const part of this.parts) this.tick(part);
  }

  revisions(): readonly string[] {
    return this.all(PODS).map((pod) => pod.metadata.annotations?.[REVISION_ANNOTATION] ?? '');
  }

  operator: OperatorSettings = OPERATOR;
  /** `revision` names the certificates that a pod has loaded. */
  proxies: { name: string; revision: string | null }[] = [];

  async observe(): Promise<Observation> {
    const { readCached: read, members } = this;
    const deps = {
      read,
      members,
      client: this.client,
      operator: this.operator,
      now: () => this.nowMs,
      proxyPods: {
        of: () => this.proxies.map(({ name }) => read(PODS, { namespace: 'shop', name })),
        revisionAt: async (host) => this.proxies.find(({ name }) => name === host).revision,
      },
      backupsOf: () => this.all(BACKUPS),
    };
    const cluster = read(MYSQL_CLUSTERS, { namespace: 'shop', name: 'demo' });
    if (cluster === undefined) throw new Error('there is no cluster');
    return await observe(deps, cluster, new AbortController().signal);
  }

  #statefulSet(of: string): void {
    const set = this.get(STATEFUL_SETS, of);
    if (set === undefined) return;
    const spec = recordOf(set['spec']);
    const wanted = Number(spec['replicas']);
    const template = recordOf(spec['template']);
    const [claim] = spec['volumeClaimTemplates'] as Json[];
    for (let i = 0; i < wanted; i += 1) {
      const name = `${of}-${i}`;
      if (this.get(PERSISTENT_VOLUME_CLAIMS, `data-${name}`) === undefined) {
        const metadata = { ...recordOf(claim!['metadata']), name: `data-${name}` };
        this.put(PERSISTENT_VOLUME_CLAIMS, { ...claim!, metadata });
      }
      if (this.get(PODS, name) !== undefined) continue;
      const metadata = { ...recordOf(template['metadata']), name };
      this.put(PODS, { apiVersion: 'v1', kind: 'Pod', metadata, spec: template['spec'] });
    }
    for (const pod of this.all(PODS)) {
      const [, owner, ordinal] = /^(.+)-(\d+)$/.exec(pod.metadata.name) ?? [];
      if (owner === of && Number(ordinal) >= wanted && pod.metadata.deletionTimestamp === undefined)
        this.edit(PODS, pod.metadata.name, { metadata: { deletionTimestamp: 'now' } });
    }
    const replicas = this.all(PODS).filter((pod) =>
      new RegExp(`^${of}-\\d+$`).test(pod.metadata.name),
    ).length;
    const status = { observedGeneration: set.metadata.generation, replicas };
    if (JSON.stringify(set['status']) === JSON.stringify(status)) return;
    this.put(STATEFUL_SETS, { ...set, status } as Json);
  }

  #stopPods(): void {
    for (const pod of this.all(PODS)) {
      if (pod.metadata.deletionTimestamp === undefined) continue;
      this.remove(PODS, pod.metadata.name);
      // A primary that goes is followed by an election.
      if (this.primary === pod.metadata.name) this.primary = null;
    }
  }

  #startPods(): void {
    for (const pod of this.all(PODS)) {
      if (pod.metadata.deletionTimestamp !== undefined || isRunning(pod)) continue;
      const config = dataOf(this.get(CONFIG_MAPS, 'demo-config'), 'cluster.json');
      const text = this.staleConfig ?? config;
      this.staleConfig = null;
      const { dynamicRevision, restartRevision } = parseClusterConfig(JSON.parse(text));
      this.started.set(pod.metadata.name, restartRevision);
      this.settings.set(pod.metadata.name, dynamicRevision);
      this.unsupported.delete(pod.metadata.name);
      this.edit(PODS, pod.metadata.name, {
        status: {
          podIP: '10.0.0.1',
          containerStatuses: [{ name: 'mysql', state: { running: {} } }],
        },
      });
    }
  }
}
