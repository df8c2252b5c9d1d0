/**
 * Performs the steps that core/membership.ts chooses: the raft leader changes the raft members, and
 * the open primary changes the voters. This runs outside the member's turn, because a promise must
 * not wait for a barrier. Any statement here may fail or take effect late. Only the `members` entry
 * is decisive, and it is rejected outside its epoch.
 */

import { isDeepStrictEqual } from 'node:util';
import type { MemberReport } from '@radondb/api';
import { assertNever, Bell, timeoutSignal } from '@radondb/runtime';
import { peerNamed } from '../../cluster/peers-of.ts';
import {
  type ClusterState,
  readersOf,
  type SettingsEntry,
  wantedVoters,
} from '../../core/cluster-log.ts';
import {
  type MembershipStep,
  type MembershipView,
  nextMembershipStep,
  type ObservedMember,
  type RaftMember,
} from '../../core/membership.ts';
import { isStandby } from '../../core/site.ts';
import type { RaftNode } from '../../ports.ts';
import type { MemberContext } from '../context.ts';
import type { Member } from '../member.ts';
import { admitMembers, replacedMembers } from '../replication/admit.ts';
import {
  admittedWithout,
  BARRIER_MS,
  changeVoters,
  isOpenPrimary,
  reportMembership,
  setWaitCount,
} from './change-voters.ts';

const CHECK_MS = 250;
const IDLE_MS = 1_000;
const STATUS_MS = 1_500;
const RAFT_MS = 10_000;
const SWITCHOVER_MS = 20_000;
/** A commit that waits longer than this may have lost its acknowledgement. */
const STUCK_MS = 1_000;
const CHANGING = 'changing the cluster membership';
const WITHOUT_CHANGE: Partial<Record<MembershipStep['do'], string>> = {
  nudge: 'committing a transaction to release waiting commits',
  admit: 'admitting a replica',
  adopt: 'applying the voter set',
};

interface NewDisk {
  readonly incarnation: string;
  readonly replaces: readonly string[];
}

export class Membership {
  readonly #context: MemberContext;
  readonly #raft: RaftNode;
  readonly #member: Pick<Member, 'switchover'>;
  readonly #bell = new Bell();
  /** By raft ID, the members that raft refuses because their disk was replaced. */
  readonly #refused = new Map<number, NewDisk>();
  /** The refused members that have been removed from raft, and will rejoin with the new disk. */
  readonly #returning = new Map<number, NewDisk>();
  #waitingSinceMs: number | null = null;
  #doing = CHANGING;
  /** The error of the last attempt. A step that keeps failing, as on a full disk, is logged once. */
  #failure: string | null = null;
  /** The change in progress. A leaving voter may already have stopped acknowledging for it. */
  #begun: { readonly epoch: number; readonly version: number } | null = null;

