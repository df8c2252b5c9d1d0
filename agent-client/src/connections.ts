/**
 * Connections to members. One that is kept spares both sides a handshake and costs some 150 KiB, so that a few clusters keep theirs, and
 * those of the others are closed: a fleet of thousands of members fits into the memory of its controller. Clusters that are asked every
 * second (something is under way there) keep theirs before the others, else a walk over a large fleet would push them out.
 */
import { hash } from 'node:crypto';
import { Agent, type RequestOptions } from 'node:https';
import type { Duplex } from 'node:stream';
import { createSecureContext, type SecureContext, TLSSocket } from 'node:tls';
import type { MemberTarget, OperatorIdentity } from './member-target.ts';
import { MemberSessions } from './sessions.ts';

/** Clusters whose connections are kept. */
const MOST_CLUSTERS = 24;
/** Whoever is asked again within this is asked soon again. A cluster at rest is not. Milliseconds. */
const BUSY_MS = 5_000;
/** An idle connection costs memory on both sides. */
const IDLE_MS = 30_000;

interface Member {
  readonly host: string;
  readonly agent: Agent;
}

interface Cluster {
  /** Of the identity that its connections were made with. */
  readonly digest: string;
  readonly context: SecureContext;
  readonly members: Map<string, Member>;
  underWay: number;
  isBusy: boolean;
}

export class MemberConnections {
  /** The one that was asked last comes last. */
  readonly #clusters = new Map<string, Cluster>();
  /** When a cluster was asked last, of those of the last BUSY_MS, also where nothing was kept. The latest comes last. */
  readonly #askedAt = new Map<string, number>();
  readonly #sessions: MemberSessions;
  readonly #most: number;
  readonly #now: () => number;

  constructor(most: number = MOST_CLUSTERS, now: () => number = () => performance.now()) {
    this.#most = most;
    this.#now = now;
    this.#sessions = new MemberSessions(now);
  }

  /** How many clusters have connections, those in use included. */
  get size(): number {
    return this.#clusters.size;
  }

  /** Gives the connections to a member for as long as `use` takes: they are not closed under it to make room. */
  async with<T>(target: MemberTarget, use: (agent: Agent) => Promise<T>): Promise<T> {
    const cluster = this.#clusterOf(target);
    cluster.underWay += 1;
    try {
      return await use(this.#agentOf(cluster, target));
    } finally {
      cluster.underWay -= 1;
      this.#makeRoom();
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
      // One look asks several members at once.
      if (known.underWay === 0) known.isBusy = this.#isAskedAgain(name);
      this.#clusters.set(name, known);
      return known;
    }
    if (known !== undefined) destroy(known);
    const made = {
      ...{ digest, context: contextOf(identity), members: new Map() },
      ...{ underWay: 0, isBusy: this.#isAskedAgain(name) },
    };
    this.#clusters.set(name, made);
    return made;
  }

  #isAskedAgain(name: string): boolean {
    const now = this.#now();
    for (const [each, askedAt] of this.#askedAt) {
      if (now - askedAt < BUSY_MS) break;
      this.#askedAt.delete(each);
    }
    const isAgain = this.#askedAt.delete(name);
    this.#askedAt.set(name, now);
    return isAgain;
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

  #makeRoom(): void {
    this.#close((cluster, name) => !cluster.isBusy || !this.#askedAt.has(name));
    this.#close(() => true);
  }

  /** Those that may go, from the one that was asked longest ago on, until there are few enough. */
  #close(mayGo: (cluster: Cluster, name: string) => boolean): void {
    for (const [name, cluster] of this.#clusters) {
      if (this.#clusters.size <= this.#most) return;
      if (cluster.underWay > 0 || !mayGo(cluster, name)) continue;
      destroy(cluster);
      this.#clusters.delete(name);
    }
  }
}

/** Without the detour over canonical JSON: it is made for every call. */
function digestOf({ ca, certificate, key }: OperatorIdentity): string {
  return hash('sha256', JSON.stringify([ca, certificate, key]), 'base64');
}

function destroy(cluster: Cluster): void {
  for (const { agent } of cluster.members.values()) agent.destroy();
}

function contextOf({ ca, certificate, key }: OperatorIdentity): SecureContext {
  return createSecureContext({ ca, cert: certificate, key, minVersion: 'TLSv1.3' });
}

/** The member is known by its name, not by its address: another pod may have the address by now. */
class MemberAgent extends Agent {
  readonly #sessions: MemberSessions;
  readonly #name: string;
  readonly #of: string;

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
      // Sessions outlive the agent, and not every one may be gone on with.
      maxCachedSessions: 0,
    });
    this.#sessions = sessions;
    this.#name = `${cluster} ${member}`;
    this.#of = `${digest} ${host}`;
  }

  override createConnection(
    options: RequestOptions,
    callback?: (error: Error | null, stream: Duplex) => void,
  ): Duplex | null | undefined {
    const session = this.#sessions.get(this.#name, this.#of);
    const given = session === undefined ? options : { ...options, session };
    const socket = super.createConnection(given, callback);
    if (!(socket instanceof TLSSocket)) return socket;
    return socket.on('session', (made) => {
      const isResumed = socket.isSessionReused();
      this.#sessions.put(this.#name, { of: this.#of, session: made, isResumed });
    });
  }
}
