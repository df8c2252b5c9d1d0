/** Builds the health report for the peers, and the member report for users and the controller. */
import {
  type Finding,
  formatGtidSet,
  type MemberHealth,
  type MemberReport,
  type MysqlReport,
  type Route,
} from '@radondb/api';
import { CAPABILITIES, type RebuildReport } from '@radondb/api/agent-protocol';
import { withWholeOutages } from '@radondb/api/status';
import type { RaftStatus } from '@radondb/raft';
import {
  type ClusterState,
  currentPrimaryTerm,
  delayOf,
  isReader,
  readersOf,
} from '../../core/cluster-log.ts';
import { isStandby } from '../../core/site.ts';
import { isAmnesiac } from '../../disk/member-file.ts';
import { lostXaOf, type UnsoundKind, unsoundKindOf } from '../../disk/unsound.ts';
import type { MysqlObservation } from '../../ports.ts';
import type { Needs } from '../context.ts';
import { electionPriority, whyNoCandidate } from '../election/promise.ts';
import { liveEpoch } from '../epoch-mark.ts';
import type { Member } from '../member.ts';
import { readOnlyField } from '../primary/read-only.ts';
import { forceApplyOf } from '../repair/force-apply.ts';
import { backlogField } from '../replica/backlog-sampler.ts';
import { lagOf } from '../replica/lag.ts';
import { isManuallyFenced } from '../replica/manual-fence.ts';
import { writeServiceWait } from '../replica/read-access.ts';
import { readStateOf } from '../replica/read-state.ts';
import { hasDiskFault, isElected, isLead, isLeading, servingEpoch } from '../roles.ts';
import { recentDdl } from '../running-ddl.ts';
import { seriesField, seriesReport } from '../series.ts';
import { siteField } from '../site/report.ts';
import type { SiteContext } from '../site/state.ts';
import { uncleanStopFindings } from '../supervisor/stop.ts';
import { isSwitchingOver } from '../switchover/drain-clients.ts';
import { areIdleSessionsLeaving } from '../switchover/drain-idle.ts';
import { areReadersLeaving } from '../switchover/drain-readers.ts';
import { commitReport, fitnessFields } from './fitness.ts';

/** The feature `logs` adds this capability while the member is writing the general log. */
const WITHOUT_AUDIT = CAPABILITIES.filter((it) => it !== 'account-audit-v1');

export function describeHealth(
  context: SiteContext,
  member: Member,
  sequence: number,
): MemberHealth {
  const { config, cluster, file, repair, observed } = context;
  const seen = observed.observation;
  const unable = whyNoCandidate(context);
  const leads = isLeading(context);
  const serving = leads ? cluster.state.epoch : servingEpoch(context);
  return {
    member: config.member,
    epoch: cluster.state.epoch,
    // A hung or exiting primary must not look healthy to the raft leader.
    serving: observed.hung || isExiting(context) ? null : serving,
    ...(areIdleSessionsLeaving(context) && { idleSessionsLeave: true }),
    ...(isSwitchingOver(context) ? { handsOver: true } : {}),
    ...(areReadersLeaving(context) && { readersLeave: true }),
    ...(context.supervisor.isPaused && { paused: true }),
    ...(context.switchoverState.isTerminating && { leaving: true }),
    ...(file.record.inWriteService === true && { inWriteService: true }),
    ...(repair.isCloning ? { clones: true } : {}),
    ...(repair.copy && { donor: repair.copy.plan.donor }),
    ...(context.otherSite.link?.isDonor?.() && { isSiteDonor: true }),
    ...(isDraining(context) && { draining: true }),
    ...(isHanging(context) ? { hangs: true } : {}),
    ...(observed.hung && observed.hungSinceMs !== null
      ? { hungForMs: Math.round(context.clock.monotonicMs() - observed.hungSinceMs) }
      : {}),
    ...fitnessFields(context),
    ...workingField(context),
    ...backlogField(context),
    ...seriesField(context),
    ...(context.supervisor.startMs !== null && { startMs: context.supervisor.startMs }),
    priority: electionPriority(context),
    mysqld: mysqldState(context),
    candidate: unable === null,
    why: whyOf(context, member, unable),
    sequence,
    capabilities: WITHOUT_AUDIT,
    bootId: file.record.bootId,
    purged: seen === null ? '' : formatGtidSet(seen.purged),
    executed: seen === null ? '' : formatGtidSet(seen.executed),
    retrieved: seen === null ? '' : formatGtidSet(seen.retrieved),
    ...readFields(context),
  };
}

