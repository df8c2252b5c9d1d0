/**
 * What is done next so that those vote who are wanted (docs/design/failover.md, "Membership"): one voter at a time. Pure; the shell is agent/src/member/membership.ts.
 *
 * The raft leader moves raft's own members, the open primary the voters. Always voters ⊆ raft's members: a voter that is sent no log
 * could promise nothing. So raft comes first when one joins, and last when one leaves. Readers are raft's learners and stay that; as no
 * write depends on them, they come and go without a barrier.
 */
import {
  type ClusterState,
  currentPrimaryship,
  quorumOf,
  readersOf,
  wantedVoters,
} from './cluster-log.ts';
import { isStandby } from './site.ts';
import { planVoterChange, type VoterChange } from './voter-change.ts';

/** What is known of a member now. */
export interface MemberSeen {
  /** It answers. What follows is nothing but a guess otherwise. */
  readonly answers: boolean;
  /** Follows the primary of this epoch; both threads run. */
  readonly follows: boolean;
  /** Its receiver runs in this epoch, even if its applier has stopped or its data is unsound. */
  readonly receives: boolean;
  /** I8. */
  readonly whole: boolean;
  readonly lagMs: number;
  /** Its receiver acknowledges. */
  readonly acknowledges: boolean;
  /** The version of the voters that it has applied. */
  readonly appliedVersion: number;
  /** It gave its word not to acknowledge before this version, in this epoch. */
  readonly silentBefore: number | null;
  /** In its own words: why it does not follow yet. */
  readonly why: string;
}

export interface RaftMember {
  readonly id: number;
  readonly name: string;
  readonly voter: boolean;
  readonly connected: boolean;
  /** It came with another disk than before, so raft refuses it until it was removed and added again. */
  readonly refused: boolean;
}

export interface MembershipView {
  readonly self: string;
  readonly state: ClusterState;
  /** This member is the open primary. */
  readonly serves: boolean;
  readonly leads: boolean;
  readonly raft: readonly RaftMember[];
  readonly members: ReadonlyMap<string, MemberSeen>;
  /** Of this primary: what its commits wait for, and the version of the voters that it has acted on. */
  readonly waitsFor: number;
  readonly actedOn: number;
  /** Names that may connect to this primary. */
  readonly admitted: ReadonlySet<string>;
  /** Of them: who was taken into raft anew since, or is not in it. */
  readonly replaced: readonly string[];
  /** Commits wait, for longer than an acknowledgement takes. */
  readonly stuck: boolean;
}

export type MembershipStep =
  | { readonly do: 'rest' }
  | { readonly do: 'wait'; readonly reason: string; readonly message: string }
  | { readonly do: 'raft-learner' | 'raft-voter' | 'raft-remove'; readonly member: string }
  /** Sets W, and lets all voters and whoever else is named connect. */
  | { readonly do: 'adopt'; readonly w: number }
  | { readonly do: 'admit' | 'dismiss'; readonly member: string }
  | { readonly do: 'nudge' }
  | { readonly do: 'hand-over'; readonly to: string }
  | { readonly do: 'change'; readonly change: VoterChange; readonly unreachable: boolean };

/** A joiner that lags more would hold up commits when it counts. */
const NEAR_MS = 5_000;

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
  // Whoever has lost its disk has forgotten its votes: it is a new one to raft, and comes back as a learner.
  const gone = others.find(
    (m) => m.refused || (!votes(m.name) && (m.voter || !readers.includes(m.name))),
  );
  if (gone !== undefined && (!gone.voter || hasQuorumWithout(raft, gone)))
    return step('raft-remove', gone.name);
  // One that died before it voted here would count against raft's majority for as long as it is away.
  const half = others.find((m) => m.voter && !m.connected && !voters.includes(m.name));
  if (half !== undefined) return step('raft-learner', half.name);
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

function isReady(seen: MemberSeen | undefined): boolean {
  return seen?.answers === true && seen.follows && seen.whole && seen.lagMs <= NEAR_MS;
}

function primaryStep(view: MembershipView): MembershipStep | null {
  const { serves, state, self, members, waitsFor, actedOn, admitted, stuck } = view;
  if (!serves || currentPrimaryship(state)?.primary !== self) return null;
  const { config } = state;
  // Commits still wait for the last replica, and cutting it off can take a second.
  if (actedOn < config.version && config.w === 0) return { do: 'adopt', w: 0 };
  // Before anything that counts its acknowledgements: they may be the old disk's (X14).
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
  const stranger = [...admitted].find(
    (name) => !known.includes(name) && !config.voters.includes(name),
  );
  if (stranger !== undefined) return { do: 'dismiss', member: stranger };
  // A change that was begun and does not go on ends with an entry of its own: the other one may still be committed (I12).
  const begun =
    waitsFor !== config.w ||
    config.voters.some(
      (v) =>
        (v !== self && !admitted.has(v)) || (members.get(v)?.silentBefore ?? 0) > config.version,
    );
  const takeBack = { do: 'change', change: planVoterChange(config, config.voters) } as const;
  // Its leaver has stopped acknowledging, and another voter is gone, whatever it said last. A moment's silence is no reason.
  if (begun && stuck) return { ...takeBack, unreachable: false };
  if (stuck && acknowledging(view, config.voters) >= waitsFor) return { do: 'nudge' };
  return changeStep(view) ?? (begun ? { ...takeBack, unreachable: false } : null);
}

/** A reader, or locked out and wanted again; and it says that it knows the voters of now and does not acknowledge. */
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
    // Whoever does not acknowledge leaves without anybody having to take over from it.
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
  const there = acknowledging(view, inBoth, plan.joiner === null ? 'follows' : 'receives');
  if (plan.waitBefore > 0 && plan.barrier && there < plan.waitBefore && plan.silence !== null)
    return wait(
      'AwaitingVoters',
      `${plan.leaver} will be removed when ${plan.waitBefore} of the remaining voters acknowledge commits; now ${there} do`,
    );
  if (there < plan.waitBefore && plan.joiner !== null)
    return wait(
      'AwaitingVoters',
      `${plan.joiner} will become a voter when ${plan.waitBefore} voters acknowledge commits; now ${there} do`,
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
