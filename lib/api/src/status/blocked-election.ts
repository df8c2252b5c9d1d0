/** Decides whether a cluster without a primary needs the user, and says what to run. */
import type { MemberReport } from '../agent-protocol.ts';
import { CONDITION_REASONS as R } from '../conditions.ts';
import { applyDefaults } from '../defaults/mysql-cluster.ts';
import { countGtids, EMPTY_GTIDS } from '../gtid.ts';
import { parseTimeUs } from '../restore-point.ts';
import type { MysqlCluster, MysqlClusterStatus } from '../v1/mysql-cluster.ts';
import { available } from './conditions.ts';
import { lostXaAdvice } from './lost-xa.ts';
import { chooseSurvivor, contentOf, lastPrimary } from './survivor.ts';
import { applierErrorOf, type ClusterView, type ConditionDraft, quorumOf } from './view.ts';

/** An agent that has run for this long without a cluster log has lost it. */
const LOG_WITHIN_MS = 30_000;
const REMEDIES: readonly string[] = ['recover', 'force-apply'];

interface Input {
  readonly cluster: MysqlCluster;
  readonly now: string;
  readonly previous: MysqlClusterStatus | undefined | null;
}

interface Outage {
  readonly view: ClusterView;
  readonly cluster: MysqlCluster;
  readonly voters: readonly string[];
  /** The reports of the voters that answer. */
  readonly reports: readonly MemberReport[];
  /** Voters that do not answer. They may return by themselves, with their data. */
  readonly unreachable: readonly string[];
  /** Voters without the cluster log. Only a primary can add them again. */
  readonly withoutLog: readonly string[];
}

interface Advice {
  /** False if the outage can still end automatically, for example when a member returns. */
  readonly needsUser: boolean;
  readonly message: string;
}

/** @param usual the condition Stalled without regard to the election */
export function stalledByElection(
  usual: ConditionDraft,
  view: ClusterView,
  input: Input,
): ConditionDraft {
  const isRemedyRunning = input.previous?.operations?.some(
    (it) => it.state === 'Running' && REMEDIES.includes(it.operation),
  );
  // An invalid spec comes first, because the controller then refuses all operations.
  if (view.open || !view.log?.epoch || isRemedyRunning || usual.reason === R.invalidSpec)
    return usual;
  const outage = outageOf(view, input);
  const advice = lostMajority(outage) ?? adviceFor(available(view), outage);
  if (advice === null) return usual;
  const { needsUser, message } = advice;
  if (needsUser) return { type: 'Stalled', status: 'True', reason: R.electionBlocked, message };
  return usual.status === 'True' ? usual : { ...usual, message };
}

function outageOf(view: ClusterView, { cluster, now }: Input): Outage {
  const voters = view.log?.voters ?? [];
  const reports = voters.flatMap((name) => view.members.get(name) ?? []);
  // In the first election, the log may not have reached every member yet.
  const isFirst = view.log?.epoch === 1 && view.log.phase !== 'open';
  const hasLostLog = ({ log, startedAtMs }: MemberReport): boolean =>
    !isFirst && log.epoch === 0 && (parseTimeUs(now) ?? 0) / 1_000 - startedAtMs >= LOG_WITHIN_MS;
  const unreachable = voters.filter((name) => !view.members.get(name));
  return { view, cluster, voters, reports, unreachable, withoutLog: namesOf(reports, hasLostLog) };
}

function lostMajority(outage: Outage): Advice | null {
  const { view, cluster, voters, reports, withoutLog } = outage;
  if (withoutLog.length === 0 || voters.length - withoutLog.length >= quorumOf(voters.length))
    return null;
  const { quorumLossPolicy, failover } = applyDefaults(cluster).spec.ha;
  const isAutomatic =
    quorumLossPolicy === 'degrade' &&
    failover.enabled &&
    'member' in chooseSurvivor(reports, view.log?.epoch ?? 0);
  const message = `No majority is possible, because the volumes of ${withoutLog.join(', ')} have lost the cluster log. ${recovery(outage)}`;
  return { needsUser: !isAutomatic, message };
}

function adviceFor({ reason, message }: ConditionDraft, outage: Outage): Advice | null {
  const { voters, unreachable, withoutLog } = outage;
  if (voters.length - unreachable.length - withoutLog.length < quorumOf(voters.length))
    return waitingFor(unreachable, outage);
  switch (reason) {
    case 'NoFenceQuorum':
    case 'CannotPromise':
      return withoutPromises(outage);
    case 'NoDataQuorum':
    case 'Incomparable':
      return withoutData(missingIn(message), outage);
    case 'NoCandidate':
      return withoutCandidate(message, outage);
    case 'FailoverDisabled':
      return withoutFailover(outage, withoutLog.includes(outage.view.log?.primary ?? ''));
    case 'WaitingForOtherSite':
      return { needsUser: false, message };
    default:
      return null;
  }
}

/**
 * Parses the raft leader's message for the members whose promise is missing. Only the leader knows
 * them, and the agents of all releases use this format.
 */
