/**
 * What an API server alone does not have: the StatefulSet controller, a kubelet, and agents that answer over real TLS with the
 * certificates that the controller has made. The agents' cluster log is a number and a name.
 */
import type { IncomingMessage } from 'node:http';
import { createServer, type Server } from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';
import type { TLSSocket } from 'node:tls';
import {
  type AccountsAnswer,
  type AccountsRequest,
  CLUSTER_LABEL,
  type FailoverRecord,
  MEMBER_PORTS,
  type MemberReport,
  parseAccountsRequest,
  parseMemberReport,
  parseSwitchoverRequest,
  ROLE_LABEL,
} from '@radondb/api';
import {
  CAPABILITIES,
  parseMembersRequest,
  parseRebuildRequest,
} from '@radondb/api/agent-protocol';
import { parseFenceRequest } from '../../../lib/api/src/agent-protocol/fence.ts';
import type { ControlPlane } from '../../support/kube/control-plane.ts';
import { apiCall, type Json } from './api-call.ts';

const LOOK_EVERY_MS = 100;
interface ClusterLog {
  epoch: number;
  primary: string | null;
  readonly failovers: FailoverRecord[];
  readers?: readonly { readonly name: string; readonly delaySeconds: number }[];
}

interface Answer {
  readonly status: number;
  readonly body: object;
}

/** Each has a network of the loopback to itself. */
let instances = 0;

const UUID = '3e11fa47-71ca-11e1-9e33-c80aa9429562';

export class FakeNodes {
  /** Name of the cluster → its log. */
  readonly logs = new Map<string, ClusterLog>();
  /** Members that somebody has fenced. */
  readonly fenced = new Set<string>();
  /** Member → ID of the rebuild that it was asked for, and has done. */
  readonly rebuilt = new Map<string, string>();
  /** `POST /v1/switchover` and pods that went, in order. */
  readonly happened: string[] = [];
  /** What the primary's agent does with `POST /v1/accounts`; without it nobody answers that. */
  accounts: ((request: AccountsRequest) => Promise<AccountsAnswer>) | null = null;
  /** The answer to `GET /v1/accounts/marked`. */
  marked = async (): Promise<object> => ({ accounts: [], claims: [], isLowerCase: false });
  /** What an agent does with `POST /v1/undo`. */
  undo: ((request: Json) => Promise<object>) | null = null;
  readonly #plane: ControlPlane;
  readonly #namespace: string;
  readonly #node: string | null;
  readonly #stop = new AbortController();
  readonly #agents = new Map<string, { readonly server: Server; readonly uid: string }>();
  readonly #addresses = new Map<string, string>();
  /** Name of the cluster → how many members its StatefulSet asks for. */
  readonly #sizes = new Map<string, number>();
  /** Name of the cluster → the revision of its certificates, which every agent loads at once. */
  readonly #tlsRevisions = new Map<string, string>();
  readonly #network = 83 + (instances++ % 100);
  #running: Promise<void> = Promise.resolve();

  /** @param node pods are bound to it, and its kubelet is somebody else's; without one no pod is bound */
  constructor(plane: ControlPlane, namespace: string, node: string | null = null) {
    this.#node = node;
    this.#plane = plane;
    this.#namespace = namespace;
  }

  start(): void {
    this.#running = this.#run();
  }

