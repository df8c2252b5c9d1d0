/**
 * The next step toward the desired voters, one at a time (docs/design/failover.md, "Membership").
 *
 * The raft leader changes raft's members, and the open primary changes the voters. A voter needs
 * the log to make promises, so it joins raft first and leaves it last. Readers remain raft
 * learners. No write depends on them, so they join and leave without a barrier.
 */
import {
  type ClusterState,
  currentPrimaryTerm,
  quorumOf,
  readersOf,
  wantedVoters,
} from './cluster-log.ts';
import { isStandby } from './site.ts';
import { planVoterChange, type VoterChange } from './voter-change.ts';

export interface ObservedMember {
  /** Its agent responds. Otherwise the other fields are unreliable. */
  readonly answers: boolean;
  /** It replicates from this epoch's primary, with both receiver and applier running. */
  readonly follows: boolean;
  /** Its receiver runs in this epoch, even if its applier has stopped or its data is unsound. */
  readonly receives: boolean;
  /** It still has every transaction that it acknowledged (I8). */
  readonly whole: boolean;
  readonly lagMs: number;
  /** Its receiver acknowledges. */
  readonly acknowledges: boolean;
  /** The config version that it has applied. */
  readonly appliedVersion: number;
  /** It has promised not to acknowledge in this epoch before this config version. */
  readonly silentBefore: number | null;
  /** The reason that it reports for not replicating yet. */
  readonly why: string;
}

export interface RaftMember {
  readonly id: number;
  readonly name: string;
  readonly voter: boolean;
  readonly connected: boolean;
  /** Its disk was replaced, so raft rejects it until it is removed and added again. */
  readonly refused: boolean;
}

export interface MembershipView {
  readonly self: string;
  readonly state: ClusterState;
  /** This member is the open primary. */
  readonly serves: boolean;
  readonly leads: boolean;
  readonly raft: readonly RaftMember[];
  readonly members: ReadonlyMap<string, ObservedMember>;
  /** This primary's current W. `actedOn` is the config version that it has acted on. */
  readonly waitsFor: number;
  readonly actedOn: number;
  /** The members that may replicate from this primary. */
  readonly admitted: ReadonlySet<string>;
  /** The admitted members that have since left or rejoined raft (X14). */
  readonly replaced: readonly string[];
  /** Commits have been waiting for longer than an acknowledgement normally takes. */
  readonly stuck: boolean;
}

export type MembershipStep =
  | { readonly do: 'rest' }
  | { readonly do: 'wait'; readonly reason: string; readonly message: string }
  | { readonly do: 'raft-learner' | 'raft-voter' | 'raft-remove'; readonly member: string }
  /** Puts the committed voter set and its W into effect on the primary. */
  | { readonly do: 'adopt'; readonly w: number }
  | { readonly do: 'admit' | 'dismiss'; readonly member: string }
  | { readonly do: 'nudge' }
  | { readonly do: 'hand-over'; readonly to: string }
  | { readonly do: 'change'; readonly change: VoterChange; readonly unreachable: boolean };

/** A joiner with more lag would delay commits once it is a voter. */
const MAX_JOINER_LAG_MS = 5_000;

export function nextMembershipStep(view: MembershipView): MembershipStep {
  return raftStep(view) ?? primaryStep(view) ?? { do: 'rest' };
}

function raftStep({ leads, raft, state, self, serves, members }: MembershipView) {
  if (!leads) return null;
  const { voters } = state.config;
  const wanted = wantedVoters(state);
  const step = (what: 'raft-learner' | 'raft-voter' | 'raft-remove', member: string) =>
    ({ do: what, member }) as const;
  const readers = readersOf(state).map(({ name }) => name);
  const votes = (name: string): boolean => voters.includes(name) || wanted.includes(name);
  const others = raft.filter((m) => m.name !== self);
  // A member that lost its disk has forgotten its raft votes, so it must rejoin as a learner.
  const gone = others.find(
    (m) => m.refused || (!votes(m.name) && (m.voter || !readers.includes(m.name))),
  );
  if (gone !== undefined && (!gone.voter || hasQuorumWithout(raft, gone)))
    return step('raft-remove', gone.name);
  // Demote a joiner that failed halfway, or it would count against raft's majority while down.
  const failedJoiner = others.find((m) => m.voter && !m.connected && !voters.includes(m.name));
  if (failedJoiner !== undefined) return step('raft-learner', failedJoiner.name);
  const known = new Set(raft.map((m) => m.name));
  const missing = [...new Set([...wanted, ...voters, ...readers])].find((name) => !known.has(name));
  if (missing !== undefined) return step('raft-learner', missing);
  const learner = others.find(
    (m) =>
      !m.voter &&
      m.connected &&
      (voters.includes(m.name) ||
        (wanted.includes(m.name) && serves && isReady(members.get(m.name)))),
  );
  return learner === undefined ? null : step('raft-voter', learner.name);
}

function hasQuorumWithout(raft: readonly RaftMember[], gone: RaftMember): boolean {
  const left = raft.filter((m) => m.voter && m !== gone);
  return left.filter((m) => m.connected).length >= quorumOf(left.length);
}

function isReady(seen: ObservedMember | undefined): boolean {
  return seen?.answers === true && seen.follows && seen.whole && seen.lagMs <= MAX_JOINER_LAG_MS;
}

