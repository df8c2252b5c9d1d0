/**
 * The state of one run: the members, a totally ordered log that they apply late, the replication
 * streams and acknowledgements, and the clients. The seed chooses one event at a time.
 */
import {
  type ClusterEntry,
  type ClusterState,
  type ElectEntry,
  EMPTY_CLUSTER,
  quorumOf,
} from '../../../src/ha/core/cluster-log.ts';
import { isStandby } from '../../../src/ha/core/site.ts';
import { checkAcknowledged, checkElected, checkUniqueGtid, checkWorld, nameOf } from './checks.ts';
import { acknowledge, passGate } from './gate.ts';
import type { Tx } from './mysql.ts';
import { Memory, Node } from './node.ts';
import { Random } from './random.ts';
import type { Rules } from './rules.ts';
import { abortJob } from './steps.ts';

export interface Ack {
  readonly from: string;
  readonly to: string;
  readonly generation: number;
  readonly tx: Tx;
}

export interface Shape {
  readonly seed: number;
  readonly voters: number;
  readonly readers: number;
  readonly rules: Rules;
  readonly traced: boolean;
  /** Two worlds of one run need different server UUIDs. */
  readonly firstUuid?: number;
}

export const LEASE_STEPS = 80;

export class World {
  readonly random: Random;
  readonly rules: Rules;
  readonly nodes: readonly Node[];
  /** Raft's voters: the cluster's voters, and members that are joining or have just left. */
  readonly raft: Set<Node>;
  readonly log: ClusterEntry[] = [];
  /** The state after the whole log. */
  truth: ClusterState = EMPTY_CLUSTER;
  readonly elections: ElectEntry[] = [];
  proposals: ClusterEntry[] = [];
  acks: Ack[] = [];
  readonly acknowledged = new Set<Tx>();
  readonly seen = new Set<Tx>();
  readonly named = new Map<string, Tx>();
  readonly noOps: Tx[] = [];
  readonly trace: string[] = [];
  now = 0;
  /** The number of destroyed data directories. After one, the cluster may never recover. */
  destroyed = 0;
  /** Rewinds that were verified. */
  rewound = 0;
  requestedRebuilds = 0;
  /** The series that primaries have opened with. */
  readonly openedSeries = new Set<string | undefined>();
  #nextTx = 1;
  #nextUuid = 1;
  readonly #traced: boolean;
  /** The simulated duration of one step of `now`. */
  readonly msPerStep: number = 100;

  constructor(shape: Shape) {
    this.random = new Random(shape.seed);
    this.rules = shape.rules;
    this.#traced = shape.traced;
    this.#nextUuid = shape.firstUuid ?? 1;
    const all = 'ABCDEFG'.slice(0, shape.voters + shape.readers).split('');
    this.nodes = all.map((name) => new Node(name, this.newUuid()));
    if (this.rules.isStrict) for (const node of this.nodes) node.update({ syncsRelayLog: true });
    this.raft = new Set(this.nodes.slice(0, shape.voters));
    this.begin(all.slice(0, shape.voters));
  }

  protected begin(voters: readonly string[]): void {
    this.append({ kind: 'found', clusterId: 'model', voters });
    for (const node of this.nodes) node.mysql.start();
  }

