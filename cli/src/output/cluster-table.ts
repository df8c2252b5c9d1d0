import type { ClientFinding, ClientFindings } from '@radondb/agent-client/activity';
import {
  CONDITION_REASONS,
  isTrue,
  type MemberStatus,
  type MysqlCluster,
  notManagedCondition,
} from '@radondb/api';
import { escapeLines, printable } from '@radondb/api/logs';
import { isMigrating } from '@radondb/api/status';
import type { ClusterView, MemberView } from '@radondb/local-runtime';
import type { Terminal } from '../terminal.ts';
import { abnormalConditions } from './abnormal-conditions.ts';
import { binlogLines } from './binlog-lines.ts';
import {
  expiryLineOf,
  failoverEstimateOf,
  lastComparisonOf,
  latencyLines,
  recoverableOf,
  secondStoreOf,
  uncleanShutdownOf,
} from './detail-lines.ts';
import { cutOverWarnings, migrationSummary } from './migration-lines.ts';
import { siteSummary } from './site-lines.ts';
import { renderTable } from './table.ts';

const HEADER = ['MEMBER', 'ROLE', 'STATE', 'LAG', 'CONNECTIONS', 'PORT', 'MYSQLD', 'AGENT'];
/**
 * The first line and the table of members already say what these reasons mean. Every other
 * condition that needs attention is shown, so a new one cannot be forgotten.
 */
const SUMMARIZED: readonly string[] = [
  ...['Starting', 'MembersNotReady', 'NotFollowing', 'VotersMissing'],
  ...['TooFewMembers', 'ConfigPending', 'Migrating'],
];
/** What ends a state that somebody has asked for, by reason. */
const UNDO: Readonly<Record<string, (name: string) => string>> = {
  ReadOnlyInForce: () =>
    'To allow writes, edit the manifest, and run: radondb up --detach -f MANIFEST',
  Asked: (name) => `radondb resume ${name}`,
};

export const NO_FINDINGS: ClientFindings = { findings: [], unchecked: [] };

/** A cluster as lines of text: its members, and what is not well with it. */
export function clusterLines(
  view: ClusterView,
  terminal: Terminal,
  isRunning = true,
  clients: ClientFindings = NO_FINDINGS,
): readonly string[] {
  const { cluster } = view;
  const status = cluster.status ?? {};
  const members = status.members ?? [];
  const rows = members.map((member) => memberRow(member, viewOf(view, member), terminal));
  const details = [
    ...(isRunning ? siteSummary(cluster, terminal) : []),
    ...(isRunning ? migrationSummary(cluster.status?.migration) : []),
    ...expiryLineOf(cluster, terminal),
    ...countdownOf(cluster, terminal),
    ...(isRunning ? failoverEstimateOf(cluster, terminal) : []),
    ...(isRunning ? latencyLines(cluster, terminal) : []),
    ...uncleanShutdownOf(cluster, terminal),
    ...recoverableOf(cluster, terminal),
    ...secondStoreOf(cluster, terminal),
    ...lastComparisonOf(cluster, terminal),
    ...lastChangeOf(view.cluster, terminal),
    ...(isRunning ? binlogLines(cluster, terminal) : []),
  ];
  return [
    summary(view, terminal, isRunning, clients.findings),
    ...renderTable(HEADER, rows),
    ...findingLines(clients, terminal),
    ...notes(view, details, terminal, clients.findings),
    ...details,
  ];
}

function summary(
  view: ClusterView,
  terminal: Terminal,
  isRunning: boolean,
  findings: readonly ClientFinding[],
): string {
  const { metadata, status } = view.cluster;
  const words = isRunning
    ? headlineOf(view.cluster, findings, terminal)
    : terminal.paint('red', 'not running');
  const facts = [membersOf(view.cluster), primaryOf(view.cluster), `epoch ${status?.epoch ?? 0}`];
  return `${terminal.paint('bold', metadata.name)}  ${words}  ${terminal.paint('dim', facts.join(', '))}`;
}

/** Each command has a line of its own, so that it can be copied whole. */
export function findingLines(
  { findings, unchecked }: ClientFindings,
  { paint }: Terminal,
): string[] {
  return [
    ...findings.flatMap(({ level, message, advice, commands }) => [
      `  - ${paint(level === 'problem' ? 'red' : 'yellow', message)}`,
      `    ${paint('cyan', '→')} ${advice}`,
      ...commands.map((it) => `      ${it}`),
    ]),
    ...unchecked.map((it) => `  ${paint('dim', printable(it))}`),
  ];
}

/** What clients can do now. */
export function headlineOf(
  cluster: MysqlCluster,
  findings: readonly ClientFinding[],
  terminal: Terminal,
): string {
  const problems = findings.filter(({ level }) => level === 'problem');
  const atPrimary = problems.filter(({ member }) => member === cluster.status?.primary);
  if (atPrimary.length > 0 && isTrue(cluster, 'Available'))
    return terminal.paint('red', [...new Set(atPrimary.map(({ effect }) => effect))].join(' and '));
  const [first] = findings;
  const health = healthOf(cluster, terminal);
  if (first === undefined || !isTrue(cluster, 'Ready')) return health;
  return `${health}${terminal.paint('yellow', `, but ${first.member} ${first.effect}`)}`;
}