function primaryStep(view: MembershipView): MembershipStep | null {
  const { serves, state, self, members, waitsFor, actedOn, admitted, stuck } = view;
  if (!serves || currentPrimaryTerm(state)?.primary !== self) return null;
  const { config } = state;
  // Commits still wait for the last replica, and cutting it off can take a second.
  if (actedOn < config.version && config.w === 0) return { do: 'adopt', w: 0 };
  // Do this before counting acknowledgements, which may come from the member's old disk (X14).
  const [replaced] = view.replaced;
  if (replaced !== undefined) return { do: 'admit', member: replaced };
  if (actedOn < config.version) {
    if (config.w <= waitsFor || acknowledging(view, config.voters) >= config.w)
      return { do: 'adopt', w: config.w };
    return wait(
      'AwaitingAcknowledgements',
      `the voters are ${config.voters.join(', ')}; waiting for ${config.w} of them to acknowledge commits`,
    );
  }
  const known = [...wantedVoters(state), ...readersOf(state).map(({ name }) => name)];
  const outside = known.find((name) => mayBeAdmitted(view, name));
  if (outside !== undefined) return { do: 'admit', member: outside };
  const unwanted = [...admitted].find(
    (name) => !known.includes(name) && !config.voters.includes(name),
  );
  if (unwanted !== undefined) return { do: 'dismiss', member: unwanted };
  // An abandoned change needs its own entry, because the original proposal may still commit (I12).
  const begun =
    waitsFor !== config.w ||
    config.voters.some(
      (v) =>
        (v !== self && !admitted.has(v)) || (members.get(v)?.silentBefore ?? 0) > config.version,
    );
  const cancel = { do: 'change', change: planVoterChange(config, config.voters) } as const;
  // Cancel if commits block (a voter failed after the leaver stopped), not on a missed report.
  if (begun && stuck) return { ...cancel, unreachable: false };
  if (stuck && acknowledging(view, config.voters) >= waitsFor) return { do: 'nudge' };
  return changeStep(view) ?? (begun ? { ...cancel, unreachable: false } : null);
}

/** A reader or returning member must have the current config version and not be acknowledging. */
function mayBeAdmitted({ admitted, state, members, self }: MembershipView, name: string): boolean {
  const seen = members.get(name);
  if (name === self || admitted.has(name) || seen === undefined || !seen.answers) return false;
  if (state.config.voters.includes(name)) return false;
  return seen.appliedVersion >= state.config.version && !seen.acknowledges;
}

function changeStep(view: MembershipView): MembershipStep | null {
  const { state, self, members, raft } = view;
  const { voters } = state.config;
  const wanted = wantedVoters(state);
  const joiners = wanted.filter((name) => !voters.includes(name));
  const leavers = voters.filter((name) => !wanted.includes(name));
  if (leavers.includes(self)) {
    const to = voters.find((name) => wanted.includes(name) && isReady(members.get(name)));
    if (to !== undefined) return { do: 'hand-over', to };
  }
  const inRaft = new Set(raft.filter((m) => m.voter).map((m) => m.name));
  const ready = joiners.find((name) => inRaft.has(name) && isReady(members.get(name)));
  if (ready !== undefined) return change(view, [...voters, ready], false);
  const others = leavers.filter((name) => name !== self);
  const mayShrink = others.length > 0 && voters.length > wanted.length;
  if (mayShrink || (joiners.length === 0 && others.length > 0)) {
    const away = others.find((name) => members.get(name)?.answers !== true);
    // Prefer a leaver that does not acknowledge, because no commit depends on it.
    const idle = others.find((name) => acknowledging(view, [name]) === 0);
    const leaver = away ?? idle ?? others.at(-1) ?? '';
    return change(
      view,
      voters.filter((name) => name !== leaver),
      away !== undefined,
    );
  }
  const [first] = joiners;
  if (first === undefined) return leavers.length > 0 ? awaitSuccessor(self) : null;
  const why = members.get(first)?.why ?? '';
  return wait(
    'JoinerCatchesUp',
    `${first} will become a voter when it has caught up${why === '' ? ': it does not answer yet' : `: ${why}`}`,
  );
}

function awaitSuccessor(self: string): MembershipStep {
  return wait('AwaitingSuccessor', `${self} will be removed when another voter can take over`);
}

function change(
  view: MembershipView,
  voters: readonly string[],
  unreachable: boolean,
): MembershipStep {
  const { config } = view.state;
  const plan = planVoterChange(config, voters);
  const inBoth = config.voters.filter((name) => voters.includes(name));
  // The barrier needs only receivers, and a broken voter may need the joiner for its rebuild (I13).
  const available = acknowledging(view, inBoth, plan.joiner === null ? 'follows' : 'receives');
  if (plan.waitBefore > 0 && plan.barrier && available < plan.waitBefore && plan.silence !== null)
    return wait(
      'AwaitingVoters',
      `${plan.leaver} will be removed when ${plan.waitBefore} of the remaining voters acknowledge commits; now ${available} do`,
    );
  if (available < plan.waitBefore && plan.joiner !== null)
    return wait(
      'AwaitingVoters',
      `${plan.joiner} will become a voter when ${plan.waitBefore} voters acknowledge commits; now ${available} do`,
    );
  return { do: 'change', change: plan, unreachable };
}

/** Counts the members that acknowledge commits or, on a standby, would after a promotion. */
function acknowledging(
  { members, self, state }: MembershipView,
  of: readonly string[],
  required: 'follows' | 'receives' = 'follows',
): number {
  return of.filter((name) => {
    const seen = members.get(name);
    const isConnected = name !== self && seen?.answers === true && seen[required];
    return isConnected && (seen.acknowledges || isStandby(state));
  }).length;
}

function wait(reason: string, message: string): MembershipStep {
  return { do: 'wait', reason, message };
}