function readFields(
  context: SiteContext,
): Pick<MemberHealth, 'synced' | 'lagging' | 'awaitsElection'> {
  const { config, cluster, observed, logins } = context;
  // A delayed reader gets only the clients that connect to it by name.
  if (delayOf(cluster.state, config.member) > 0 || logins?.report.clients === 'needs-writes')
    return { synced: false };
  const state = readStateOf(context);
  const mayDiffer = Boolean(observed.observation?.applierError ?? context.file.record.unsound);
  const applies = isLeading(context) || observed.observation?.applierRunning === true;
  return {
    synced: state === 'serving' && applies,
    ...(state === 'lagging' &&
      !(mayDiffer && config.readFallback === 'replica') && { lagging: true }),
    ...(state === 'awaiting-election' && { awaitsElection: true }),
  };
}

/** Whether this member accepts read clients, and its lag does not exclude it. */
export function isReadable(context: SiteContext): boolean {
  return readStateOf(context) === 'serving';
}

/** This reader is about to be removed. Its clients may stay, and no new ones are sent here. */
export function isDraining({ config }: Needs<'config'>): boolean {
  return config.autoscale?.draining.includes(config.member) === true;
}

/** Whether the others may wait for this member's long work. */
function workingField(context: Needs<'findings' | 'observed' | 'supervisor' | 'work'>): {
  readonly working?: true;
} {
  const { work, supervisor, observed } = context;
  const isImpaired = supervisor.isFailingToStart || observed.hung || hasDiskFault(context);
  const isWorking = work.description !== null && !isImpaired;
  return isWorking ? { working: true } : {};
}

/** The progress of a start replaces the error of a failed one that it has outlasted. */
function whyOf({ supervisor }: Needs<'supervisor'>, member: Member, unable: string | null): string {
  return supervisor.isStarting && !supervisor.isFailingToStart
    ? member.why
    : (unable ?? member.why);
}

function isExiting({ supervisor, server }: Needs<'server' | 'supervisor'>): boolean {
  return liveEpoch(supervisor.exiting, server) !== null;
}

function mysqldState(
  context: Needs<'cluster' | 'config' | 'file' | 'observed' | 'server' | 'supervisor'>,
): MemberHealth['mysqld'] {
  const { server, file, cluster, observed } = context;
  if (context.supervisor.isStarting) return 'starting';
  // A replica acknowledges nothing during its shutdown, which can take minutes.
  if (context.supervisor.isStopping && !isElected(context)) return 'down';
  if (server.state === 'up' && !isExiting(context)) return observed.hung ? 'hung' : 'up';
  return isElected(context) && file.record.inService === cluster.state.epoch ? 'exited' : 'down';
}

export interface ReportExtras {
  readonly raftId: number;
  readonly raft: RaftStatus;
  readonly route: Route;
  readonly startedAtMs: number;
  readonly eventLoopDelayP99Ms: number;
  readonly rssBytes: number;
}

