/** Completes the model of a cluster with what only its members and volumes can tell. Pure. */
import type { CompleteMysqlCluster } from '@radondb/api';
import { haSettingsIn } from '@radondb/api/agent-protocol';
import type { ClusterView } from '@radondb/api/status';
import { autoscaleSettings } from '../autoscale/plan.ts';
import type { PodFacts } from '../facts/pods.ts';
import type { WindowState } from '../maintenance/window-state.ts';
import type { Observation } from '../observation.ts';
import { namesOf, type PersistedState } from '../persisted-state.ts';
import type { ClusterModel } from '../resources/model.ts';
import { electionSettings, selectRoles } from '../roles/select.ts';
import { ddlOfVoters } from '../rollout/ddl-wait.ts';
import { hidesLag } from '../rollout/disruption-budget.ts';
import { judgeFit } from '../storage/fit.ts';
import { planSnapshotClaims } from '../storage/snapshot-claims.ts';
import type { UpgradePlan } from '../upgrade/plan.ts';

/** A cluster whose spec is in force and whose Secrets exist. */
export interface ActiveCluster {
  readonly observation: Observation;
  readonly cluster: CompleteMysqlCluster;
  readonly persisted: PersistedState;
  readonly upgrade: UpgradePlan;
  readonly view: ClusterView;
  readonly pods: readonly PodFacts[];
  readonly windowState: WindowState;
}

export function completeModel(active: ActiveCluster, declared: ClusterModel) {
  const { observation, cluster, persisted, upgrade, view } = active;
  const { voters } = namesOf(persisted);
  const roles = cluster.spec.primary && selectRoles(observation, cluster.spec.primary, voters);
  const fit = judgeFit(observation, cluster.spec, voters);
  const ddl = declared.ha.waitForDDL ? ddlOfVoters(view) : null;
  const election = electionSettings(observation, roles, voters);
  const autoscale = autoscaleSettings(observation, cluster);
  const sized: ClusterModel = {
    ...declared,
    forbidsEvictions: ddl !== null || upgrade.forbidsEvictions || hidesLag(declared, view),
    reachedSeries: upgrade.mysqlVersion,
    storage: { ...declared.storage, size: fit.claimSize },
    ha: { ...declared.ha, ...haSettingsIn({ election, autoscale }) },
  };
  const snapshots = planSnapshotClaims(observation, sized);
  return { model: { ...sized, fromSnapshot: snapshots.members }, roles, fit, ddl, snapshots };
}
