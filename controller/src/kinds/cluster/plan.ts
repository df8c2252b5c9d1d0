/**
 * Turns the observation of a cluster into actions and a status. Pure: the same observation gives
 * the same plan, and a cluster in its desired state gets no actions.
 */

import {
  applyDefaults,
  type CompleteMysqlCluster,
  type FieldProblem,
  isReaderName,
  type MysqlCluster,
  readFencedMembers,
  recordOf,
  validateMysqlCluster,
  withoutRefusedLater,
} from '@radondb/api';
import { haSettingsIn } from '@radondb/api/agent-protocol';
import { isMigrating } from '@radondb/api/status';
import { type Action, EVENT_REASONS, type Plan, type PlannedEvent } from './actions.ts';
import { autoscaleSettings, withAutoscaledReaders } from './autoscale/plan.ts';
import { planHeld } from './copy/held.ts';
import { planCopy } from './copy/plan.ts';
import { restoringPods } from './copy/restoring-pods.ts';
import { type PodFacts, podFacts } from './facts/pods.ts';
import { lacksSettings, type Revisions } from './facts/revisions.ts';
import { rolloutRestarts } from './facts/rollout-restart.ts';
import { storedStatus } from './facts/stored-status.ts';
import { combine, type FeaturePlan } from './feature.ts';
import { maintenanceGate } from './maintenance/gate.ts';
import { gateRestarts } from './maintenance/restarts.ts';
import { planVoters } from './membership/voters.ts';
import { planMigration } from './migration/plan.ts';
import { planObjects } from './objects/plan.ts';
import { lacksReadsLabel } from './objects/read-fallback.ts';
import type { Observation } from './observation.ts';
import type { OperationsInput } from './operations/operation.ts';
import { planOperations } from './operations/plan.ts';
import { planQuorumLoss } from './operations/quorum-loss.ts';
import { mayLoadHashing, namesOf, type PersistedState, settingsInUse } from './persisted-state.ts';
import { planProxy } from './proxy/plan.ts';
import { planReadOnly } from './read-only/plan.ts';
import { clusterConfig, configureRequest } from './resources/config-map.ts';
import type { ClusterModel } from './resources/model.ts';
import { modelOf } from './resources/model-of.ts';
import { type BootstrapPlan, planBootstrap } from './restore/bootstrap.ts';
import { fencedForRestore } from './restore/in-place.ts';
import { electionSettings, selectRoles } from './roles/select.ts';
import { afterDdl, type DdlWait, ddlCondition, ddlOfVoters } from './rollout/ddl-wait.ts';
import { hidesLag, withinBudget } from './rollout/disruption-budget.ts';
import type { RolloutStep } from './rollout/next-step.ts';
import { viewOf } from './rollout/plan.ts';
import { afterFlush, deletePod, planHibernation } from './rollout/planned-stop.ts';
import { AGENT_UPDATE, isCurrent, restartsOf } from './rollout/restart-causes.ts';
import { planCredentials } from './secrets/credentials.ts';
import { planSecrets } from './secrets/plan.ts';
import { siteGaps } from './sites/gaps.ts';
import { planSites } from './sites/plan.ts';
import { type AutomaticPlan, keepAutomatic, planAutomatic } from './stages/automatic.ts';
import { conflictsWithState } from './stages/spec.ts';
import { computeClusterStatus } from './status/compute.ts';
import { outOfMemory } from './status/out-of-memory.ts';
import { needsRemount } from './storage/expansion.ts';
import { judgeFit } from './storage/fit.ts';
import { keepStorage, planStorage } from './storage/plan.ts';
import { planSnapshotClaims } from './storage/snapshot-claims.ts';
import { harmlessActions, terminatingConditions, unlessAtRisk } from './storage/terminating.ts';
import { tlsStatus } from './tls/condition.ts';
import { planTls, type TlsPlan } from './tls/plan.ts';
import { planUpdate, type UpdatePlan, updateStatus } from './upgrade/patch.ts';
import { effectsOf, planUpgrade, type UpgradePlan } from './upgrade/plan.ts';
import { planGuardedRollout } from './upgrade/rollout.ts';
import { upgradeStatus } from './upgrade/status.ts';
import { verifyStatus } from './verify/status.ts';

