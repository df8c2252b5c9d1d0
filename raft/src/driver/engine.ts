/**
 * Connects the core to the log, transport, state machine and clock. Timers, messages, calls and
 * completed writes change the core through `Turn`. `#pump` then passes the core's output to
 * `Persister`, `Applier` and `Messages`.
 */
import { isJoint } from '../core/membership.ts';
import { RawNode } from '../core/raw-node.ts';
import type { MemoryStorage } from '../core/storage.ts';
import { APPEND_THREAD, APPLY_THREAD, type Message, NONE, type NodeId } from '../core/types.ts';
import type { Clock, LogStore, Transport } from '../ports.ts';
import { keyOf } from './admission.ts';
import { Applier } from './applier.ts';
import { Calls } from './calls.ts';
import { CampaignVeto } from './campaign-veto.ts';
import { checkOptions } from './check-options.ts';
import { type RaftConfig, resolveRaftConfig } from './config.ts';
import { DiskWatch } from './disk-watch.ts';
import { coreConfigOf, type EngineOptions, tickLength } from './engine-options.ts';
import { AmbiguousError, ClosedError, FatalError } from './errors.ts';
import { EventBus } from './event-bus.ts';
import type { RaftStatus } from './events.ts';
import { FastFailover } from './fast-failover.ts';
import { LeaderLease } from './leader-lease.ts';
import { Messages } from './messages.ts';
import { PeerPins } from './peer-pins.ts';
import { Persister } from './persister.ts';
import type { ProposalKey } from './proposal.ts';
import { type LogStatus, Proposals } from './proposals.ts';
import { Reads } from './reads.ts';
import { Replica } from './replica.ts';
import { SnapshotSender } from './snapshot-sender.ts';
import { SnapshotTimeouts } from './snapshot-timeouts.ts';
import { startStorage } from './start.ts';
import { statusOf } from './status.ts';
import { systemClock } from './system-clock.ts';
import { type PumpResult, Turn } from './turn.ts';

/** The fast failover delay per priority point below 100. Priority 0 waits 250 ms. */
const HANDICAP_MS_PER_POINT = 2.5;
/** The minimum time between snapshots, unless `MAX_SNAPSHOTS_DUE` snapshots are overdue. */
const SNAPSHOT_INTERVAL_MS = 1000;
const MAX_SNAPSHOTS_DUE = 10;

/** How many earlier incarnations of a member are remembered. More are unlikely to still run. */
const MAX_FORMER_INCARNATIONS = 8;

export class Engine {
  readonly config: RaftConfig;
  readonly clock: Clock;
  readonly failed: Promise<FatalError>;
  readonly bus = new EventBus();
  readonly calls: Calls;
  readonly #log: LogStore;
  readonly #transport: Transport;
  readonly #random: () => number;
  readonly #storage: MemoryStorage;
  readonly #node: RawNode;
  readonly #turn: Turn;
  readonly #persister: Persister;
  readonly #replica: Replica;
  readonly #applier: Applier;
  readonly #messages: Messages;
  readonly #proposals: Proposals;
  readonly #reads: Reads;
  readonly #lease: LeaderLease;
  readonly #pins: PeerPins;
  readonly #failover: FastFailover;
  readonly #snapshotTimeouts: SnapshotTimeouts;
  readonly #sender: SnapshotSender;
  readonly #diskWatch: DiskWatch;
  readonly #veto: CampaignVeto;
  readonly #connectedPeers = new Set<NodeId>();
  /** The last refused incarnation of each peer. See `peer-pins.ts`. */
  readonly #refusedDisks = new Map<NodeId, string>();
  #reportFailure: (error: FatalError) => void = () => undefined;
  #failure: FatalError | null = null;
  #closing: Promise<void> | null = null;
  #cancelTick: (() => void) | null = null;
  #lastSnapshotIndex = 0;
  #lastSnapshotAt = Number.NEGATIVE_INFINITY;
  /**
   * A random factor from 1 to 1.5 that delays the next snapshot. Otherwise all members would pause
   * their writes at the same entry, and no quorum would be left to commit.
   */
  #snapshotDelay: number;
  /** Whether the last turn left a commit index unsent, which this turn must send. */
  #commitUnsent = false;
  #lastLeadership: { role: string; term: number; lead: NodeId };

