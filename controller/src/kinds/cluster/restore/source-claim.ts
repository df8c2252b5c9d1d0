import { recordOf, recordsIn, statefulSetName } from '@radondb/api';
import { objectKey } from '@radondb/kube/clusters';
import type { Observation } from '../observation.ts';
import { SERIES_LABEL } from '../resources/metadata.ts';

/**
 * Whether the members mount the claim that `spec.bootstrap.restore` reads. On volumes that have
 * served before, they first show that they are empty. The claim may be long gone, and would keep
 * the pods of a cluster that has only lost its status from starting. Pure.
 */
export function needsSourceClaim({ cluster, objects, reports }: Observation, claim: string) {
  const hasServed = [...objects.values()].some(
    ({ kind, metadata }) => kind === 'PersistentVolumeClaim' && metadata.labels?.[SERIES_LABEL],
  );
  const isEmpty =
    reports.size > 0 && [...reports.values()].every((it) => it?.disk?.hasData === false);
  const set = objects.get(objectKey('StatefulSet', statefulSetName(cluster)));
  const { volumes } = recordOf(recordOf(recordOf(set?.['spec'])['template'])['spec']);
  const isMounted = recordsIn(volumes).some(
    (it) => recordOf(it['persistentVolumeClaim'])['claimName'] === claim,
  );
  return !hasServed || isEmpty || isMounted;
}