/** The requeue delay while work is in progress. Watch events trigger a reconcile sooner. */
const SOON_MS = 1_000;
/** The requeue delay of an idle cluster, which bounds the age of its status. */
const STEADY_MS = 10_000;
/** No Kubernetes event announces a change of the link or of the lag. */
const SITES_MS = 2_000;
/** Limits the idle clusters together to about 33 reconciles a second. */
const IDLE_MS_PER_CLUSTER = 30;

/**
 * Lengthens the requeue delay of an idle cluster in a large fleet. Busy clusters and watch events
 * are not delayed. A jitter of ±50% spreads out the clusters, which are all reconciled together
 * when the controller starts.
 * @param random in [0, 1)
 */
export function fleetRequeueMs(clusters: number, plannedMs: number, random: number): number {
  if (plannedMs < STEADY_MS) return plannedMs;
  return Math.max(plannedMs, Math.round(clusters * IDLE_MS_PER_CLUSTER * (0.5 + random)));
}

export function planMysqlCluster(observed: Observation): Plan {
  const { cluster: stored, problems } = readSpec(observed);
  const copy = planCopy(observed, stored && withAutoscaledReaders(observed, stored));
  const { observation, persisted } = copy;
  const update = planUpdate(observation, copy.cluster);
  const upgrade = planUpgrade(observation, update.cluster, persisted);
  const { cluster } = upgrade;
  const given = persisted && { ...persisted, version: upgrade.floor };
  const all = [
    ...problems,
    ...(cluster === null ? [] : conflictsWithState(observation, cluster, given)),
  ];
  const isPaused = cluster?.spec.paused === true;
  const inForce = specInForce(cluster, all);
  const { voters, members } = namesOf(persisted);
  const tls = planTls(observation, inForce, members);
  const work =
    inForce === null || persisted === null
      ? keepWork(observation)
      : copy.isHeld
        ? { ...keepWork(observation), actions: planHeld(observation, inForce, persisted) }
        : planWork(observation, inForce, persisted, { tls, upgrade, update });
  const { rollout, pods, unset, ddl } = work;
  const seen: OperationsInput = {
    cluster: observation.cluster,
    nowMs: observation.nowMs,
    now: observation.now,
    members,
    voters,
    view: viewOf(observation, persisted),
    pods: podFacts(observation, members),
    rollout,
    rolloutRestarts: rolloutRestarts(observation),
    isPaused,
    isValid: all.length === 0,
    tls,
    pending: work.automatic.pending,
    ddl,
    recovery: persisted?.isHalted === true ? null : (persisted?.recovery?.id ?? null),
  };
  const quorumLoss = cluster === null ? null : planQuorumLoss(cluster.spec, seen);
  const operations = planOperations(seen, quorumLoss?.recovery);
  // Actions, events and conditions keep this order.
  const features = combine([
    planReadOnly(observation, cluster, inForce !== null),
    planMigration(observation, inForce, work.revisions),
    // Before `work`, because pods need the TLS Secrets.
    copy.isHeld ? {} : tls,
    work,
    planCredentials(observation, inForce),
    verifyStatus(observation, members),
    ddl === null ? {} : { conditions: [ddlCondition(ddl)], idleRequeueMs: 2 * SOON_MS },
    work.automatic,
    updateStatus(observation, update, inForce ? work.automatic.fields?.maintenance : undefined),
    work.storage,
    upgradeStatus(observation, upgrade, inForce !== null),
    operations,
    planRestore(planBootstrap(observation, cluster, persisted), rollout),
    tlsStatus(observation, inForce, tls),
    siteGaps(observation, cluster),
    outOfMemory(observation),
    planProxy(observation, inForce, tls, persisted?.defaultsVersion),
    copy,
    { conditions: terminatingConditions(observation, voters) },
  ]);
  const status = computeClusterStatus({
    observation,
    cluster,
    persisted,
    problems: all,
    isPaused,
    quorumLoss,
    rollout,
    pods,
    unset,
    features,
  });
  // Planned restarts and switchovers are out of date if an operation changes the primary.
  const steps = features.actions
    .filter((it) => !operations.changesPrimary || leavesPrimaryAlone(it))
    .filter((it) => ddl === null || it.do !== 'switchover');
  const events = [...transitionEvents(observation, all), ...features.events].map(
    (event): Action => ({ do: 'event', event }),
  );
  const actions = harmlessActions(observation, voters, [...steps, ...features.background]);
  return {
    actions: harmlessActions(observation, voters, [...steps, ...events, ...features.background]),
    status,
    outcome: outcomeOf({ problems: all, isPaused, actions, rollout }),
    requeueAfterMs: requeueAfter(observation, features, status),
  };
}