export function describeMember(
  context: SiteContext,
  member: Member,
  extras: ReportExtras,
): MemberReport {
  const { config, cluster, file, server, supervisor, primaryState, switchoverState, observed } =
    context;
  const { state } = cluster;
  const current = currentPrimaryTerm(state);
  const serving = supervisor.isPaused ? null : servingEpoch(context);
  const ddl = recentDdl(context);
  const shouldServe = current?.primary === config.member && !isLead(context);
  return {
    member: config.member,
    clusterId: config.clusterId,
    incarnation: file.record.incarnation,
    agentPid: process.pid,
    mysqldPid: server.pid,
    dataDir: config.directory,
    startedAtMs: extras.startedAtMs,
    clockMs: context.clock.unixMs(),
    role: current?.primary === config.member ? 'primary' : 'replica',
    voter: state.config.voters.includes(config.member),
    state: serving !== null ? 'primary' : member.state === 'primary' ? 'fenced' : member.state,
    why: explainState(context, member),
    ...failedDiskState(context, member),
    amnesiac: isAmnesiac(file.record) && !isReader(state, config.member),
    disk: { hasData: supervisor.hasData, lastPrimaryEpoch: file.record.lastPrimaryEpoch },
    fenced:
      isManuallyFenced(context) ||
      writeServiceWait(context) === 'overdue' ||
      (shouldServe && serving === null),
    fencedByHand: isManuallyFenced(context),
    promise: file.record.promise,
    raft: {
      id: extras.raftId,
      role: extras.raft.role,
      leader: extras.raft.leader,
      term: extras.raft.term,
      commitIndex: extras.raft.commitIndex,
      appliedIndex: extras.raft.appliedIndex,
    },
    log: { ...logReport(state), raftMembers: extras.raft.members.map((m) => m.context ?? '') },
    mysql:
      // The last observation of an unresponsive mysqld would make it look healthy.
      observed.observation === null || server.state !== 'up' || observed.hung
        ? null
        : mysqlReport(observed.observation, lagOf(context)),
    ...applierReport(context),
    ...(context.logins && { logins: context.logins.report }),
    ...readOnlyField(context),
    ...siteField(context),
    ...seriesReport(context),
    endpoints: endpointsOf(context),
    ...repairReport(context),
    ...silentBefore(context),
    ...context.flush.report,
    ...(ddl && { ddl }),
    ...historyReport(context),
    ...(switchoverState.isTerminating ? { leaving: true } : {}),
    ...(isDraining(context) && { draining: true }),
    ...commitReport(context),
    ...workingField(context),
    ...backlogField(context),
    ...(primaryState.flow.isActive ? { throttleDelayMs: primaryState.flow.delayMs } : {}),
    findings: findingsOf(context),
    failovers: withWholeOutages(state.failovers).slice(-20),
    interruptions: state.interruptions ?? [],
    capabilities: CAPABILITIES,
    rssBytes: extras.rssBytes,
    eventLoopDelayP99Ms: extras.eventLoopDelayP99Ms,
  };
}

function findingsOf(context: SiteContext): readonly Finding[] {
  const { supervisor, file } = context;
  return [
    ...context.findings.values(),
    ...unsoundFindings(context),
    ...(supervisor.isStopping ? [] : uncleanStopFindings(file.record, context.clock.unixMs())),
    ...gateFindings(context),
  ];
}

/**
 * Switchovers, rollouts, rebuilds and membership changes do not rely on a failed member. The states
 * of a primary and of a clone stay visible, because others wait for them.
 */
function failedDiskState(
  context: SiteContext,
  member: Member,
): Partial<Pick<MemberReport, 'state' | 'why'>> {
  const fault = context.findings.get('DiskHealthy');
  if (fault === undefined || servingEpoch(context) !== null || member.state === 'cloning')
    return {};
  return { state: 'failed', why: fault.message };
}

function endpointsOf({ config: { listen } }: Needs<'config'>): MemberReport['endpoints'] {
  const at = (a: { host: string; port: number }): string => `${a.host}:${a.port}`;
  return {
    mysql: at(listen.mysql),
    primary: at(listen.primaryProxy),
    replicas: at(listen.replicasProxy),
  };
}

function historyReport(
  context: Needs<'disconnections' | 'supervisor'>,
): Pick<MemberReport, 'disconnections' | 'startMs'> {
  const { recent } = context.disconnections;
  const { startMs } = context.supervisor;
  return {
    ...(recent.length > 0 && { disconnections: recent }),
    ...(startMs !== null && { startMs }),
  };
}

function applierReport(
  context: Needs<'clock' | 'cluster' | 'primaryState' | 'repair' | 'replicaState' | 'server'>,
): Pick<MemberReport, 'applierStopped' | 'forceApply'> {
  const { stoppedApplier } = context.replicaState;
  const isStopped = stoppedApplier !== null && servingEpoch(context) === null;
  const forceApply = forceApplyOf(context);
  return {
    ...(isStopped && { applierStopped: stoppedApplier.error }),
    ...(forceApply !== null && { forceApply }),
  };
}

const HANGS_MS = 10_000;

function isHanging({ clock, observed }: Needs<'clock' | 'observed'>): boolean {
  const { blockedSinceMs } = observed;
  return blockedSinceMs !== null && clock.monotonicMs() - blockedSinceMs > HANGS_MS;
}

function gateFindings(context: Needs<'cluster' | 'config' | 'server'>): readonly Finding[] {
  const { gateError } = context.server.relayLog;
  if (gateError === null || isElected(context)) return [];
  const message = `mysqld syncs each replicated event, which is safe but slows down commits (${gateError}). The agent retries; check the volume of this member`;
  return [{ type: 'RelayLogGate', status: 'False', reason: 'GateNotStarted', message }];
}

