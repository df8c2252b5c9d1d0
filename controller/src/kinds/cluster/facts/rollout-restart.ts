/**
 * `kubectl rollout restart` and Argo CD's restart action write a time into the pod template of a
 * StatefulSet. With OnDelete, Kubernetes then restarts nothing, so the time counts as a request for
 * the operation `restart`, which covers the pods that were created without it. Pure.
 */
import {
  type BadRequest,
  isReaderName,
  type OperationRequest,
  readersSetName,
  recordOf,
  statefulSetName,
} from '@radondb/api';
import type { KubeObject } from '@radondb/kube';
import { objectKey } from '@radondb/kube/clusters';
import type { Observation } from '../observation.ts';
import { IGNORED_RESTART_ANNOTATION } from '../resources/metadata.ts';
import { storedStatus } from './stored-status.ts';

const RESTARTED_AT = 'kubectl.kubernetes.io/restartedAt';
const LONGEST_ID = 63;
const ID_PREFIXES = { voters: 'statefulset/', readers: 'reader-statefulset/' } as const;
const IS_IN_SPEC = `spec.pod.annotations sets ${RESTARTED_AT}, so the operator reverts what kubectl rollout restart writes. Run kubectl radondb restart instead.`;

type Group = keyof typeof ID_PREFIXES;
const GROUPS: readonly Group[] = ['voters', 'readers'];

/** The members that a restart with this ID covers. Undefined means all. */
export function groupOfRestart(id: string): Group | undefined {
  return GROUPS.find((group) => id.startsWith(ID_PREFIXES[group]));
}

/**
 * The time that is no request, for each StatefulSet. It is what the template had when this release
 * first saw it, because an upgrade must restart nothing, or what the operator itself writes there.
 */
export function ignoredRestarts(observation: Observation): Readonly<Record<Group, string>> {
  const of = (group: Group): string =>
    timeInSpec(observation) ?? ignoredTime(setOf(observation, group));
  return { voters: of('voters'), readers: of('readers') };
}

/** A request remains after it has ended, so that its record is kept. */
export function rolloutRestarts(
  observation: Observation,
): readonly (OperationRequest | BadRequest)[] {
  const problem = timeInSpec(observation) !== undefined && { problem: IS_IN_SPEC };
  return GROUPS.flatMap((group) => {
    const request = requestOf(observation, group);
    // A copy of a StatefulSet, or one without pods, has nothing to restart.
    if (request === null || (request.state === undefined && request.pods.length === 0)) return [];
    return [{ operation: 'restart', id: request.id, ...problem }];
  });
}

export function awaitsRolloutRestart(observation: Observation, member: string): boolean {
  if (timeInSpec(observation) !== undefined) return false;
  const request = requestOf(observation, groupOf(observation, member));
  return request?.pods.includes(member) === true && (request.state ?? 'Running') === 'Running';
}

function requestOf(observation: Observation, group: Group) {
  const set = setOf(observation, group);
  const time = timeIn(set);
  if (time === '' || time === ignoredTime(set)) return null;
  const id = `${ID_PREFIXES[group]}${time}`.slice(0, LONGEST_ID);
  const { operations = [] } = storedStatus(observation);
  const pods = [...observation.objects.values()]
    .filter(({ kind, metadata }) => kind === 'Pod' && metadata.annotations?.[RESTARTED_AT] !== time)
    .map(({ metadata }) => metadata.name)
    .filter((name) => groupOf(observation, name) === group);
  const record = operations.find((it) => it.operation === 'restart' && it.id === id);
  return { id, pods, state: record?.state };
}

function groupOf({ cluster }: Observation, member: string): Group {
  return isReaderName(cluster.metadata.name, member) ? 'readers' : 'voters';
}

function setOf({ cluster, objects }: Observation, group: Group): KubeObject | undefined {
  const nameOf = group === 'voters' ? statefulSetName : readersSetName;
  return objects.get(objectKey('StatefulSet', nameOf(cluster.metadata.name)));
}

function ignoredTime(set: KubeObject | undefined): string {
  return set?.metadata.annotations?.[IGNORED_RESTART_ANNOTATION] ?? timeIn(set);
}

function timeIn(set: KubeObject | undefined): string {
  const { metadata } = recordOf(recordOf(set?.['spec'])['template']);
  return timeAmong(recordOf(metadata)['annotations']) ?? '';
}

function timeInSpec({ cluster }: Observation): string | undefined {
  return timeAmong(recordOf(recordOf(cluster['spec'])['pod'])['annotations']);
}

function timeAmong(annotations: unknown): string | undefined {
  const time = recordOf(annotations)[RESTARTED_AT];
  return typeof time === 'string' ? time : undefined;
}
