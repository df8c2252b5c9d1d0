/** What clients can do now, and why. Pure. */
import type { ClientFinding, ClientFindings } from '@radondb/agent-client/activity';
import { isTrue, type MysqlCluster, notManagedCondition } from '@radondb/api';
import { isMigrating, needsAttention } from '@radondb/api/status';
import type { ClusterView } from '../cluster/cluster-view.ts';
import { LONGEST_GAP_MS, type Loads } from './load-history.ts';

export interface State {
  /** `unchecked`: the members are well, but their clients may not be. */
  readonly tone: 'good' | 'busy' | 'bad' | 'unchecked' | 'unknown';
  readonly headline: string;
  readonly findings: readonly ClientFinding[];
  readonly causes: readonly string[];
}

export function stateOf(
  view: ClusterView,
  loads: Loads,
  clients: ClientFindings,
  nowMs: number,
): State {
  const { cluster } = view;
  const { findings } = clients;
  const notManaged = notManagedCondition(cluster);
  if (notManaged !== undefined)
    return { tone: 'unknown', headline: 'State unknown', findings, causes: [notManaged.message] };
  const service = serviceOf(cluster);
  const { conditions = [], members } = cluster.status ?? {};
  const isVoterMissing = conditions.some(({ reason }) => reason === 'VotersMissing');
  // A member that is down appears in several conditions, of which one is kept.
  const repeat = service && isVoterMissing ? 'MembersNotReady' : 'VotersMissing';
  const told = ['Reconciling', 'NotFollowing', repeat, ...findings.flatMap((it) => it.explains)];
  const messages = conditions
    .filter((it) => needsAttention(it) && !told.includes(it.type) && !told.includes(it.reason))
    // The cards show the states of the members.
    .map(({ message }) => message.replace(/ Member states: .*/s, ''));
  const shown = { findings, causes: [...new Set([...messages, ...clients.unchecked])] };
  const primary = members?.find(({ role }) => role === 'primary')?.name;
  const worst = findings.find(({ level, member }) => level === 'problem' && member === primary);
  if (worst !== undefined && (service !== null || worst.kind === 'disk'))
    return { ...shown, tone: 'bad', headline: worst.effect };
  if (service === null) return { ...shown, tone: 'bad', headline: 'No writes' };
  const doubt = doubtOf(view, loads, nowMs);
  const causes = [doubt ?? [], shown.causes].flat();
  if (doubt !== null) return { findings, causes, tone: 'unknown', headline: 'State not confirmed' };
  const isWell = isTrue(cluster, 'Ready') && findings.length + messages.length === 0;
  const tone = clients.unchecked.length > 0 ? 'unchecked' : 'good';
  return { ...shown, tone: isWell ? tone : 'busy', headline: service };
}

function serviceOf(cluster: MysqlCluster): string | null {
  const sites = cluster.status?.sites;
  if (isMigrating(cluster)) return 'Migrating';
  if (sites?.role === 'Standby') return `Standby of ${sites.active}`;
  if (!isTrue(cluster, 'Available')) return null;
  return isTrue(cluster, 'ReadOnly') ? 'Read-only' : 'Accepting writes';
}

/**
 * On Kubernetes, the status stays as it is while the controller is down, so a member's own metrics
 * must confirm it. The local runtime computes the status from the members' answers.
 */
function doubtOf({ cluster, members }: ClusterView, loads: Loads, nowMs: number): string | null {
  if (members.length > 0) return null;
  const { sites, migration, primary } = cluster.status ?? {};
  const isWritable = isTrue(cluster, 'Available');
  const member = (isWritable ? primary : (sites?.lead ?? migration?.lead)) ?? 'no member';
  const load = loads.get(member);
  const reported = `According to the operator, ${member} serves clients`;
  if (load === undefined || nowMs - (load.points.at(-1)?.atMs ?? 0) > LONGEST_GAP_MS)
    return `${reported}. No member has confirmed that yet.`;
  if (load.error !== null) return `${reported}, but it cannot be asked: ${load.error}`;
  return load.isOpen || !isWritable ? null : `${reported}, but its metrics say that it does not.`;
}