const UNSOUND_REASONS: Readonly<Record<UnsoundKind, string>> = {
  recovery: 'XaRolledBack',
  clone: 'XaRolledBack',
  applier: 'ApplierStands',
  errant: 'ErrantTransactions',
  skipped: 'TransactionsSkipped',
};

function unsoundFindings({
  file,
  config,
  cluster,
}: Needs<'cluster' | 'config' | 'file'>): readonly Finding[] {
  const kind = unsoundKindOf(file.record);
  if (kind === null) return [];
  const isPrimary = currentPrimaryTerm(cluster.state)?.primary === config.member;
  const { voters } = cluster.state.config;
  const isNeeded =
    voters.length === 2 && voters.includes(config.member) && !isStandby(cluster.state);
  const rebuild = isNeeded
    ? 'Commits depend on it: set spec.replicas to 3, and it will be rebuilt'
    : 'It will be rebuilt as soon as no write depends on it';
  const advice = isPrimary
    ? 'The missing rows are in its binlogs. Save them, then switch over so that it is rebuilt'
    : kind === 'clone'
      ? 'It will be cloned again: commit or roll back the prepared XA transactions on the primary (XA RECOVER)'
      : `${rebuild}, unless the primary has lost rows too`;
  const message = `${config.member}: ${file.record.unsound}. ${advice}`;
  return [{ type: 'DataSound', status: 'False', reason: UNSOUND_REASONS[kind], message }];
}

function logReport(state: ClusterState): MemberReport['log'] {
  const readers = readersOf(state);
  return {
    epoch: state.epoch,
    phase: state.phase,
    primary: currentPrimaryTerm(state)?.primary ?? null,
    configVersion: state.config.version,
    voters: state.config.voters,
    w: state.config.w,
    ...(state.settings === null ? {} : { wanted: state.settings.wanted }),
    ...(readers.length === 0 ? {} : { readers }),
    ...(state.series !== undefined && { series: state.series }),
    ...(state.readOnly && { readOnly: true }),
  };
}

function explainState({ observed, repair }: Needs<'observed' | 'repair'>, member: Member): string {
  if (observed.hung) return `mysqld is not responding: ${member.why}`;
  const progress = repair.copy?.progress ?? (member.state === 'cloning' ? repair.progress : null);
  return progress === null ? member.why : `${member.why}: ${progress}`;
}

function repairReport(
  context: Needs<'file' | 'repair'>,
): Pick<MemberReport, 'errant' | 'rebuild' | 'donor' | 'lostXa'> {
  const { errant, copy } = context.repair;
  const lostXa = lostXaOf(context.file.record);
  return {
    errant,
    rebuild: rebuildReport(context),
    ...(lostXa && { lostXa }),
    ...(copy && { donor: copy.plan.donor }),
  };
}

function rebuildReport({ file, repair }: Needs<'file' | 'repair'>): RebuildReport | null {
  if (repair.requestId !== null) return { id: repair.requestId, state: 'asked' };
  const { rebuilt } = file.record;
  return rebuilt === undefined ? null : { id: rebuilt, state: 'done' };
}

function silentBefore({ file, cluster }: Needs<'cluster' | 'file'>): {
  readonly silentBefore?: number;
} {
  const { silence } = file.record;
  const isCurrent = silence !== null && silence.epoch === cluster.state.epoch;
  return isCurrent ? { silentBefore: silence.version } : {};
}

function mysqlReport(seen: MysqlObservation, lagMs: number | null): MysqlReport {
  return {
    version: seen.version,
    serverUuid: seen.serverUuid,
    gtidExecuted: formatGtidSet(seen.executed),
    // Other members rely on this copy when they discard their own (I13).
    gtidRetrieved: formatGtidSet(seen.durablyRetrieved ?? seen.retrieved),
    readOnly: seen.superReadOnly,
    offline: seen.offline,
    connections: seen.connections,
    lagMs,
    source: seen.source === null ? null : `${seen.source.host}:${seen.source.port}`,
    ioRunning: seen.receiver === 'ON',
    sqlRunning: seen.applierRunning,
    lastError: seen.applierError ?? seen.receiverError,
    semiSyncSource: seen.semiSync.sourceActive,
    semiSyncReplica: seen.semiSync.replicaActive,
    unsafeCommits: seen.semiSync.unacknowledgedCommits,
  };
}
