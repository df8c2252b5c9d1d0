/** Which restarts wait for the maintenance window. Pure. */
import { isReaderName } from '@radondb/api';
import { rejectionOf } from '@radondb/api/status';
import type { Kept } from '../kept.ts';
import type { Observation } from '../observation.ts';
import type { ObjectsPlan } from '../plan-objects.ts';
import { isCurrent } from '../plan-rollout.ts';
import type { PodFacts } from '../pod-facts.ts';
import type { ClusterModel } from '../resources/model.ts';
import { storedStatus } from '../status/part.ts';
import { tlsStateOf } from '../tls-state.ts';
import { isRequested, type MaintenanceGate } from './gate.ts';

/** Certificates are renewed four months early. Only an old agent needs a restart for them. */
const CERTIFICATES_WAIT_MS = 30 * 24 * 3_600_000;

export interface GatedRestarts {
  /** For the rollout: a pod whose restart has to wait has the current revision here. */
  readonly pods: readonly PodFacts[];
  /** Members that need a restart, whether or not it has to wait. */
  readonly outdated: readonly string[];
  /** Those of them that wait for the window. */
  readonly deferred: readonly string[];
  readonly secrets: ClusterModel['secrets'];
}

export function gateRestarts(input: {
  readonly observation: Observation;
  readonly gate: MaintenanceGate;
  readonly kept: Kept;
  readonly model: ClusterModel;
  readonly objects: ObjectsPlan;
  readonly pods: readonly PodFacts[];
}): GatedRestarts {
  const { observation, gate, kept, model, objects, pods } = input;
  const outdated = model.running === 0 ? [] : pods.filter((pod) => !isCurrent(pod, objects));
  const isNew = kept.bootstrap || kept.isRestoring === true;
  const mustWait = !gate.isOpen && !isNew && !isUrgent(observation, model.secrets);
  const deferred = mustWait ? outdated.filter((pod) => !needsRepair(observation, pod)) : [];
  const asCurrent = (pod: PodFacts): PodFacts => {
    const template = isReaderName(model.name, pod.name) ? objects.readers : objects.voters;
    return { ...pod, revision: template?.revision ?? '' };
  };
  return {
    pods: pods.map((pod) => (deferred.includes(pod) ? asCurrent(pod) : pod)),
    outdated: outdated.map(({ name }) => name),
    deferred: deferred.map(({ name }) => name),
    secrets: model.secrets,
  };
}

/**
 * The user has asked for a restart, or the Secret has a password that the members do not accept
 * yet, or a rare window would let the certificates expire.
 */
function isUrgent(observation: Observation, secrets: ClusterModel['secrets']): boolean {
  if (isRequested(observation, 'restart')) return true;
  const { credentialsRevision = secrets.credentials, pendingSince = observation.now } =
    storedStatus(observation).maintenance ?? {};
  const isOverdue = observation.nowMs - Date.parse(pendingSince) > CERTIFICATES_WAIT_MS;
  return (
    credentialsRevision !== secrets.credentials ||
    (isOverdue && tlsStateOf(observation, [...observation.reports.keys()]).outdated.length > 0)
  );
}

/** The member is out of service or is a replica that has rejected its settings. */
function needsRepair({ reports }: Observation, pod: PodFacts): boolean {
  const report = reports.get(pod.name);
  const isSidecarDown = pod.isExporterDown === true || pod.downSidecar !== undefined;
  if (!pod.isRunning || pod.isTerminating || isSidecarDown) return true;
  return report?.state === 'failed' || (report?.role === 'replica' && rejectionOf(report) !== null);
}