/** Null while the cluster is stalled or paused. */
function specInForce(
  cluster: CompleteMysqlCluster | null,
  problems: readonly FieldProblem[],
): CompleteMysqlCluster | null {
  return problems.length > 0 || cluster?.spec.paused === true ? null : cluster;
}

/** Only members that run the current spec restore. */
function planRestore({ status, actions }: BootstrapPlan, rollout: RolloutStep | null): FeaturePlan {
  return {
    fields: status ? { restore: status } : {},
    ...(rollout?.kind === 'done' && { actions }),
  };
}

function requeueAfter(
  observation: Observation,
  features: Required<FeaturePlan>,
  status: Plan['status'],
): number {
  const isReady = status.conditions?.some((it) => it.type === 'Ready' && it.status === 'True');
  // The credentials Secret follows the stored status, whose change causes no reconcile.
  const hasNewHost = status.endpoints?.proxy !== storedStatus(observation).endpoints?.proxy;
  if (features.isBusy || hasNewHost || !isReady) return Math.min(features.busyRequeueMs, SOON_MS);
  const isLinked = status.sites !== undefined || isMigrating({ status });
  return Math.min(features.idleRequeueMs, isLinked ? SITES_MS : STEADY_MS);
}

function leavesPrimaryAlone(action: Action): boolean {
  if (action.do === 'event') return action.event.reason !== EVENT_REASONS.memberRestarting;
  return action.do !== 'delete-pod' && action.do !== 'switchover';
}

/** The plan for the objects and the members, and the features that depend on the rollout. */
interface Work extends FeaturePlan {
  /**
   * Null if no rollout was planned, as when the cluster is paused, invalid or lacks its Secrets.
   */
  readonly rollout: RolloutStep | null;
  readonly pods: readonly PodFacts[];
  /** Members that have not applied the current dynamic settings yet. */
  readonly unset: readonly string[];
  readonly revisions?: Revisions;
  readonly ddl: DdlWait | null;
  readonly automatic: AutomaticPlan;
  readonly storage: FeaturePlan;
}

/** Without a spec in force or without the Secrets, earlier decisions stay as they are. */
function keepWork(observation: Observation): Work {
  const [automatic, storage] = [keepAutomatic(observation), keepStorage(observation)];
  return { rollout: null, pods: [], unset: [], ddl: null, automatic, storage };
}

interface EarlierPlans {
  readonly tls: TlsPlan;
  readonly upgrade: UpgradePlan;
  readonly update: UpdatePlan;
}