  private constructor(options: EngineOptions, config: RaftConfig, storage: MemoryStorage) {
    this.config = config;
    this.clock = options.clock ?? systemClock;
    this.failed = new Promise((resolve) => {
      this.#reportFailure = resolve;
    });
    this.#log = options.log;
    this.#transport = options.transport;
    this.#random = options.random ?? Math.random;
    this.#snapshotDelay = 1 + this.#random() / 2;
    this.#storage = storage;
    this.#proposals = new Proposals(this.clock, options.id, config.electionTimeoutMs[1]);
    this.#reads = new Reads(this.clock);
    this.#lease = new LeaderLease(config, this.clock);
    this.#snapshotTimeouts = new SnapshotTimeouts(config.snapshotTimeoutMs);
    this.#diskWatch = new DiskWatch(config.diskStallMs);
    this.#sender = new SnapshotSender({
      partBytes: config.snapshotPartBytes,
      now: () => this.clock.now(),
      send: (part) => options.transport.send(part),
      onProgress: (to) => this.#snapshotTimeouts.progressed(to, this.clock.now()),
    });
    this.#turn = new Turn({
      stopped: () => this.#stopped,
      pump: () => this.#pump(),
      due: () => this.#node.hasReady() || this.#node.commitUntold,
      fail: (error) => this.#fail(error),
    });
    this.#node = new RawNode(coreConfigOf(options, config, storage));
    this.#veto = new CampaignVeto(this.clock, (reason) => this.#node.setCampaignVeto(reason));
    this.#replica = new Replica(options.stateMachine, this.#proposals, {
      onMembership: (change, index) => {
        this.#pins.membershipChanged(change, index);
        // If the old incarnation reconnects first, the new one is refused again. Report that too.
        for (const { id } of change.changes) this.#refusedDisks.delete(id);
        this.#disconnectReplaced(index - 1);
        this.#membershipChanged();
      },
    });
    this.#restore(storage);
    this.#persister = this.#newPersister(options.log);
    this.#pins = new PeerPins(
      options.log.recovered.peers,
      (peers) => this.#persister.setPeers(peers),
      storage.initialState().hardState.commit,
    );
    this.#failover = this.#newFailover(this.#random);
    const shared = {
      node: this.#node,
      replica: this.#replica,
      proposals: this.#proposals,
      reads: this.#reads,
      run: (change: () => void) => this.#turn.run(change),
    };
    this.#applier = new Applier({
      ...shared,
      persister: this.#persister,
      onApplied: (index) => this.bus.emit({ type: 'applied', index }),
    });
    this.#messages = new Messages({
      ...shared,
      transport: options.transport,
      promotionMaxLag: config.promotionMaxLag,
      sender: this.#sender,
      onVoteGranted: () => this.#failover.yield(),
      onRefused: ({ from, type }) =>
        this.bus.emit({ type: 'message-refused', from, message: type }),
    });
    this.calls = new Calls({
      ...shared,
      config,
      clock: this.clock,
      lease: this.#lease,
      bus: this.bus,
      messages: this.#messages,
      veto: this.#veto,
      unavailable: () => this.#unavailable(),
    });
    this.#lastLeadership = { role: '', term: 0, lead: NONE };
  }

  #restore(storage: MemoryStorage): void {
    const snapshot = storage.snapshot();
    if (snapshot !== null && snapshot.index > 0) this.#replica.restore(snapshot);
    this.#lastSnapshotIndex = storage.snapshotIndex;
    // Resume an interrupted transfer if possible. Otherwise send the current state.
    storage.setSnapshotSource(
      () => this.#sender.resumable(this.#node) ?? this.#replica.snapshot(this.#node),
    );
  }

  #newPersister(log: LogStore): Persister {
    return new Persister(log, this.#storage, {
      onDurable: (work) => this.#onDurable(work),
      onSnapshot: (installed) => {
        const { appliedIndex, members } = this.#replica;
        const before = { records: members.records, appliedIndex };
        this.#replica.restore(installed);
        const now = { records: members.records, appliedIndex: installed.index };
        this.#pins.snapshotInstalled(before, now);
        this.#lastSnapshotIndex = installed.index;
        this.#disconnectReplaced(before.appliedIndex);
        this.#membershipChanged();
      },
      onFailure: (error) => this.#fail(error, 'the log could not be written'),
    });
  }

  #newFailover(random: () => number): FastFailover {
    return new FastFailover({
      clock: this.clock,
      jitterMs: this.config.fastFailoverJitterMs,
      handicapMs: (100 - this.config.priority) * HANDICAP_MS_PER_POINT,
      random,
      leaderKnown: () => this.#node.core.lead !== NONE || this.#stopped,
      campaign: () => {
        const { core } = this.#node;
        // The vote is still being written. A new campaign would discard it and delay the others.
        if (core.role === 'candidate' && !core.hasOwnVote) return;
        this.#turn.run(() => this.#node.campaign());
      },
    });
  }

  static async start(options: EngineOptions): Promise<Engine> {
    checkOptions(options);
    const config = resolveRaftConfig(options.config);
    const storage = await startStorage(options.log, options.bootstrap?.members);
    const engine = new Engine(options, config, storage);
    await options.transport.start(options.log.identity, {
      onMessage: (received) => engine.#turn.step(() => engine.#messages.receive(received)),
      onPeerConnected: (id) => engine.#peerConnected(id),
      onPeerDisconnected: (id) => engine.#peerDisconnected(id),
      acceptPeer: (id, incarnation, since) => engine.#acceptPeer(id, incarnation, since),
      memberSince: () => engine.#replica.members.records.get(options.id)?.since ?? 0,
    });
    engine.#membershipChanged();
    engine.#scheduleTick();
    engine.#turn.run(() => undefined);
    return engine;
  }

  get #stopped(): boolean {
    return this.#failure !== null || this.#closing !== null;
  }

  #unavailable(): Error | null {
    if (this.#failure !== null) return this.#failure;
    return this.#closing === null ? null : new ClosedError();
  }

  #scheduleTick(): void {
    // A late timer counts as one tick. After a stall, the node then reads its queued messages
    // first, and does not mistake its own pause for a failure of the leader.
    this.#cancelTick = this.clock.after(tickLength(this.config), () => {
      this.#scheduleTick();
      this.#turn.run(() => {
        this.#node.tick();
        this.#snapshotTimeouts.check(this.#node, this.clock.now());
        this.#sender.check(this.#node);
        this.#diskWatch.check(this.#node, this.#persister, this.clock.now());
      });
    });
  }

  /**
   * Whether this incarnation (disk) may act as the peer. `since` is the index at which it joined.
   */
  #acceptPeer(id: NodeId, incarnation: string, since: number): boolean {
    if (this.#stopped) return false;
    // The peer joined through a change that this node has missed, so the known incarnation is
    // outdated. A wiped node cannot claim this, because it has lost its `since`.
    if (since > this.#node.core.log.committed)
      return this.#pins.acceptNewer(id, incarnation, since);
    const disk = this.#replica.members.records.get(id)?.disk;
    // An incarnation that the configuration specifies takes precedence over the pin.
    const isExpected =
      disk === undefined ? this.#pins.accept(id, incarnation) : disk.incarnation === incarnation;
    if (isExpected) return true;
    // The known incarnation is connected, so this one is stale and must not displace it.
    if (this.#transport.peer(id).connected) return false;
    const replaces =
      disk === undefined ? [this.#pins.of(id) ?? ''] : [disk.incarnation, ...disk.replaces];
    // The peer keeps reconnecting, so report it once. Never report a replaced incarnation.
    if (this.#refusedDisks.get(id) !== incarnation && !replaces.includes(incarnation)) {
      this.#refusedDisks.set(id, incarnation);
      this.bus.emit({
        type: 'peer-refused',
        id,
        incarnation,
        replaces: replaces.slice(0, MAX_FORMER_INCARNATIONS),
      });
    }
    return false;
  }

  /** Disconnects incarnations replaced after `knownIndex`, so that no member votes twice. */
  #disconnectReplaced(knownIndex: number): void {
    for (const [id, { incarnation }] of this.#replica.members.disksNamedAfter(knownIndex))
      this.#transport.disconnect?.(id, { except: incarnation });
  }

  #peerConnected(id: NodeId): void {
    if (this.#stopped) return;
    this.#connectedPeers.add(id);
    this.bus.emit({ type: 'peer', id, connected: true });
  }

  #peerDisconnected(id: NodeId): void {
    if (this.#stopped) return;
    if (this.#connectedPeers.delete(id)) this.bus.emit({ type: 'peer', id, connected: false });
    this.#turn.run(() => {
      const { core } = this.#node;
      if (core.role === 'leader') {
        this.#node.reportUnreachable(id);
        this.#node.reportSnapshot(id, false);
      } else if (core.lead === id && this.config.fastFailover) {
        this.#node.forgetLeader();
        this.#failover.start();
      }
    });
  }

  /** Processes all pending output of the core. */
  #pump(): PumpResult {
    const waiting = this.#proposals.count + this.#reads.count;
    if (this.#commitUnsent || this.config.promptCommits) this.#node.announceCommit();
    while (this.#node.hasReady()) {
      const ready = this.#node.ready();
      for (const outgoing of ready.messages) this.#dispatch(outgoing);
      for (const { readId, index } of ready.readStates) {
        const startedAt = this.#reads.confirmed(readId, index, this.#replica.appliedIndex);
        if (startedAt !== null) this.#lease.renew(startedAt);
      }
      if (this.#stopped) return 'nothing';
    }
    this.#reads.appliedTo(this.#replica.appliedIndex);
    this.#reportLeadershipChange();
    this.#considerSnapshot();
    // Send the commit index in the next turn, when a caller's next proposal may carry it.
    this.#commitUnsent = this.#node.commitUntold;
    if (this.#proposals.count + this.#reads.count < waiting) return 'answered';
    return this.#commitUnsent ? 'more' : 'nothing';
  }

  #dispatch(outgoing: Message): void {
    if (outgoing.to === APPEND_THREAD) this.#persister.append(outgoing);
    else if (outgoing.to === APPLY_THREAD) this.#applier.add(outgoing);
    else if (outgoing.to === this.#node.core.id)
      this.#turn.run(() => this.#messages.receive(outgoing));
    else this.#messages.send(outgoing);
  }

  #onDurable(work: Message): void {
    const answer = (): void => {
      for (const response of work.responses) {
        if (response.to === this.#node.core.id) this.#node.step(response);
        else this.#messages.send(response);
      }
    };
    // A snapshot also advances the state machine, so pump for the reads that wait for it.
    if (work.snapshot === null) this.#turn.step(answer);
    else this.#turn.run(answer);
  }

  #considerSnapshot(): void {
    const { appliedIndex } = this.#replica;
    const { snapshotEveryEntries: every } = this.config;
    const behind = appliedIndex - this.#lastSnapshotIndex;
    if (behind < every * this.#snapshotDelay) return;
    // Limit the rate under load, because each snapshot blocks writes for several fsyncs.
    const now = this.clock.now();
    const tooSoon = now - this.#lastSnapshotAt < SNAPSHOT_INTERVAL_MS * this.#snapshotDelay;
    if (tooSoon && behind < MAX_SNAPSHOTS_DUE * every) return;
    this.#lastSnapshotAt = now;
    this.#snapshotDelay = 1 + this.#random() / 2;
    const snapshot = this.#replica.snapshot(this.#node);
    if (snapshot === null) return;
    this.#lastSnapshotIndex = appliedIndex;
    this.#persister.compact(snapshot, this.config.keepEntries);
  }

  #membershipChanged(): void {
    this.#transport.setPeers(this.#replica.members.addresses());
    this.#node.setWitnesses(this.#replica.members.witnesses);
    const { membership } = this.#node.core.tracker;
    const members = this.#replica.members.list(membership);
    this.bus.emit({ type: 'membership', members, joint: isJoint(membership) });
  }

  #reportLeadershipChange(): void {
    const { role, term, lead } = this.#node.core;
    const before = this.#lastLeadership;
    if (role === before.role && term === before.term && lead === before.lead) return;
    this.#lastLeadership = { role, term, lead };
    if (this.#proposals.count > 0) this.#proposals.leaderIs(lead, term, this.#unappliedProposals());
    this.#reads.leaderIs(lead, term);
    if (lead !== NONE) this.#failover.stop();
    if (lead !== NONE) this.calls.leaderIs(lead);
    if (role !== 'leader') this.#lease.end();
    this.bus.emit({ type: 'leadership', role, term, leader: lead === NONE ? null : lead });
  }

  #unappliedProposals(): [ProposalKey, LogStatus][] {
    const { log } = this.#node.core;
    const from = Math.max(this.#replica.appliedIndex + 1, log.firstIndex());
    const tail = log.slice(from, log.lastIndex() + 1, Number.POSITIVE_INFINITY) ?? [];
    return tail.flatMap((entry): [ProposalKey, LogStatus][] => {
      const key = keyOf(entry);
      return key === null ? [] : [[key, entry.index <= log.committed ? 'committed' : 'appended']];
    });
  }

  /** Stops the node permanently. Its state is unreliable, so it must not send, write or apply. */
  #fail(cause: unknown, otherwise: string | null = null): void {
    if (this.#failure !== null) return;
    const failure = this.#replica.failedCall ?? otherwise;
    this.#failure = new FatalError(cause, { id: this.#node.core.id, failure });
    this.#halt();
    this.#proposals.rejectAll(this.#failure);
    this.#reads.rejectAll(this.#failure);
    this.calls.rejectAll(this.#failure);
    this.bus.emitLast({ type: 'fatal', error: this.#failure });
    this.#reportFailure(this.#failure);
    // Peers must see at once that this node is gone.
    void this.#transport.close().catch(() => undefined);
  }

  #halt(): void {
    this.#cancelTick?.();
    this.#failover.stop();
    this.#veto.stop();
    if (this.#failure !== null) this.#persister.kill();
  }

  status(): RaftStatus {
    const status = statusOf({
      node: this.#node,
      replica: this.#replica,
      storage: this.#storage,
      transport: this.#transport,
      log: this.#log,
      proposals: this.#proposals,
      refusedMessages: this.#messages.refused,
    });
    return this.#failure === null ? status : { ...status, failure: this.#failure.message };
  }

  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    this.#halt();
    this.#proposals.rejectAll(new AmbiguousError('closed'));
    this.#reads.rejectAll(new ClosedError());
    this.calls.rejectAll(new ClosedError());
    await this.#transport.close();
    await this.#persister.stop();
    await this.#log.close();
  }
}
