/** Keeps a new cluster from starting another MySQL series on retained volumes. Pure. */
import {
  claimName,
  configMapName,
  type FieldProblem,
  newestSeries,
  possibleMembers,
  statefulSetName,
} from '@radondb/api';
import { MYSQL_VERSIONS } from '@radondb/api/v1';
import { objectKey } from '@radondb/kube/clusters';
import { storedStatus } from '../facts/stored-status.ts';
import type { Observation } from '../observation.ts';
import { SERIES_LABEL } from '../resources/metadata.ts';

/**
 * Whether this MysqlCluster has started nothing yet. Objects of its predecessor may still exist.
 */
export function isUnstarted(observation: Observation): boolean {
  const { name, uid } = observation.cluster.metadata;
  const keys = [
    objectKey('ConfigMap', configMapName(name)),
    objectKey('StatefulSet', statefulSetName(name)),
  ];
  const owners = keys.flatMap(
    (key) => observation.objects.get(key)?.metadata.ownerReferences ?? [],
  );
  return storedStatus(observation).upgrade === undefined && owners.every((it) => it.uid !== uid);
}

/** The series of the retained volumes, if the cluster is new and asks for another one. */
export function otherRetainedSeries(observation: Observation, asked: string): string | undefined {
  if (!isUnstarted(observation)) return undefined;
  const labeled = possibleMembers(observation.cluster.metadata.name)
    .map((member) => observation.objects.get(objectKey('PersistentVolumeClaim', claimName(member))))
    .map((claim) => MYSQL_VERSIONS.find((it) => it === claim?.metadata.labels?.[SERIES_LABEL]));
  // The claim of a member that was removed before an upgrade keeps the older series.
  const series = newestSeries(labeled);
  return series === asked ? undefined : series;
}

export function checkRetainedSeries(
  observation: Observation,
  asked: string,
): readonly FieldProblem[] {
  const series = otherRetainedSeries(observation, asked);
  if (series === undefined) return [];
  const message = `is ${asked}, but the retained volumes have data of MySQL ${series}, so no member is started: set it to "${series}", and spec.mysql.image to null or an image of that series. If the data is not needed, delete the volume claims`;
  return [{ field: 'spec.mysql.version', reason: 'FieldValueInvalid', message }];
}
