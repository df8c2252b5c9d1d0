import { drainTimeMs } from '../agent-protocol/backlog.ts';
import type { Finding, LogReport, MemberReport } from '../agent-protocol.ts';
import { CONDITION_REASONS as R } from '../conditions.ts';
import type { FieldProblem } from '../schema/field-problem.ts';
import { diskFaultOf } from './disk.ts';
import { loginsRefused, refusesLogins } from './logins.ts';
import { describeRejections } from './rejected-settings.ts';
import {
  applierErrorOf,
  type ClusterView,
  type ConditionDraft,
  describeMembers,
  draftsOf,
  quorumOf,
} from './view.ts';

export function available(view: ClusterView): ConditionDraft {
  const no = (reason: string, message: string): ConditionDraft => ({
    type: 'Available',
    status: 'False',
    reason,
    message,
  });
  const { log } = view;
  if (log === null) {
    return no(
      R.noMemberAnswers,
      'No member answers. If this persists, check the agents: radondb status, radondb logs.',
    );
  }
  if (view.open) return whileOpen(view, log);
  const answering = log.voters.filter((name) => (view.members.get(name) ?? null) !== null);
  const quorum = quorumOf(log.voters.length);
  if (log.voters.length > 0 && answering.length < quorum) {
    const unavailable = log.voters.filter((name) => !answering.includes(name));
    return no(
      R.noQuorum,
      `${answering.length} of ${log.voters.length} voters answer and ${quorum} are needed: bring back ${unavailable.join(' or ')}. Writes then resume automatically.`,
    );
  }
  const obstacle = electionObstacle(view);
  if (log.phase === 'none') {
    if (obstacle?.reason === 'WaitingForOtherSite')
      return no(
        obstacle.reason,
        'This cluster is new, and accepts no writes until the other site, which may have the data, has answered. Pair the sites, or restore the link. If that site is gone or has no data to keep, set spec.sites.waitForPeer to false, which lets a cluster in term 1 start alone.',
      );
    return no(
      R.starting,
      `The first primary has not been elected yet. ${describeMembers(view, view.declared)}.`,
    );
  }
  const stopped = stoppedAppliers(view, log.voters);
  if (obstacle?.reason === 'NoCandidate' && stopped.length > 0)
    return no(
      obstacle.reason,
      `No replica can be promoted: ${describeMembers(view, stopped)}. Restart the former primary. If it is lost, run kubectl radondb force-apply, which keeps the writes in the relay logs.`,
    );
  // With a quorum running, the missing promises are only late.
  const left = obstacle === null || obstacle.reason === 'NoFenceQuorum' ? timeLeft(view, log) : '';
  if (obstacle !== null)
    return no(obstacle.reason, `Epoch ${log.epoch}: ${obstacle.message}${left}`);
  if (log.phase !== 'open') {
    const step = log.phase === 'revoked' ? 'choosing a primary' : `promoting ${log.primary}`;
    return no(
      R.failoverInProgress,
      `Epoch ${log.epoch}: ${step}.${left} Member states: ${describeMembers(view, log.voters)}.`,
    );
  }
  const primary = view.members.get(log.primary ?? '');
  const full = primary?.findings.find(({ reason }) => reason === R.diskFull);
  if (full !== undefined)
    return no(R.diskFull, `${log.primary} does not accept writes: ${full.message}.`);
  if (primary?.state === 'primary' && primary.mysql?.readOnly === true)
    return no(
      R.primaryNotServing,
      `${log.primary} does not accept writes because super_read_only was enabled on it. If its agent does not disable it within seconds, move the primary: radondb switchover.`,
    );
  return no(
    R.primaryNotServing,
    `${describeMembers(view, [log.primary ?? 'nobody'])}. A failover follows automatically if spec.ha.failover.enabled is true.`,
  );
}

