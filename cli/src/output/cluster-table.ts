import { CONDITION_REASONS, isTrue, type MemberStatus, type MysqlCluster } from '@radondb/api';
import { isMigrating, isSiteCondition, needsAttention } from '@radondb/api/status';
import type { ClusterView, MemberView } from '@radondb/box';
import type { Terminal } from '../terminal.ts';
import { binlogLines } from './binlog-lines.ts';
import { expiryLineOf } from './expiry-line.ts';
import { failoverEstimateOf } from './failover-estimate.ts';
import { latencyLines } from './latency-lines.ts';
import { cutOverWarnings, migrationSummary } from './migration-lines.ts';
import { recoverableOf } from './recoverable.ts';
import { secondStoreOf } from './second-store.ts';
import { siteSummary } from './site-lines.ts';
import { renderTable } from './table.ts';
import { uncleanShutdownOf } from './unclean-shutdown.ts';

const HEADER = ['MEMBER', 'ROLE', 'STATE', 'LAG', 'CONNECTIONS', 'PORT', 'MYSQLD', 'AGENT'];
/** Conditions that are worth knowing although the cluster is healthy. */
const NOTICES = [
  'LaterWritesStored',
  'StatementEnded',
  'BackupCopied',
  'OutOfMemory',
  'ReplicationBlocked',
  'EvidenceRetention',
  'DataConsistent',
  'MaintenancePending',
  'DisruptionAllowed',
  'PrimaryPlaced',
  'Autoscaling',
  'BinlogEndpointReady',
  'ProxyReady',
  'ForeignKeysUnsafe',
  'ResourcesRefused',
  'ClockSkew',
  'UpdateAvailable',
  'SimulatedAio',
  'SecretsOutdated',
];

/** The reasons for which no primary is elected, or no commit is acknowledged (I10). */
const BLOCKED = [
  ...['NoCandidate', 'Incomparable', 'NoQuorum', 'NoFenceQuorum', 'NoDataQuorum', 'CannotPromise'],
  ...['FailoverDisabled', 'FailoverDelay', 'WaitingForOtherSite', CONDITION_REASONS.commitsHang],
  CONDITION_REASONS.primaryStalled,
];

/** A cluster as lines of text: its members, and what is not well with it. */
export function clusterLines(
  view: ClusterView,
  terminal: Terminal,
  isRunning = true,
): readonly string[] {
  const { cluster } = view;
  const status = cluster.status ?? {};
  const members = status.members ?? [];
  const rows = members.map((member) => memberRow(member, viewOf(view, member), terminal));
  return [
    summary(view, terminal, isRunning),
    ...renderTable(HEADER, rows),
    ...notes(view, terminal),
    ...(isRunning ? siteSummary(cluster, terminal) : []),
    ...(isRunning ? migrationSummary(cluster.status?.migration) : []),
    ...expiryLineOf(cluster, terminal),
    ...countdownOf(cluster, terminal),
    ...(isRunning ? failoverEstimateOf(cluster, terminal) : []),
    ...(isRunning ? latencyLines(cluster, terminal) : []),
    ...uncleanShutdownOf(cluster, terminal),
    ...recoverableOf(cluster, terminal),
    ...secondStoreOf(cluster, terminal),
    ...lastChangeOf(view.cluster, terminal),
    ...(isRunning ? binlogLines(cluster, terminal) : []),
  ];
}

function summary(view: ClusterView, terminal: Terminal, isRunning: boolean): string {
  const { metadata, status } = view.cluster;
  const words = isRunning ? healthOf(view.cluster, terminal) : terminal.paint('red', 'not running');
  const facts = [
    `${status?.readyMembers ?? '0'} members`,
    primaryOf(view.cluster),
    `epoch ${status?.epoch ?? 0}`,
  ];
  return `${terminal.paint('bold', metadata.name)}  ${words}  ${terminal.paint('dim', facts.join(', '))}`;
}

export function primaryOf({ status }: MysqlCluster): string {
  if (status?.sites?.role === 'Standby') return `lead ${status.sites.lead ?? 'none'}`;
  if (status?.migration?.lead !== undefined) return `lead ${status.migration.lead}`;
  return `primary ${status?.primary ?? 'none'}`;
}

export function healthOf(cluster: MysqlCluster, terminal: Terminal): string {
  if (isMigrating(cluster))
    return isTrue(cluster, 'Ready')
      ? terminal.paint('green', 'Ready for the cutover')
      : terminal.paint(isTrue(cluster, 'Stalled') ? 'red' : 'yellow', 'migrating');
  if (cluster.status?.sites?.role === 'Standby')
    return isTrue(cluster, 'Ready')
      ? terminal.paint('green', 'Ready, standby')
      : terminal.paint('yellow', 'standby, not ready');
  if (!isTrue(cluster, 'Available') && !isTrue(cluster, 'Ready'))
    return terminal.paint('red', 'does not accept writes');
  const has = (reason: string): boolean =>
    cluster.status?.conditions?.some((it) => it.reason === reason) === true;
  const isReadOnly = isTrue(cluster, 'ReadOnly');
  const service = isReadOnly ? 'read-only' : 'accepts writes';
  const ready = isReadOnly ? 'Ready, read-only' : 'Ready';
  if (has(CONDITION_REASONS.applierStopped))
    return terminal.paint('red', `${service}, replication has stopped`);
  if (has('ProxyUnavailable') && cluster.status?.endpoints?.proxy !== undefined)
    return terminal.paint('red', `${service}, but no proxy pod is ready`);
  if (!isTrue(cluster, 'Ready'))
    return terminal.paint('yellow', `${service}, not all members are ready`);
  return has(CONDITION_REASONS.replicaLagging)
    ? terminal.paint('yellow', `${ready}, replication lag exceeds maxLag`)
    : terminal.paint('green', ready);
}

