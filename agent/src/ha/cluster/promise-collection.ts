import { containsGtids, type PromiseAnswer, parseGtidSet } from '@radondb/api';
import type { Clock, Logger } from '@radondb/runtime';
import type { AgentConfig } from '../../config/agent-config.ts';
import type { Promised } from '../core/choose.ts';
import type { Peers, RaftNode } from '../ports.ts';
import type { Cluster } from './cluster.ts';

/** Older answers do not count, because an answer must reflect the current disk (X2). */
const ANSWER_FRESH_MS = 3_000;
/**
 * The limit is at least this multiple of the slowest answer's duration. Otherwise slow answers
 * would never be valid at the same time.
 */
const ANSWER_TIMES = 4;
const PROMISE_TIMEOUT_MS = 30_000;
/** A promise needs one sync and a promotion several, so a voter that is this much slower ranks last. */
const LATE_MS = 1_000;

export interface CollectionDeps {
  readonly config: AgentConfig;
  readonly cluster: Cluster;
  readonly raft: RaftNode;
  readonly peers: Peers;
  readonly clock: Clock;
  readonly log: Logger;
  /** Requests this member's own promise. */
  promiseHere(epoch: number, signal: AbortSignal): Promise<PromiseAnswer>;
}

/** The promises for one epoch. Each voter has at most one request, repeated as its answer ages. */
export class PromiseCollection {
  readonly epoch: number;
  readonly abort = new AbortController();
  readonly #deps: CollectionDeps;
  readonly #onAnswer: () => void;
  readonly #answers = new Map<string, { readonly promised: Promised; readonly atMs: number }>();
  readonly #asking = new Set<string>();
  readonly #retryAtMs = new Map<string, number>();
  /** How long each running voter needed for its first answer, which includes the sync. */
  readonly #firstMs = new Map<string, number>();
  #slowestMs = 0;

  constructor(epoch: number, deps: CollectionDeps, onAnswer: () => void) {
    this.epoch = epoch;
    this.#deps = deps;
    this.#onAnswer = onAnswer;
  }

  fresh(nowMs: number): readonly Promised[] {
    const lateMs = Math.min(...this.#firstMs.values()) + LATE_MS;
    return [...this.#answers.values()]
      .filter((a) => nowMs - a.atMs < this.#freshForMs())
      .map(({ promised }) => ({
        ...promised,
        hasSlowDisk: (this.#firstMs.get(promised.member) ?? 0) >= lateMs,
      }));
  }

  ask(): void {
    const { cluster, clock } = this.#deps;
    const now = clock.monotonicMs();
    for (const member of cluster.state.config.voters) {
      const known = this.#answers.get(member);
      const wanted = known === undefined || now - known.atMs > ANSWER_FRESH_MS / 2;
      if (!wanted || this.#asking.has(member) || now < (this.#retryAtMs.get(member) ?? 0)) continue;
      this.#asking.add(member);
      void this.#askOne(member).finally(() => this.#asking.delete(member));
    }
  }

  #freshForMs(): number {
    return Math.max(ANSWER_FRESH_MS, ANSWER_TIMES * this.#slowestMs);
  }

  /** X14: a replaced pod may still answer, and may lack writes that its successor acknowledged. */
  #mustBeInRaft({ member, memberSince = 0 }: PromiseAnswer): void {
    const { config, cluster } = this.#deps;
    const peer = config.peers.find((p) => p.name === member);
    if (peer === undefined || cluster.memberSince(peer.raftId) !== memberSince)
      throw new Error(`${member} answered from a pod that was removed or replaced`);
  }

  async #askOne(member: string): Promise<void> {
    const { config, peers, clock, raft, log } = this.#deps;
    const { signal } = this.abort;
    const askedAtMs = clock.monotonicMs();
    const request = {
      epoch: this.epoch,
      clusterId: config.clusterId,
      leaderTerm: raft.status().term,
    };
    try {
      const answer =
        member === config.member
          ? await this.#deps.promiseHere(this.epoch, signal)
          : await peers.promise(member, request, { signal, timeoutMs: PROMISE_TIMEOUT_MS });
      if (signal.aborted || answer.epoch !== this.epoch || answer.member !== member) return;
      this.#mustBeInRaft(answer);
      // This member's own answer has no timeout, and may have waited for a crash recovery.
      const tookMs = Math.min(PROMISE_TIMEOUT_MS, clock.monotonicMs() - askedAtMs);
      this.#slowestMs = Math.max(this.#slowestMs, tookMs);
      this.#answers.set(member, { promised: parseAnswer(answer), atMs: clock.monotonicMs() });
      const { source, whole } = answer;
      if (source === 'live' && !this.#firstMs.has(member)) this.#firstMs.set(member, tookMs);
      log.debug({ member, epoch: this.epoch, source, whole }, 'promise received');
      this.#onAnswer();
    } catch (error) {
      if (signal.aborted) return;
      this.#retryAtMs.set(member, clock.monotonicMs() + 100);
      log.debug({ member, error: String(error) }, 'no promise yet');
    }
  }
}

function parseAnswer(answer: PromiseAnswer): Promised {
  const executed = parseGtidSet(answer.executed);
  const content = parseGtidSet(answer.content);
  if (!containsGtids(content, executed))
    throw new Error(`${answer.member} reported an inconsistent GTID set`);
  return {
    member: answer.member,
    content,
    executed,
    purged: parseGtidSet(answer.purged),
    uuid: answer.serverUuid,
    whole: answer.whole,
    lastPrimaryEpoch: answer.lastPrimaryEpoch,
    candidate: answer.candidate,
    live: answer.source === 'live',
    priority: answer.priority,
    ...(answer.series !== undefined && { series: answer.series }),
  };
}
