/**
 * Chooses the primary from the promises of an epoch (I4). Speed and preferences never make a member
 * eligible. They only rank members that are equally safe.
 */
import {
  containsGtids,
  countGtids,
  EMPTY_GTIDS,
  type GtidSet,
  gtidsOfUuid,
  isEmptyGtids,
  parseGtidSet,
  subtractGtids,
  unionGtids,
} from '@radondb/api';
import { type ElectionSettings, rankOf } from '@radondb/api/agent-protocol';
import { chooseLead } from './choose-lead.ts';
import {
  type ClusterState,
  failedPromotions,
  lastOpened,
  noOpsOf,
  type PrimaryTerm,
  quorumOf,
} from './cluster-log.ts';
import { beyond, unsentGtids } from './content.ts';
import { outsideOf } from './history.ts';
import type { Promised } from './promised.ts';
import { isAvoided, isKnownToDiffer } from './roles.ts';
import { otherSeriesAmong } from './series.ts';
import { peerOf, type SiteState } from './site.ts';
import { slownessAmong, timeToOpenMs } from './time-to-open.ts';

export type { Promised };

export type Choice =
  | {
      readonly kind: 'elect';
      readonly member: string;
      readonly uuid: string;
      readonly base: GtidSet;
      readonly void_: ReadonlyMap<string, GtidSet>;
    }
  | {
      readonly kind: 'wait';
      readonly reason: 'NoFenceQuorum' | 'NoDataQuorum' | 'NoCandidate';
      readonly message: string;
    }
  | { readonly kind: 'stop'; readonly reason: 'Incomparable'; readonly message: string };

export interface ChoosePreferences {
  /** `prefer` is a switchover's target. With automatic failover off, both are the last primary. */
  readonly prefer: string | null;
  readonly only: string | null;
  readonly election?: ElectionSettings | undefined;
}

const NO_PREFERENCES: ChoosePreferences = { prefer: null, only: null };

/** h of I4: the newest epoch whose writes a member holds, or else the last opened epoch. */
export function historyOf(state: ClusterState, promises: readonly Promised[]): PrimaryTerm | null {
  return historiesOf(state, promises)[0] ?? null;
}

/**
 * h of I4, followed by its fallbacks down to the last opened epoch. An epoch that never opened
 * acknowledged no client write, so each of these histories has every acknowledged write. A fallback
 * is needed when the writes of a later epoch survive only on errant members.
 */
function historiesOf(
  state: ClusterState,
  promises: readonly Promised[],
): readonly (PrimaryTerm | null)[] {
  const last = lastOpened(state);
  // A site that is being promoted continues the history that it has followed.
  const writer = state.site?.writer;
  const opened = last && writer ? { ...last, writer } : last;
  const elected = state.lineage.filter((p) => p.epoch > (opened?.epoch ?? 0) && !p.writer);
  const held = elected.filter((p) => promises.some((answer) => hasWritesOf(p, answer.content)));
  return opened === null && held.length > 0 ? held.toReversed() : [...held.toReversed(), opened];
}

function hasWritesOf(p: PrimaryTerm, content: GtidSet): boolean {
  return !isEmptyGtids(subtractGtids(gtidsOfUuid(content, p.uuid), parseGtidSet(p.base)));
}

/** The diverged (void) transactions of `content`: those outside the surviving history (I4). */
export function voidContent(content: GtidSet, history: PrimaryTerm | null): GtidSet {
  return history === null ? content : beyond(content, history);
}

/**
 * A stopped former primary may have transactions that no other member has, which makes it the only
 * candidate. To avoid waiting for its restart, its promise is ignored if the running members form a
 * quorum: any Q promises cover every acknowledged write (I2, I3). It is still chosen if the running
 * candidate is a last resort, differs, has failed more promotions, or would take longer to open.
 *
 * The last does not apply if it has such transactions. Its recovery would commit them, and it would
 * need a clone if it then proved slower. It rewinds instead, and takes over if it is ready first.
 */