  async end(): Promise<void> {
    this.#stop.abort();
    await this.#running;
    for (const name of this.#agents.keys()) await this.#endAgent(name);
  }

  async #run(): Promise<void> {
    const { signal } = this.#stop;
    while (!signal.aborted) {
      // An object that changed under the hand is looked at again in the next turn.
      await this.#turn().catch((error: unknown) => {
        if (!signal.aborted) this.happened.push(`fake nodes: ${String(error)}`);
      });
      await sleep(LOOK_EVERY_MS, undefined, { signal }).catch(() => {});
    }
  }

  async #turn(): Promise<void> {
    const sets = await this.#get('/apis/apps/v1', 'statefulsets');
    const secrets = await this.#get('/api/v1', `secrets?labelSelector=${CLUSTER_LABEL}`);
    for (const { metadata, data } of secrets.items)
      if (metadata.name === `${metadata.labels[CLUSTER_LABEL]}-tls`)
        this.#tlsRevisions.set(metadata.labels[CLUSTER_LABEL], atob(data.revision ?? ''));
    for (const set of sets.items) await this.#keepPods(set);
    const proxies = await this.#get('/apis/apps/v1', `deployments?labelSelector=${CLUSTER_LABEL}`);
    for (const deployment of proxies?.items ?? []) await this.#keepProxies(deployment);
    const pods = await this.#get('/api/v1', `pods?labelSelector=${CLUSTER_LABEL}`);
    const there = new Map<string, Json>(pods.items.map((pod: Json) => [pod.metadata.name, pod]));
    for (const [name, { uid }] of [...this.#agents]) {
      if (there.get(name)?.metadata.uid === uid) continue;
      this.happened.push(`${name} went`);
      await this.#endAgent(name);
    }
    for (const pod of there.values()) {
      if (pod.metadata.deletionTimestamp !== undefined) await this.#bury(pod);
      await this.#startAgent(pod);
    }
    for (const set of sets.items) this.#elect(set.metadata.name, [...there.keys()]);
    for (const pod of there.values()) await this.#label(pod);
  }

  /** As the agents do, for the Services. */
  async #label({ metadata }: Json): Promise<void> {
    const { primary } = this.#logOf(metadata.labels[CLUSTER_LABEL]);
    const role = metadata.name === primary ? 'primary' : 'replica';
    const isGoing = metadata.deletionTimestamp !== undefined;
    if (primary === null || isGoing || metadata.labels[ROLE_LABEL] === role) return;
    const labels = { [ROLE_LABEL]: role };
    const path = this.#path('/api/v1', `pods/${metadata.name}`);
    await apiCall(this.#plane, 'PATCH', path, { metadata: { labels } });
  }

  async #keepPods(set: Json): Promise<void> {
    const { name, generation } = set.metadata;
    const { replicas, template, volumeClaimTemplates } = set.spec;
    this.#sizes.set(name, replicas);
    for (let i = 0; i < replicas; i += 1) {
      const pod = `${name}-${i}`;
      for (const claim of volumeClaimTemplates) {
        const metadata = { ...claim.metadata, name: `${claim.metadata.name}-${pod}` };
        await this.#create('persistentvolumeclaims', { ...claim, metadata });
      }
      const volumes = volumeClaimTemplates.map((claim: Json) => ({
        name: claim.metadata.name,
        persistentVolumeClaim: { claimName: `${claim.metadata.name}-${pod}` },
      }));
      await this.#create('pods', {
        ...{ apiVersion: 'v1', kind: 'Pod', metadata: { ...template.metadata, name: pod } },
        spec: {
          ...{ ...template.spec, volumes: [...template.spec.volumes, ...volumes] },
          ...(this.#node === null ? {} : { nodeName: this.#node }),
        },
      });
    }
    if (set.status?.observedGeneration === generation) return;
    const status = { observedGeneration: generation, replicas };
    const path = this.#path('/apis/apps/v1', `statefulsets/${name}/status`);
    await apiCall(this.#plane, 'PATCH', path, { status });
  }

  /** Its pods are ready at once, and nothing runs in them. */
  async #keepProxies({ metadata: { name, uid, generation }, spec, status }: Json): Promise<void> {
    if (status?.observedGeneration === generation) return;
    const report = (group: string, what: string, fields: object) =>
      apiCall(this.#plane, 'PATCH', this.#path(group, `${what}/status`), { status: fields });
    await this.#create('serviceaccounts', {
      apiVersion: 'v1',
      kind: 'ServiceAccount',
      metadata: { name: 'default' },
    });
    const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'Deployment', name, uid }];
    for (let i = 0; i < spec.replicas; i += 1) {
      const metadata = { ...spec.template.metadata, name: `${name}-x${i}`, ownerReferences };
      await this.#create('pods', { apiVersion: 'v1', kind: 'Pod', ...spec.template, metadata });
      await report('/api/v1', `pods/${metadata.name}`, {
        conditions: [{ type: 'Ready', status: 'True' }],
      });
    }
    await report('/apis/apps/v1', `deployments/${name}`, { observedGeneration: generation });
  }

  async #startAgent(pod: Json): Promise<void> {
    const { name, uid, deletionTimestamp } = pod.metadata;
    if (this.#agents.has(name) || deletionTimestamp !== undefined) return;
    const cluster = pod.metadata.labels['radondb.com/cluster'];
    const secret = await this.#get('/api/v1', `secrets/${cluster}-tls`);
    const pem = (key: string): string => Buffer.from(secret.data[key], 'base64').toString('utf8');
    const host = this.#addressOf(name);
    const server = createServer(
      {
        ...{ cert: pem(`${name}.crt`), key: pem(`${name}.key`), ca: pem('ca.crt') },
        ...{ requestCert: true, rejectUnauthorized: true, minVersion: 'TLSv1.3' },
      },
      (request, response) => {
        const caller = (request.socket as TLSSocket).getPeerCertificate().subject.CN;
        const send = ({ status, body }: Answer): void => {
          response.writeHead(caller === 'operator/controller' ? status : 403);
          response.end(JSON.stringify(body));
        };
        if (request.url === '/v1/accounts') {
          this.#answerAccounts(cluster, name, request).then(send, (error: unknown) => {
            this.happened.push(`accounts: ${String(error)}`);
            request.socket.destroy();
          });
        } else if (request.url === '/v1/accounts/marked') {
          this.marked().then(
            (body) => send({ status: 200, body }),
            () => request.socket.destroy(),
          );
        } else if (request.url === '/v1/members') {
          this.#setReaders(cluster, request).then(send, () => request.socket.destroy());
        } else if (request.url === '/v1/undo' && this.undo !== null) {
          bodyOf(request)
            .then(JSON.parse)
            .then(this.undo)
            .then(
              (body) => send({ status: 200, body }),
              () => request.socket.destroy(),
            );
        } else if (request.url === '/v1/fence') {
          this.#fence(name, request).then(send, () => request.socket.destroy());
        } else if (request.url === '/v1/rebuild') {
          this.#rebuild(name, request).then(send, () => request.socket.destroy());
        } else if (request.url === '/v1/switchover') {
          this.#switchover(cluster, name, request).then(send, () => request.socket.destroy());
        } else send(this.#answer(cluster, name, `${request.method} ${request.url}`));
      },
    );
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject);
      server.listen(MEMBER_PORTS.api, host, resolve);
    });
    this.#agents.set(name, { server, uid });
    const containerStatuses = [
      {
        ...{ name: 'mysql', image: 'x', imageID: 'x', ready: true, restartCount: 0, started: true },
        state: { running: { startedAt: new Date().toISOString() } },
      },
    ];
    const status = { phase: 'Running', podIP: host, podIPs: [{ ip: host }], containerStatuses };
    const path = this.#path('/api/v1', `pods/${name}/status`);
    await apiCall(this.#plane, 'PATCH', path, { status }).catch(async (error: unknown) => {
      // Nobody knows of it yet: the next turn starts it anew.
      await this.#endAgent(name);
      throw error;
    });
  }

  /** A pod that is bound goes when its kubelet says so. */
  async #bury({ metadata }: Json): Promise<void> {
    const path = this.#path('/api/v1', `pods/${metadata.name}`);
    const preconditions = { uid: metadata.uid };
    await apiCall(this.#plane, 'DELETE', path, { gracePeriodSeconds: 0, preconditions });
  }

  async #endAgent(name: string): Promise<void> {
    const agent = this.#agents.get(name);
    this.#agents.delete(name);
    if (agent === undefined) return;
    agent.server.closeAllConnections();
    await new Promise<void>((resolve) => agent.server.close(() => resolve()));
  }

  #elect(cluster: string, pods: readonly string[]): void {
    const log = this.#logOf(cluster);
    const running = this.#membersOf(cluster).filter((name) => pods.includes(name));
    if (log.primary !== null && !running.includes(log.primary)) log.primary = null;
    if (log.primary !== null || running.length < this.#quorumOf(cluster)) return;
    log.primary = running[0] ?? null;
    log.epoch += 1;
  }

  #membersOf(cluster: string): readonly string[] {
    return [...this.#agents.keys()].filter((name) => name.replace(/-\d+$/, '') === cluster).sort();
  }

  #quorumOf(cluster: string): number {
    return Math.floor((this.#sizes.get(cluster) ?? 0) / 2) + 1;
  }

  async #answerAccounts(cluster: string, name: string, request: IncomingMessage): Promise<Answer> {
    const text = await bodyOf(request);
    const primary = this.logs.get(cluster)?.primary ?? null;
    if (this.accounts === null || primary !== name) {
      const details = primary === null || primary === name ? [] : [primary];
      const body = { code: 'NOT_PRIMARY', message: 'not the open primary', details };
      return { status: 421, body };
    }
    const wanted = parseAccountsRequest(JSON.parse(text));
    return { status: 200, body: await this.accounts(wanted) };
  }

  #answer(cluster: string, name: string, what: string): Answer {
    const log = this.#logOf(cluster);
    if (what === 'GET /v1/status') {
      const size = this.#sizes.get(cluster) ?? 0;
      const voters = Array.from({ length: size }, (_, i) => `${cluster}-${i}`);
      const w = voters.length - this.#quorumOf(cluster);
      const fenced = this.fenced.has(name);
      const report = { capabilities: CAPABILITIES, ...reportOf(name, { ...log, voters, w }) };
      const tls = { revision: this.#tlsRevisions.get(cluster) ?? '', required: false };
      const id = this.rebuilt.get(name);
      const rebuild = id === undefined ? null : { id, state: 'done' };
      return { status: 200, body: { ...report, tls, fenced, fencedByHand: fenced, rebuild } };
    }
    return { status: 404, body: { code: 'NOT_FOUND', message: what, details: [] } };
  }

  /** Who votes follows the StatefulSet. */
  async #setReaders(cluster: string, request: IncomingMessage): Promise<Answer> {
    const { readers = [] } = parseMembersRequest(JSON.parse(await bodyOf(request)));
    const told = readers.map(({ name, delaySeconds }) => ({ name, delaySeconds }));
    this.#logOf(cluster).readers = told;
    return { status: 200, body: {} };
  }

  async #fence(name: string, request: IncomingMessage): Promise<Answer> {
    const { fenced } = parseFenceRequest(JSON.parse(await bodyOf(request)));
    if (fenced) this.fenced.add(name);
    else this.fenced.delete(name);
    this.happened.push(`${name} ${fenced ? 'fenced' : 'unfenced'}`);
    return { status: 200, body: {} };
  }

  async #rebuild(name: string, request: IncomingMessage): Promise<Answer> {
    const { id } = parseRebuildRequest(JSON.parse(await bodyOf(request)));
    this.rebuilt.set(name, id);
    this.happened.push(`${name} rebuilt`);
    return { status: 200, body: {} };
  }

  async #switchover(cluster: string, name: string, request: IncomingMessage): Promise<Answer> {
    const wanted = parseSwitchoverRequest(JSON.parse(await bodyOf(request)));
    const log = this.#logOf(cluster);
    const others = this.#membersOf(cluster).filter((member) => member !== name);
    const to = wanted.to ?? others[0] ?? name;
    this.happened.push(`${name} handed over`);
    log.epoch += 1;
    log.primary = to;
    const at = Date.now();
    log.failovers.push({
      ...{ epoch: log.epoch, kind: 'switchover', cause: `switchover from ${name} to ${to}` },
      ...{ from: name, to, noticedAtMs: at, revokedAtMs: at + 3, electedAtMs: at + 7 },
      ...{ openedAtMs: at + 12, steps: [{ name: 'barrier', atMs: at + 11 }] },
    });
    return { status: 200, body: { from: name, to, epoch: log.epoch, writesShutMs: 12 } };
  }

  #logOf(cluster: string): ClusterLog {
    const known = this.logs.get(cluster) ?? { epoch: 0, primary: null, failovers: [] };
    this.logs.set(cluster, known);
    return known;
  }

  /** A loopback address for each pod's name: it stays when the pod is made anew. */
  #addressOf(name: string): string {
    const known = this.#addresses.get(name);
    if (known !== undefined) return known;
    const address = `127.${this.#network}.${process.pid % 250}.${this.#addresses.size + 1}`;
    this.#addresses.set(name, address);
    return address;
  }

  #path(group: string, rest: string): string {
    return `${group}/namespaces/${this.#namespace}/${rest}`;
  }

  async #get(group: string, rest: string): Promise<Json> {
    return await apiCall(this.#plane, 'GET', this.#path(group, rest));
  }

  /** Nothing happens when it exists. */
  async #create(plural: string, object: object): Promise<void> {
    await apiCall(this.#plane, 'POST', this.#path('/api/v1', plural), object);
  }
}

