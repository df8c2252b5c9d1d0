/**
 * The model on the real raft core, in virtual milliseconds. Each member has its own raft disk and
 * acts on the entries that it has applied. Links delay or lose messages, and can fail one way.
 */
import { Random as RaftRandom, SimCluster } from '@radondb/raft/testing';
import {
  type ClusterEntry,
  type ClusterState,
  EMPTY_CLUSTER,
} from '../../../src/ha/core/cluster-log.ts';
import {
  decodeEntry,
  decodeState,
  encodeEntry,
  encodeState,
} from '../../../src/ha/core/entry-codec.ts';
import type { VoterChange } from '../../../src/ha/core/voter-change.ts';
import { Violation } from '../model/checks.ts';
import type { Tx } from '../model/mysql.ts';
import type { Node } from '../model/node.ts';
import { abortJob } from '../model/steps.ts';
import { type Ack, type Shape, World } from '../model/world.ts';
import { AgentMemory } from './agent-memory.ts';
import type { Backlog } from './backlog.ts';
import { type GrayFault, isBinlogStuck, isCutOff } from './gray.ts';

export interface ProtocolShape extends Shape {
  /** Additional members with empty disks, which may join later. */
  readonly spares: number;
  readonly bug?: PlantedBug;
}

export type PlantedBug = NonNullable<ConstructorParameters<typeof SimCluster>[0]['bug']>;

/** The simulation's own timeouts. They are not read from the agent's configuration. */
const LEASE_MS = 500;
const BARRIER_MS = 20_000;
const HAND_OVER_MS = 2_000;
/** A tick, and an election timeout of 600 to 1200 ms. */
const TIMING = { tickMs: 50, electionTicks: 12, heartbeatTicks: 2 };
const PROPOSE_MS = 1_000;
const CONFIRM_MS = 2_000;
/** The time allowed for a primary to detect an expired lease and block its clients. */
const FENCING_MS = 300;

export class ProtocolWorld extends World {
  override readonly msPerStep = 1;
  readonly raft_: SimCluster;
  readonly founders: readonly string[];
  readonly slowAppliers = new Set<Node>();
  gray: GrayFault | null = null;
  backlog: Backlog | null = null;
  /** What the leader last said about why there is no open primary. */
  obstacle = '';
  readonly agents = new Map<Node, AgentMemory>();
  /** Something happened since the last check. */
  touched = false;
  readonly #acknowledgedAt = new Map<Tx, number>();
  readonly #silent = new Set<Node>();
  readonly #ids = new Map<string, number>();
  readonly #proposed = new Map<string, number>();
  readonly #frozenSince = new Map<Node, number>();
  /** The highest index that anybody has applied. */
  #committed = 1;
  onPhase: () => void = () => undefined;
  onVoters: () => void = () => undefined;
  /** The primary is about to begin a change of the voters, or to propose it. */
  onChange: (primary: Node, change: VoterChange) => void = () => undefined;

  constructor(shape: ProtocolShape) {
    super({ ...shape, readers: shape.spares });
    this.founders = this.nodes.slice(0, shape.voters).map((n) => n.name);
    const ids = this.nodes.map((node, i) => {
      this.#ids.set(node.name, i + 1);
      return i + 1;
    });
    for (const node of this.nodes.slice(shape.voters)) {
      node.mysql.hasData = false;
      node.update({ hadData: false });
    }
    this.raft_ = new SimCluster({
      random: new RaftRandom(shape.seed),
      nodes: ids,
      voters: ids.slice(0, shape.voters),
      timing: TIMING,
      stateMachine: (id) => this.#machineOf(this.nodes[id - 1] as Node),
      ...(shape.bug === undefined ? {} : { bug: shape.bug }),
    });
    for (const node of this.nodes) node.agentUp = false;
  }

  /** The first raft leader bootstraps the cluster. */
  protected override begin(): void {
    for (const node of this.nodes) node.caughtUp = false;
  }

  idOf(node: Node): number {
    return this.#ids.get(node.name) ?? 0;
  }

  agent(node: Node): AgentMemory {
    const agent = this.agents.get(node);
    if (agent === undefined) throw new RangeError(`${node.name} has no agent yet`);
    return agent;
  }

  later(ms: number, run: () => void): void {
    this.raft_.after(ms, () => {
      this.now = this.raft_.now;
      run();
    });
  }