export function choosePrimary(
  state: ClusterState,
  promises: readonly Promised[],
  preferences: ChoosePreferences = NO_PREFERENCES,
): Choice {
  const { site } = state;
  // A site that was fenced elects once more as an active one, to find its final history.
  if (site?.role === 'standby' && (site.writer !== null || lastOpened(state) === null))
    return chooseOnStandby({ state, site }, promises, preferences);
  const choice = chooseMatching(state, promises, preferences);
  if (choice.kind !== 'elect') return choice;
  const down = promises.find((p) => p.member === choice.member);
  if (down?.live !== false) return choice;
  const live = chooseMatching(
    state,
    promises.filter((p) => p.live),
    preferences,
  );
  const last = live.kind === 'elect' && promises.find((p) => p.member === live.member);
  if (last && yieldsTo(last, down, { state, preferences })) return choice;
  // Otherwise a running member whose applier has failed could be elected forever.
  const hasFailedMore =
    last && failedPromotions(state, last.member) > failedPromotions(state, choice.member);
  const isSlower =
    last &&
    down.priority >= 0 &&
    containsGtids(last.content, down.content) &&
    failedPromotions(state, last.member) === failedPromotions(state, choice.member) &&
    (timeToOpenMs(last) ?? 0) > (timeToOpenMs(down) ?? Number.POSITIVE_INFINITY);
  return last && last.priority >= 0 && !hasFailedMore && !isSlower ? live : choice;
}

/**
 * A voter whose rows differ can be the only one with the newest transactions. It is treated as if
 * it had not answered if the others form a quorum, which has every acknowledged write (I2).
 */
function chooseMatching(
  state: ClusterState,
  promises: readonly Promised[],
  preferences: ChoosePreferences,
): Choice {
  const choice = chooseAmong(state, promises, preferences);
  const matching = promises.filter((p) => !isKnownToDiffer(p.member, state, preferences.election));
  // In a site that is being promoted, a minority can have writes that the other site acknowledged.
  if (matching.length === promises.length || state.site?.writer) return choice;
  const other = chooseAmong(state, matching, preferences);
  const [first, second] = [choice, other].map((it) =>
    promises.find((p) => it.kind === 'elect' && p.member === it.member),
  );
  return first && second && yieldsTo(first, second, { state, preferences }) ? other : choice;
}

/** Whether `one` is known to differ, and `other` is not and is as likely to open. */
function yieldsTo(
  one: Promised,
  other: Promised,
  { state, preferences }: { state: ClusterState; preferences: ChoosePreferences },
): boolean {
  return (
    one.member !== preferences.prefer &&
    isKnownToDiffer(one.member, state, preferences.election) &&
    !isKnownToDiffer(other.member, state, preferences.election) &&
    other.priority >= 0 &&
    failedPromotions(state, other.member) <= failedPromotions(state, one.member)
  );
}

/** The member that was copying the source of a migration when its epoch ended. It can continue. */
export function copierOf({ lineage, site }: ClusterState): string | null {
  const last = lineage.at(-1);
  return site?.migrates && last?.base === '' && last.barrier === null ? last.primary : null;
}

function chooseOnStandby(
  { state, site }: { readonly state: ClusterState; readonly site: SiteState },
  promises: readonly Promised[],
  preferences: ChoosePreferences,
): Choice {
  const voters = promises.filter((p) => state.config.voters.includes(p.member));
  const quorum = quorumOf(state.config.voters.length);
  if (voters.length < quorum) return noFenceQuorum(state, voters, quorum);
  const able = voters.filter((p) => p.candidate && (preferences.only ?? p.member) === p.member);
  const ordered = order(able, voters, { state, preferences });
  // When the other site has a new primary the lead stays, so that its copy of that site continues.
  const copier = site.offered === null ? copierOf(state) : state.lineage.at(-1)?.primary;
  const isCopier = (p: Promised): number => Number(p.member === copier);
  const candidates = ordered.toSorted((a, b) => isCopier(b) - isCopier(a));
  const lead = chooseLead(
    site,
    candidates,
    (member) => failedPromotions(state, member),
    noOpsOf(state),
  );
  if (lead === null) {
    const message = `no available member has this site's data, and ${peerOf(state)} cannot provide it`;
    return { kind: 'wait', reason: 'NoCandidate', message };
  }
  // M2: a copy can take days, so the source is copied again only when no voter has the first one.
  const mayBeCopied =
    voters.length < state.config.voters.length || voters.some((p) => !isEmptyGtids(p.content));
  if (site.migrates && site.isSeeded && isEmptyGtids(lead.base) && mayBeCopied) {
    const message = `no available member has the copy of the source; missing: ${missingOf(state, voters) || 'none'}`;
    return { kind: 'wait', reason: 'NoCandidate', message };
  }
  const { member, uuid } = lead.promised;
  return { kind: 'elect', member, uuid, base: lead.base, void_: new Map() };
}

