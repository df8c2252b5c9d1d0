/** Plans maintenance, the placement of the primary, and reader autoscaling. Pure. */
import { planAutoscale } from '../autoscale/plan.ts';
import { storedStatus } from '../facts/stored-status.ts';
import { combine, type FeaturePlan } from '../feature.ts';
import type { ScheduledRestarts } from '../maintenance/restarts.ts';
import { maintenanceStatus, pendingOf } from '../maintenance/status.ts';
import type { Observation } from '../observation.ts';
import type { PlacementContext } from '../roles/context.ts';
import { planPlacement } from '../roles/plan.ts';
import type { Roles } from '../roles/select.ts';

export interface AutomaticPlan extends FeaturePlan {
  /** The unfinished changes that need the maintenance window. Absent: unknown. */
  readonly pending?: readonly string[];
}

export function planAutomatic(
  input: Omit<PlacementContext, 'roles'> & {
    readonly roles: Roles | undefined;
    readonly restarts: ScheduledRestarts;
    /** Other unfinished changes that need the window, such as `upgrade to 9.7`. */
    readonly pending: readonly string[];
  },
): AutomaticPlan {
  const { observation, windowState, roles, restarts, rollout } = input;
  const placement = roles === undefined ? { pending: [] } : planPlacement({ ...input, roles });
  const isRestarting = rollout.kind === 'wait' ? rollout.isHeld !== true : rollout.kind !== 'done';
  const work = { windowState, restarts, others: [...input.pending, ...placement.pending] };
  const autoscale = planAutoscale({ ...input, pods: restarts.pods, isRestarting });
  const plan = combine([maintenanceStatus(observation, work), placement, autoscale]);
  return { ...plan, pending: pendingOf(work) };
}

/** While the cluster is paused or invalid, the decisions stay as they are. */
export function keepAutomatic(observation: Observation): AutomaticPlan {
  const { maintenance, placement, autoscale } = storedStatus(observation);
  const fields = {
    ...(maintenance && { maintenance }),
    ...(placement && { placement }),
    ...(autoscale && { autoscale }),
  };
  return { fields };
}
