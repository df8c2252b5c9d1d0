/** Keeps an open primary read-only while `spec.readOnly` is set, and writable otherwise. */

import type { MemberReport } from '@radondb/api';
import type { MysqlObservation } from '../../ports.ts';
import type { MemberContext, Needs } from '../context.ts';
import { liveEpoch } from '../epoch-mark.ts';
import { staysReadOnly, trustedEpoch } from '../roles.ts';

/** Whether `applyReadOnly` has anything to do. */
export function isReadOnlyDue(
  context: Needs<'cluster' | 'config' | 'lease' | 'observed' | 'primaryState' | 'server'>,
): boolean {
  const { cluster, primaryState, observed } = context;
  const { readOnly } = primaryState;
  if (trustedEpoch(context) === null) return false;
  const isHeld = liveEpoch(readOnly, context.server) !== null;
  // The settings alone never turn it on: a migration would cut over before it is durable.
  if (cluster.state.readOnly !== true) return isHeld && !staysReadOnly(context);
  return !isHeld || readOnly?.isEnforced !== true || observed.observation?.readOnly === false;
}

/** Runs in the member's turn, so that it undoes no fence. */
export async function applyReadOnly(context: MemberContext, signal: AbortSignal): Promise<void> {
  const { server, cluster, disconnections, log, primaryState } = context;
  const epoch = trustedEpoch(context);
  if (epoch === null || !isReadOnlyDue(context)) return;
  const pending = { epoch, generation: server.generation, isEnforced: false };
  if (cluster.state.readOnly !== true) {
    // A full disk or a restore has stopped all writes.
    if ((await server.sql.content()).superReadOnly || trustedEpoch(context) !== epoch) return;
    primaryState.recordReadOnly(pending);
    await server.sql.open();
    primaryState.recordReadOnly(null);
    log.info({ epoch }, 'spec.readOnly is off; accepting writes again');
    return;
  }
  const before = primaryState.readOnly;
  // Record it first, because the statement can take effect even if its response is lost.
  if (liveEpoch(before, server) === null) primaryState.recordReadOnly(pending);
  const onEnded = (n: number): void => disconnections.record('agent', 'ReadOnly', n);
  const obstacle = await server.sql
    .enforceReadOnly(signal, onEnded)
    .catch((error: unknown) => String(error));
  if (signal.aborted) return;
  primaryState.recordReadOnly({ ...pending, ...(obstacle ? { obstacle } : { isEnforced: true }) });
  if (obstacle === null) log.info({ epoch }, 'spec.readOnly is in force; clients cannot write');
  else if (obstacle !== before?.obstacle)
    log.warn({ obstacle }, 'spec.readOnly is not in force yet');
}

/**
 * Whether the open primary was seen to reject writes for no reason. A SET that the agent has
 * abandoned, as in a cancelled switchover, can take effect after the statement that undid it.
 */
export function hasStrayReadOnly(
  context: Needs<'cluster' | 'config' | 'lease' | 'observed' | 'primaryState' | 'server'>,
  seen: MysqlObservation | null = context.observed.observation,
): boolean {
  const { primaryState, observed } = context;
  if (seen === null || trustedEpoch(context) === null) return false;
  if (observed.space === 'none' || primaryState.drained === primaryState.serving) return false;
  const isWanted =
    staysReadOnly(context) || liveEpoch(primaryState.readOnly, context.server) !== null;
  return seen.superReadOnly || (seen.readOnly && !isWanted);
}

/** Runs in the member's turn, so that it undoes no fence and no switchover. */
export async function revertStrayReadOnly(
  context: Needs<'cluster' | 'config' | 'lease' | 'log' | 'observed' | 'primaryState' | 'server'>,
  signal: AbortSignal,
): Promise<void> {
  const { server, config, log } = context;
  if (!hasStrayReadOnly(context)) return;
  // The last observation may be older than the promotion.
  const seen = await server.sql.observe(config.times.leaseMs);
  if (signal.aborted || !hasStrayReadOnly(context, seen)) return;
  log.warn({}, 'the primary is unexpectedly read-only; making it writable');
  await server.sql.allowWrites(staysReadOnly(context));
}

export function readOnlyField(
  context: Needs<'cluster' | 'primaryState' | 'server'>,
): Pick<MemberReport, 'readOnly'> {
  const { readOnly } = context.primaryState;
  if (readOnly === null || liveEpoch(readOnly, context.server) !== context.cluster.state.epoch)
    return {};
  const { obstacle } = readOnly;
  const isEnforced = readOnly.isEnforced && context.cluster.state.readOnly === true;
  return { readOnly: { isEnforced, ...(obstacle && { obstacle }) } };
}