  say(text: () => string): void {
    if (this.#traced) this.trace.push(`${String(this.now).padStart(4)} ${text()}`);
  }

  newUuid(): string {
    const uuid = `00000000-0000-4000-8000-${String(this.#nextUuid).padStart(12, '0')}`;
    this.#nextUuid += 1;
    return uuid;
  }

  node(name: string): Node {
    const node = this.nodes.find((n) => n.name === name);
    if (node === undefined) throw new RangeError(`no member ${name}`);
    return node;
  }

  /** The server that this member clones, if it can be reached. */
  donorOf(node: Node, primary: string): Node | null {
    const donor = this.node(primary);
    return this.carries(donor, node) && this.carries(node, donor) ? donor : null;
  }

  linked(a: Node, b: Node): boolean {
    return a.group === b.group;
  }

  /** Whether messages arrive in this direction. A link may fail in only one. */
  carries(from: Node, to: Node): boolean {
    return this.linked(from, to);
  }

  /** A member gives an entry to raft, which may lose it. */
  propose(_from: Node, entry: ClusterEntry): void {
    const { kind, epoch } = { epoch: 0, ...entry };
    const isUnderWay = this.proposals.some(
      (p) => p.kind === kind && 'epoch' in p && p.epoch === epoch,
    );
    if (kind === 'members' || !isUnderWay) this.proposals.push(entry);
  }

  /** How long this start of mysqld takes. Every eighth is slow. */
  startTime({ mysql }: Node): number {
    return mysql.generation % 8 === 4 ? 200 : 0;
  }

  /** Whether the wait for the barrier's acknowledgements has timed out. */
  barrierIsLate(_since: number): boolean {
    return this.random.chance(0.01);
  }

  /** Whether a switchover has timed out and must be canceled. */
  handOverIsLate(since: number): boolean {
    return this.now - since > 120;
  }

  /** Whether a fresh raft read confirms that this member's log is up to date (X13). */
  confirms(node: Node): 'yes' | 'no' | 'not yet' {
    return node.applied === this.log.length && this.hasQuorum(node) ? 'yes' : 'no';
  }

  sendAck(ack: Ack): void {
    this.acks.push(ack);
  }

  /** A quorum of agents answers this one. */
  hasQuorum(node: Node): boolean {
    if (!node.running) return false;
    const there = [...this.raft].filter((v) => v.running && this.linked(v, node));
    return there.length >= quorumOf(this.raft.size);
  }

  append(entry: ClusterEntry): void {
    this.log.push(entry);
    const result = this.rules.applyEntry(this.truth, entry);
    if (!result.applied) return;
    this.truth = result.state;
    if (entry.kind === 'open') this.openedSeries.add(entry.series);
    this.say(() => `log: ${JSON.stringify(entry)}`);
    // A lead need not hold every acknowledged write, unless it fixes its site's final history.
    if (entry.kind === 'elect' && (!isStandby(this.truth) || !this.truth.site?.writer)) {
      this.elections.push(entry);
      checkElected(this, entry);
    }
  }

  /** The next entry of the log reaches this member. */
  applyNext(node: Node): boolean {
    const entry = this.log[node.applied];
    if (!node.running || !node.listens || entry === undefined || !this.hasQuorum(node))
      return false;
    node.applied += 1;
    const before = node.state;
    node.state = this.rules.applyEntry(node.state, entry).state;
    if (before.phase !== node.state.phase || before.epoch !== node.state.epoch)
      node.phaseSince = this.now;
    if (node.state.epoch > before.epoch) node.answers.clear();
    this.catchUp(node);
    if (node.job !== null && node.state.epoch > node.job.epoch) abortJob(this, node);
    return true;
  }

  applyAll(node: Node): void {
    while (this.applyNext(node));
  }

  /** Read-index: a quorum confirms that everything committed is applied here. */
  catchUp(node: Node): void {
    if (!this.rules.actsOnlyWhenCaughtUp) node.caughtUp = true;
    if (!node.listens) return;
    if (node.applied === this.log.length && this.hasQuorum(node)) node.caughtUp = true;
  }

  renewLease(node: Node): void {
    if (node.listens && node.applied === this.log.length && this.hasQuorum(node)) {
      node.caughtUp = true;
      node.leaseUntil = this.now + LEASE_STEPS;
    }
  }

  /** A transaction enters the binlog and waits for its acknowledgements (AFTER_SYNC). */
  write(node: Node, epoch: number, client: boolean, stopsAppliers = false): Tx {
    const { mysql } = node;
    const number = mysql.nextNumber();
    const series = client && this.#nextTx % 3 === 0 ? mysql.series : undefined;
    const tx = { id: this.#nextTx, uuid: mysql.uuid, number, epoch, client, stopsAppliers, series };
    this.#nextTx += 1;
    checkUniqueGtid(this, tx);
    mysql.binlog.push(tx);
    this.say(() => `${node.name} writes ${nameOf(tx)}${client ? '' : ' (barrier)'}`);
    this.commit(node);
    return tx;
  }

  commit(node: Node): void {
    if (!node.mysql.up || node.mysql.frozen) return;
    for (const tx of node.mysql.commitAcknowledged()) {
      if (tx.client) {
        this.acknowledged.add(tx);
        this.say(() => `${node.name} acknowledges ${nameOf(tx)} to its client`);
        checkAcknowledged(this, node, tx);
      }
    }
    this.look(node);
  }

  /** Clients read whatever is committed on a server that lets them in. */
  look(node: Node): void {
    const { mysql } = node;
    if (!mysql.up || mysql.offline || mysql.readOnly) return;
    for (const tx of mysql.committed) if (!tx.isNoOp) this.seen.add(tx);
  }

  /** The next transaction of the stream reaches this replica's relay log. */
  deliver(node: Node): boolean {
    const { mysql } = node;
    const { receiver } = mysql;
    if (!mysql.up || mysql.frozen || receiver === null) return false;
    if (passGate(this, node)) return true;
    const source = this.node(receiver.source);
    const locked = source.mysql.lockedOut.has(node.name);
    const isNew = receiver.generation !== source.mysql.generation;
    const heard = this.carries(source, node) && (!isNew || this.carries(node, source));
    if (!source.mysql.up || source.mysql.frozen || !heard || locked) {
      if (source.mysql.generation !== receiver.generation || !source.mysql.up || locked)
        receiver.generation = null;
      return false;
    }
    if (receiver.generation !== source.mysql.generation) {
      receiver.generation = source.mysql.generation;
      receiver.cursor = 0;
    }
    for (;;) {
      const tx = source.mysql.binlog[receiver.cursor];
      if (tx === undefined) return false;
      const acknowledges = receiver.acknowledge && source.mysql.wait !== null;
      const ack = { from: node.name, to: source.name, generation: receiver.generation, tx };
      // Auto-positioning skips what the replica has. The source can count that as acknowledged.
      if (mysql.committed.has(tx) || mysql.relay.includes(tx)) {
        if (this.rules.isStrict && acknowledges && !source.mysql.committed.has(tx))
          acknowledge(this, ack, this.rules.gateHoldsTheDumpRequest);
        receiver.cursor += 1;
        continue;
      }
      if (receiver.cursor < source.mysql.purgedBefore) {
        receiver.generation = null;
        mysql.receiverError = true;
        return false;
      }
      receiver.cursor += 1;
      mysql.relay.push(tx);
      this.say(() => `${node.name} receives ${nameOf(tx)} from ${source.name}`);
      if (acknowledges) acknowledge(this, ack, this.rules.isStrict);
      return true;
    }
  }

  /** Reads one acknowledgement, which may have waited in the socket for a long time (X9). */
  readAck(index: number): boolean {
    const ack = this.acks[index];
    if (ack === undefined) return false;
    const to = this.node(ack.to);
    if (!to.mysql.up || to.mysql.generation !== ack.generation) {
      this.acks.splice(index, 1);
      return false;
    }
    if (to.mysql.frozen) return false;
    this.acks.splice(index, 1);
    const position = to.mysql.binlog.indexOf(ack.tx);
    const before = to.mysql.acknowledged.get(ack.from) ?? -1;
    if (position > before) to.mysql.acknowledged.set(ack.from, position);
    const from = this.node(ack.from);
    for (const tx of to.mysql.binlog.slice(0, position + 1)) from.acknowledgedEver.add(tx);
    this.say(() => `${to.name} reads the acknowledgement of ${nameOf(ack.tx)} by ${ack.from}`);
    this.commit(to);
    return true;
  }

  startAgent(node: Node): void {
    if (node.agentUp) return;
    node.agentUp = true;
    node.agentFrozen = false;
    node.memory = new Memory();
    node.job = null;
    node.change = null;
    node.caughtUp = false;
    node.leaseUntil = 0;
    node.answers.clear();
    const bootId = `boot-${node.boot}`;
    node.update(this.rules.amnesiaAfterBoot(node.record, bootId));
    this.replay(node);
  }

  /** A restarted agent begins at an older snapshot, and replays the log from there. */
  protected replay(node: Node): void {
    const from = this.random.below(node.applied + 1);
    node.state = EMPTY_CLUSTER;
    for (const entry of this.log.slice(0, from))
      node.state = this.rules.applyEntry(node.state, entry).state;
    node.applied = from;
    node.phaseSince = this.now;
    if (!this.rules.actsOnlyWhenCaughtUp) node.caughtUp = true;
    this.say(() => `${node.name}: agent starts, its log ends at ${from} of ${this.log.length}`);
  }

  /** mysqld dies with its agent. */
  killAgent(node: Node): void {
    node.agentUp = false;
    node.job = null;
    node.change = null;
    node.mysql.kill();
    this.say(() => `${node.name}: agent dies`);
  }

  check(): void {
    checkWorld(this);
  }
}
