/** Plans the Secrets, then the objects, then the pods. Each waits for the one before it. Pure. */
import type { Action } from '../actions.ts';
import { planHeld } from '../copy/held.ts';
import { type PodFacts, podFacts } from '../facts/pods.ts';
import { lacksSettings, type Revisions } from '../facts/revisions.ts';
import type { FeaturePlan } from '../feature.ts';
import { evaluateWindow } from '../maintenance/window-state.ts';
import { planFences } from '../membership/fences.ts';
import { planVoters } from '../membership/voters.ts';
import { planObjects } from '../objects/plan.ts';
import type { Observation } from '../observation.ts';
import { namesOf } from '../persisted-state.ts';
import { clusterConfig, configureRequest } from '../resources/config-map.ts';
import { modelOf } from '../resources/model-of.ts';
import type { DdlWait } from '../rollout/ddl-wait.ts';
import type { RolloutStep } from '../rollout/next-step.ts';
import { viewOf } from '../rollout/plan.ts';
import { planHibernation } from '../rollout/planned-stop.ts';
import { isCurrent } from '../rollout/restart-causes.ts';
import { planSecrets } from '../secrets/plan.ts';
import { planSites } from '../sites/plan.ts';
import { keepStorage, planStorage } from '../storage/plan.ts';
import type { TlsPlan } from '../tls/plan.ts';
import { effectsOf } from '../upgrade/plan.ts';
import { type AutomaticPlan, keepAutomatic, planAutomatic } from './automatic.ts';
import { completeModel } from './model.ts';
import { planRestarts, rolloutActions } from './restarts.ts';
import type { ResolvedSpec } from './spec.ts';

/** The plan for the objects and the members, and the features that depend on the rollout. */
export interface MembersPlan extends FeaturePlan {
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
function unchanged(observation: Observation): MembersPlan {
  const [automatic, storage] = [keepAutomatic(observation), keepStorage(observation)];
  return { rollout: null, pods: [], unset: [], ddl: null, automatic, storage };
}

export function planMembers(spec: ResolvedSpec, tls: TlsPlan): MembersPlan {
  const { observation, inForce: cluster, persisted, update, upgrade } = spec;
  if (cluster === null || persisted === null) return unchanged(observation);
  if (spec.copy.isHeld)
    return { ...unchanged(observation), actions: planHeld(observation, cluster, persisted) };
  const pods = podFacts(observation, namesOf(persisted).members);
  const secrets = planSecrets(observation, cluster, tls.podRevision);
  if (secrets.digests === null)
    return { ...unchanged(observation), actions: secrets.actions, pods };

  const windowState = evaluateWindow(observation, cluster.spec);
  const view = viewOf(observation, persisted);
  const active = { observation, cluster, persisted, upgrade, view, pods, windowState };
  const declared = modelOf({ ...active, secrets: secrets.digests, operator: observation.operator });
  const { model, roles, fit, ddl, snapshots } = completeModel(active, {
    ...declared,
    ...secrets.recorded,
  });
  const objects = planObjects(observation, model);
  const stop = planHibernation(observation, cluster, pods, objects.actions, ddl);

  const revisions: Revisions = clusterConfig(model);
  const { scheduled, due, step } = planRestarts(active, { model, objects, revisions });
  const rollout = stop.wait ?? step;
  // A pod that waits for the maintenance window still gets settings, and readers come and go.
  const stays = (pod: PodFacts): boolean =>
    isCurrent(pod, objects) || scheduled.deferred.includes(pod.name);
  const unset = pods
    .filter((pod) => stays(pod) && !pod.isTerminating)
    .map(({ name }) => name)
    .filter((name) => lacksSettings(observation.reports.get(name), revisions));

  const storage = planStorage({ ...active, model, fit, rollout, isWindowOpen: windowState.isOpen });
  const upgrading = effectsOf(upgrade);
  const automatic = planAutomatic({
    ...active,
    roles,
    restarts: scheduled,
    rollout,
    leaving: [...due.map(({ name }) => name), ...storage.leaving, ...upgrading.notPromotable],
    pending: [...storage.pending, ...upgrading.pending, ...update.pending],
  });
  const actions: readonly Action[] = [
    ...planSites(observation, model),
    ...secrets.actions,
    ...snapshots.withClaims(stop.actions),
    ...planVoters(observation, cluster, persisted, storage.voters),
    ...unset.map(
      (member): Action => ({ do: 'configure', member, request: configureRequest(model) }),
    ),
    ...planFences(observation, persisted),
    ...rolloutActions(observation, rollout),
  ];
  const isBusy = rollout.kind !== 'done';
  return { actions, isBusy, ddl, rollout, pods, unset, revisions, automatic, storage };
}
