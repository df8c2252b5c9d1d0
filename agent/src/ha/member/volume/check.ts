/**
 * Finds out whether this member's volume has gone back in time (I14). Until a starting agent has
 * caught up, it accepts raft messages only from peers that it has asked for its last stamp.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { StampAnswer, StampRequest } from '@radondb/api/agent-protocol';
import { codeOf, messageOf, tick } from '@radondb/runtime';
import type { VolumeStamps } from '../../disk/volume-stamps.ts';
import type { RaftNode } from '../../ports.ts';
import type { MemberContext } from '../context.ts';
import { renewUuid } from '../server-uuids.ts';
import { SupersededError } from '../superseded-error.ts';
import { judgeVolume, type VolumeVerdict } from './verdict.ts';

/** The longest time that the start of mysqld waits for a peer. */
const CONFIRM_MS = 500;
const MAJORITY_MS = 300;
const ROUND_MS = 100;
const STAMP_MS = 500;
const CONDITION = 'VolumeCurrent';
/** An unsupported agent may keep no stamps, and its peers must be able to start and replace it. */
const KNOWS_NOTHING: StampAnswer = Object.freeze({
  stamp: 0,
  isFirstHand: false,
  wentBack: false,
  hasMajority: false,
  voters: [],
});

export interface VolumeCheckParts {
  readonly stamps: VolumeStamps;
  readonly raft: RaftNode;
  /** Closes the raft connections of a peer, which then has to be admitted again. */
  disconnect(raftId: number): void;
}

export class VolumeCheck {
  readonly #context: MemberContext;
  readonly #parts: VolumeCheckParts;
  readonly #answers = new Map<string, StampAnswer>();
  /** Raft already treats a member with a new log as one that has lost its disk. */
  readonly #hasNewLog: boolean;
  #verdict: VolumeVerdict = 'unconfirmed';
  #isStamped = false;

  constructor(context: MemberContext, parts: VolumeCheckParts) {
    this.#context = context;
    this.#parts = parts;
    this.#hasNewLog = parts.raft.status().commitIndex <= 1 && parts.raft.status().term <= 1;
  }

  /** The stamp for health reports. An unchecked one must not replace what the peers remember. */
  get reported(): { readonly volumeStamp?: number } {
    return this.#isStamped ? { volumeStamp: this.#parts.stamps.own } : {};
  }

  /** The member must neither vote nor act on its cluster log. */
  get isHeld(): boolean {
    return this.#verdict === 'wait' || this.#verdict === 'rejoin';
  }

  /** Renews `server_uuid` unless a peer confirms the volume. Call it before the member's first step. */
  async begin(): Promise<void> {
    await new Promise<void>((resolve) => {
      setTimeout(resolve, CONFIRM_MS).unref();
      const asked = this.#others().map(async ({ name }) => {
        await this.#ask(name);
        if (this.#verdict !== 'unconfirmed') resolve();
      });
      void Promise.all(asked).then(() => resolve());
    });
    if (this.#verdict !== 'current') await renewUuid(this.#context);
  }

  /** Whether raft may receive messages from this peer. */
  async mayHear(name: string): Promise<boolean> {
    return (this.#answers.has(name) || (await this.#ask(name))) && !this.isHeld;
  }

  /** Resolves to true if the member has to rejoin, and to false when it has caught up. */
  async mustRejoin(signal: AbortSignal): Promise<boolean> {
    for (; !signal.aborted && !this.#context.cluster.caughtUp; await sleep(ROUND_MS)) {
      if (this.#verdict === 'wait')
        await Promise.all(this.#others().map(({ name }) => this.#ask(name)));
      if (this.#verdict === 'rejoin') return true;
    }
    return false;
  }

  async answer(caller: string, request: StampRequest, signal: AbortSignal): Promise<StampAnswer> {
    const { config, cluster } = this.#context;
    if (request.clusterId !== config.clusterId)
      throw new SupersededError('the request is for another cluster');
    const known = this.#parts.stamps.of(config.peers.find((p) => p.name === caller)?.raftId ?? 0);
    const wentBack = this.isHeld || (this.#verdict === 'no-majority-left' && !cluster.caughtUp);
    const hasMajority =
      known.stamp > request.stamp &&
      !wentBack &&
      (await cluster.confirm({ timeoutMs: MAJORITY_MS, signal }).then(
        () => true,
        () => false,
      ));
    return { ...known, wentBack, hasMajority, voters: cluster.state.config.voters };
  }

  /** Call it after each health report. */
  hearStamps(): void {
    for (const { name, raftId } of this.#others()) {
      const stamp = this.#context.health?.of(name)?.health.volumeStamp;
      if (stamp !== undefined) this.#parts.stamps.hear(raftId, stamp);
    }
  }

  /** Advances the stamp whenever the member has more to forget. Call it after catching up. */
  async keepStamping(signal: AbortSignal): Promise<void> {
    const { clock, file, log, observed } = this.#context;
    const { stamps, raft } = this.#parts;
    for (let stamped = ''; !signal.aborted; await tick(STAMP_MS, signal)) {
      const { term, commitIndex } = raft.status();
      const { executed, retrieved } = observed.observation ?? {};
      const content = [term, commitIndex, file.record.promise, executed, retrieved].join();
      // The time orders the stamps of different disks of one member too.
      const next = content === stamped ? stamps.own : Math.max(stamps.own + 1, clock.unixMs());
      try {
        await stamps.save(next);
        stamped = content;
        this.#isStamped = true;
      } catch (error) {
        // The disk probe and the space guard report the cause.
        log.debug({ error: messageOf(error) }, 'cannot save the stamp of the volume');
      }
    }
  }

  #others(): MemberContext['config']['peers'] {
    const { config } = this.#context;
    return config.peers.filter(({ name }) => name !== config.member);
  }

  get #isDecided(): boolean {
    const isFinal = this.#verdict === 'rejoin' || this.#verdict === 'no-majority-left';
    return isFinal || this.#hasNewLog || this.#context.cluster.caughtUp;
  }

  /** Returns false if the peer's answer is needed and did not come. */
  async #ask(name: string): Promise<boolean> {
    if (this.#isDecided) return true;
    const { config, peers } = this.#context;
    const stamp = this.#parts.stamps.own;
    const answer = await peers
      .volumeStamp(name, { clusterId: config.clusterId, stamp })
      .catch((error: unknown) => (codeOf(error) === 'NOT_FOUND' ? KNOWS_NOTHING : null));
    if (this.#isDecided) return true;
    if (answer === null) return false;
    // A peer that has since lost its own disk does not withdraw what it knew.
    const known = Math.max(answer.stamp, this.#answers.get(name)?.stamp ?? 0);
    this.#answers.set(name, { ...answer, stamp: known });
    this.#become(judgeVolume({ member: config.member, stamp }, this.#answers));
    return true;
  }

  #become(verdict: VolumeVerdict): void {
    if (verdict === this.#verdict) return;
    this.#verdict = verdict;
    const { findings, log } = this.#context;
    if (this.isHeld) {
      for (const { raftId } of this.#others()) this.#parts.disconnect(raftId);
      const message =
        'its volume has gone back to an earlier state and may lack acknowledged writes. It rejoins when the other voters with current volumes have a majority';
      findings.report({ type: CONDITION, status: 'False', reason: 'VolumeWentBack', message });
    } else if (verdict === 'no-majority-left') {
      findings.clear(CONDITION);
      log.warn(
        {},
        'this volume has gone back to an earlier state, and the current volumes are not a majority; continuing with all volumes as they are',
      );
    }
  }
}
