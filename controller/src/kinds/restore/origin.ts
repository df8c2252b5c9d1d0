/**
 * Tells a new Restore from one that has returned without its status. `spec.clusterId` does not
 * suffice: the timeline is still the same after a failure, or after the volumes went back. Pure.
 */
import type { MysqlCluster } from '@radondb/api';
import { isFinished } from '@radondb/api/status';
import { RESTORE_FINALIZER, type Restore } from '@radondb/api/v1';
import type { KubeObject } from '@radondb/kube';
import { contentDigest } from '../../content-digest.ts';
import { isFromVelero, lacksStatus, ORIGIN_ANNOTATION } from '../returned.ts';

/** A Restore that is created again from the same manifest finds its undo copy. */
export function restoreIdOf({ metadata, spec }: Restore): string {
  return contentDigest({ name: metadata.name, ...spec, outcome: null });
}

export function hasReturned({ metadata }: Restore): boolean {
  const origin = metadata.annotations?.[ORIGIN_ANNOTATION];
  return origin !== undefined && !origin.endsWith(`/${metadata.uid}`);
}

/** @returns the annotation `RESTORE_ID/UID`, or null if the Restore has one for its name and spec */
export function missingOrigin(
  restore: Restore & KubeObject,
  cluster: KubeObject | null,
): string | null {
  const { metadata, status } = restore;
  const id = restoreIdOf(restore);
  const origin = metadata.annotations?.[ORIGIN_ANNOTATION];
  if (origin?.startsWith(`${id}/`)) return null;
  const isOldExport =
    origin === undefined &&
    (isFromVelero(restore) || metadata.finalizers?.includes(RESTORE_FINALIZER));
  // A Restore that arrives together with its cluster was left among the manifests.
  const hasOpened = ((cluster as MysqlCluster | null)?.status?.epoch ?? 0) > 0;
  const isNew = lacksStatus(restore) && !isOldExport && hasOpened;
  const hasBegun = status?.member !== undefined || isFinished(status);
  return `${id}/${isNew || hasBegun ? metadata.uid : 'unknown'}`;
}
