/**
 * A pool of connections to members. An open connection saves a TLS handshake but costs about 150
 * KiB, so only the most recently used clusters keep theirs. Busy clusters, which are polled every
 * second during an operation, are evicted last. Otherwise a resync of a large fleet would evict
 * them.
 */
import { hash } from 'node:crypto';
import { Agent, type RequestOptions } from 'node:https';
import type { Duplex } from 'node:stream';
import { createSecureContext, type SecureContext, TLSSocket } from 'node:tls';
import type { MemberTarget, OperatorIdentity } from './member-target.ts';
import { MemberSessions } from './sessions.ts';

const MAX_CLUSTERS = 24;
/** A cluster is busy if it is used twice within this time. Idle clusters are polled less often. */
const BUSY_MS = 5_000;
/** An idle connection costs memory on both sides. */
const IDLE_MS = 30_000;

interface Member {
  readonly host: string;
  readonly agent: Agent;
}

interface Cluster {
  /** The digest of the client identity that the connections use. */
  readonly digest: string;
  readonly context: SecureContext;
  readonly members: Map<string, Member>;
  inFlight: number;
  isBusy: boolean;
}

export class MemberConnections {
  /** Least recently used first. */
  readonly #clusters = new Map<string, Cluster>();
  /** The last use of each cluster within BUSY_MS, oldest first. It includes evicted clusters. */
  readonly #usedAt = new Map<string, number>();
  readonly #sessions: MemberSessions;
  readonly #maxClusters: number;
  readonly #now: () => number;

  constructor(maxClusters: number = MAX_CLUSTERS, now: () => number = () => performance.now()) {
    this.#maxClusters = maxClusters;
    this.#now = now;
    this.#sessions = new MemberSessions(now);
  }

  /** How many clusters have connections, those in use included. */
  get size(): number {
    return this.#clusters.size;
  }

  /** Runs `use` with the member's HTTPS agent, which is not evicted until `use` settles. */
  async with<T>(target: MemberTarget, use: (agent: Agent) => Promise<T>): Promise<T> {
    const cluster = this.#clusterOf(target);
    cluster.inFlight += 1;
    try {
      return await use(this.#agentOf(cluster, target));
    } finally {
      cluster.inFlight -= 1;
      this.#enforceLimit();
    }
  }

  close(): void {
    for (const cluster of this.#clusters.values()) destroy(cluster);
    this.#clusters.clear();
  }

  #clusterOf({ cluster: name, identity }: MemberTarget): Cluster {
    const digest = digestOf(identity);
    const known = this.#clusters.get(name);
    this.#clusters.delete(name);
    if (known?.digest === digest) {
      // One reconcile calls several members concurrently, which counts as a single use.
      if (known.inFlight === 0) known.isBusy = this.#recordUse(name);
      this.#clusters.set(name, known);
      return known;
    }
    if (known !== undefined) destroy(known);
    const created = {
      digest,
      context: contextOf(identity),
      members: new Map(),
      inFlight: 0,
      isBusy: this.#recordUse(name),
    };
    this.#clusters.set(name, created);
    return created;
  }

  /** Returns whether the cluster is busy. */
  #recordUse(name: string): boolean {
    const now = this.#now();
    for (const [each, usedAt] of this.#usedAt) {
      if (now - usedAt < BUSY_MS) break;
      this.#usedAt.delete(each);
    }
    const isBusy = this.#usedAt.delete(name);
    this.#usedAt.set(name, now);
    return isBusy;
  }

  #agentOf({ members, context, digest }: Cluster, target: MemberTarget): Agent {
    const { member, host } = target;
    const known = members.get(member);
    if (known?.host === host) return known.agent;
    known?.agent.destroy();
    const agent = new MemberAgent(this.#sessions, target, { context, digest });
    members.set(member, { host, agent });
    return agent;
  }

  #enforceLimit(): void {
    this.#evict((cluster, name) => !cluster.isBusy || !this.#usedAt.has(name));
    this.#evict(() => true);
  }

  /** Evicts eligible clusters, least recently used first, until the pool is within its limit. */
  #evict(canEvict: (cluster: Cluster, name: string) => boolean): void {
    for (const [name, cluster] of this.#clusters) {
      if (this.#clusters.size <= this.#maxClusters) return;
      if (cluster.inFlight > 0 || !canEvict(cluster, name)) continue;
      destroy(cluster);
      this.#clusters.delete(name);
    }
  }
}

/** Avoids the cost of canonical JSON, because it runs for every request. */
function digestOf({ ca, certificate, key }: OperatorIdentity): string {
  return hash('sha256', JSON.stringify([ca, certificate, key]), 'base64');
}

function destroy(cluster: Cluster): void {
  for (const { agent } of cluster.members.values()) agent.destroy();
}

function contextOf({ ca, certificate, key }: OperatorIdentity): SecureContext {
  return createSecureContext({ ca, cert: certificate, key, minVersion: 'TLSv1.3' });
}

/** Verifies the member by name, because its IP address may now belong to another pod. */
class MemberAgent extends Agent {
  readonly #sessions: MemberSessions;
  readonly #name: string;
  readonly #scope: string;

  constructor(
    sessions: MemberSessions,
    { cluster, member, host }: MemberTarget,
    { context, digest }: Pick<Cluster, 'context' | 'digest'>,
  ) {
    super({
      secureContext: context,
      servername: member,
      checkServerIdentity: (_host, certificate) =>
        certificate.subject?.CN === `member/${member}`
          ? undefined
          : new Error(`the certificate is not that of member/${member}`),
      keepAlive: true,
      maxFreeSockets: 1,
      timeout: IDLE_MS,
      // MemberSessions caches the sessions instead. It outlives this agent and limits resumption.
      maxCachedSessions: 0,
    });
    this.#sessions = sessions;
    this.#name = `${cluster} ${member}`;
    this.#scope = `${digest} ${host}`;
  }

  override createConnection(
    options: RequestOptions,
    callback?: (error: Error | null, stream: Duplex) => void,
  ): Duplex | null | undefined {
    const session = this.#sessions.get(this.#name, this.#scope);
    const given = session === undefined ? options : { ...options, session };
    const socket = super.createConnection(given, callback);
    if (!(socket instanceof TLSSocket)) return socket;
    return socket.on('session', (created) => {
      const isResumed = socket.isSessionReused();
      this.#sessions.put(this.#name, { scope: this.#scope, session: created, isResumed });
    });
  }
}