/** The time that the elected member, or else the fastest voter, needs for its relay log. */
function timeLeft({ members }: ClusterView, { phase, primary, voters }: LogReport): string {
  const candidates = (phase === 'elected' ? [primary ?? ''] : voters).flatMap(
    (name) => members.get(name) ?? [],
  );
  const times = candidates.flatMap(({ backlog, applierStopped }) =>
    backlog && !applierStopped ? (backlog.transactions === 0 ? 0 : drainTimeMs(backlog)) : [],
  );
  const seconds = (ms: number): number => Math.max(1, Math.round(ms / 1_000));
  // Without a backlog, the election waits for something whose duration is unknown.
  if (times.length > 0 && !times.includes(0))
    return ` Estimated time left: ${seconds(Math.min(...times))} s.`;
  const { mysql, startMs } = (phase === 'elected' && candidates[0]) || {};
  return mysql === null && startMs
    ? ` The last start of its mysqld took ${seconds(startMs)} s.`
    : '';
}

function whileOpen(view: ClusterView, log: LogReport): ConditionDraft {
  const type = 'Available';
  if (view.site?.role === 'standby') {
    const message = `This site is a standby and serves only reads. Send writes to the site ${view.site.active}.`;
    return { type, status: 'False', reason: R.standby, message };
  }
  const primary = view.members.get(log.primary ?? '');
  const obstacle = electionObstacle(view);
  const held =
    obstacle?.reason === R.primaryStalled ? ` No failover yet: ${obstacle.message}.` : '';
  if (primary?.commitsHang && !primary.commitsWaitInServer) {
    const others = log.voters.filter((name) => name !== log.primary && !view.ready.includes(name));
    const message = `Commits on ${log.primary} are waiting for acknowledgements from ${log.w} of the other voters: ${describeMembers(view, others) || 'see radondb logs'}.${held}`;
    return { type, status: 'False', reason: R.commitsHang, message };
  }
  const refused = loginsRefused(view, [log.primary ?? '']);
  if (refused !== null) return { type, status: 'False', ...refused };
  const saturated = primary?.findings.find(({ reason }) => reason === R.diskSaturated);
  if (saturated !== undefined) {
    const message = `Writes are delayed: ${saturated.message}.`;
    return { type, status: 'False', reason: R.diskSaturated, message };
  }
  if (primary?.commitsHang) {
    const message = `No commit has finished on ${log.primary} for over 10 s. It is writing a large transaction, or its binlog is stuck: see radondb top, and check its volume.${held}`;
    return { type, status: 'False', reason: R.commitsHang, message };
  }
  if (primary?.logins?.clients === 'needs-writes') {
    const message = `${log.primary} is read-only and refuses clients, because init_connect writes. Remove init_connect or spec.readOnly.`;
    if (primary.readOnly) return { type, status: 'False', reason: R.loginsRefused, message };
  }
  const service = primary?.readOnly ? 'serves only reads, as spec.readOnly asks' : 'accepts writes';
  const message = `${log.primary} ${service} (epoch ${log.epoch}).`;
  return { type, status: 'True', reason: R.primaryOpen, message };
}

/** Reasons that occur during an election and need no manual action. */
const TRANSIENT_REASONS: ReadonlySet<string> = new Set([
  'MoreAnswers',
  'Preparing',
  'BackOff',
  'Initialising',
  R.diskFull,
]);

/** A member's finding that explains a blocked election, such as a missing disk (I10). */
function electionObstacle({ members }: ClusterView): Finding | null {
  const obstacles = [...members.values()]
    .flatMap((report) => report?.findings ?? [])
    .filter(
      ({ type, status, reason }) =>
        type === 'Available' && status === 'False' && !TRANSIENT_REASONS.has(reason),
    );
  return obstacles[0] ?? null;
}

const REPAIR = 'Stopped replicas are rebuilt one at a time, which requires at least three voters.';

function stoppedAppliers(view: ClusterView, names: readonly string[]): readonly string[] {
  return names.filter((name) => {
    const report = view.members.get(name) ?? null;
    return report !== null && applierErrorOf(report) !== null;
  });
}

/** The advice for a stopped replica on which all commits depend; null if there is none. */
function thirdVoterAdvice(view: ClusterView): string | null {
  const voters = view.log?.voters ?? [];
  const [stopped] = stoppedAppliers(view, voters);
  if (voters.length !== 2 || stopped === undefined || view.site?.role === 'standby') return null;
  if (view.declaredVoters.length > 2) return `${stopped} is rebuilt when a third voter has joined.`;
  return `Commits depend on ${stopped}, so it cannot be rebuilt yet: set spec.replicas to 3, and it is rebuilt automatically.`;
}

