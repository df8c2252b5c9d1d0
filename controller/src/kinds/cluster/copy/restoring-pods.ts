/** Velero restores the files of a volume while an init container of the pod waits. Pure. */
import { recordOf, recordsIn } from '@radondb/api';
import type { KubeObject } from '@radondb/kube';
import type { Observation } from '../observation.ts';

export const RESTORE_HELPER = 'restore-wait';

export function awaitsFiles(pod: KubeObject): boolean {
  const helperIn = (list: unknown) => recordsIn(list).find(({ name }) => name === RESTORE_HELPER);
  const { state } = helperIn(recordOf(pod['status'])['initContainerStatuses']) ?? {};
  const isDone = recordOf(recordOf(state)['terminated'])['exitCode'] === 0;
  return !isDone && helperIn(recordOf(pod['spec'])['initContainers']) !== undefined;
}

/** Deleting one of these pods would leave its volume half restored. */
export function restoringPods({ objects }: Observation): readonly string[] {
  return [...objects.values()]
    .filter((it) => it.kind === 'Pod' && awaitsFiles(it))
    .map(({ metadata }) => metadata.name);
}
