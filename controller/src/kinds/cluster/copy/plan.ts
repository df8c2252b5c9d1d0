/** Decides the identity of a cluster, and what the other features see of a copy. Pure. */
import {
  type ClusterConfig,
  type CompleteMysqlCluster,
  isSameLineage,
  parseSeparationRequest,
  SEPARATE_ANNOTATION,
  SEPARATION_REASONS,
  type Separation,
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

export interface CopyPlan extends FeaturePlan {
  /** Both are without the parts of the spec that belong to the original. */
  readonly observation: Observation;
  readonly cluster: CompleteMysqlCluster | null;
  readonly persisted: PersistedState | null;
  /** No member may run mysqld, and `planHeld` replaces the usual work. */
  readonly isHeld: boolean;
}

/** @param wanted null if the spec is invalid */
export function planCopy(seen: Observation, wanted: CompleteMysqlCluster | null): CopyPlan {
  const config = readConfig(seen);
  const { step, obstacle } = wanted === null ? {} : decide(seen, wanted, config);
  const separation = step?.separation ?? (config ? config.separation : withoutConfig(seen, wanted));
  const isHeld = (step?.separation.step ?? 'open') !== 'open';
  const cluster = wanted && separation ? withoutSuspended(wanted, separation) : wanted;
  const visible = cluster && separation ? asSeenByCopy(seen, cluster, separation) : seen;
  // A member that still answers has the former identity.
  const observation = isHeld ? { ...visible, reports: new Map() } : visible;
  const usual = persistedState(observation, cluster?.spec ?? null);
  const account = objectKey(SERVICE_ACCOUNTS.kind, statefulSetName(seen.cluster.metadata.name));
  const persisted = usual && {
    ...(step && isHeld ? withIdentity(seen, usual, step) : usual),
    home: seen.home,
    serviceAccountUid: seen.objects.get(account)?.metadata.uid ?? config?.serviceAccountUid,
    separation,
  };
  const { formerNamespaces = [] } = separation ?? {};
  const { voters } = namesOf(persisted);
  const reason = SEPARATION_REASONS.requestIgnored;
  return {
    observation,
    cluster,
    persisted,
    isHeld,
    isBusy: separation?.step !== undefined,
    fields: formerNamespaces.length > 0 ? { copy: { formerNamespaces } } : {},
    conditions: [
      ...(step && wanted
        ? separationConditions({ observation: seen, cluster: wanted, voters }, step)
        : []),
      ...wentBackConditions(observation, voters, persisted?.clusterId ?? ''),
      ...(obstacle
        ? [{ type: 'Separated', status: 'False', reason, message: obstacle } as const]
        : []),
    ],
  };
}

/** A cluster that is created again on retained claims has no ConfigMap. */
function withoutConfig(
  seen: Observation,
  wanted: CompleteMysqlCluster | null,
): Separation | undefined {
  const stamps = voterClaims(seen).map(stampOf);
  if (stamps.length === 0) return withoutVolumes(seen, wanted);
  return stamps.find((it) => it?.uid === seen.home?.uid)?.separation;
}

function decide(
  observation: Observation,
  { spec, metadata }: CompleteMysqlCluster,
  config: ClusterConfig | null,
): { readonly step?: Step | undefined; readonly obstacle?: string } {
  const origin = originOf(observation, config);
  if (origin !== null) return { step: beginCopy({ observation, spec }, origin) };
  if (config === null) return {};
  const text = metadata.annotations?.[SEPARATE_ANNOTATION];
  const asked = parseSeparationRequest(text);
  const isVoter = config.members.some(({ name }) => name === (asked?.member ?? name));
  const isOurs = asked !== null && isSameLineage(asked.clusterId, config.clusterId);
  const request = isOurs && isVoter ? asked : null;
  const input = { observation, spec, config, request };
  const step = config.separation && nextStep(input, config.separation);
  if (text && (asked === null || (isOurs && !isVoter))) {
    const obstacle = `The annotation ${SEPARATE_ANNOTATION} must be CLUSTER_ID/replace, CLUSTER_ID/independent or CLUSTER_ID/new-timeline, optionally followed by /VOTER.`;
    return { step, obstacle };
  }
  // With a member, the request only chooses a volume during a separation.
  const isNew = request?.choice === 'new-timeline' && request.member === undefined;
  if (!isNew || request.clusterId !== config.clusterId || step?.separation.step) return { step };
  const begun = beginNewTimeline(input);
  if (typeof begun !== 'string') return { step: begun };
  return { step, obstacle: `Cannot start the new timeline of ${SEPARATE_ANNOTATION}: ${begun}.` };
}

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

/** Some features read the stored object. In a copied local folder, it has the original's status. */
function asSeenByCopy(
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
