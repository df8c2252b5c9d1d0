/** Routes messages between the core and the transport, and handles refused or unsent ones. */
import { StepRefusedError } from '../core/errors.ts';
import type { RawNode } from '../core/raw-node.ts';
import { type Message, NONE } from '../core/types.ts';
import type { Transport } from '../ports.ts';
import {
  admit,
  keyOf,
  type Refusal,
  refusalError,
  refusalMessage,
  refusalOf,
} from './admission.ts';
import { NotLeaderError } from './errors.ts';
import type { Proposals } from './proposals.ts';
import type { Reads } from './reads.ts';
import type { Replica } from './replica.ts';
import { SnapshotReceiver } from './snapshot-receiver.ts';
import type { SnapshotSender } from './snapshot-sender.ts';
import { stripped } from './witness.ts';

export interface MessagesPort {
  readonly node: RawNode;
  readonly transport: Transport;
  readonly replica: Replica;
  readonly proposals: Proposals;
  readonly reads: Reads;
  readonly sender: SnapshotSender;
  readonly promotionMaxLag: number;
  readonly run: (change: () => void) => void;
  /** Called when this node grants another node a vote or pre-vote. */
  readonly onVoteGranted: () => void;
  /** Called for the first refused message of each sender and reason. */
  readonly onRefused: (received: Message, why: StepRefusedError['code']) => void;
}

const MAX_REPORTED = 1000;

export class Messages {
  readonly #port: MessagesPort;
  readonly #receiver = new SnapshotReceiver();
  /** The number of messages that the core refused because the sender is not a member. */
  refused = 0;
  readonly #reported = new Set<string>();
  /**
   * An acknowledgement that the transport could not take. It is sent again after the next
   * heartbeat, because a leader that has sent a snapshot sends nothing more until
   * `snapshotTimeoutMs` is over.
   */
  #unsent: Message | null = null;

  constructor(port: MessagesPort) {
    this.#port = port;
  }

  receive(received: Message): void {
    if (received.type === 'propose') this.#receiveProposal(received);
    else if (received.type === 'snapshot-part') this.#receivePart(received);
    else if (received.type === 'snapshot-part-response') this.#port.sender.acknowledged(received);
    else this.#step(received);
  }

  #receivePart(part: Message): void {
    const { node, transport } = this.#port;
    // Ignore a stale leader. It learns the new term from the responses to its other messages.
    if (part.term < node.core.term) return;
    const taken = this.#receiver.take(part, node.core.id, node.core.log.committed);
    if (taken === null) return;
    transport.send(taken.response);
    if (taken.complete !== null) this.#step(taken.complete);
  }

  #step(received: Message): void {
    try {
      this.#port.node.step(received);
    } catch (error) {
      // Late responses from a removed node are harmless.
      if (!(error instanceof StepRefusedError)) throw error;
      // A joining node hears from the leader before it learns that the leader is a member.
      if (received.type === 'read-index-response')
        this.#port.reads.refuse(received.readId, new NotLeaderError(received.from));
      this.refused += 1;
      const key = `${received.from} ${error.code}`;
      if (this.#reported.has(key) || this.#reported.size >= MAX_REPORTED) return;
      this.#reported.add(key);
      this.#port.onRefused(received, error.code);
    }
  }

  #receiveProposal(received: Message): void {
    const { node, transport } = this.#port;
    if (received.reject) {
      const { lead } = node.core;
      this.#refuseAll(received, refusalError(refusalOf(received), lead === NONE ? null : lead));
      return;
    }
    const refusal = this.admit(received);
    if (refusal !== null) {
      transport.send({ ...refusalMessage(received, refusal), from: node.core.id });
    }
  }

  #refuseAll({ entries }: Message, error: Error): void {
    for (const entry of entries) {
      const key = keyOf(entry);
      if (key !== null) this.#port.proposals.refused(key, error);
    }
  }

  /** Appends a proposal on the leader, or returns the reason for refusing it. */
  admit(received: Message): Refusal | null {
    const { node, promotionMaxLag, replica } = this.#port;
    return admit(node, received, { promotionMaxLag, table: replica.members });
  }

  #forWitness(outgoing: Message): Message {
    const { members } = this.#port.replica;
    return members.witnesses.has(outgoing.to) ? stripped(outgoing) : outgoing;
  }

  send(outgoing: Message): void {
    const { node, transport, reads, run, onVoteGranted } = this.#port;
    const { type, reject, to } = outgoing;
    if ((type === 'pre-vote-response' || type === 'vote-response') && !reject) onVoteGranted();
    if (type === 'heartbeat-response' && this.#unsent?.to === to && transport.send(this.#unsent))
      this.#unsent = null;
    const out = this.#forWitness(outgoing);
    if ((type === 'snapshot' && this.#port.sender.take(out)) || transport.send(out)) return;
    // The transport dropped the message. Report that now instead of waiting for a timeout.
    if (type === 'propose') this.#refuseAll(outgoing, new NotLeaderError(null));
    else if (type === 'read-index') reads.refuse(outgoing.readId, new NotLeaderError(null));
    else if (type === 'append') run(() => node.reportUnreachable(to));
    else if (type === 'append-response' && !reject) this.#unsent = outgoing;
    else if (type === 'snapshot') run(() => node.reportSnapshot(to, false));
  }
}
