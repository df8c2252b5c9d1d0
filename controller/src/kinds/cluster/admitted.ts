/**
 * An admission webhook can rewrite what the controller applies, as GKE Autopilot does with resources.
 * The stored object then never equals the desired one, so it is also compared with the API server's
 * answer to the last apply. A controller that has restarted applies such an object once more. Pure.
 */
import type { KubeObject } from '@radondb/kube';
import { objectKey } from '@radondb/kube/clusters';
import { contentDigest } from '../../content-digest.ts';
import type { Observation } from './observation.ts';
import { covers } from './resources/covers.ts';
import { APPLIED_ANNOTATION, LAST_APPLIED } from './resources/metadata.ts';
import type { DesiredObject } from './resources/model.ts';

export function admittedDigest({ metadata, status: _status, ...content }: KubeObject): string {
  const { labels, ownerReferences } = metadata;
  // The caches leave out kubectl's copy of the object.
  const annotations = { ...metadata.annotations, [LAST_APPLIED]: undefined };
  return contentDigest([content, labels, annotations, ownerReferences]);
}

/** Whether applying the object again would change nothing. */
export function isApplied(
  { admitted }: Pick<Observation, 'admitted'>,
  object: DesiredObject['object'],
  found: KubeObject | null | undefined,
): boolean {
  const { name, annotations } = object.metadata;
  if (
    !found ||
    found.metadata.annotations?.[APPLIED_ANNOTATION] !== annotations?.[APPLIED_ANNOTATION]
  )
    return false;
  return (
    covers(found, object) ||
    admitted?.get(objectKey(object.kind, name))?.digest === admittedDigest(found)
  );
}
