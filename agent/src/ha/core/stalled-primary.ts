/**
 * A primary that is alive but of no use to its clients is replaced only if the other voters can
 * commit without it. Waiting is always safe, so no invariant depends on these rules. Pure.
 */
import { containsGtids, type FailoverRecord, type MemberHealth, parseGtidSet } from '@radondb/api';
import { type ClusterState, quorumOf } from './cluster-log.ts';
import { timeoutExtensionMs } from './lateness.ts';
import type { LeaderDecision, LeaderView, MemberObservation } from './leader-view.ts';
import { isStandby } from './site.ts';

export const SLOW_SYNC_MS = 500;
/** When a stall of all members ends, the primary gets this long to recover after the others. */
const SETTLED_MS = 2_000;
/** Shorter than it takes to detect a hang, so a voter that was lost at that moment does not count. */
const SILENT_MS = 800;
/** Longer than a receiver needs to notice a lost connection and to make a new one. */
const STARVED_MS = 8_000;
/** An unresponsive mysqld that cannot be replaced is restarted after this time, if its disk works. */
const RESTART_HUNG_MS = 90_000;
/** The time that mysqld gets after a stall of its disk has ended. */
const RECOVERY_MS = 10_000;
const STUCK_SYNC_MS = 15_000;
const ENGINE_COMMIT_MS = 300_000;
/** A move has not helped if the next primary stalls this soon. */
const RECURS_WITHIN_MS = 60_000;
const REPEAT_AFTER_MS = 300_000;
/** The time over which a primary adds up its pauses. */
export const PAUSES_WINDOW_MS = 30_000;

/** Whether a voter could promise and acknowledge now. */
export function isFit({ mysqld, disk, impaired, cutOff }: MemberHealth): boolean {
  return mysqld === 'up' && disk === undefined && impaired !== true && cutOff !== 'all';
}

/** Whether these voters can elect one of them and acknowledge its commits. */
export function canCommit({ config }: ClusterState, voters: readonly MemberHealth[]): boolean {
  const needed = Math.max(quorumOf(config.voters.length), config.w + 1);
  return voters.length >= needed && voters.some(({ candidate }) => candidate);
}

/** The fit voters other than the primary. */
function replacementsOf(
  { state, members }: LeaderView,
  primary: string,
  accepts: (sight: MemberObservation) => boolean = () => true,
): readonly MemberHealth[] {
  return state.config.voters.flatMap((name) => {
    const sight = members.get(name);
    if (name === primary || !sight?.health || sight.disconnectedMs !== null) return [];
    if (sight.silentMs >= SILENT_MS) return [];
    return isFit(sight.health) && sight.fitMs >= SETTLED_MS && accepts(sight) ? sight.health : [];
  });
}

/** Why the last primary was moved, even if the election then took several epochs. */
function lastMoveReason({ failovers }: ClusterState): FailoverRecord['reason'] {
  const before = failovers.slice(0, -1).findLastIndex(({ openedAtMs }) => openedAtMs !== null);
  return failovers[before + 1]?.reason;
}

/** The decision to keep an unresponsive primary, or null if its epoch should end. */
export function spareHungPrimary(view: LeaderView, primary: string): LeaderDecision | null {
  const sight = view.members.get(primary);
  if (!sight?.health) return null;
  const { enabled } = view.failover;
  const hasBadDisk = hasSlowDisk(sight.health);
  const others = replacementsOf(view, primary).filter((it) => !(hasBadDisk && hasSlowDisk(it)));
  // A lead needs no acknowledgements, so its own agent can complete the quorum.
  const canLead = isStandby(view.state) && !hasBadDisk && others.some((it) => it.candidate);
  if (enabled && (canLead || canCommit(view.state, others))) return null;
  const hungMs = Math.min(sight.notServingMs, view.phaseForMs);
  if (!hasBadDisk && hungMs >= RESTART_HUNG_MS && sight.unchangedMs >= RECOVERY_MS) return null;
  const why = enabled
    ? 'too few other voters are healthy to replace it'
    : 'automatic failover is off';
  const next = hasBadDisk
    ? 'Its volume is stalled or slow, so a restart would not help: check the storage'
    : `It is restarted if it does not recover within ${RESTART_HUNG_MS / 1_000} s`;
  return stalled(`mysqld of ${primary} is not responding, and ${why}. ${next}`);
}