async function bodyOf(request: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  for await (const chunk of request) chunks.push(chunk as Buffer);
  return Buffer.concat(chunks).toString('utf8');
}

export function reportOf(
  member: string,
  {
    epoch,
    primary,
    voters,
    w,
    failovers = [],
    readers = [],
  }: {
    readonly epoch: number;
    readonly primary: string | null;
    readonly voters: readonly string[];
    readonly w: number;
    readonly failovers?: readonly FailoverRecord[];
    readonly readers?: ClusterLog['readers'];
  },
): MemberReport {
  const isPrimary = member === primary;
  return parseMemberReport({
    ...{ member, clusterId: 'c', incarnation: 'i', agentPid: 1, mysqldPid: 2, dataDir: '/d' },
    ...{ startedAtMs: 1, role: isPrimary ? 'primary' : 'replica', voter: true, why: '' },
    ...{ state: isPrimary ? 'primary' : 'following', amnesiac: false, fenced: false },
    promise: epoch,
    raft: { id: 1, role: 'follower', leader: 1, term: 1, commitIndex: 9, appliedIndex: 9 },
    log: {
      ...{ epoch, phase: primary === null ? 'none' : 'open', primary, configVersion: 1, w },
      ...{ voters, readers },
    },
    mysql: {
      ...{ version: '9.7.4', serverUuid: UUID, gtidExecuted: `${UUID}:1-9`, gtidRetrieved: '' },
      ...{ readOnly: !isPrimary, offline: false, connections: 0, lagMs: 0, source: null },
      ...{ ioRunning: true, sqlRunning: true, lastError: null, semiSyncSource: isPrimary },
      ...{ semiSyncReplica: !isPrimary, unsafeCommits: 0 },
    },
    ...{ errant: null, endpoints: { mysql: 'x:1', primary: 'x:2', replicas: 'x:3' } },
    ...{ findings: [], failovers, rssBytes: 1, eventLoopDelayP99Ms: 1 },
  });
}