function chooseAmong(
  state: ClusterState,
  promises: readonly Promised[],
  preferences: ChoosePreferences,
): Choice {
  const voters = promises.filter((p) => state.config.voters.includes(p.member));
  const quorum = quorumOf(state.config.voters.length);
  if (voters.length < quorum) return noFenceQuorum(state, voters, quorum);
  // Nothing was acknowledged since the site was active, so the floor replaces the data quorum (D4).
  const floor = state.site?.writer ? parseGtidSet(state.site.floor) : null;
  if (floor === null && !hasDataQuorum(state, voters, quorum))
    return noDataQuorum(state, voters, quorum);

  const judged = historiesOf(state, voters).map((history) =>
    compareWithHistory(history, voters, floor),
  );
  const [first] = judged;
  const found = judged.find(({ complete }) => complete.length > 0);
  if (found === undefined && floor !== null) return noFloor(state, voters);
  if (found === undefined)
    return chooseWithoutDiverged(state, { voters, void_: first?.void_ ?? new Map() }, preferences);
  const { void_, complete } = found;
  // A data directory that was never started has no server_uuid to identify the epoch's writes.
  const eligible = complete.filter(
    (p) =>
      p.candidate && p.uuid !== '' && (preferences.only === null || p.member === preferences.only),
  );
  if (eligible.length === 0) {
    return {
      kind: 'wait',
      reason: 'NoCandidate',
      message: `only ${complete.map((p) => p.member).join(', ')} hold${complete.length === 1 ? 's' : ''} every write, but cannot be promoted now: see the member state for the cause`,
    };
  }
  const best = order(eligible, voters, { state, preferences })[0] as Promised;
  return { kind: 'elect', member: best.member, uuid: best.uuid, base: best.content, void_ };
}

/**
 * X15: a diverged voter can be the only one with the newest transactions, and cannot pass them on.
 * It is treated as if it had not answered, because any quorum has every acknowledged write (I2).
 */
function chooseWithoutDiverged(
  state: ClusterState,
  {
    voters,
    void_,
  }: { readonly voters: readonly Promised[]; readonly void_: ReadonlyMap<string, GtidSet> },
  preferences: ChoosePreferences,
): Choice {
  const voidOf = (p: Promised): GtidSet => void_.get(p.member) ?? EMPTY_GTIDS;
  const clean = voters.filter((p) => isEmptyGtids(voidOf(p)));
  const available = unionGtids(noOpsOf(state), ...clean.map((p) => p.content));
  const ahead = voters.filter((p) => !containsGtids(unionGtids(available, voidOf(p)), p.content));
  if (ahead.length === 0 || clean.length === 0) return incomparable(state, voters, void_);
  const choice = chooseAmong(
    state,
    voters.filter((p) => !ahead.includes(p)),
    preferences,
  );
  if (choice.kind === 'elect') return choice;
  const missing = missingOf(state, voters);
  const hasOwnWrites = ahead.some((p) => !isEmptyGtids(gtidsOfUuid(voidOf(p), p.uuid)));
  if (choice.kind === 'stop' || missing === '' || hasOwnWrites)
    return incomparable(state, voters, void_);
  return {
    kind: 'wait',
    reason: 'NoDataQuorum',
    message: `the newest transactions are only on ${ahead.map((p) => p.member).join(', ')}, together with diverged transactions of a former primary; missing: ${missing}.`,
  };
}

/** Finds each voter's void transactions, and the voters that have every valid one and no void. */
function compareWithHistory(
  history: PrimaryTerm | null,
  voters: readonly Promised[],
  floor: GtidSet | null,
): {
  readonly void_: ReadonlyMap<string, GtidSet>;
  readonly complete: readonly Promised[];
} {
  const void_ = new Map(voters.map((p) => [p.member, voidContent(p.content, history)]));
  const clean = (p: Promised): boolean => isEmptyGtids(void_.get(p.member) ?? EMPTY_GTIDS);
  // No-ops are neither void nor required.
  const validOf = ({ content }: Promised): GtidSet =>
    history === null
      ? EMPTY_GTIDS
      : subtractGtids(content, outsideOf(history.writer ?? history, content));
  if (floor !== null) {
    // This site has acknowledged nothing beyond the floor, so a gap there is only reported.
    const usable = voters.filter((p) => clean(p) && !isEmptyGtids(p.content));
    const all = unionGtids(floor, ...usable.map(validOf));
    return { void_, complete: usable.filter((p) => containsGtids(p.content, all)) };
  }
  const valid = voters.map(validOf);
  // An acknowledgement also covers earlier transactions that the voter was never sent.
  const skipped = history === null ? [] : valid.map((content) => unsentGtids(content, history));
  const required = unionGtids(...valid, ...skipped);
  return { void_, complete: voters.filter((p) => clean(p) && containsGtids(p.content, required)) };
}

/**
 * I8: Q intact voters, or the disk of the last opened primary or of a later one that began its
 * promotion. That disk has base(e), which contains every write acknowledged before e, and no later
 * epoch has opened. It still counts after further failed elections, which could otherwise leave no
 * candidate although all disks are intact.
 */
