/**
 * Nodes for a whole fleet: pods and claims for each StatefulSet, and an agent for each pod that answers over mutual TLS with the certificates
 * that the controller has made, at an address of its own on the loopback. Follows the API by watches, as nodes do.
 */
import { createServer } from 'node:https';
import type { TLSSocket } from 'node:tls';
import type { Logger } from 'pino';
import { CAPABILITIES } from '../../lib/api/src/agent-protocol/capabilities.ts';
import { MEMBER_PORTS } from '../../lib/api/src/cluster-config.ts';
import { ROLE_LABEL } from '../../lib/api/src/names.ts';
import type { KubeObject, ObjectToWrite, Resource } from '../../lib/kube/src/kube-object.ts';
import type { KubeClient } from '../../lib/kube/src/ports.ts';
import { Reflector } from '../../lib/kube/src/reflector/reflector.ts';
import * as resources from '../../lib/kube/src/resources.ts';
import { reportOf } from '../../test/integration/controller/fake-nodes.ts';

/** Writes under way at once. */
const WRITERS = 24;
const CALL_MS = 60_000;
/** Two measurements at once do not meet. */
const NETWORK = 130 + (process.pid % 100);

interface SetSpec {
  readonly replicas: number;
  readonly template: {
    readonly metadata: { readonly labels?: Readonly<Record<string, string>> };
    readonly spec: { readonly volumes: readonly object[] };
  };
  readonly volumeClaimTemplates: readonly {
    readonly metadata: { readonly name: string };
    readonly spec: object;
  }[];
}

export class SyntheticNodes {
  readonly #client: KubeClient;
  readonly #logger: Logger;
  readonly #signal: AbortSignal;
  readonly #queue: (() => Promise<void>)[] = [];
  readonly #sets = new Set<string>();
  readonly #pods = new Set<string>();
  #busy = 0;
  #addresses = 0;
  /** Agents that answer. */
  agents = 0;
  /** The clusters whose agents have received a request. */
  readonly polled = new Set<string>();

  constructor(client: KubeClient, logger: Logger, signal: AbortSignal) {
    this.#client = client;
    this.#logger = logger;
    this.#signal = signal;
  }

