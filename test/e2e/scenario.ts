/** One thing that happens to a cluster while clients write. */
import type { NodeCluster } from '../nodes/cluster.ts';
import type { RealNode } from '../nodes/node.ts';
import type { DeployedCluster, MemberPod } from './deployed-cluster.ts';

/** The namespace of a scenario with its own `cluster`. */
export const OWN_NAMESPACE = 'tenant';

export interface Stage {
  readonly nodes: NodeCluster;
  readonly mysql: DeployedCluster;
  readonly signal: AbortSignal;
  /** Pods as they were before. */
  readonly pods: readonly MemberPod[];
  /** Whose server took the last write. */
  readonly primary: MemberPod;
  readonly replica: MemberPod;
  /** The node of a pod. */
  nodeOf(pod: MemberPod): RealNode;
  /** A line of the timeline. */
  say(what: string): void;
  /** The cluster is not whole as long as a pod or container of this id is there. */
  mustGo(id: string): void;
  /** Settles when a write that began after now was answered through the any-Service. @throws Error at the deadline */
  writesGoOn(withinMs?: number): Promise<void>;
  /** Clients go to the Services' addresses of now: Services that were made anew have others, as their names in DNS tell. */
  findServices(): Promise<void>;
  /** Clients that use TLS trust the CA bundle as it is now. */
  loadCaBundle(): Promise<void>;
  /** Settles when all members work. @throws Error at the deadline, with what is missing */
  whole(members?: number): Promise<void>;
}

export interface Scenario {
  readonly name: string;
  /** Runs in the short suite. */
  readonly isShort?: true;
  /** Writes are to be away: their absence is not measured. */
  readonly isOutage?: true;
  /** How many members there are when it is over; default as many as before. */
  readonly members?: number;
  /** Longer than the usual time to be whole again. Milliseconds. */
  readonly wholeWithinMs?: number;
  /** It plays on a cluster of its own, in a namespace with this quota. Its clients use TLS. */
  readonly cluster?: { readonly spec: object; readonly quota?: readonly string[] };
  /** Downloads what it needs. The scenario itself runs without the machine's network. */
  prepare?(): void | Promise<void>;
  /** Creates its own cluster, or the shared one if it is the first on that, with the spec that it needs. */
  create?(nodes: NodeCluster, create: (spec: object) => Promise<void>): Promise<void>;
  act(stage: Stage): Promise<void>;
}
