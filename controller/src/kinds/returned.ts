/**
 * Velero and an exported manifest create an object again with its annotations, but without its
 * status and UID. Such an object has "returned", and must not repeat its work. Pure.
 */
import { recordOf } from '@radondb/api';
import type { KubeObject } from '@radondb/kube';

/** On a Backup or a Restore: identifies the object that did the work. */
export const ORIGIN_ANNOTATION = 'radondb.com/origin';

/** The CRDs give every new object an `observedGeneration`. */
export function lacksStatus({ status }: KubeObject): boolean {
  return Object.keys(recordOf(status)).every((key) => key === 'observedGeneration');
}

/** This also identifies an object that was saved before it had `ORIGIN_ANNOTATION`. */
export function isFromVelero({ metadata }: KubeObject): boolean {
  return metadata.labels?.['velero.io/restore-name'] !== undefined;
}