export function redundant(view: ClusterView): ConditionDraft {
  const voters = view.log?.voters ?? [];
  const draft = draftsOf('Redundant');
  const size = voters.length || view.declaredVoters.length;
  if (size <= 2) {
    const which = size === 1 ? 'The only member cannot' : 'Neither of two members can';
    return draft(
      'False',
      R.tooFewMembers,
      `${which} be lost without stopping writes: set spec.replicas to 3 to survive a loss.`,
    );
  }
  const faulty = voters.filter((name) => diskFaultOf(view.members.get(name)) !== null);
  const intact = view.readyVoters.filter(
    (name) =>
      view.members.get(name)?.amnesiac === false &&
      !refusesLogins(view, name) &&
      !faulty.includes(name),
  );
  // After another loss, an election needs a majority, and a commit needs `w` replicas.
  const needed = Math.max(quorumOf(voters.length), (view.log?.w ?? 0) + 1);
  const spare = intact.length - needed;
  if (view.open && spare >= 1) {
    const losses = spare === 1 ? 'any one more member' : `any ${spare} more members`;
    const service = view.site?.role === 'standby' ? 'be promoted' : 'accept writes';
    return draft('True', R.canLoseOne, `Can lose ${losses} and still ${service}.`);
  }
  if (faulty.length > 0)
    return draft(
      'False',
      R.diskUnhealthy,
      `A failover may not be possible. ${describeMembers(view, faulty)}.`,
    );
  const refused = loginsRefused(view, voters);
  if (refused !== null)
    return draft('False', refused.reason, `A failover may not be possible: ${refused.message}`);
  const stopped = stoppedAppliers(view, voters);
  if (view.open && stopped.length > 0)
    return draft(
      'False',
      R.applierStopped,
      `A failover may not be possible: ${describeMembers(view, stopped)}. ${REPAIR}`,
    );
  // A primary that only refuses writes, as on a full disk, is not missing.
  const isThere = (name: string): boolean =>
    !view.open && view.members.get(name)?.state === 'primary';
  const missing = voters.filter((name) => !intact.includes(name) && !isThere(name));
  const absent = missing.filter((name) => !view.members.get(name));
  const advice =
    absent.length > 0 ? `bring back ${absent.join(', ')}` : `waiting for ${missing.join(', ')}`;
  return draft(
    'False',
    R.votersMissing,
    missing.length === 0
      ? 'Writes are not accepted now: see the condition Available.'
      : `Losing another member would stop writes: ${advice} (${describeMembers(view, missing)}).`,
  );
}

function hasReplicationFailed({ state, mysql, applierStopped }: MemberReport): boolean {
  if (mysql === null) return false;
  const isReplicating = mysql.ioRunning && mysql.sqlRunning && mysql.lastError === null;
  return applierStopped !== undefined || (state === 'following' && !isReplicating);
}

export function replicationHealthy(view: ClusterView): ConditionDraft {
  const draft = draftsOf('ReplicationHealthy');
  const reports = [...view.members.values()].filter((report) => report !== null);
  const errant = reports.filter((report) => report.errant !== null);
  if (errant.length > 0) {
    const list = errant.map((report) => `${report.member} has ${report.errant}`).join('; ');
    return draft(
      'False',
      R.errantTransactions,
      `Errant transactions: ${list}. The member is rebuilt automatically, and the transactions are saved first.`,
    );
  }
  const primary = view.log?.primary ?? null;
  const replicas = view.declared.filter((name) => name !== primary);
  if (replicas.length === 0 && view.open) {
    return draft('True', R.singleMember, 'There is one member: nothing to replicate.');
  }
  const broken = reports.filter((it) => it.member !== primary && hasReplicationFailed(it));
  if (broken.length > 0) {
    const list = broken.map(
      ({ member, mysql, applierStopped }) =>
        `${member}: ${applierStopped ?? mysql?.lastError ?? 'a replication thread is not running'}`,
    );
    const advice = broken.some((report) => applierErrorOf(report) !== null)
      ? 'The agent retries; if the error persists, rebuild the member (kubectl radondb rebuild).'
      : 'The agent retries; if the error persists, check the network and the logs of the primary.';
    return draft(
      'False',
      R.replicationError,
      `Replication has stopped. ${list.join('; ')}. ${thirdVoterAdvice(view) ?? advice}`,
    );
  }
  const unavailable = replicas.filter((name) => !view.ready.includes(name));
  if (unavailable.length > 0)
    return draft('False', R.notFollowing, `${describeMembers(view, unavailable)}.`);
  if (view.lagging.length > 0)
    return draft(
      'False',
      R.replicaLagging,
      `Replication lag exceeds spec.ha.maxLag on ${view.lagging.join(', ')}. If all replicas lag, spec.ha.readFallback decides which member serves reads. A failover to a lagging replica waits until it has caught up.`,
    );
  return draft('True', R.allFollowing, `All ${replicas.length} replicas follow ${primary}.`);
}

