/** Read-only questions about the current role of this member. */

import { loginRefusalOf } from '@radondb/api/agent-protocol';
import { NotPrimaryError } from '@radondb/mysql/accounts';
import { currentPrimaryTerm } from '../core/cluster-log.ts';
import { isStandby } from '../core/site.ts';
import { cautiousDrainMs, SIGNIFICANT_MS } from '../core/time-to-open.ts';
import type { Needs } from './context.ts';
import { liveEpoch } from './epoch-mark.ts';

/** Whether mysqld is known to refuse the logins of clients or of replicas. */
export function refusesLogins({ logins }: Needs<'logins'>): boolean {
  return loginRefusalOf({ logins: logins?.report }) !== null;
}

/** The epoch in which this member accepts writes now. */
export function servingEpoch(context: Needs<'primaryState' | 'server'>): number | null {
  return liveEpoch(context.primaryState.serving, context.server);
}

/** Like `servingEpoch`, but only while that epoch is current and open, and the lease is valid. */
export function trustedEpoch(
  context: Needs<'cluster' | 'lease' | 'primaryState' | 'server'>,
): number | null {
  const { cluster, lease } = context;
  const epoch = servingEpoch(context);
  const { state } = cluster;
  return epoch !== null && state.epoch === epoch && state.phase === 'open' && lease.valid
    ? epoch
    : null;
}

/**
 * Whether read_only must not be turned off. The settings count too, because the log of a new,
 * restored or recovered cluster has no record of `spec.readOnly` when its first primary opens.
 */
export function staysReadOnly({ cluster, config }: Needs<'cluster' | 'config'>): boolean {
  return cluster.state.readOnly === true || config.readOnly === true;
}

/** Whether the cluster log names this member as the primary or the lead, open or not. */
export function isElected({ cluster, config }: Needs<'cluster' | 'config'>): boolean {
  return currentPrimaryTerm(cluster.state)?.primary === config.member;
}

/** Whether the elected member reports a backlog that delays its promotion. */
export function isElectedBehind({ cluster, health }: Needs<'cluster' | 'health'>): boolean {
  const { backlog } = health?.current(currentPrimaryTerm(cluster.state)?.primary ?? '') ?? {};
  return cluster.state.phase === 'elected' && cautiousDrainMs(backlog) > SIGNIFICANT_MS;
}

/** Whether the log names this member as the lead of a standby. */
export function isLead(context: Needs<'cluster' | 'config'>): boolean {
  return isStandby(context.cluster.state) && isElected(context);
}

/** Whether it is the lead of an open epoch, and the other members can replicate from it. */
export function isLeading(
  context: Needs<'cluster' | 'config' | 'primaryState' | 'server'>,
): boolean {
  const { phase, epoch } = context.cluster.state;
  const { prepared, refused } = context.primaryState;
  const isPrepared = liveEpoch(prepared, context.server) === epoch && refused?.epoch !== epoch;
  return isLead(context) && phase === 'open' && isPrepared;
}

/** Whether this member's volume hangs, fails or is read-only. */
export function hasDiskFault({ findings }: Needs<'findings'>): boolean {
  return findings.has('DiskHealthy');
}

/** @throws NotPrimaryError unless this member is the primary and accepts clients */
export function requireOpenPrimary(
  context: Needs<'cluster' | 'config' | 'primaryState' | 'server'>,
): void {
  const { cluster, config } = context;
  const primary = currentPrimaryTerm(cluster.state)?.primary ?? null;
  const isOpen = cluster.state.phase === 'open' && servingEpoch(context) !== null;
  if (primary !== config.member || !isOpen)
    throw new NotPrimaryError(primary === config.member ? null : primary);
}
