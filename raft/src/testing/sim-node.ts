/** One simulated process. It drives the real core as the driver does, with a simulated disk. */
import { type ConfChange, confChangeOf, isConfChangeType } from '../core/conf-change.ts';
import type { PlantedBug } from '../core/config.ts';
import { toConfState } from '../core/membership.ts';
import type { RawNode } from '../core/raw-node.ts';
import { MemoryStorage } from '../core/storage.ts';
import type { TraceEvent } from '../core/trace.ts';
import {
  APPEND_THREAD,
  APPLY_THREAD,
  type Entry,
  type Message,
  type NodeId,
  type Snapshot,
} from '../core/types.ts';
import type { ClientHistory } from './client-history.ts';
import { type CoreVersion, isNamed, THIS_VERSION } from './core-version.ts';
import type { EventQueue } from './event-queue.ts';
import type { Invariants } from './invariants.ts';
import type { Random } from './random.ts';
import type { SimDisk } from './sim-disk.ts';
import { encodeWrite, type SimMachine, SimState } from './sim-state.ts';

export interface SimNodeContext {
  readonly queue: EventQueue;
  readonly random: Random;
  readonly invariants: Invariants;
  readonly send: (outgoing: Message) => void;
  readonly history: ClientHistory;
  readonly trace: ((event: TraceEvent) => void) | undefined;
  readonly bug: PlantedBug | undefined;
  readonly maxDiskDelayMs: () => number;
  /** Called when a write fails, so that the simulation can crash and restart the node. */
  readonly onWriteFailed: (id: NodeId) => void;
  /** Creates the state machine at each start. The default is `SimState`. */
  readonly newMachine?: (id: NodeId) => SimMachine;
  readonly timing?: SimTiming;
  /** Selects the package version at each start. The default is the current version. */
  readonly versionOf?: (id: NodeId) => CoreVersion;
}

/** The tick interval, and the election timeout and heartbeat interval in ticks. */
export interface SimTiming {
  readonly tickMs: number;
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
}

export const FAST_TIMING: SimTiming = { tickMs: 10, electionTicks: 10, heartbeatTicks: 2 };

interface PendingRead {
  readonly from: number;
  readonly answer: () => void;
}

/** The work in progress that a crash loses. */
class ProcessState {
  pausedUntil = 0;
  deferred: ((raw: RawNode) => void)[] = [];
  applying = false;
  announcing = false;
  toApply: Message[] = [];
  applyTimer = false;
  readonly reads = new Map<number, PendingRead>();
  /** Confirmed reads that wait for the state machine. */
  confirmed: { readonly index: number; readonly answer: () => void }[] = [];
}

export class SimNode {
  readonly id: NodeId;
  readonly disk: SimDisk;
  readonly #context: SimNodeContext;
  #raw: RawNode | null = null;
  #version = THIS_VERSION;
  #storage = new MemoryStorage();
  /** Incremented at every start and crash, to invalidate the previous process's timers. */
  #generation = 0;
  #process = new ProcessState();
  #state: SimMachine = new SimState();
  /** The factor by which the tick interval is multiplied. */
  #drift = 1;
  #applyDelayMs = 0;
  #nextRead = 0;
  readsServed = 0;

  constructor(id: NodeId, disk: SimDisk, context: SimNodeContext) {
    this.id = id;
    this.disk = disk;
    this.#context = context;
  }

