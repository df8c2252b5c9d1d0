/**
 * Reconciles one cluster: observe, plan, apply, and write the status even if an action has failed.
 */

import { isDeepStrictEqual } from 'node:util';
import type { MemberClient } from '@radondb/agent-client';
import type { MysqlClusterStatus } from '@radondb/api';
import { differsMuch } from '@radondb/api/status';
import {
  type EventRecorder,
  type KubeObject,
  type KubeReader,
  nameOfKey,
  type Reconcile,
  type ReconcileResult,
} from '@radondb/kube';
import { MYSQL_CLUSTERS } from '@radondb/kube/resources';
import { applyStatus } from '../apply-status.ts';
import { EVENT_REASONS, type EventReason, type Plan } from './actions.ts';
import { type ApplyDeps, applyActions } from './apply.ts';
import { storedStatus } from './facts/stored-status.ts';
import { isDenial, withRefusals } from './objects/refusals.ts';
import type { Admitted, Observation } from './observation.ts';
import { type ObserveDeps, observe } from './observe.ts';
import { storeOperations } from './operations/carry-out.ts';
import { inheritedRefusals } from './operations/inherited.ts';
import { planMysqlCluster } from './plan.ts';
import { ScratchExpiry } from './restore/scratch-expiry.ts';
import { SwitchoverBackoff } from './rollout/switchover-backoff.ts';
import { fleetRequeueMs } from './stages/requeue.ts';
import { DisconnectionEvents } from './status/disconnection-events.ts';

/** How often fields that change constantly, such as GTIDs and lag, are written. */
const VOLATILE_EVERY_MS = 30_000;
const SOON_MS = 1_000;

export interface MysqlClusterDeps extends ObserveDeps {
  readonly client: ApplyDeps['client'] & Pick<KubeReader, 'list'>;
  readonly members: MemberClient;
  readonly events: EventRecorder<EventReason>;
  readonly backups?: {
    withCondition(key: string, status: MysqlClusterStatus): MysqlClusterStatus;
    maintain(cluster: KubeObject, status: MysqlClusterStatus, signal: AbortSignal): Promise<void>;
  };
  readonly secondStore?: (
    observation: Observation,
    status: MysqlClusterStatus,
    signal: AbortSignal,
  ) => Promise<{ readonly status: MysqlClusterStatus; act(): Promise<boolean> }>;
  readonly accounts?: {
    withConditions(observation: Observation, status: MysqlClusterStatus): MysqlClusterStatus;
    run(
      observation: Observation,
      status: MysqlClusterStatus,
      signal: AbortSignal,
    ): Promise<boolean>;
    forget(key: string): void;
  };
  readonly redirectSecrets?: (
    observation: Observation,
    status: MysqlClusterStatus,
    signal: AbortSignal,
  ) => Promise<MysqlClusterStatus>;
  /** The number of clusters. Default: 1. */
  readonly clusters?: () => number;
  /** In [0, 1). */
  readonly random?: () => number;
}

export function createMysqlClusterReconcile(deps: MysqlClusterDeps): Reconcile {
  const writtenAt = new Map<string, number>();
  const admittedOf = new Map<string, Map<string, Admitted>>();
  const backoff = new SwitchoverBackoff(deps.random ?? Math.random);
  const disconnections = new DisconnectionEvents();
  const expiry = new ScratchExpiry(deps);
  return async (key, { signal }) => {
    const cluster = deps.read(MYSQL_CLUSTERS, nameOfKey(key));
    if (cluster === undefined) {
      writtenAt.delete(key);
      admittedOf.delete(key);
      backoff.forget(key);
      disconnections.forget(key);
      expiry.forget(key);
      deps.accounts?.forget(key);
      return { outcome: 'gone' };
    }
    const early = await beforePlanning(deps, expiry, cluster, signal);
    if (early !== null) return early;
    const known = [...(admittedOf.get(key) ?? [])];
    const admitted = new Map(known.filter(([, it]) => deps.now() < it.untilMs));
    admittedOf.set(key, admitted);
    const observation = { ...(await observe(deps, cluster, signal)), admitted };
    const plan = planMysqlCluster(observation);
    const planned = deps.backups?.withCondition(key, plan.status) ?? plan.status;
    const copying = await deps.secondStore?.(observation, planned, signal);
    const wanted = await withAccounts(deps, observation, copying?.status ?? planned, signal);
    const record = (event: Omit<Parameters<typeof deps.events.record>[0], 'regarding'>): void => {
      if (event.reason === EVENT_REASONS.switchoverFailed) backoff.failed(key, deps.now());
      if (event.reason === EVENT_REASONS.switchover) backoff.forget(key);
      deps.events.record({ regarding: cluster, ...event });
    };
    for (const event of disconnections.take(key, observation))
      record({ ...event, isFrequent: true });
    const actions = backoff.isDue(key, observation.nowMs)
      ? plan.actions
      : plan.actions.filter((action) => action.do !== 'switchover');
    const { status, failure } = await act(
      deps,
      observation,
      { actions, status: wanted },
      record,
      signal,
    );
    const isDue = observation.nowMs - (writtenAt.get(key) ?? 0) >= VOLATILE_EVERY_MS;
    if (!signal.aborted && isWorthWriting(cluster, status, isDue)) {
      await applyStatus(deps.client, MYSQL_CLUSTERS, cluster, status, { signal });
      writtenAt.set(key, observation.nowMs);
    }
    // Backups and accounts do not depend on a refused object.
    if (failure !== null && !isDenial(failure)) throw failure;
    await deps.backups?.maintain(cluster, status, signal);
    const busy = [await deps.accounts?.run(observation, status, signal), await copying?.act()];
    if (failure !== null) throw failure;
    return requeue(deps, plan, busy.includes(true));
  };
}