/** The reason to replace an elected member that has not opened yet, or null. */
export function stuckPromotion(
  view: LeaderView,
  { member, mysqld, disk }: MemberHealth,
): string | null {
  // On a shared device, a hung volume looks saturated for minutes.
  const waitsLong =
    disk === 'waiting' && (view.members.get(member)?.unchangedMs ?? 0) >= STUCK_SYNC_MS;
  const what = disk === 'failed' || waitsLong ? 'the volume' : mysqld === 'hung' ? 'mysqld' : null;
  const others = replacementsOf(view, member).filter((it) => !hasSlowDisk(it));
  if (what === null || !canCommit(view.state, others)) return null;
  return `${what} of ${member} stopped responding during its promotion`;
}

export function hasSlowDisk({ disk, syncMs = 0 }: MemberHealth): boolean {
  return disk !== undefined || syncMs >= SLOW_SYNC_MS;
}

/** For a primary that responds. Null if it commits, or if no other member would do better. */
export function judgeCommits(view: LeaderView, primary: string): LeaderDecision | null {
  const sight = view.members.get(primary);
  if (sight?.health?.serving !== view.state.epoch) return null;
  const stall = stuckCommits(view, sight.health) ?? frequentPauses(view, primary, sight);
  if (stall === null) return null;
  const { cause, forMs } = stall;
  const { enabled, delayMs } = view.failover;
  if (!enabled) return stalled(`${cause}; automatic failover is off (spec.ha.failover.enabled)`);
  if (forMs < delayMs) return stalled(`${cause}; waiting ${delayMs} ms (spec.ha.failover.delay)`);
  const recurs =
    lastMoveReason(view.state) === 'CommitsStalled' && view.phaseForMs - forMs < RECURS_WITHIN_MS;
  if (recurs && forMs < REPEAT_AFTER_MS)
    return stalled(
      `${cause}; the last failover did not help, so the next one waits ${REPEAT_AFTER_MS / 60_000} minutes`,
    );
  return { do: 'revoke', cause, reason: 'CommitsStalled', noticedAgoMs: forMs };
}

interface Stall {
  readonly cause: string;
  readonly forMs: number;
}

function stuckCommits(
  view: LeaderView,
  { member, commitWait, executed }: MemberHealth,
): Stall | null {
  if (commitWait === undefined) return null;
  const { forMs, isOverdue, lacksAcknowledgements } = commitWait;
  const starved = replacementsOf(
    view,
    member,
    ({ unchangedMs, health }) => unchangedMs >= STARVED_MS && health?.working !== true,
  );
  const cutOff = starved.filter((it) => it.cutOff === 'primary');
  if (lacksAcknowledgements && canCommit(view.state, cutOff))
    return { cause: `the replicas cannot connect to mysqld of ${member}`, forMs };
  if (!isOverdue || !canCommit(view.state, starved)) return null;
  // A transaction that the replicas have is past the binlog, and may be filling a FULLTEXT index.
  const committed = parseGtidSet(executed);
  const isInEngine =
    !lacksAcknowledgements &&
    starved.some((it) => !containsGtids(committed, parseGtidSet(it.retrieved)));
  if (isInEngine && forMs < ENGINE_COMMIT_MS) return null;
  const areAllApplying = starved.every(({ backlog }) => (backlog?.transactions ?? 0) > 0);
  if (areAllApplying && (isInEngine || lacksAcknowledgements)) return null;
  const what = lacksAcknowledgements ? 'are not acknowledged' : 'do not finish';
  return { cause: `commits on ${member} ${what}`, forMs };
}

function frequentPauses(view: LeaderView, primary: string, sight: MemberObservation): Stall | null {
  const forMs = sight.health?.mostlyPausedMs;
  // An agent that is short of CPU time loses its lease too, and the load would follow the primary.
  if (forMs === undefined || timeoutExtensionMs(sight.lateMs ?? 0) > 0) return null;
  const connected = replacementsOf(view, primary, ({ health }) => health?.wasIsolated !== true);
  if (!canCommit(view.state, connected)) return null;
  return { cause: `${primary} keeps losing its lease because its network is unreliable`, forMs };
}

function stalled(message: string): LeaderDecision {
  return { do: 'wait', reason: 'PrimaryStalled', message };
}