function hasDataQuorum(state: ClusterState, voters: readonly Promised[], quorum: number): boolean {
  // No client write is acknowledged before the first `open`, so none can be missing.
  if (lastOpened(state) === null) return true;
  if (voters.filter((p) => p.whole).length >= quorum) return true;
  return voters.some((p) =>
    state.lineage.some((l) => l.primary === p.member && l.epoch === p.lastPrimaryEpoch),
  );
}

/** Ranks equally safe members by the keys of `score`, lowest first, and then by name. */
function order(
  eligible: readonly Promised[],
  voters: readonly Promised[],
  context: { state: ClusterState; preferences: ChoosePreferences },
): readonly Promised[] {
  const { state, preferences } = context;
  const hasBinlogsForReplicas = (p: Promised): boolean =>
    voters.filter((o) => o.member !== p.member && containsGtids(o.content, p.purged)).length >=
    state.config.w;
  const slowness = slownessAmong(eligible);
  const otherSeries = otherSeriesAmong(state, eligible);
  const isFaster = (p: Promised): boolean =>
    p.member === state.revoke?.faster &&
    eligible.every((it) => (it === p ? it.live : timeToOpenMs(it) !== 0));
  const score = (p: Promised): readonly number[] => [
    p.member === preferences.prefer ? 0 : 1,
    isFaster(p) ? 0 : failedPromotions(state, p.member),
    // A last resort, such as a member without disk space or with missing rows, ranks low.
    p.priority < 0 ? 1 : 0,
    isKnownToDiffer(p.member, state, preferences.election) ? 1 : 0,
    hasBinlogsForReplicas(p) ? 0 : 1,
    isFaster(p) ? 0 : 1,
    otherSeries(p),
    isAvoided(p, eligible, preferences.election) ? 1 : 0,
    slowness(p),
    p.live ? 0 : 1,
    p.hasSlowDisk ? 1 : 0,
    p.hasCrashedTwice ? 1 : 0,
    rankOf(preferences.election, p.member),
    -p.priority,
    countGtids(subtractGtids(p.content, p.executed)),
  ];
  return [...eligible].sort(
    (a, b) => compare(score(a), score(b)) || (a.member < b.member ? -1 : 1),
  );
}

function compare(a: readonly number[], b: readonly number[]): number {
  for (const [i, value] of a.entries()) {
    const difference = value - (b[i] ?? 0);
    if (difference !== 0) return difference;
  }
  return 0;
}

/** The condition Stalled reads this list from the message, after "missing: ". */
function missingOf(state: ClusterState, voters: readonly Promised[]): string {
  const there = new Set(voters.map((p) => p.member));
  return state.config.voters.filter((v) => !there.has(v)).join(', ');
}

function noFenceQuorum(state: ClusterState, voters: readonly Promised[], quorum: number): Choice {
  return {
    kind: 'wait',
    reason: 'NoFenceQuorum',
    message: `${voters.length} of ${quorum} needed voters have joined the election of epoch ${state.epoch}; missing: ${missingOf(state, voters)}.`,
  };
}

function noDataQuorum(state: ClusterState, voters: readonly Promised[], quorum: number): Choice {
  const disks = [...new Set(state.lineage.map((p) => p.primary))].join(' or ');
  const whole = voters.filter((p) => p.whole).map((p) => p.member);
  return {
    kind: 'wait',
    reason: 'NoDataQuorum',
    message: `after a power loss or a storage failure, only ${whole.length} of ${quorum} needed voters are known to hold every acknowledged write (${whole.join(', ') || 'none'}); missing: ${missingOf(state, voters) || 'none'}. A member that has been primary since the cluster last accepted writes (${disks}) has them all, unless its data was replaced.`,
  };
}

function noFloor(state: ClusterState, voters: readonly Promised[]): Choice {
  return {
    kind: 'wait',
    reason: 'NoDataQuorum',
    message: `no available member has all the data that this site needs to become active; missing: ${missingOf(state, voters) || 'none'}.`,
  };
}

function incomparable(
  state: ClusterState,
  voters: readonly Promised[],
  void_: ReadonlyMap<string, GtidSet>,
): Choice {
  const names = voters.map((p) => {
    const wrong = void_.get(p.member);
    return wrong !== undefined && !isEmptyGtids(wrong)
      ? `${p.member} (has diverged transactions)`
      : p.member;
  });
  const missing = missingOf(state, voters);
  return {
    kind: 'stop',
    reason: 'Incomparable',
    message: `no member holds every write: ${names.join(', ')}.${missing === '' ? '' : ` Missing: ${missing}.`} Nothing was changed. If no other member has the data, restore a backup.`,
  };
}
