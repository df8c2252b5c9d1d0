/** Implements the methods of `Raft`: validates each call, passes it to the core and tracks it. */

import { BYTES, checkType, NUMBER } from '../arguments.ts';
import { encodeConfChange } from '../core/conf-change.ts';
import type { RawNode } from '../core/raw-node.ts';
import { type Entry, type EntryType, message, NONE, type NodeId } from '../core/types.ts';
import type { Clock } from '../ports.ts';
import { refusalError } from './admission.ts';
import { Call, type CallOptions } from './call.ts';
import { CONSISTENCY, checkCallOptions } from './call-arguments.ts';
import type { CampaignVeto } from './campaign-veto.ts';
import type { RaftConfig } from './config.ts';
import {
  AmbiguousError,
  MembershipError,
  NotLeaderError,
  OverloadedError,
  TimeoutError,
} from './errors.ts';
import type { EventBus } from './event-bus.ts';
import type { LeaderLease } from './leader-lease.ts';
import { encodeChange, type MembershipChange } from './members.ts';
import type { Messages } from './messages.ts';
import { encodeProposal, type ProposalKey } from './proposal.ts';
import type { ProposalOutcome, Proposals } from './proposals.ts';
import type { ReadOutcome, Reads } from './reads.ts';
import type { Replica } from './replica.ts';

export interface CallsPort {
  readonly config: RaftConfig;
  readonly clock: Clock;
  readonly node: RawNode;
  readonly replica: Replica;
  readonly proposals: Proposals;
  readonly reads: Reads;
  readonly lease: LeaderLease;
  readonly messages: Messages;
  readonly bus: EventBus;
  readonly veto: CampaignVeto;
  readonly run: (change: () => void) => void;
  /** Returns the error for new calls if the node has failed or closed, and null otherwise. */
  readonly unavailable: () => Error | null;
}

export class Calls {
  readonly #port: CallsPort;
  readonly #waitingForLeader = new Set<Call<NodeId>>();
  readonly #transfers = new Set<Call<void>>();

  constructor(port: CallsPort) {
    this.#port = port;
  }

  #timeout(options: CallOptions): CallOptions & { readonly timeoutMs: number } {
    return { ...options, timeoutMs: options.timeoutMs ?? this.#port.config.defaultTimeoutMs };
  }

  #check(options: CallOptions): void {
    checkCallOptions(options);
    options.signal?.throwIfAborted();
    const unavailable = this.#port.unavailable();
    if (unavailable !== null) throw unavailable;
  }

  propose(data: Uint8Array, options: CallOptions): Promise<ProposalOutcome> {
    try {
      checkType('data', data, BYTES);
      return this.#submit('normal', options, (key) => encodeProposal(key, data));
    } catch (error) {
      return Promise.reject(error as Error);
    }
  }

  async proposeChange(changes: readonly MembershipChange[], options: CallOptions): Promise<void> {
    if (changes.length === 0) throw new MembershipError('invalid');
    await this.#submit('conf-change-v2', options, (key) =>
      encodeConfChange(encodeChange(changes, key, this.#port.replica.members.records)),
    );
  }

  /** Not async, because an extra promise would be a large part of a proposal's cost. */
  #submit(
    type: EntryType,
    options: CallOptions,
    encode: (key: ProposalKey) => Uint8Array,
  ): Promise<ProposalOutcome> {
    this.#check(options);
    const { node, proposals, config, messages, run } = this.#port;
    const { id, lead: leader, term } = node.core;
    if (leader === NONE) throw new NotLeaderError(null);
    if (proposals.count >= config.maxPendingProposals) {
      throw new OverloadedError(`${proposals.count} proposals are pending`);
    }
    const { key, call } = proposals.open({ leader, term }, this.#timeout(options));
    const entry: Entry = { index: 0, term: 0, type, data: encode(key) };
    const proposal = message({ type: 'propose', from: id, entries: [entry] });
    run(() => {
      if (leader !== id) {
        node.step(proposal);
        return;
      }
      const refusal = messages.admit(proposal);
      if (refusal !== null) call.reject(refusalError(refusal, leader));
    });
    return call.promise;
  }

  async read(options: CallOptions & { readonly consistency?: string }): Promise<ReadOutcome> {
    this.#check(options);
    const consistency = options.consistency ?? 'read-index';
    checkType('options.consistency', consistency, CONSISTENCY);
    const { node, replica, lease, reads, run } = this.#port;
    const { core } = node;
    const applied = replica.appliedIndex;
    if (consistency === 'stale') return { index: applied };
    if (consistency === 'lease' && lease.holds(core) && applied >= core.log.committed) {
      return { index: applied };
    }
    if (core.lead === NONE) throw new NotLeaderError(null);
    const sentTo = { leader: core.lead, term: core.term };
    const { readId, call } = reads.open(sentTo, this.#timeout(options));
    run(() => node.readIndex(readId));
    return call.promise;
  }

  async waitForLeader(options: CallOptions): Promise<NodeId> {
    this.#check(options);
    const { node, clock } = this.#port;
    if (node.core.lead !== NONE) return node.core.lead;
    const call = new Call<NodeId>(clock, this.#timeout(options), {
      timedOut: () => new TimeoutError('the election of a leader'),
      aborted: (reason) =>
        reason instanceof Error ? reason : new Error('the wait was aborted', { cause: reason }),
    });
    this.#waitingForLeader.add(call);
    call.finally(() => this.#waitingForLeader.delete(call));
    return call.promise;
  }

  /** Resolves every `waitForLeader`. */
  leaderIs(leader: NodeId): void {
    for (const call of this.#waitingForLeader) call.resolve(leader);
  }

  /** Rejects every `waitForLeader` and `transferLeadership`, because the node has stopped. */
  rejectAll(error: Error): void {
    for (const call of [...this.#waitingForLeader, ...this.#transfers]) call.reject(error);
  }

  async transferLeadership(to: NodeId, options: CallOptions): Promise<void> {
    checkType('to', to, NUMBER);
    this.#check(options);
    const { node, clock, bus, lease, run } = this.#port;
    const { core } = node;
    if (core.role !== 'leader') throw new NotLeaderError(core.lead === NONE ? null : core.lead);
    if (to === core.id) return;
    if (!core.tracker.voterIds.includes(to) || core.witnesses.has(to))
      throw new MembershipError('invalid');
    const call = new Call<void>(clock, this.#timeout(options), {
      timedOut: () => new TimeoutError('the transfer of leadership'),
      aborted: (reason) => new AmbiguousError('aborted', reason),
    });
    const stop = bus.watch((event) => {
      if (event.type !== 'leadership' || event.leader === null) return;
      if (event.leader === to) call.resolve();
      else if (event.leader !== core.id) call.reject(new NotLeaderError(event.leader));
    });
    this.#transfers.add(call);
    call.finally(() => {
      this.#transfers.delete(call);
      stop();
    });
    // End the lease, because voters can elect the transfer's target despite it.
    lease.end();
    run(() => node.transferLeader(to));
    return call.promise;
  }

  vetoCampaign(reason: string, forMs: number): () => void {
    this.#check({});
    return this.#port.veto.set(reason, forMs);
  }

  async campaign(): Promise<void> {
    this.#check({});
    const { node, run } = this.#port;
    run(() => node.campaign());
  }
}
