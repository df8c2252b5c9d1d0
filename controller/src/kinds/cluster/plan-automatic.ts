/** What the controller decides by itself: the primary's place and the number of readers. Pure. */
import type { CompleteMysqlCluster } from '@radondb/api';
import type { ClusterView } from '@radondb/api/status';
import type { Action } from './actions.ts';
import { planAutoscale } from './autoscale/plan.ts';
import type { MaintenanceGate } from './maintenance/gate.ts';
import type { GatedRestarts } from './maintenance/restarts.ts';
import { maintenanceStatus, pendingOf } from './maintenance/status.ts';
import type { Observation } from './observation.ts';
import { NO_PLACEMENT, planPlacement } from './roles/plan.ts';
import type { Roles } from './roles/select.ts';
import type { RolloutStep } from './rollout.ts';
import { NO_PART, type StatusPart, storedStatus } from './status/part.ts';

export interface AutomaticPlan {
  readonly actions: readonly Action[];
  readonly parts: readonly StatusPart[];
  /** The unfinished changes that need the maintenance window. Absent: unknown. */
  readonly pending?: readonly string[];
}

export function planAutomatic(input: {
  readonly observation: Observation;
  readonly cluster: CompleteMysqlCluster;
  readonly view: ClusterView;
  readonly gate: MaintenanceGate;
  readonly roles: Roles | undefined;
  readonly restarts: GatedRestarts;
  readonly rollout: RolloutStep;
  /** Members that are about to be restarted or replaced. The primary is not moved to them. */
  readonly leaving: readonly string[];
  /** Other unfinished changes that need the window, such as `upgrade to 9.7`. */
  readonly pending: readonly string[];
}): AutomaticPlan {
  const { observation, gate, roles, restarts, rollout } = input;
  const placement = roles === undefined ? NO_PLACEMENT : planPlacement({ ...input, roles });
  const isRestarting = rollout.kind !== 'done';
  const work = { gate, restarts, others: [...input.pending, ...placement.pending] };
  return {
    actions: placement.actions,
    parts: [
      maintenanceStatus(observation, work),
      placement.part,
      planAutoscale({ ...input, pods: restarts.pods, isRestarting }),
    ],
    pending: pendingOf(work),
  };
}

/** While the cluster is paused or invalid, the decisions stay as they are. */
export function keepAutomatic(observation: Observation): AutomaticPlan {
  const { maintenance, placement, autoscale } = storedStatus(observation);
  const fields = {
    ...(maintenance && { maintenance }),
    ...(placement && { placement }),
    ...(autoscale && { autoscale }),
  };
  return { actions: [], parts: [{ ...NO_PART, fields }] };
}