  start(): void {
    const follow = (resource: Resource, seen: (object: KubeObject) => void): void => {
      const source = new Reflector<KubeObject>({
        ...{ client: this.#client, resource, logger: this.#logger, project: (object) => object },
      });
      source.onEvent((event) => {
        if (event.type !== 'deleted') seen(event.object);
      });
      void source.run(this.#signal);
    };
    follow(resources.STATEFUL_SETS, (set) => this.#set(set));
    follow(resources.PODS, (pod) => this.#pod(pod));
  }

  #set(set: KubeObject): void {
    const { name, namespace = '', uid, generation } = set.metadata;
    const version = `${uid} ${generation}`;
    if (this.#sets.has(version)) return;
    this.#sets.add(version);
    const spec = set['spec'] as SetSpec;
    for (let i = 0; i < spec.replicas; i += 1) this.#later(() => this.#makePod(set, spec, i));
    const status = { observedGeneration: generation, replicas: spec.replicas };
    this.#later(async () => {
      await this.#patchStatus(resources.STATEFUL_SETS, { name, namespace }, status);
    });
  }

  async #makePod(set: KubeObject, spec: SetSpec, ordinal: number): Promise<void> {
    const { namespace = '' } = set.metadata;
    const name = `${set.metadata.name}-${ordinal}`;
    const volumes = [...spec.template.spec.volumes];
    for (const claim of spec.volumeClaimTemplates) {
      const claimName = `${claim.metadata.name}-${name}`;
      volumes.push({
        name: claim.metadata.name,
        persistentVolumeClaim: { claimName },
      });
      await this.#create(resources.PERSISTENT_VOLUME_CLAIMS, {
        ...{ apiVersion: 'v1', kind: 'PersistentVolumeClaim', spec: claim.spec },
        metadata: { ...claim.metadata, name: claimName, namespace },
      });
    }
    const { labels, ...metadata } = spec.template.metadata;
    // The first is everybody's primary (`#serve`).
    const role = { [ROLE_LABEL]: ordinal === 0 ? 'primary' : 'replica' };
    await this.#create(resources.PODS, {
      ...{ apiVersion: 'v1', kind: 'Pod' },
      metadata: { ...metadata, labels: { ...labels, ...role }, name, namespace },
      spec: { ...spec.template.spec, nodeName: 'synthetic', volumes },
    });
  }

  #pod(pod: KubeObject): void {
    const { uid } = pod.metadata;
    if (this.#pods.has(uid)) return;
    this.#pods.add(uid);
    this.#later(() => this.#serve(pod));
  }

  async #serve(pod: KubeObject): Promise<void> {
    const { name, namespace = '', labels = {} } = pod.metadata;
    const cluster = labels['radondb.com/cluster'] ?? '';
    const secret = await this.#client.get(
      resources.SECRETS,
      { namespace, name: `${cluster}-tls` },
      { signal: this.#signal, timeoutMs: CALL_MS },
    );
    const data = secret['data'] as Readonly<Record<string, string>>;
    const pem = (key: string): string => Buffer.from(data[key] ?? '', 'base64').toString('utf8');
    const voters = [0, 1, 2].map((ordinal) => `${cluster}-${ordinal}`);
    const report = JSON.stringify({
      ...reportOf(name, { epoch: 1, primary: `${cluster}-0`, voters, w: 1 }),
      capabilities: CAPABILITIES,
      tls: { revision: pem('revision'), required: false },
      load: { cpu: 1, activeSessions: 2, connections: 50 },
    });
    const answers = new Map<string | undefined, string>([
      ['/v1/status', report],
      ['/v1/accounts/marked', JSON.stringify({ accounts: [], claims: [], isLowerCase: false })],
    ]);
    const server = createServer(
      {
        ...{ cert: pem(`${name}.crt`), key: pem(`${name}.key`), ca: pem('ca.crt') },
        ...{ requestCert: true, rejectUnauthorized: true, minVersion: 'TLSv1.3' },
      },
      (request, response) => {
        const caller = (request.socket as TLSSocket).getPeerCertificate().subject.CN;
        const answer = caller === 'operator/controller' ? answers.get(request.url) : undefined;
        this.polled.add(cluster);
        request.resume();
        response.writeHead(answer === undefined ? 403 : 200).end(answer);
      },
    );
    // Longer than the controller's: it decides which connections are kept.
    server.keepAliveTimeout = 120_000;
    // One that was made in an earlier run is where it was.
    const known = (pod['status'] as { readonly podIP?: string } | undefined)?.podIP;
    const host = known ?? this.#nextAddress();
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject);
      server.listen(MEMBER_PORTS.api, host, resolve);
    });
    this.#signal.addEventListener('abort', () => {
      server.close();
      server.closeAllConnections();
    });
    this.agents += 1;
    if (known !== undefined) return;
    const ready = { name: 'mysql', image: 'x', imageID: 'x', ready: true, restartCount: 0 };
    const startedAt = new Date().toISOString();
    await this.#patchStatus(
      resources.PODS,
      { name, namespace },
      {
        ...{ phase: 'Running', podIP: host, podIPs: [{ ip: host }] },
        containerStatuses: [{ ...ready, started: true, state: { running: { startedAt } } }],
      },
    );
  }

  #nextAddress(): string {
    this.#addresses += 1;
    const n = this.#addresses;
    return `127.${NETWORK}.${Math.floor(n / 250)}.${(n % 250) + 1}`;
  }

  async #create(resource: Resource, object: ObjectToWrite): Promise<void> {
    await this.#client
      .create(resource, object, { signal: this.#signal, timeoutMs: CALL_MS })
      .catch((error: unknown) => {
        if ((error as { reason?: string }).reason !== 'AlreadyExists') throw error;
      });
  }

  async #patchStatus(
    resource: Resource,
    name: { readonly name: string; readonly namespace: string },
    status: object,
  ): Promise<void> {
    const patch = { type: 'merge', value: { status } } as const;
    const options = { signal: this.#signal, timeoutMs: CALL_MS, subresource: 'status' } as const;
    await this.#client.patch(resource, name, patch, options);
  }

  #later(work: () => Promise<void>): void {
    this.#queue.push(work);
    this.#next();
  }

  #next(): void {
    if (this.#busy >= WRITERS || this.#signal.aborted) return;
    const work = this.#queue.shift();
    if (work === undefined) return;
    this.#busy += 1;
    work()
      .catch((error: unknown) => {
        if (this.#signal.aborted) return;
        this.#logger.warn({ error: String(error) }, 'synthetic node');
        setTimeout(() => this.#later(work), 500).unref();
      })
      .finally(() => {
        this.#busy -= 1;
        this.#next();
      });
  }
}