  get #timing(): SimTiming {
    return this.#context.timing ?? FAST_TIMING;
  }

  get running(): RawNode | null {
    return this.#raw;
  }

  /** The version of the current or most recent process. */
  get version(): CoreVersion {
    return this.#version;
  }

  get applied(): number {
    return this.#raw?.core.log.applied ?? 0;
  }

  /** Starts the process from its disk. Returns false if the disk is corrupt. */
  start(): boolean {
    if (this.disk.rotten) return false;
    const { random, bug, invariants, queue, trace, newMachine } = this.#context;
    const { tickMs, electionTicks, heartbeatTicks } = this.#timing;
    this.#generation += 1;
    this.#process = new ProcessState();
    const storage = new MemoryStorage();
    storage.setHardState(this.disk.hardState);
    storage.applySnapshot(this.disk.snapshot);
    storage.append(this.disk.entries);
    this.#storage = storage;
    this.#state = newMachine?.(this.id) ?? new SimState();
    this.#state.restore(this.disk.snapshot.data);
    storage.setSnapshotSource(() => this.#snapshot());
    this.#version = this.#context.versionOf?.(this.id) ?? THIS_VERSION;
    this.#raw = new this.#version.RawNode({
      id: this.id,
      storage,
      random: (bound) => random.below(bound),
      electionTicks,
      heartbeatTicks,
      preVote: true,
      checkQuorum: true,
      asyncStorageWrites: true,
      maxInflight: 8,
      electionDelayTicks: random.chance(0.3) ? electionTicks : 0,
      maxAppendBytes: 256,
      handOverOnRemoval: true,
      sendPolicy: random.chance(0.7) ? 'batched' : 'eager',
      ...(bug === undefined ? {} : { plantedBug: bug }),
      ...(trace === undefined ? {} : { trace }),
    });
    invariants.restarted(this.#raw.core);
    const generation = this.#generation;
    const tick = (): void => {
      if (this.#generation !== generation) return;
      // Clocks drift: no two nodes tick at the same rate.
      queue.after(tickMs * this.#drift * (0.9 + 0.2 * random.next()), tick);
      this.act((raw) => raw.tick());
    };
    queue.after(random.below(tickMs), tick);
    this.#pump();
    return true;
  }

  /** Multiplies the tick interval by `drift`, and delays applying by up to `applyMs`. */
  slow(how: { readonly drift?: number; readonly applyMs?: number }): void {
    this.#drift = how.drift ?? this.#drift;
    this.#applyDelayMs = how.applyMs ?? this.#applyDelayMs;
  }

  /** Simulates a clock jump by running several ticks at once. */
  jump(ticks: number): void {
    this.act((raw) => {
      for (let i = 0; i < ticks; i++) raw.tick();
    });
  }

  crash(): void {
    this.#generation += 1;
    this.#raw = null;
    this.disk.crash(this.#context.random);
  }

  /** Freezes the process, like a suspended virtual machine or a long garbage collection. */
  pause(ms: number): void {
    this.#process.pausedUntil = this.#context.queue.now + ms;
  }

  /**
   * Runs `change` on the core and processes the output. A pause defers it, and a crash drops it.
   */
  act(change: (raw: RawNode) => void): void {
    const raw = this.#raw;
    if (raw === null) return;
    if (this.#context.queue.now < this.#process.pausedUntil || this.#process.deferred.length > 0) {
      this.#process.deferred.push(change);
      if (this.#process.deferred.length === 1) this.#resumeLater();
      return;
    }
    this.#runChange(raw, change);
  }

  /** Runs the deferred changes in order when the pause ends. */
  #resumeLater(): void {
    const generation = this.#generation;
    const { queue } = this.#context;
    queue.at(this.#process.pausedUntil, () => {
      if (this.#generation !== generation) return;
      if (queue.now < this.#process.pausedUntil) {
        this.#resumeLater();
        return;
      }
      const deferred = this.#process.deferred;
      this.#process.deferred = [];
      for (const change of deferred) this.act(change);
    });
  }

  #runChange(raw: RawNode, change: (raw: RawNode) => void): void {
    try {
      change(raw);
    } catch (error) {
      if (!isNamed(error, 'ProposalDroppedError', 'StepRefusedError')) throw error;
    }
    this.#context.invariants.afterStep(raw.core);
    this.#pump();
  }

  /** False when the process is down. */
  receive(received: Message): boolean {
    this.act((raw) => raw.step(received));
    return this.#raw !== null;
  }

  /** Forbids campaigns for `ms` milliseconds. */
  veto(ms: number): void {
    const generation = this.#generation;
    this.act((raw) => raw.setCampaignVeto('simulated'));
    this.#context.queue.after(ms, () => {
      if (this.#generation === generation) this.act((raw) => raw.setCampaignVeto(null));
    });
  }

  /** Proposes a change if `stillWanted()` is true when it runs, which a pause can delay. */
  proposeChange(change: ConfChange, stillWanted: () => boolean = () => true): void {
    this.act((raw) => {
      if (stillWanted()) raw.proposeConfChange(change);
    });
  }

  write(write: number): void {
    const { history, queue } = this.#context;
    this.act((raw) => {
      history.wrote(write, queue.now);
      raw.propose(encodeWrite(write));
    });
  }

  propose(data: Uint8Array): void {
    this.act((raw) => raw.propose(data));
  }

  read(register: number): void {
    const { history, queue } = this.#context;
    const invokedAt = queue.now;
    this.ask(() => history.read({ register, invokedAt }, this.#state.get(register), queue.now));
  }

  /**
   * Performs a linearizable read. `answer` is not called if it is unconfirmed or the node crashes.
   */
  ask(answer: () => void): void {
    this.act((raw) => {
      this.#nextRead += 1;
      const readId = this.id * 1_000_000_000 + this.#generation * 100_000 + this.#nextRead;
      this.#process.reads.set(readId, { answer, from: this.#context.invariants.highestApplied });
      raw.readIndex(readId);
    });
  }

  #snapshot(): Snapshot | null {
    const raw = this.#raw;
    // In the middle of applying, the hash and the membership are ahead of the applied index.
    if (raw === null || this.#process.applying || raw.core.log.unstable.snapshot !== null)
      return null;
    const index = raw.core.log.applied;
    const term = this.#storage.term(index);
    if (term === undefined || index === 0) return null;
    const confState = toConfState(raw.core.tracker.membership);
    return { index, term, confState, data: this.#state.encode() };
  }

  /** Snapshots what is applied and drops the log before it. */
  compact(): void {
    const snapshot = this.#snapshot();
    if (snapshot === null || snapshot.index <= this.disk.snapshot.index) return;
    this.disk.compact(snapshot);
    this.#storage.setSnapshot(snapshot);
    this.#storage.compact(snapshot.index);
  }

  #pump(): void {
    const raw = this.#raw;
    const { invariants } = this.#context;
    while (raw !== null && raw === this.#raw && raw.hasReady()) {
      const ready = raw.ready();
      invariants.written(raw.core, ready.entries);
      for (const outgoing of ready.messages) {
        if (outgoing.to === APPEND_THREAD) this.#write(outgoing);
        else if (outgoing.to === APPLY_THREAD) this.#apply(raw, outgoing);
        else this.#send(outgoing);
      }
      for (const { readId, index } of ready.readStates) {
        const read = this.#process.reads.get(readId);
        if (read === undefined) continue;
        this.#process.reads.delete(readId);
        this.readsServed += 1;
        invariants.read(index, read.from);
        this.#process.confirmed.push({ index, answer: read.answer });
      }
      this.#answerReads(raw);
      invariants.afterStep(raw.core);
    }
    if (raw?.commitUntold === true) this.#announceLater();
  }

  /** Like the driver, sends the commit index after a short delay, unless entries carry it first. */
  #announceLater(): void {
    if (this.#process.announcing) return;
    this.#process.announcing = true;
    const generation = this.#generation;
    this.#context.queue.after(this.#context.random.below(3), () => {
      if (this.#generation !== generation) return;
      this.#process.announcing = false;
      this.act((raw) => raw.announceCommit());
    });
  }

  #answerReads(raw: RawNode): void {
    if (this.#process.confirmed.length === 0 || this.#process.applying) return;
    this.#process.confirmed = this.#process.confirmed.filter(({ index, answer }) => {
      if (raw.core.log.applied < index) return true;
      answer();
      return false;
    });
  }

  #send(outgoing: Message): void {
    this.#context.invariants.sent(outgoing);
    if (outgoing.to === this.id) this.receive(outgoing);
    else this.#context.send(outgoing);
  }

  #write(work: Message): void {
    const { queue, random, maxDiskDelayMs } = this.#context;
    const generation = this.#generation;
    this.disk.write(work);
    const done = (): void => {
      if (this.#generation !== generation) return;
      const written = this.disk.complete();
      // Like the driver, treat the first failed write as fatal.
      if (written === undefined) this.#context.onWriteFailed(this.id);
      else this.#written(written);
    };
    queue.after(1 + random.below(maxDiskDelayMs()), done);
  }

  #written(work: Message): void {
    this.act((raw) => {
      const { term, vote, commit, snapshot } = work;
      if (term !== 0) this.#storage.setHardState({ term, vote, commit });
      if (snapshot !== null) {
        this.#storage.applySnapshot(snapshot);
        // The snapshot covers all entries that were waiting to be applied.
        this.#process.toApply = [];
        this.#state.restore(snapshot.data);
      }
      this.#storage.append(work.entries);
      this.#applySoon(raw);
      for (const response of work.responses) {
        this.#context.invariants.sent(response);
        if (response.to === this.id) raw.step(response);
        else this.#context.send(response);
      }
    });
  }

  #apply(raw: RawNode, work: Message): void {
    this.#process.toApply.push(work);
    if (this.#process.toApply.length === 1) this.#applySoon(raw);
  }

  /** Applies the queued entries, after a delay if the state machine is slow. */
  #applySoon(raw: RawNode): void {
    if (this.#applyDelayMs === 0) this.#applyNext(raw);
    if (this.#process.toApply.length === 0 || this.#process.applyTimer || this.#applyDelayMs === 0)
      return;
    this.#process.applyTimer = true;
    const generation = this.#generation;
    const { queue, random } = this.#context;
    queue.after(1 + random.below(this.#applyDelayMs), () => {
      if (this.#generation !== generation) return;
      this.#process.applyTimer = false;
      this.act((now) => this.#applyNext(now));
    });
  }

  /** Like the driver, applies a configuration change only once its commit index is durable. */
  #applyNext(raw: RawNode): void {
    for (let work = this.#process.toApply[0]; work !== undefined; work = this.#process.toApply[0]) {
      const change = work.entries.findLast(({ type }) => isConfChangeType(type));
      const waits = (change?.index ?? 0) > this.disk.hardState.commit;
      if (waits && this.#context.bug !== 'change-before-durable-commit') return;
      this.#process.toApply.shift();
      this.#process.applying = true;
      for (const entry of work.entries) this.#applyEntry(raw, entry);
      for (const response of work.responses) raw.step(response);
      this.#process.applying = false;
    }
  }

  #applyEntry(raw: RawNode, entry: Entry): void {
    const write = this.#state.apply(entry);
    if (write !== null) this.#context.history.applied(write, this.#context.queue.now);
    const change = confChangeOf(entry);
    if (change !== null) {
      try {
        raw.applyConfChange(change);
      } catch (error) {
        if (!isNamed(error, 'ConfChangeError')) throw error;
      }
    }
    this.#context.invariants.applied(raw.core, entry, this.#state.hash);
  }
}