  /** One event of the whole world; every invariant holds after it. */
  step(): boolean {
    const more = this.raft_.step();
    this.now = this.raft_.now;
    if (!this.touched) return more;
    this.touched = false;
    this.check();
    this.#checkReads();
    return more;
  }

  #machineOf(node: Node) {
    let state: ClusterState = EMPTY_CLUSTER;
    const become = (next: ClusterState): void => {
      state = next;
      this.#becomes(node, next);
    };
    return {
      apply: ({ index, data }: { readonly index: number; readonly data: Uint8Array }): void => {
        const entry = decodeEntry(data);
        this.now = this.raft_.now;
        this.touched = true;
        if (index > this.#committed) {
          this.#committed = index;
          this.append(entry);
        }
        become(this.rules.applyEntry(state, entry).state);
      },
      snapshot: (): Uint8Array => encodeState(state),
      restore: (data: Uint8Array): void => become(decodeState(data)),
    };
  }

  #becomes(node: Node, next: ClusterState): void {
    const before = node.state;
    const agent = this.agents.get(node);
    node.state = next;
    if (before.phase !== next.phase || before.epoch !== next.epoch) {
      node.phaseSince = this.now;
      agent?.actingEnds();
      this.onPhase();
    }
    if (before.config.version !== next.config.version) this.onVoters();
    if (next.epoch > before.epoch) {
      node.answers.clear();
      if (agent !== undefined) agent.unopened += 1;
    }
    if (next.phase === 'open' && agent !== undefined) agent.unopened = 0;
    if (node.job !== null && next.epoch > node.job.epoch) abortJob(this, node);
  }

  override carries(from: Node, to: Node): boolean {
    return from === to || !this.raft_.isCut(this.idOf(from), this.idOf(to));
  }

  override linked(a: Node, b: Node): boolean {
    return this.carries(a, b) && this.carries(b, a);
  }

  /** Sends a message between agents, subject to the link's delay and loss. */
  tell(from: Node, to: Node, arrived: () => void): void {
    this.raft_.carry(this.idOf(from), this.idOf(to), () => {
      this.now = this.raft_.now;
      if (to.running) arrived();
    });
  }

  override propose(from: Node, entry: ClusterEntry): void {
    const key = `${from.name} ${JSON.stringify(entry)}`;
    if (this.now - (this.#proposed.get(key) ?? -PROPOSE_MS) < PROPOSE_MS) return;
    this.#proposed.set(key, this.now);
    if (entry.kind === 'members' && from.change !== null) this.onChange(from, from.change.plan);
    this.raft_.propose(this.idOf(from), encodeEntry(entry));
  }

  override startTime(node: Node): number {
    if (this.backlog !== null) return this.backlog.startMs;
    if (this.rules.startsAreQuick || super.startTime(node) === 0) return 0;
    return this.random.chance(0.1) ? BARRIER_MS + 2_000 : 2_000;
  }

  override barrierIsLate(since: number): boolean {
    return this.now - since > BARRIER_MS;
  }

  override handOverIsLate(since: number): boolean {
    return this.now - since > HAND_OVER_MS;
  }

  override sendAck(ack: Ack): void {
    super.sendAck(ack);
    this.#readAckIn(1 + this.random.below(6), ack);
  }

  /** An acknowledgement waits in the socket while the primary hangs or the link is down (X9). */
  #readAckIn(ms: number, ack: Ack): void {
    this.later(ms, () => {
      const index = this.acks.indexOf(ack);
      if (index < 0) return;
      const to = this.node(ack.to);
      if (to.mysql.frozen || !this.carries(this.node(ack.from), to)) {
        this.#readAckIn(20, ack);
        return;
      }
      this.touched = true;
      this.readAck(index);
    });
  }

  override deliver(node: Node): boolean {
    const source = this.gray && node.mysql.receiver && this.node(node.mysql.receiver.source);
    if (source && (isCutOff(this, node) || isBinlogStuck(this, source))) return false;
    return super.deliver(node);
  }

  override commit(node: Node): void {
    if (isBinlogStuck(this, node)) return;
    const before = this.acknowledged.size;
    super.commit(node);
    if (this.acknowledged.size === before) return;
    for (const tx of this.acknowledged)
      if (!this.#acknowledgedAt.has(tx)) this.#acknowledgedAt.set(tx, this.now);
  }

  /** I7: bounds stale reads on a former primary, unless its agent hangs and cannot fence it. */
  #checkReads(): void {
    for (const node of this.nodes) {
      const { mysql } = node;
      if (!node.running || !mysql.up || mysql.frozen || mysql.offline || mysql.readOnly) continue;
      const thawed = this.now - this.agent(node).runsSince;
      if (thawed < FENCING_MS) continue;
      for (const [tx, at] of this.#acknowledgedAt) {
        if (this.now - at > LEASE_MS + FENCING_MS && !mysql.committed.has(tx))
          throw new Violation(
            `${node.name} is read from ${Math.round(this.now - at)} ms after a write that it lacks was acknowledged elsewhere (I7)`,
          );
      }
    }
  }

  override confirms(node: Node): 'yes' | 'no' | 'not yet' {
    const agent = this.agent(node);
    const { job } = node;
    if (agent.confirming?.job !== job) {
      const confirming = { job, since: this.now, done: false };
      agent.confirming = confirming;
      this.raft_.ask(this.idOf(node), () => {
        confirming.done = true;
      });
    }
    if (agent.confirming.done) return 'yes';
    return this.now - agent.confirming.since > CONFIRM_MS ? 'no' : 'not yet';
  }

  /** Renews the lease, which counts from the start of the raft read. */
  ask(node: Node): void {
    const agent = this.agent(node);
    const sent = this.now;
    this.raft_.ask(this.idOf(node), () => {
      if (this.agents.get(node) !== agent) return;
      node.caughtUp = true;
      node.leaseUntil = Math.max(node.leaseUntil, sent + LEASE_MS);
    });
  }

  override startAgent(node: Node): void {
    if (node.agentUp) return;
    this.#silent.delete(node);
    this.agents.set(node, new AgentMemory(this));
    super.startAgent(node);
    this.touched = true;
  }

  protected override replay(node: Node): void {
    node.state = EMPTY_CLUSTER;
    node.phaseSince = this.now;
    if (!this.rules.actsOnlyWhenCaughtUp) node.caughtUp = true;
    this.raft_.start(this.idOf(node));
    this.say(() => `${node.name}: agent starts, its log ends in epoch ${node.state.epoch}`);
  }

  /** Its peers notice at once: the kernel closes its connections. */
  override killAgent(node: Node): void {
    super.killAgent(node);
    this.#crash(node);
    this.raft_.connectionBroke(this.idOf(node), 30);
  }

  /** Its peers do not notice, because no connection is closed. */
  losePower(node: Node): void {
    const { mysql } = node;
    node.agentUp = false;
    node.job = null;
    node.change = null;
    const left = this.random.below(mysql.relay.length + 1);
    mysql.losePower(left);
    node.boot += 1;
    this.#silent.add(node);
    this.#crash(node);
    // What its kernel had not sent is gone.
    this.acks = this.acks.filter((ack) => ack.from !== node.name || this.random.chance(0.5));
    this.say(() => `${node.name}: loses power, keeps ${mysql.relay.length} of its relay log`);
  }

  #crash(node: Node): void {
    this.touched = true;
    this.raft_.crash(this.idOf(node));
  }

  /** SIGSTOP for a while. */
  freeze(node: Node, what: 'agent' | 'mysqld' | 'all', ms: number): void {
    this.touched = true;
    const agent = this.agents.get(node);
    if (what !== 'mysqld') {
      node.agentFrozen = true;
      this.raft_.pause(this.idOf(node), ms);
    }
    if (what !== 'agent' && node.mysql.up) {
      node.mysql.hangs = true;
      this.#frozenSince.set(node, this.now);
    }
    this.say(() => `${node.name}: ${what} stops answering`);
    this.later(ms, () => {
      if (this.agents.get(node) !== agent) return;
      if (node.agentFrozen && agent !== undefined) agent.runsSince = this.now;
      node.agentFrozen = false;
      node.mysql.hangs = false;
    });
  }

  hangsFor(node: Node): number {
    return node.mysql.hangs ? this.now - (this.#frozenSince.get(node) ?? this.now) : 0;
  }

  /** Whether peers still consider their connection to that agent open. */
  connected(to: Node): boolean {
    return to.agentUp || this.#silent.has(to);
  }
}
