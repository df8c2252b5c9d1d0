/**
 * The primary is lost and the replicas that hold its last writes cannot apply them. At the user's
 * request, the elected one applies its relay log with `replica_exec_mode=IDEMPOTENT`. The election
 * itself is unchanged, so the new primary still holds every acknowledged transaction (I4).
 */
import { formatGtidSet, type GtidSet } from '@radondb/api';
import type { ForceApplyReport, ForceApplyRequest } from '@radondb/api/agent-protocol';
import { messageOf } from '@radondb/runtime';
import { lastOpened } from '../../core/cluster-log.ts';
import { kindOfApplierError } from '../../core/repair.ts';
import type { Needs } from '../context.ts';
import { SupersededError } from '../superseded-error.ts';

/** An unused permission lapses, so that a withdrawn request cannot take effect much later. */
const ALLOWED_MS = 30_000;

/** @throws SupersededError if there is nothing to force, or forcing would not help */
export function allowForceApply(
  context: Needs<'clock' | 'cluster' | 'config' | 'log' | 'repair' | 'replicaState'>,
  { id }: ForceApplyRequest,
): void {
  const { cluster, config, clock, log, repair, replicaState } = context;
  if (forceApplyOf(context)?.id === id) return;
  if (!cluster.caughtUp || cluster.state.phase === 'open')
    throw new SupersededError(`${config.member} is not taking part in an election`);
  const error = replicaState.stoppedApplier?.error;
  if (error === undefined)
    throw new SupersededError(`the applier of ${config.member} has not stopped`);
  if (kindOfApplierError(error) !== 'row')
    throw new SupersededError(
      `the applier of ${config.member} has stopped at an error that is not a row conflict (${error})`,
    );
  repair.recordForceApply({
    report: { id, state: 'allowed', detail: '' },
    afterEpoch: lastOpened(cluster.state)?.epoch ?? 0,
    untilMs: clock.monotonicMs() + ALLOWED_MS,
  });
  log.warn({ id }, 'if this member is elected, it will apply its relay log despite row conflicts');
}

export function forceApplyOf({
  cluster,
  clock,
  repair,
}: Needs<'clock' | 'cluster' | 'repair'>): ForceApplyReport | null {
  if (repair.forceApply === null) return null;
  const { report, afterEpoch, untilMs } = repair.forceApply;
  const hasOpened = (lastOpened(cluster.state)?.epoch ?? 0) > afterEpoch;
  return report.state === 'allowed' && (hasOpened || clock.monotonicMs() > untilMs) ? null : report;
}

/** Whether this member may be promoted despite row conflicts. */
export function mayForceApply(context: Needs<'clock' | 'cluster' | 'repair'>): boolean {
  const state = forceApplyOf(context)?.state;
  return state === 'allowed' || state === 'applying';
}

/** Runs `drain`, which applies `unapplied`: with row conflicts tolerated, if the user has asked. */
export async function withForceApply(
  context: Needs<'clock' | 'cluster' | 'log' | 'repair' | 'replicaState' | 'server' | 'supervisor'>,
  work: { readonly unapplied: GtidSet; readonly drain: () => Promise<void> },
  signal: AbortSignal,
): Promise<void> {
  const { server, cluster, log, supervisor, repair, replicaState } = context;
  const permission = repair.forceApply;
  if (permission === null || !mayForceApply(context)) return await work.drain();
  const { id } = permission.report;
  const set = (state: ForceApplyReport['state'], detail: string): void => {
    repair.recordForceApply({ ...permission, report: { id, state, detail } });
  };
  const gtids = formatGtidSet(work.unapplied);
  set('applying', `it is applying ${gtids}`);
  try {
    const folder = await server.saveRelayLog({
      content: work.unapplied,
      reason: 'applied with replica_exec_mode=IDEMPOTENT',
      epoch: cluster.state.epoch,
      signal,
    });
    log.warn({ gtids, folder }, 'applying the relay log with replica_exec_mode=IDEMPOTENT');
    await server.sql.setGlobals([
      { name: 'replica_exec_mode', value: { kind: 'text', text: 'IDEMPOTENT' } },
    ]);
    await work.drain();
    // Clear the error now, because the raft leader reads the health before the next observation.
    replicaState.recordApplier(null);
    set(
      'applied',
      `it applied ${gtids} with row conflicts ignored; the relay log is saved in ${folder}`,
    );
  } catch (error) {
    if (signal.aborted) repair.recordForceApply(null);
    else set('failed', messageOf(error));
    throw error;
  } finally {
    // A server that stayed in this mode would hide every later conflict.
    await server.sql
      .setGlobals([{ name: 'replica_exec_mode', value: { kind: 'text', text: 'STRICT' } }])
      .catch(() => supervisor.kill('IdempotentModeLeft'));
  }
}
