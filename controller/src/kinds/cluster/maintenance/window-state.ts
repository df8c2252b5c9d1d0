/** Whether planned, disruptive work may begin now. Pure. */
import {
  type CompleteMysqlCluster,
  isWithin,
  type MaintenanceWindow,
  windowAt,
} from '@radondb/api';
import { isRequested } from '../facts/requests.ts';
import type { Observation } from '../observation.ts';

export interface WindowState {
  /** There is no `spec.maintenance`, its window is open, or the user has overridden it. */
  readonly isOpen: boolean;
  /** `radondb maintenance run` is in effect. */
  readonly isOverridden: boolean;
  /** The open window or the next one. Null without `spec.maintenance`. */
  readonly window: MaintenanceWindow | null;
}

export function evaluateWindow(
  observation: Observation,
  { maintenance }: Pick<CompleteMysqlCluster['spec'], 'maintenance'>,
): WindowState {
  const isOverridden = isRequested(observation, 'maintenance');
  if (maintenance === undefined) return { isOpen: true, isOverridden, window: null };
  const window = windowAt(maintenance, observation.nowMs);
  return { isOpen: isOverridden || isWithin(window, observation.nowMs), isOverridden, window };
}