export function ready(view: ClusterView): ConditionDraft {
  const draft = draftsOf('Ready');
  const writes = available(view);
  const isStandby = writes.reason === R.standby;
  if (writes.status !== 'True' && !isStandby) return draft('False', writes.reason, writes.message);
  const serving = isStandby || view.log?.readOnly ? 'Reads are served' : 'Writes are accepted';
  const refused = loginsRefused(view, view.declared);
  if (refused !== null) return draft('False', refused.reason, `${serving}. ${refused.message}`);
  const unavailable = view.declared.filter((name) => !view.ready.includes(name));
  if (unavailable.length > 0) {
    return draft(
      'False',
      stoppedAppliers(view, unavailable).length > 0 ? R.applierStopped : R.membersNotReady,
      `${serving}. ${describeMembers(view, unavailable)}. ${thirdVoterAdvice(view) ?? ''}`.trimEnd(),
    );
  }
  const changing = membershipDifference(view);
  if (changing.length > 0) {
    return draft(
      'False',
      R.membershipChanging,
      `${serving}. Membership is changing: ${changing.join(', ')}.`,
    );
  }
  return draft(
    'True',
    R.allMembersReady,
    `${view.declared.length} of ${view.declared.length} members are up; ${view.log?.primary} is ${isStandby ? 'the lead of this standby' : 'primary'}.`,
  );
}

export function stalled(view: ClusterView, problems: readonly FieldProblem[]): ConditionDraft {
  const draft = draftsOf('Stalled');
  if (problems.length > 0) {
    const list = problems.map(({ field, message }) => `${field} ${message}`).join('; ');
    const message = `Invalid spec; the last valid spec remains in effect: ${list}`;
    return draft('True', R.invalidSpec, message);
  }
  const refused = loginsRefused(view, view.declared);
  if (refused !== null) return draft('True', refused.reason, refused.message);
  const failed = [...view.members.keys()].filter((it) => view.members.get(it)?.state === 'failed');
  if (failed.length > 0) return draft('True', R.memberFailed, `${describeMembers(view, failed)}.`);
  const rejections = describeRejections(view.members);
  if (rejections !== null) return draft('True', R.settingsRejected, rejections);
  return draft('False', R.progressing, 'No manual action is required.');
}

/** By the kstatus conventions, a stalled object is not reconciling. */
export function reconciling(isReady: ConditionDraft, isStalled: ConditionDraft): ConditionDraft {
  const draft = draftsOf('Reconciling');
  if (isStalled.status === 'True')
    return draft(
      'False',
      isStalled.reason,
      'Manual action is required: see the condition Stalled.',
    );
  if (isReady.status === 'True') return draft('False', R.upToDate, 'Nothing to do.');
  return draft('True', isReady.reason, isReady.message);
}

function membershipDifference({ declared, declaredVoters, log }: ClusterView): readonly string[] {
  const voters = log?.voters ?? [];
  const all = [...voters, ...(log?.readers ?? []).map(({ name }) => name)];
  const joiners = declared.filter(
    (name) => !(declaredVoters.includes(name) ? voters : all).includes(name),
  );
  return [
    ...joiners.map((name) => `${name} is joining`),
    ...all.filter((name) => !declared.includes(name)).map((name) => `${name} is leaving`),
  ];
}