/** Secrets, then objects, then pods: each stage waits for the one before it. */
function planWork(
  observation: Observation,
  cluster: CompleteMysqlCluster,
  persisted: PersistedState,
  { tls, upgrade, update }: EarlierPlans,
): Work {
  const { operator } = observation;
  const pods = podFacts(observation, namesOf(persisted).members);
  const secrets = planSecrets(observation, cluster, tls.podRevision);
  if (secrets.digests === null) return { ...keepWork(observation), actions: secrets.actions, pods };
  const gate = maintenanceGate(observation, cluster.spec);
  const [isWindowOpen, upgrading] = [gate.isOpen, effectsOf(upgrade)];
  const { primary } = cluster.spec;
  const roles = primary && selectRoles(observation, primary, namesOf(persisted).voters);
  const fit = judgeFit(observation, cluster.spec, namesOf(persisted).voters);
  const declared = modelOf({ cluster, persisted, secrets: secrets.digests, operator });
  const view = viewOf(observation, persisted);
  const ddl = declared.ha.waitForDDL ? ddlOfVoters(view) : null;
  const sized = {
    ...declared,
    classicHashing: declared.classicHashing && mayLoadHashing(observation, persisted),
    forbidsEvictions: ddl !== null || upgrade.forbidsEvictions || hidesLag(declared, view),
    reachedSeries: upgrade.mysqlVersion,
    ...secrets.recorded,
    lacksReadsLabel: lacksReadsLabel(observation),
    storage: { ...declared.storage, size: fit.claimSize },
    ha: {
      ...declared.ha,
      ...haSettingsIn({
        election: electionSettings(observation, roles, namesOf(persisted).voters),
        autoscale: autoscaleSettings(observation, cluster),
      }),
    },
  };
  const snapshots = planSnapshotClaims(observation, sized);
  const model = { ...sized, fromSnapshot: snapshots.members };
  const objects = planObjects(observation, model);
  const stop = planHibernation(observation, cluster, pods, objects.actions, ddl);
  const revisions: Revisions = clusterConfig(model);
  const wanted = {
    objects,
    revisions,
    oldCertificates: tls.outdated,
    oldAgents: upgrade.outdated ?? [],
    remounts: namesOf(persisted).members.filter((member) => needsRemount(observation, member)),
    // An upgrade to another series restarts every member anyway, in an order of its own.
    autoUpdates: cluster.spec.maintenance?.autoUpdate === true && upgrade.status === undefined,
  };
  const gated = gateRestarts({
    observation,
    gate: upgrading.ignoresWindow || persisted.separation?.step ? { ...gate, isOpen: true } : gate,
    persisted,
    model,
    pods,
    restartsOf: (pod) => restartsOf(pod, observation, wanted),
  });
  // An update of the agents counts as a step of the upgrade, not as a pending restart.
  const due = gated.pods.filter(({ restart }) => restart && restart !== AGENT_UPDATE);
  const step = planGuardedRollout(
    { observation, persisted, objects, pods: gated.pods, model },
    upgrade,
  );
  const next = model.ha.waitForDDL ? afterDdl(step, view) : step;
  // The budget of a held upgrade would block its own restarts, and no eviction competes with them.
  const allowed = upgrade.forbidsEvictions ? next : withinBudget(observation, next, due);
  const rollout =
    stop.wait ?? unlessAtRisk(observation, persisted, afterFlush(observation, allowed));
  // A pod that waits for the maintenance window still gets settings, and readers come and go.
  const stays = (pod: PodFacts): boolean =>
    isCurrent(pod, objects) || gated.deferred.includes(pod.name);
  const unset = membersLackingSettings(observation, pods.filter(stays), revisions);
  // An upgrade of MySQL has updated the agents first.
  const isUpgrading =
    upgrade.status?.members === undefined &&
    pods.some((pod) => !isReaderName(model.name, pod.name) && !stays(pod));
  const storage = planStorage({
    observation,
    cluster,
    persisted,
    model,
    fit,
    rollout,
    isWindowOpen,
  });
  const automatic = planAutomatic({
    observation,
    cluster,
    view,
    gate,
    roles,
    restarts: gated,
    rollout,
    leaving: [...due.map(({ name }) => name), ...storage.leaving, ...upgrading.notPromotable],
    pending: [...storage.pending, ...upgrading.pending, ...update.pending],
  });
  return {
    actions: [
      ...planSites(observation, model),
      ...secrets.actions,
      ...snapshots.withClaims(stop.actions),
      ...planVoters(observation, cluster, persisted, isUpgrading, storage.voters),
      ...configureActions(model, unset),
      ...planFences(observation, persisted),
      ...rolloutActions(observation, rollout),
    ],
    isBusy: rollout.kind !== 'done',
    ddl,
    rollout,
    pods,
    unset,
    revisions,
    automatic,
    storage,
  };
}

function configureActions(model: ClusterModel, unset: readonly string[]): readonly Action[] {
  return unset.map((member) => ({ do: 'configure', member, request: configureRequest(model) }));
}

function membersLackingSettings(
  observation: Observation,
  pods: readonly PodFacts[],
  revisions: Revisions,
): string[] {
  const running = pods.filter((pod) => !pod.isTerminating).map((pod) => pod.name);
  return running.filter((name) => lacksSettings(observation.reports.get(name), revisions));
}

/**
 * Fences the members that the annotation or a restore names, and unfences the rest. Agents without
 * manual fencing are skipped.
 */
function planFences(observation: Observation, persisted: PersistedState): readonly Action[] {
  const { cluster, reports } = observation;
  const { members, voters } = namesOf(persisted);
  const forRestore = fencedForRestore(observation, voters);
  const wanted = [...readFencedMembers(cluster.metadata.annotations), ...forRestore];
  return members.flatMap((member): readonly Action[] => {
    const is = reports.get(member)?.fencedByHand;
    const fenced = wanted.includes(member);
    return is === undefined || is === fenced ? [] : [{ do: 'fence', member, fenced }];
  });
}

