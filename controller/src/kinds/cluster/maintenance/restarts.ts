/** Which restarts wait for the maintenance window. Pure. */
import { loginRefusalOf } from '@radondb/api/agent-protocol';
import { rejectionOf } from '@radondb/api/status';
import type { PodFacts, Restart } from '../facts/pods.ts';
import { isRequested } from '../facts/requests.ts';
import { awaitsRolloutRestart } from '../facts/rollout-restart.ts';
import type { Observation } from '../observation.ts';
import type { PersistedState } from '../persisted-state.ts';
import type { ClusterModel } from '../resources/model.ts';
import type { WindowState } from './window-state.ts';

export interface ScheduledRestarts {
  /** For the rollout: each pod with the restart that may happen now, if any. */
  readonly pods: readonly PodFacts[];
  /** Members that need a restart to which the window applies, whether or not it is open. */
  readonly outdated: readonly string[];
  /** Those of them that wait for the window. */
  readonly deferred: readonly string[];
  readonly secrets: ClusterModel['secrets'];
}

export function scheduleRestarts(input: {
  readonly observation: Observation;
  readonly windowState: WindowState;
  readonly persisted: PersistedState;
  readonly model: ClusterModel;
  readonly pods: readonly PodFacts[];
  readonly restartsOf: (pod: PodFacts) => readonly Restart[];
}): ScheduledRestarts {
  const { observation, windowState, persisted, model, pods, restartsOf } = input;
  const needsWindow = (pod: PodFacts): boolean => restartsOf(pod).some((it) => it.waitsForWindow);
  const outdated = model.running === 0 ? [] : pods.filter(needsWindow);
  const isNew = persisted.bootstrap || persisted.isRestoring === true;
  const mustWait = !windowState.isOpen && !isNew && !isRequested(observation, 'restart');
  const canWait = (pod: PodFacts): boolean =>
    !needsRepair(observation, pod) && !awaitsRolloutRestart(observation, pod.name);
  const deferred = mustWait ? outdated.filter(canWait) : [];
  const due = (pod: PodFacts): Restart | undefined =>
    restartsOf(pod).find((it) => !it.waitsForWindow || !deferred.includes(pod));
  return {
    pods: pods.map((pod) => ({ ...pod, restart: due(pod) })),
    outdated: outdated.map(({ name }) => name),
    deferred: deferred.map(({ name }) => name),
    secrets: model.secrets,
  };
}

/** The member is out of service, refuses logins, or is a replica that has rejected its settings. */
function needsRepair({ reports }: Observation, pod: PodFacts): boolean {
  const report = reports.get(pod.name);
  const isSidecarDown = pod.isExporterDown === true || pod.downSidecar !== undefined;
  if (!pod.isRunning || pod.isTerminating || isSidecarDown) return true;
  if (loginRefusalOf(report) !== null) return true;
  return report?.state === 'failed' || (report?.role === 'replica' && rejectionOf(report) !== null);
}
