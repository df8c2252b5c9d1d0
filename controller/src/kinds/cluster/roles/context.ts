import type { CompleteMysqlCluster } from '@radondb/api';
import type { ClusterView } from '@radondb/api/status';
import type { WindowState } from '../maintenance/window-state.ts';
import type { Observation } from '../observation.ts';
import type { RolloutStep } from '../rollout/next-step.ts';
import type { Roles } from './select.ts';

export interface PlacementContext {
  readonly observation: Observation;
  readonly cluster: CompleteMysqlCluster;
  readonly roles: Roles;
  readonly view: ClusterView;
  readonly windowState: WindowState;
  readonly rollout: RolloutStep;
  /** Members that are about to be restarted or replaced. The primary is not moved to them. */
  readonly leaving: readonly string[];
}
