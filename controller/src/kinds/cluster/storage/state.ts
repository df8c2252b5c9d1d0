/** What the storage decisions know about a cluster, and the checks that they share. Pure. */
import {
  type CompleteMysqlClusterSpec,
  type LogReport,
  memberName,
  readersSetName,
  recordOf,
  recordsIn,
  statefulSetName,
} from '@radondb/api';
import { type ClusterView, describeMembers } from '@radondb/api/status';
import type { VolumeReplacement } from '@radondb/api/v1';
import type { KubeObject } from '@radondb/kube';
import { objectKey } from '@radondb/kube/clusters';
import { storedStatus } from '../facts/stored-status.ts';
import type { Observation } from '../observation.ts';
import { covers } from '../resources/covers.ts';
import { isCatchingUp } from '../rollout/catching-up.ts';
import { type Volume, volumeOf } from './volume.ts';

export interface StorageState {
  readonly observation: Observation;
  readonly spec: CompleteMysqlClusterSpec;
  readonly view: ClusterView;
  /** The cluster log of the primary, or of the lead of a standby. Null while there is none. */
  readonly log: (LogReport & { readonly primary: string }) | null;
  /** The members that have pods, including those that are joining or leaving. */
  readonly voters: readonly string[];
  readonly readers: readonly string[];
  /** The size that new claims get. */
  readonly claimSize: string;
}

/** The replacement in progress. A change of `spec.replicas` ends it, and another one may start. */
export function replacementOf(
  observation: Pick<Observation, 'cluster'>,
  replicas: number,
): VolumeReplacement | undefined {
  const record = storedStatus(observation).storage?.replacement;
  const temporary = record?.temporaryMember;
  if (replicas === 0 || temporary === undefined) return record;
  return temporary === memberName(observation.cluster, replicas) ? record : undefined;
}

/** The voter beyond `spec.replicas` that stands in while volumes are replaced. */
export function temporaryMemberOf(
  observation: Pick<Observation, 'cluster'>,
  replicas: number,
): string | undefined {
  const { phase, temporaryMember } = replacementOf(observation, replicas) ?? {};
  return replicas > 0 && phase === 'Replacing' ? temporaryMember : undefined;
}

export function votersNeeded(observation: Pick<Observation, 'cluster'>, replicas: number): number {
  return temporaryMemberOf(observation, replicas) === undefined ? replicas : replicas + 1;
}

export function volumesOf(observation: Observation, members: readonly string[]): readonly Volume[] {
  return members.flatMap((member) => volumeOf(observation, member) ?? []);
}

export function podOf(
  { objects }: Pick<Observation, 'objects'>,
  member: string,
): KubeObject | undefined {
  return objects.get(objectKey('Pod', member));
}

/** What the scheduler says about a pod that it could not place. Null for any other pod. */
export function whyUnscheduled(pod: KubeObject | undefined): string | null {
  if (pod === undefined || recordOf(pod['spec'])['nodeName']) return null;
  const { conditions } = recordOf(pod['status']);
  const condition = recordsIn(conditions).find(
    ({ type, status }) => type === 'PodScheduled' && status === 'False',
  );
  return condition === undefined ? null : String(condition['message'] ?? '');
}

/** Null if the voter has a sound and current copy of the data, on a volume that stays. */
export function whyNotServing({ observation, view }: StorageState, member: string): string | null {
  const [pod, volume] = [podOf(observation, member), volumeOf(observation, member)];
  const report = view.members.get(member) ?? null;
  if (volume === null)
    return `${member} has no claim (check the ResourceQuota and the events of the StatefulSet)`;
  if (volume.isTerminating) return `the claim of ${member} is being deleted`;
  const unscheduled = whyUnscheduled(pod);
  if (unscheduled !== null) return `${member} cannot be scheduled (${unscheduled})`;
  if (pod?.metadata.deletionTimestamp !== undefined || report?.leaving === true)
    return `${member} is stopping`;
  if (report === null || !view.ready.includes(member)) return describeMembers(view, [member]);
  if (!view.readyVoters.includes(member)) return `${member} is not a voter yet`;
  if (report.errant !== null || report.findings.some(({ type }) => type === 'DataSound'))
    return `the data of ${member} may differ from that of the others`;
  return report.amnesiac || isCatchingUp(view, member) ? `${member} is catching up` : null;
}

/** Why these voters are not all serving, as part of a sentence. Null if they are. */
export function whyNotAllServing(state: StorageState, members: readonly string[]): string | null {
  return members.flatMap((member) => whyNotServing(state, member) ?? []).join('; ') || null;
}

/** A claim that is deleted now is recreated with the size and the class that it should have. */
export function isTemplateCurrent(state: StorageState, member: string): boolean {
  const { cluster, objects } = state.observation;
  const name = state.readers.includes(member) ? readersSetName(cluster) : statefulSetName(cluster);
  const set = objects.get(objectKey('StatefulSet', name));
  if (set === undefined || set.metadata.deletionTimestamp !== undefined) return false;
  const observed = Number(recordOf(set['status'])['observedGeneration'] ?? 0);
  const { storageClassName } = state.spec.storage;
  const spec = { storageClassName, resources: { requests: { storage: state.claimSize } } };
  return (
    observed >= (set.metadata.generation ?? 0) &&
    covers(recordOf(set['spec'])['volumeClaimTemplates'], [{ spec }])
  );
}