function rolloutActions(observation: Observation, step: RolloutStep): readonly Action[] {
  switch (step.kind) {
    case 'done':
      return [];
    case 'wait':
      return (step.flushing ?? []).map((member) => ({ do: 'flush', member }));
    case 'delete': {
      const { name, restart } = step.pod;
      if (restoringPods(observation).includes(name)) return [];
      const reason = EVENT_REASONS.memberRestarting;
      const note = `Restarting ${name} ${restart?.cause}`;
      return [
        deletePod(observation, step.pod),
        { do: 'event', event: { type: 'Normal', reason, action: 'Restart', note } },
      ];
    }
    case 'switchover':
      return [{ do: 'switchover', from: step.from, ...(step.to && { to: step.to }) }];
  }
}

/** Events for what has changed since the stored status: an invalid spec, or a new primary. */
function transitionEvents(
  { cluster, reports }: Observation,
  problems: readonly FieldProblem[],
): readonly PlannedEvent[] {
  const events: PlannedEvent[] = [];
  const before = cluster['status'] as MysqlCluster['status'];
  const wasInvalid = before?.conditions?.some(({ reason }) => reason === EVENT_REASONS.invalidSpec);
  if (problems.length > 0 && wasInvalid !== true) {
    const note = problems.map(({ field, message }) => `${field} ${message}`).join('; ');
    events.push({ type: 'Warning', reason: EVENT_REASONS.invalidSpec, action: 'Validate', note });
  }
  const logs = [...reports.values()].flatMap((report) => (report === null ? [] : [report.log]));
  const latest = logs.toSorted((a, b) => b.epoch - a.epoch)[0];
  if (
    latest?.phase === 'open' &&
    latest.primary !== null &&
    before?.primary !== undefined &&
    latest.primary !== before.primary
  ) {
    const note = `${latest.primary} is now the primary (epoch ${latest.epoch}); the previous primary was ${before.primary}`;
    events.push({ type: 'Normal', reason: EVENT_REASONS.failover, action: 'ElectPrimary', note });
  }
  return events;
}

/** Returns the spec with its defaults, or its problems. It never throws on a stored object. */
function readSpec(observation: Observation): {
  readonly cluster: CompleteMysqlCluster | null;
  readonly problems: readonly FieldProblem[];
} {
  const { cluster } = observation;
  const { apiVersion, kind, metadata } = cluster;
  const { spec = {} } = cluster;
  const config = configOf(spec);
  const { version } = recordOf(recordOf(spec)['mysql']);
  const effective = withoutRefusedLater(config, version === '8.4' ? version : '9.7');
  const keepsAllSettings = Object.keys(effective).length === Object.keys(config).length;
  const asked = {
    apiVersion,
    kind,
    metadata,
    spec: keepsAllSettings ? spec : withConfig(spec, effective),
  };
  const validation = validateMysqlCluster(asked, settingsInUse(observation, config));
  if (validation.cluster === null) return { cluster: null, problems: validation.problems };
  const complete = applyDefaults(validation.cluster);
  // Keep the stored settings. Removing one that has no effect would still restart all members.
  return {
    cluster: keepsAllSettings
      ? complete
      : { ...complete, spec: { ...complete.spec, mysql: { ...complete.spec.mysql, config } } },
    problems: [],
  };
}

function configOf(spec: unknown): CompleteMysqlCluster['spec']['mysql']['config'] {
  return recordOf(recordOf(recordOf(spec)['mysql'])['config']) as ReturnType<typeof configOf>;
}

function withConfig(spec: unknown, config: unknown): unknown {
  const given = recordOf(spec);
  return { ...given, mysql: { ...recordOf(given['mysql']), config } };
}

function outcomeOf(options: {
  readonly problems: readonly FieldProblem[];
  readonly isPaused: boolean;
  readonly actions: readonly Action[];
  readonly rollout: RolloutStep | null;
}): string {
  const { problems, isPaused, actions, rollout } = options;
  if (problems.length > 0) return 'the stored spec is not valid: nothing is changed';
  if (isPaused && actions.length === 0) return 'paused';
  if (actions.length > 0) return actions.map((action) => action.do).join(', ');
  if (rollout?.kind === 'wait') return `the rollout is waiting: ${rollout.why}`;
  return 'up to date';
}
