/**
 * Gives a copied cluster its own identity, and hides from the other features what still belongs to
 * the original cluster (docs/design/copies.md). Pure.
 */
import {
  type ClusterConfig,
  type CompleteMysqlCluster,
  isSameLineage,
  parseSeparationRequest,
  SEPARATE_ANNOTATION,
  SEPARATION_REASONS,
  type Separation,
  type SeparationRequest,
  statefulSetName,
} from '@radondb/api';
import { objectKey } from '@radondb/kube/clusters';
import { SERVICE_ACCOUNTS } from '@radondb/kube/resources';
import { storedStatus } from '../facts/stored-status.ts';
import type { FeaturePlan } from '../feature.ts';
import type { Observation } from '../observation.ts';
import { namesOf, type PersistedState, persistedState, readConfig } from '../persisted-state.ts';
import { firstMembers, readersOf } from '../resources/model-of.ts';
import { stampOf } from '../resources/stamp.ts';
import { separationConditions, wentBackConditions } from './describe.ts';
import { originOf, voterClaims, withoutVolumes } from './origin.ts';
import { beginCopy, beginNewTimeline, nextStep, type Step } from './steps.ts';
import { withoutSuspended } from './suspended.ts';

const INVALID_REQUEST = `The annotation ${SEPARATE_ANNOTATION} must be CLUSTER_ID/replace, CLUSTER_ID/independent or CLUSTER_ID/new-timeline, optionally followed by /VOTER.`;

export interface CopyPlan extends FeaturePlan {
  /** The other features use this observation and this cluster in place of the actual ones. */
  readonly observation: Observation;
  readonly cluster: CompleteMysqlCluster | null;
  readonly persisted: PersistedState | null;
  /** No member may run mysqld, and `planHeld` replaces the usual work. */
  readonly isHeld: boolean;
}

/** @param desired null if the spec is invalid */
export function planCopy(actual: Observation, desired: CompleteMysqlCluster | null): CopyPlan {
  const config = readConfig(actual);
  const { step, requestError } = desired === null ? {} : decideStep(actual, desired, config);
  const separation = step?.separation ?? storedSeparation(actual, desired, config);
  const isHeld = step?.separation.step !== undefined && step.separation.step !== 'open';
  const cluster = desired && separation ? withoutSuspended(desired, separation) : desired;
  let observation = cluster && separation ? withoutOriginal(actual, cluster, separation) : actual;
  // A member that still answers during the hold has the former identity, so its report is ignored.
  if (isHeld) observation = { ...observation, reports: new Map() };

  const stored = persistedState(observation, cluster?.spec ?? null);
  const account = objectKey(SERVICE_ACCOUNTS.kind, statefulSetName(actual.cluster.metadata.name));
  const persisted = stored && {
    ...(isHeld ? withIdentity(actual, stored, step) : stored),
    home: actual.home,
    serviceAccountUid: actual.objects.get(account)?.metadata.uid ?? config?.serviceAccountUid,
    separation,
  };

  const { voters } = namesOf(persisted);
  const conditions = [
    ...(step && desired
      ? separationConditions({ observation: actual, cluster: desired, voters }, step)
      : []),
    ...wentBackConditions(observation, voters, persisted?.clusterId ?? ''),
  ];
  if (requestError !== undefined) {
    const reason = SEPARATION_REASONS.requestIgnored;
    conditions.push({ type: 'Separated', status: 'False', reason, message: requestError });
  }
  const { formerNamespaces = [] } = separation ?? {};
  const fields = formerNamespaces.length > 0 ? { copy: { formerNamespaces } } : {};
  const isBusy = separation?.step !== undefined;
  return { observation, cluster, persisted, isHeld, isBusy, fields, conditions };
}

function storedSeparation(
  observation: Observation,
  desired: CompleteMysqlCluster | null,
  config: ClusterConfig | null,
): Separation | undefined {
  if (config !== null) return config.separation;
  // A cluster that is created again on retained claims has no ConfigMap, so the claims are read.
  const stamps = voterClaims(observation).map(stampOf);
  if (stamps.length === 0) return withoutVolumes(observation, desired);
  return stamps.find((it) => it?.uid === observation.home?.uid)?.separation;
}

/** Begins or continues a separation. `requestError` says why the annotation is ignored. */
function decideStep(
  observation: Observation,
  { spec, metadata }: CompleteMysqlCluster,
  config: ClusterConfig | null,
): { readonly step?: Step | undefined; readonly requestError?: string } {
  const origin = originOf(observation, config);
  if (origin !== null) return { step: beginCopy({ observation, spec }, origin) };
  if (config === null) return {};
  const request = readRequest(metadata.annotations?.[SEPARATE_ANNOTATION], config);
  const input = { observation, spec, config, request: request === 'invalid' ? null : request };
  const step = config.separation && nextStep(input, config.separation);
  if (request === 'invalid') return { step, requestError: INVALID_REQUEST };
  // A request that names a member only chooses a volume for the separation in progress.
  const isNewTimeline = request?.choice === 'new-timeline' && request.member === undefined;
  const isSeparating = step?.separation.step !== undefined;
  if (!isNewTimeline || request.clusterId !== config.clusterId || isSeparating) return { step };
  const begun = beginNewTimeline(input);
  if (typeof begun !== 'string') return { step: begun };
  const requestError = `Cannot start the new timeline of ${SEPARATE_ANNOTATION}: ${begun}.`;
  return { step, requestError };
}

/** Returns null if there is no annotation, or if the annotation is meant for another cluster. */
function readRequest(
  annotation: string | undefined,
  { clusterId, members }: ClusterConfig,
): SeparationRequest | 'invalid' | null {
  const request = parseSeparationRequest(annotation);
  if (request === null) return annotation ? 'invalid' : null;
  if (!isSameLineage(request.clusterId, clusterId)) return null;
  return members.some(({ name }) => name === (request.member ?? name)) ? request : 'invalid';
}

/** Replaces the cluster ID, and the members' IDs that are derived from the cluster ID. */
function withIdentity(
  { cluster }: Observation,
  persisted: PersistedState,
  step: Step,
): PersistedState {
  const { name, namespace = 'default' } = cluster.metadata;
  const { clusterId, recovery, separation } = step;
  const identity = { name, namespace, clusterId };
  const { recovery: _ofOriginal, ...rest } = persisted;
  return {
    ...rest,
    clusterId,
    ...(recovery && { recovery }),
    members: firstMembers(identity, persisted.members.length),
    readers: persisted.readers && readersOf(identity, persisted.readers.length),
    bootstrap: false,
    isHalted: separation.step !== 'compare',
  };
}

/**
 * Some features read the stored MysqlCluster, so the suspended parts of the spec are removed there
 * too. In a copied data folder, the stored object also has the status of the original cluster.
 */
function withoutOriginal(
  observation: Observation,
  { spec }: CompleteMysqlCluster,
  { isIndependent }: Separation,
): Observation {
  const stored = { ...(observation.cluster['spec'] as Partial<typeof spec>) };
  for (const field of ['backup', 'sites', 'bootstrap', 'migration'] as const)
    if (spec[field] === undefined) delete stored[field];
  const status = { ...storedStatus(observation) };
  const visible = { ...observation, cluster: { ...observation.cluster, spec: stored } };
  if (!isIndependent) return visible;
  delete visible.migration;
  delete status.migration;
  if (spec.sites === undefined) delete status.sites;
  if (observation.cluster['status'] === undefined) return visible;
  return { ...visible, cluster: { ...visible.cluster, status } };
}