  constructor(context: MemberContext, raft: RaftNode, member: Pick<Member, 'switchover'>) {
    this.#context = context;
    this.#raft = raft;
    this.#member = member;
    context.cluster.subscribe(() => this.#bell.ring());
    raft.watch((event) => {
      if (event.type === 'membership') this.#membersChanged();
      if (event.type === 'peer-refused') {
        const { incarnation, replaces } = event;
        // For a non-member, raft accepts the first disk that connects, which may be the old one.
        if (this.#isInRaft(event.id)) this.#refused.set(event.id, { incarnation, replaces });
        this.#bell.ring();
        // The refusal is reported only once, so a disconnect of the old pod must not clear it.
      } else if (event.type === 'peer' && event.connected) this.#refused.delete(event.id);
    });
  }

  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const delayMs = await this.#once(signal).catch((error: unknown) => {
        if (!signal.aborted && this.#failure !== String(error))
          this.#context.log.warn({ error: String(error) }, `${this.#doing} failed; retrying`);
        this.#failure = String(error);
        return CHECK_MS;
      });
      if (delayMs > 0) await this.#bell.tick(delayMs, signal);
    }
  }

  async #once(signal: AbortSignal): Promise<number> {
    if (this.#isSettled()) {
      this.#failure = null;
      this.#context.findings.clear('MembersAsWanted');
      return IDLE_MS;
    }
    const step = nextMembershipStep(await this.#view());
    if (signal.aborted) return 0;
    if (step.do === 'rest') {
      this.#context.findings.clear('MembersAsWanted');
      return CHECK_MS;
    }
    if (step.do === 'wait') {
      reportMembership(this.#context, step.reason, step.message);
      return CHECK_MS;
    }
    const doing = WITHOUT_CHANGE[step.do] ?? CHANGING;
    const voters = step.do === 'change' ? step.change.voters : undefined;
    if (this.#failure === null || doing !== this.#doing)
      this.#context.log.info({ ...step, change: undefined, voters }, doing);
    this.#doing = doing;
    await this.#perform(step, signal);
    this.#failure = null;
    return 0;
  }

  /** A local check that avoids querying the peers in the usual case, when nothing has to change. */
  #isSettled(): boolean {
    const { cluster, file, config, primaryState } = this.#context;
    const { state } = cluster;
    if (!cluster.caughtUp || state.clusterId === null) return true;
    const serves = isOpenPrimary(this.#context);
    const { role, members } = this.#raft.status();
    if (!serves && role !== 'leader') return true;
    const wanted = wantedVoters(state);
    const { voters, w, version } = state.config;
    const readers = readersOf(state).map(({ name }) => name);
    const same = (a: readonly string[], b: readonly string[]): boolean =>
      a.length === b.length && a.every((name) => b.includes(name));
    const inRaft = members.filter((m) => m.voter).map((m) => this.#nameOf(m));
    const asWanted =
      same(wanted, voters) &&
      same(inRaft, voters) &&
      members.length === voters.length + readers.length &&
      this.#refused.size === 0;
    if (!asWanted || !serves) return asWanted;
    const { admitted } = primaryState;
    const everybody = [...voters, ...readers];
    return (
      primaryState.waitsFor === w &&
      file.record.configVersion >= version &&
      !this.#isChanging() &&
      !this.#isStuck() &&
      replacedMembers(this.#context).length === 0 &&
      everybody.every((name) => name === config.member || admitted.has(name)) &&
      [...admitted.keys()].every((name) => everybody.includes(name))
    );
  }

  /** Another primary may have completed or abandoned the change that this one began. */
  #isChanging(): boolean {
    const { epoch, config } = this.#context.cluster.state;
    return this.#begun?.epoch === epoch && this.#begun.version > config.version;
  }

  #isStuck(): boolean {
    const { clock, observed } = this.#context;
    const waits = (observed.observation?.semiSync.waitSessions ?? 0) > 0;
    this.#waitingSinceMs = waits ? (this.#waitingSinceMs ?? clock.monotonicMs()) : null;
    return this.#waitingSinceMs !== null && clock.monotonicMs() - this.#waitingSinceMs > STUCK_MS;
  }

  #nameOf(member: { readonly id: number; readonly context?: string }): string {
    const peer = this.#context.config.peers.find((p) => p.raftId === member.id);
    return member.context ?? peer?.name ?? String(member.id);
  }

  async #view(): Promise<MembershipView> {
    const { config, cluster, file, primaryState } = this.#context;
    const { state } = cluster;
    const status = this.#raft.status();
    const connected = new Map(status.peers.map((p) => [p.id, p.connected]));
    const raft = status.members.map(
      (m): RaftMember => ({
        id: m.id,
        name: this.#nameOf(m),
        voter: m.voter,
        connected: m.id === config.raftId || connected.get(m.id) === true,
        refused: this.#refused.has(m.id),
      }),
    );
    const readers = readersOf(state).map(({ name }) => name);
    const names = new Set([...wantedVoters(state), ...state.config.voters, ...readers]);
    names.delete(config.member);
    const members = await Promise.all(
      [...names].map(async (name) => [name, await this.#observe(name)] as const),
    );
    return {
      self: config.member,
      state: cluster.state,
      serves: isOpenPrimary(this.#context),
      leads: this.#raft.status().role === 'leader',
      raft,
      members: new Map(members),
      waitsFor: primaryState.waitsFor,
      actedOn: file.record.configVersion,
      admitted: new Set(primaryState.admitted.keys()),
      replaced: replacedMembers(this.#context),
      stuck: this.#isStuck(),
    };
  }

  async #observe(name: string): Promise<ObservedMember> {
    const { peers, cluster } = this.#context;
    try {
      return observedMember(
        await peers.status(name, { timeoutMs: STATUS_MS }),
        cluster.state.epoch,
      );
    } catch {
      return UNREACHABLE;
    }
  }

  async #perform(
    step: Exclude<MembershipStep, { do: 'rest' | 'wait' }>,
    signal: AbortSignal,
  ): Promise<void> {
    const context = this.#context;
    const { admitted } = context.primaryState;
    switch (step.do) {
      case 'raft-learner':
        reportMembership(this.#context, 'Joining', `${step.member} is receiving the cluster log`);
        return await this.#raftChange('add-learner', step.member, signal);
      case 'raft-voter':
        reportMembership(this.#context, 'Joining', `${step.member} is becoming a raft voter`);
        return await this.#raftChange('add-voter', step.member, signal);
      case 'raft-remove':
        reportMembership(this.#context, 'Leaving', `${step.member} is leaving raft`);
        return await this.#raftChange('remove', step.member, signal);
      case 'adopt':
        return await this.#adopt(step.w);
      case 'admit':
        return await admitMembers(context, [...admitted.keys(), step.member]);
      case 'dismiss':
        return await admitMembers(context, admittedWithout(this.#context, step.member));
      case 'nudge':
        this.#waitingSinceMs = null;
        return await context.server.sql.nudge(context.cluster.state.epoch, BARRIER_MS);
      case 'hand-over': {
        reportMembership(
          this.#context,
          'Leaving',
          `switching over from ${context.config.member} to ${step.to}`,
        );
        const within = timeoutSignal(SWITCHOVER_MS, signal);
        await this.#member.switchover({ to: step.to, timeoutMs: SWITCHOVER_MS }, within);
        return;
      }
      case 'change': {
        // Nobody acknowledges on a standby, and its next primary must hold the floor (D4).
        const plain = isStandby(context.cluster.state) && { silence: null, barrier: false };
        this.#begun = { epoch: context.cluster.state.epoch, version: step.change.version };
        return await changeVoters(
          this.#context,
          { ...step.change, ...plain },
          step.unreachable,
          signal,
        );
      }
      default:
        return assertNever(step, 'step');
    }
  }

  async #raftChange(
    op: 'add-learner' | 'add-voter' | 'remove',
    name: string,
    signal: AbortSignal,
  ): Promise<void> {
    const known = this.#raft.status().members.find((m) => this.#nameOf(m) === name);
    const id = known?.id ?? peerNamed(this.#context.config, name).raftId;
    const disk = op === 'add-learner' ? this.#returning.get(id) : undefined;
    // The cluster log no longer has the address of a member that has left.
    const change =
      op === 'remove'
        ? { op, id }
        : { op, id, context: name, address: this.#raftAddress(name), ...(disk && { disk }) };
    await this.#raft.changeMembership([change], { timeoutMs: RAFT_MS, signal });
  }

  #isInRaft(id: number): boolean {
    return this.#raft.status().members.some((it) => it.id === id);
  }

  /** Runs on every member, because the raft leader may change before the refused disk rejoins. */
  #membersChanged(): void {
    for (const [id, disk] of this.#refused) {
      if (this.#isInRaft(id)) continue;
      this.#refused.delete(id);
      this.#returning.set(id, disk);
    }
    for (const id of this.#returning.keys()) if (this.#isInRaft(id)) this.#returning.delete(id);
    this.#bell.ring();
  }

  #raftAddress(name: string): string {
    const { host, raftPort } = peerNamed(this.#context.config, name);
    return `${host}:${raftPort}`;
  }

  /** Applies a newer `members` entry (I12): sets its W, and lets all its voters connect. */
  async #adopt(w: number): Promise<void> {
    const { cluster, file, primaryState } = this.#context;
    const { version, voters } = cluster.state.config;
    await setWaitCount(this.#context, w);
    const readers = readersOf(cluster.state).map(({ name }) => name);
    const known = [...wantedVoters(cluster.state), ...readers];
    const kept = [...primaryState.admitted.keys()].filter((name) => known.includes(name));
    await admitMembers(this.#context, [...kept, ...voters]);
    await file.update({ configVersion: Math.max(version, file.record.configVersion) });
    if (this.#begun !== null && this.#begun.version <= version) this.#begun = null;
  }
}

const UNREACHABLE: ObservedMember = Object.freeze({
  answers: false,
  follows: false,
  receives: false,
  whole: false,
  lagMs: 0,
  acknowledges: false,
  appliedVersion: 0,
  silentBefore: null,
  why: '',
});

function observedMember(report: MemberReport, epoch: number): ObservedMember {
  const { mysql } = report;
  const isReplica =
    ['following', 'catching-up'].includes(report.state) && report.log.epoch === epoch;
  const receives = isReplica && mysql?.ioRunning === true;
  return {
    answers: true,
    follows: receives && report.state === 'following' && mysql.sqlRunning,
    receives,
    whole: !report.amnesiac,
    // The lag is unknown until the replica has caught up once.
    lagMs: mysql?.lagMs ?? Number.MAX_SAFE_INTEGER,
    // The receiver may still acknowledge while mysqld answers no queries.
    acknowledges: mysql?.semiSyncReplica ?? report.mysqldPid !== null,
    appliedVersion: report.log.configVersion,
    silentBefore: report.silentBefore ?? null,
    why: report.why,
  };
}

/** Whether the request matches the settings that the cluster log already has. */
export function isSameMembership(
  settings: NonNullable<ClusterState['settings']>,
  asked: Pick<SettingsEntry, 'members' | 'readers'>,
): boolean {
  const { members, readers = [] } = asked;
  const known = new Map(settings.directory.map((m) => [m.name, m]));
  const addresses = [...members, ...readers.map(({ delaySeconds: _delay, ...address }) => address)];
  return (
    isDeepStrictEqual(
      settings.wanted,
      members.map(({ name }) => name),
    ) &&
    isDeepStrictEqual(
      settings.readers,
      readers.map(({ name, delaySeconds }) => ({ name, delaySeconds })),
    ) &&
    addresses.every((address) => isDeepStrictEqual(known.get(address.name), address))
  );
}