function requeue(
  deps: MysqlClusterDeps,
  { outcome, requeueAfterMs }: Plan,
  isBusy: boolean,
): ReconcileResult {
  if (isBusy) return { outcome, requeueAfterMs: Math.min(requeueAfterMs, SOON_MS) };
  const random = (deps.random ?? Math.random)();
  return {
    outcome,
    requeueAfterMs: fleetRequeueMs(deps.clusters?.() ?? 1, requeueAfterMs, random),
  };
}

/** Executes the actions, and adds what the API server has refused to the status. */
async function act(
  { client, members, now: nowMs }: MysqlClusterDeps,
  observation: Observation & { readonly admitted: Map<string, Admitted> },
  { actions, status }: Pick<Plan, 'actions' | 'status'>,
  record: ApplyDeps['record'],
  signal: AbortSignal,
): Promise<{ readonly status: MysqlClusterStatus; readonly failure: Error | null }> {
  const refused = new Map<string, string>();
  const now = (): string => new Date(nowMs()).toISOString();
  const deps = { client, members, record, now, admitted: observation.admitted, refused };
  const failure = await applyActions(deps, observation, actions, signal).then(
    () => null,
    (error: unknown) => (error instanceof Error ? error : new Error(String(error))),
  );
  return { status: withRefusals(observation, status, refused, failure === null), failure };
}

/** The Secrets of a copy are written before the actions, which can fail or take long. */
async function withAccounts(
  deps: MysqlClusterDeps,
  observation: Observation,
  planned: MysqlClusterStatus,
  signal: AbortSignal,
): Promise<MysqlClusterStatus> {
  const status = deps.accounts?.withConditions(observation, planned) ?? planned;
  return (await deps.redirectSecrets?.(observation, status, signal)) ?? status;
}

/** @returns null if the reconcile continues */
async function beforePlanning(
  deps: MysqlClusterDeps,
  expiry: ScratchExpiry,
  cluster: KubeObject,
  signal: AbortSignal,
): Promise<ReconcileResult | null> {
  // Kubernetes deletes the owned objects. There is no finalizer that could block the deletion.
  if (cluster.metadata.deletionTimestamp !== undefined) return { outcome: 'being deleted' };
  if (await expiry.deleteIfExpired(cluster, signal))
    return { outcome: 'expired', requeueAfterMs: SOON_MS };
  const refusals = inheritedRefusals(cluster, deps.now());
  if (refusals.length > 0) {
    await storeOperations(deps, cluster, refusals, signal);
    return { outcome: 'refused inherited requests', requeueAfterMs: SOON_MS };
  }
  return null;
}

/** A change of only the volatile fields waits for the periodic write (`isDue`). */
export function isWorthWriting(
  cluster: KubeObject,
  status: MysqlClusterStatus,
  isDue: boolean,
): boolean {
  const { operations: _others, ...before } = storedStatus({ cluster });
  if (isDeepStrictEqual(withRoughLatencies(before), withRoughLatencies(status))) return false;
  if (isDue || hasEstimateChanged(before, status)) return true;
  return !isDeepStrictEqual(withoutVolatileFields(before), withoutVolatileFields(status));
}

/** Keeps only the order of magnitude, so that the status of an idle cluster is not written again. */
function withRoughLatencies(status: MysqlClusterStatus): unknown {
  const rough = (ms?: number): number | null =>
    ms === undefined ? null : Math.floor(Math.log2(Math.max(8, ms)));
  const members = status.members?.map((it) => ({
    ...it,
    syncLatencyMs: rough(it.syncLatencyMs),
    commitLatencyMs: rough(it.commitLatencyMs),
  }));
  return { ...status, members };
}

function hasEstimateChanged(
  { estimatedFailover: was }: MysqlClusterStatus,
  { estimatedFailover: is }: MysqlClusterStatus,
): boolean {
  if (was === undefined || is === undefined) return was !== is;
  return differsMuch(was.fastestMs, is.fastestMs) || differsMuch(was.slowestMs, is.slowestMs);
}

function withoutVolatileFields(status: MysqlClusterStatus | undefined): unknown {
  const members = status?.members?.map(
    ({
      gtidExecuted: _gtid,
      lagMs: _lag,
      syncLatencyMs: _sync,
      commitLatencyMs: _commit,
      ...rest
    }) => rest,
  );
  // A change by whole seconds is written at once, and so is a lag that becomes unknown.
  const sites = status?.sites && {
    ...status.sites,
    lagSeconds: Math.floor(status.sites.lagSeconds ?? 0),
    lagTransactions: status.sites.lagTransactions !== undefined,
  };
  const migration = status?.migration && { ...status.migration, lagTransactions: undefined };
  const recoverable = status?.recoverable?.map(({ from }) => from);
  const autoscale = status?.autoscale && { ...status.autoscale, loadPercent: 0, measuredAt: '' };
  const storage = status?.storage && { ...status.storage, usedPercent: 0 };
  const binlogConsumers = status?.binlogConsumers?.map(({ user, serverId, connected, error }) => [
    user,
    serverId,
    connected,
    error !== undefined,
  ]);
  const coarse = {
    binlogConsumers,
    members,
    sites,
    migration,
    recoverable,
    backupStore: { ...status?.backupStore, checkedAt: '', archiveCheckedAt: '' },
    autoscale,
    storage,
    estimatedFailover: undefined,
  };
  return { ...status, ...coarse };
}