function isDiskFull({ status }: MysqlCluster): boolean {
  return (
    status?.conditions?.some((it) => it.type === 'Available' && it.reason === 'DiskFull') === true
  );
}

/** `status.primary` is absent while a full disk stops the writes of a running primary. */
export function primaryNameOf(cluster: MysqlCluster): string | undefined {
  const { primary, members } = cluster.status ?? {};
  return isDiskFull(cluster) ? members?.find(({ state }) => state === 'primary')?.name : primary;
}

export function membersOf(cluster: MysqlCluster): string {
  const ready = cluster.status?.readyMembers ?? '0';
  return `${isDiskFull(cluster) ? ready.replace(/^\d+/, (it) => String(Number(it) + 1)) : ready} members`;
}

export function primaryOf(cluster: MysqlCluster): string {
  const { status } = cluster;
  if (status?.sites?.role === 'Standby') return `lead ${status.sites.lead ?? 'none'}`;
  if (status?.migration?.lead !== undefined) return `lead ${status.migration.lead}`;
  return `primary ${primaryNameOf(cluster) ?? 'none'}`;
}

export function healthOf(cluster: MysqlCluster, terminal: Terminal): string {
  if (notManagedCondition(cluster) !== undefined) return terminal.paint('yellow', 'not managed');
  if (isMigrating(cluster))
    return isTrue(cluster, 'Ready')
      ? terminal.paint('green', 'Ready for the cutover')
      : terminal.paint(isTrue(cluster, 'Stalled') ? 'red' : 'yellow', 'migrating');
  if (cluster.status?.sites?.role === 'Standby')
    return isTrue(cluster, 'Ready')
      ? terminal.paint('green', 'Ready, standby')
      : terminal.paint('yellow', 'standby, not ready');
  if (isDiskFull(cluster)) return terminal.paint('red', 'serves only reads, disk full');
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
  return [
    ...memberCells(member, terminal),
    String(extra?.connections ?? '-'),
    String(member.local?.mysqlPort ?? '-'),
    String(member.local?.mysqldPid ?? '-'),
    String(member.local?.agentPid || '-'),
  ];
}

/** The columns MEMBER, ROLE, STATE and LAG. */
export function memberCells(member: MemberStatus, terminal: Terminal): readonly string[] {
  const isPrimary = member.role === 'primary';
  return [
    member.name,
    isPrimary ? terminal.paint('bold', 'primary') : member.role,
    paintState(member.state, terminal),
    isPrimary || member.lagMs === undefined ? '-' : lagText(member.lagMs),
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
function notes(
  view: ClusterView,
  details: readonly string[],
  terminal: Terminal,
  findings: readonly ClientFinding[],
): string[] {
  const { cluster } = view;
  const members = (cluster.status?.members ?? []).filter(
    (it) => it.state !== 'primary' && it.state !== 'following',
  );
  const lines = [
    ...members.map((it) => `${it.name}: ${whyNot(it, viewOf(view, it))}`),
    ...cutOverWarnings(cluster).map((it) => terminal.paint('red', it)),
  ];
  const others =
    cluster.status?.conditions?.filter(({ type }) => type !== 'Ready' && type !== 'Reconciling') ??
    [];
  const color = isTrue(cluster, 'Ready') ? 'yellow' : 'red';
  for (const { type, reason, message } of abnormalConditions(cluster, findings)) {
    const isDerived = type === 'Ready' && others.some((it) => it.reason === reason);
    const isTold =
      [...lines, ...details].some((line) => printable(line).includes(printable(message))) ||
      (['Stalled', 'Ready', 'Redundant', 'ReplicationHealthy'].includes(type) &&
        members.some(({ why }) => why !== '' && message.includes(why)));
    if (isDerived || isTold || SUMMARIZED.includes(reason)) continue;
    lines.push(terminal.paint(color, escapeLines(message)));
    const undo = UNDO[reason]?.(cluster.metadata.name);
    if (undo) lines.push(`  ${terminal.paint('cyan', '→')} ${undo}`);
  }
  // What mysqld's log said comes in several lines.
  return lines.flatMap((it) => it.split('\n')).map((line) => `  ${line}`);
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
  const gaps = (status?.interruptions ?? [])
    .slice(0, 1)
    .map((it) =>
      terminal.paint(
        'dim',
        `last interruption: ${it.unavailableMs} ms without writes (${it.cause}), ${it.at}`,
      ),
    );
  if (last === undefined) return gaps;
  if (last.lostTransactions === undefined)
    return [
      terminal.paint('yellow', `acknowledged writes may be lost: ${last.cause}, ${last.at}`),
      ...gaps,
    ];
  const who = last.from === undefined ? last.to : `${last.from} → ${last.to}`;
  const text = `last change of primary: ${who}, ${last.unavailableMs} ms without writes (${last.cause}), ${last.at}`;
  return [terminal.paint('dim', text), ...gaps];
}

function viewOf(view: ClusterView, member: MemberStatus): MemberView | undefined {
  return view.members.find((it) => it.name === member.name);
}
