/**
 * An admission webhook can rewrite what the controller applies, as GKE Autopilot does with
 * resources. The stored object then never equals the desired one, so it is also compared with the
 * API server's answer to the last apply. A controller that has restarted applies such an object
 * once more. Pure.
 */
import { isDeepStrictEqual } from 'node:util';
import { recordOf } from '@radondb/api';
import type { KubeObject } from '@radondb/kube';
import { objectKey } from '@radondb/kube/clusters';
import { contentDigest } from '../../../content-digest.ts';
import type { Admitted, Observation } from '../observation.ts';
import { covers } from '../resources/covers.ts';
import { APPLIED_ANNOTATION, LAST_APPLIED } from '../resources/metadata.ts';
import type { DesiredObject } from '../resources/model.ts';

const ADMITTED_MS = 300_000;

/**
 * The record expires because the policy may change, unless another attempt would recreate a
 * StatefulSet.
 */
export function admittedAs(
  stored: KubeObject,
  wanted: Readonly<Record<string, unknown>>,
  nowMs: number,
): Admitted {
  const expires = stored.kind !== 'StatefulSet' || canBeApplied(stored, wanted);
  const untilMs = expires ? nowMs + ADMITTED_MS : Number.POSITIVE_INFINITY;
  return { digest: admittedDigest(stored), untilMs };
}

function admittedDigest({ metadata, status: _status, ...content }: KubeObject): string {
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

/** The API server refuses every other change of a StatefulSet's spec. */
const IMMUTABLE = [
  'serviceName',
  'podManagementPolicy',
  'selector',
  'volumeClaimTemplates',
] as const;

export function canBeApplied(
  found: KubeObject,
  wanted: Readonly<Record<string, unknown>>,
): boolean {
  const [is, should] = [recordOf(found['spec']), recordOf(wanted['spec'])];
  return (
    IMMUTABLE.every((field) => covers(is[field], should[field])) &&
    isDeepStrictEqual(claimKeys(is), claimKeys(should))
  );
}

/** `covers` does not notice a label or annotation that was removed from the claim template. */
function claimKeys({ volumeClaimTemplates: claims }: Readonly<Record<string, unknown>>) {
  const { labels, annotations } = recordOf(recordOf([claims].flat()[0])['metadata']);
  return [labels, annotations].map((map) => new Set(Object.keys(recordOf(map))));
}