function memberRow(
  member: MemberStatus,
  extra: MemberView | undefined,
  terminal: Terminal,
): readonly string[] {
  const isPrimary = member.role === 'primary';
  return [
    member.name,
    isPrimary ? terminal.paint('bold', 'primary') : member.role,
    paintState(member.state, terminal),
    isPrimary || member.lagMs === undefined ? '-' : lagText(member.lagMs),
    String(extra?.connections ?? '-'),
    String(member.local?.mysqlPort ?? '-'),
    String(member.local?.mysqldPid ?? '-'),
    String(member.local?.agentPid || '-'),
  ];
}

export function paintState(state: string, terminal: Terminal): string {
  if (state === 'primary' || state === 'following') return terminal.paint('green', state);
  return terminal.paint(state === 'failed' || state === 'unreachable' ? 'red' : 'yellow', state);
}

export function lagText(lagMs: number): string {
  return lagMs < 1_000 ? `${Math.round(lagMs)} ms` : `${(lagMs / 1_000).toFixed(1)} s`;
}

/** What a person should know: members that are not well, conditions that say so. */
function notes(view: ClusterView, terminal: Terminal): readonly string[] {
  const members = (view.cluster.status?.members ?? []).filter(
    (it) => it.state !== 'primary' && it.state !== 'following',
  );
  const telling = (view.cluster.status?.conditions ?? []).filter(
    ({ type, status, reason }) =>
      (type === 'Stalled' && status === 'True' && !isAboutSites(view.cluster, reason)) ||
      ([
        'DiskSpace',
        'DiskHealthy',
        'DiskSlow',
        'RelayLogIntact',
        'RelayLogGate',
        'VolumeCurrent',
        'MembersUnique',
        'Archiving',
        'BinlogRetention',
      ].includes(type) &&
        status === 'False') ||
      (type === 'ReplicationHealthy' && reason === CONDITION_REASONS.replicationError) ||
      (type === 'Separated' && !isTrue(view.cluster, 'Stalled')) ||
      (type === 'Upgrading' && reason !== 'Blocked' && reason !== 'Failed') ||
      (type === 'Available' && BLOCKED.includes(reason)),
  );
  const notices = (view.cluster.status?.conditions ?? [])
    .filter((it) => NOTICES.includes(it.type) && needsAttention(it))
    .map((it) => terminal.paint('yellow', it.message));
  const reasons = members.map((it) => `${it.name}: ${whyNot(it, viewOf(view, it))}`);
  // The line of the migration, or of a failed member, has the message already.
  const more = telling
    .filter((it) => it.message !== view.cluster.status?.migration?.message)
    .filter(
      (it) =>
        it.type === 'Available' ||
        !members.some(({ why }) => why !== '' && it.message.includes(why)),
    )
    .map((it) => terminal.paint('red', it.message));
  const source = cutOverWarnings(view.cluster).map((it) => terminal.paint('red', it));
  // What mysqld's log said comes in several lines.
  return [...reasons, ...more, ...source, ...notices]
    .flatMap((it) => it.split('\n'))
    .map((line) => `  ${line}`);
}

/** `siteSummary` shows those. */
function isAboutSites({ status }: MysqlCluster, reason: string): boolean {
  return (
    status?.conditions?.some((it) => isSiteCondition(it.type) && it.reason === reason) ?? false
  );
}

function countdownOf({ status }: MysqlCluster, terminal: Terminal): readonly string[] {
  if (status?.quorumLoss === undefined) return [];
  const text = `no majority since ${status.quorumLoss.since}: a recovery starts after spec.ha.quorumLossTimeout, and acknowledged writes may be lost`;
  return [`  ${terminal.paint('red', text)}`];
}

function whyNot(member: MemberStatus, extra: MemberView | undefined): string {
  return extra?.agentFailed === true ? extra.agent : member.why;
}

export function lastChangeOf({ status }: MysqlCluster, terminal: Terminal): readonly string[] {
  const last = status?.lastFailover;
  if (last === undefined) return [];
  if (last.lostTransactions === undefined)
    return [terminal.paint('yellow', `acknowledged writes may be lost: ${last.cause}, ${last.at}`)];
  const who = last.from === undefined ? last.to : `${last.from} → ${last.to}`;
  const text = `last change of primary: ${who}, ${last.unavailableMs} ms without writes (${last.cause}), ${last.at}`;
  return [terminal.paint('dim', text)];
}

function viewOf(view: ClusterView, member: MemberStatus): MemberView | undefined {
  return view.members.find((it) => it.name === member.name);
}
