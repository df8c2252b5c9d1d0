/**
 * `spec.bootstrap.restore`: the members start without data and without a cluster log. The first one
 * restores, and a cutover then founds the cluster on its data. Pure.
 */
import {
  type CompleteMysqlCluster,
  type MemberReport,
  type MysqlClusterStatus,
  targetOrDefault,
} from '@radondb/api';
import type { RestoreReport } from '@radondb/api/agent-protocol';
import { describeRestored, describeRestoreProgress } from '@radondb/api/status';
import type { BootstrapStatus } from '@radondb/api/v1';
import { SourceError } from '@radondb/kube/clusters';
import { contentDigest } from '../../content-digest.ts';
import type { Action } from './actions.ts';
import type { Kept } from './kept.ts';
import type { Observation } from './observation.ts';
import { openPrimary } from './open-primary.ts';

const RETRY_MS = 30_000;
/** The restored data counts as the result of this epoch, and the next one opens first. */
const RESTORED_EPOCH = 1;

export interface BootstrapPlan {
  readonly status: BootstrapStatus | undefined;
  readonly actions: readonly Action[];
}

export function planBootstrap(
  observation: Observation,
  cluster: CompleteMysqlCluster | null,
  kept: Kept | null,
): BootstrapPlan {
  const before = (observation.cluster['status'] as MysqlClusterStatus | undefined)?.restore;
  const only = (status: BootstrapStatus | undefined): BootstrapPlan => ({ status, actions: [] });
  const isOver = before?.phase === 'Restored' || before?.phase === 'Skipped';
  if (cluster?.spec.bootstrap?.restore === undefined || kept === null || isOver)
    return only(before);
  const { restore } = cluster.spec.bootstrap;
  const id = contentDigest({ restore, version: cluster.spec.mysql.version });
  const reports = kept.members.map(({ name }) => observation.reports.get(name) ?? null);
  const [first = null] = reports;
  const own = first?.restore?.id === id ? first.restore : null;
  if (openPrimary(observation) !== null) {
    const restored = before?.restored ?? own?.restored;
    if (restored !== undefined)
      return only({ phase: 'Restored', message: describeRestored(restored), restored });
    const message = 'Nothing was restored, because the volumes already had data.';
    return only({ phase: 'Skipped', message });
  }
  if (before?.cutover?.from === kept.clusterId || kept.isRestoring !== true) return only(before);
  if (first === null || !reports.every(isEmpty))
    return only({ phase: 'Restoring', message: 'Waiting for all members to start without data.' });
  const reported =
    own && statusOf(own, { first, retryAt: before?.retryAt, nowMs: observation.nowMs });
  if (reported !== null) return only(reported);
  const { bootstrapSource: source = new SourceError('The source is not known') } = observation;
  if (source instanceof SourceError)
    return only({ phase: 'Failed', reason: source.code, message: source.message });
  const { from, to, ignoreConflicts = false, supersedes } = restore;
  const order = {
    id,
    clusterId: kept.clusterId,
    namespace: cluster.metadata.namespace ?? 'default',
    mysqlVersion: cluster.spec.mysql.version,
    source,
    to: targetOrDefault(from, to),
    ignoreConflicts,
    bootstrap: supersedes === undefined ? {} : { supersedes },
  };
  const status = { phase: 'Restoring', message: 'Starting.' } as const;
  return { status, actions: [{ do: 'stage-restore', member: first.member, order }] };
}

/** Null when the restore is to be started again. */
function statusOf(
  { id, state, restored, progress, failure }: RestoreReport,
  seen: {
    readonly first: MemberReport;
    readonly retryAt: string | undefined;
    readonly nowMs: number;
  },
): BootstrapStatus | null {
  if (state === 'staged' && restored !== undefined) {
    const { member, clusterId: from } = seen.first;
    const cutover = { id, action: 'apply', member, from, epoch: RESTORED_EPOCH } as const;
    const message = 'Starting the cluster on the restored data.';
    return { phase: 'CuttingOver', message, restored, cutover };
  }
  if (state === 'running') {
    const message = `${describeRestoreProgress(progress)}.`;
    return { phase: 'Restoring', message, ...(progress && { progress }) };
  }
  if (failure === undefined) return null;
  const { reason, message, mayPass } = failure;
  if (!mayPass) return { phase: 'Failed', reason, message };
  const { nowMs, retryAt = new Date(nowMs + RETRY_MS).toISOString() } = seen;
  return nowMs < Date.parse(retryAt) ? { phase: 'Failed', reason, message, retryAt } : null;
}

function isEmpty(report: MemberReport | null): boolean {
  return report?.disk?.hasData === false;
}

/** The conditions that a restore explains better than the members' reports. */
export function bootstrapConditions(status: BootstrapStatus | undefined) {
  if (status === undefined || status.phase === 'Restored' || status.phase === 'Skipped') return [];
  const isFailed = status.phase === 'Failed';
  const reason = isFailed ? 'RestoreFailed' : 'Restoring';
  const message = isFailed ? `The restore failed: ${status.message}` : status.message;
  const condition = (type: string, is: boolean) =>
    ({ type, status: is ? 'True' : 'False', reason, message }) as const;
  return [
    condition('Ready', false),
    condition('Available', false),
    condition('Reconciling', !isFailed),
    ...(isFailed ? [condition('Stalled', true)] : []),
  ];
}