function missingIn(message: string): readonly string[] {
  const list = /\bmissing: ([^.]+)/iu.exec(message)?.[1] ?? 'none';
  return list === 'none' ? [] : list.split(', ');
}

function withoutData(missing: readonly string[], outage: Outage): Advice {
  const awaited = missing.filter((name) => !outage.withoutLog.includes(name));
  const message = `No member is known to have every acknowledged write, so none can be elected. ${recovery(outage)}`;
  return (
    withoutPromises(outage, awaited) ?? waitingFor(awaited, outage) ?? { needsUser: true, message }
  );
}

/**
 * Advice for an election that is blocked because voters cannot store their promise.
 *
 * @param awaited voters of which at least one must promise, even if a majority already has
 */
function withoutPromises(outage: Outage, awaited: readonly string[] = []): Advice | null {
  const { voters, reports, withoutLog } = outage;
  const causes = ({ findings, state }: MemberReport): readonly string[] =>
    findings.flatMap((it) =>
      it.reason === 'CannotPromise' && state !== 'starting' ? it.message : [],
    );
  const unable = namesOf(reports, (it) => causes(it).length > 0);
  const isBlocked =
    voters.length - withoutLog.length - unable.length < quorumOf(voters.length) ||
    (awaited.length > 0 && awaited.every((name) => unable.includes(name)));
  if (!isBlocked) return null;
  const others = { ...outage, reports: reports.filter((it) => !unable.includes(it.member)) };
  const message = `${reports.flatMap(causes).join('; ')}. Repair or expand that volume if you can. ${recovery(others)}`;
  return { needsUser: true, message };
}

function withoutCandidate(message: string, outage: Outage): Advice {
  const { cluster, reports, unreachable, withoutLog, view } = outage;
  const { name } = cluster.metadata;
  const isSettled = ({ member, state, promise }: MemberReport): boolean =>
    withoutLog.includes(member) || (state !== 'starting' && promise === view.log?.epoch);
  const needsUser = unreachable.length === 0 && reports.every(isSettled);
  const [fenced] = namesOf(reports, (it) => it.fencedByHand === true);
  if (fenced !== undefined)
    return {
      needsUser,
      message: `${message}. To allow ${fenced}, run: kubectl radondb unfence ${name} ${fenced}`,
    };
  const lostXa = lostXaAdvice(cluster, reports, unreachable);
  // Otherwise the remedies below can promote a member that has the rows.
  if (lostXa !== null && reports.every((it) => it.lostXa)) return { needsUser, message: lostXa };
  if (!applyDefaults(cluster).spec.ha.failover.enabled)
    return withoutFailover(outage, needsUser && withoutLog.length > 0);
  const stopped = namesOf(reports, (it) => applierErrorOf(it) !== null);
  if (stopped.length === 0)
    return { needsUser, message: lostXa ?? `${message}. ${recovery(outage)}` };
  return {
    needsUser,
    message: `Replication has stopped at an error on ${stopped.join(', ')}. If the former primary is lost, run: kubectl radondb force-apply ${name} --ignore-conflicts`,
  };
}

function withoutFailover({ cluster }: Outage, needsUser: boolean): Advice {
  const patch = JSON.stringify({ spec: { ha: { failover: { enabled: true } } } });
  const message = `Automatic failover is off, and the last primary cannot serve. To promote another member, run: kubectl patch myc ${cluster.metadata.name} --type merge -p '${patch}'`;
  return { needsUser, message };
}

function waitingFor(names: readonly string[], outage: Outage): Advice | null {
  if (names.length === 0) return null;
  const message = `The election is waiting for ${names.join(', ')}. Recover only if that data is permanently lost. ${recovery(outage)}`;
  return { needsUser: false, message };
}

function recovery({ cluster, reports }: Outage): string {
  const holders = reports.filter((it) => it.disk?.hasData !== false && it.promise > 0);
  const count = (it: MemberReport): number => countGtids(contentOf(it) ?? EMPTY_GTIDS);
  const primary = lastPrimary(holders);
  const best = primary ?? holders.toSorted((a, b) => count(b) - count(a))[0];
  if (best === undefined) return 'No voter that answers has usable data: restore a backup.';
  const unknown = primary ? [] : namesOf(holders, (it) => contentOf(it) === null);
  if (unknown.length > 0 && holders.length > 1)
    return `The transactions of ${unknown.join(', ')} are unknown while mysqld is not running there. Compare the members before you run: kubectl radondb recover ${cluster.metadata.name} MEMBER --accept-data-loss`;
  const why = primary ? 'was the last primary' : 'reports the most transactions';
  return `${best.member} ${why}. To continue from its data, and lose any write that it lacks, run: kubectl radondb recover ${cluster.metadata.name} ${best.member} --accept-data-loss`;
}

function namesOf(
  reports: readonly MemberReport[],
  test: (report: MemberReport) => boolean,
): readonly string[] {
  return reports.filter(test).map(({ member }) => member);
}
