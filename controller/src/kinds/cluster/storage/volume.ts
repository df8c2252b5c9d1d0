/** A member's volume, as its claim describes it. Pure. */

import { claimName, readQuantity, recordOf, recordsIn } from '@radondb/api';
import type { KubeObject } from '@radondb/kube';
import { objectKey } from '@radondb/kube/clusters';
import type { Observation } from '../observation.ts';
import { DECLARED_CLASS } from '../resources/volume-claim.ts';

/**
 * The size and the class that the spec last asked of this claim. Only a spec that has changed
 * since causes a replacement, so a claim that was expanded or created by hand is left alone.
 */
export const DECLARED_SIZE = 'radondb.com/declared-size';
/** Why the API server refused the last request for another size. */
export const RESIZE_REFUSED = 'radondb.com/resize-refused';

export const MIB = 1024 ** 2;
export const GIB = 1024 ** 3;

export interface Declared {
  readonly size: string;
  readonly storageClassName?: string | undefined;
}

/** A resize that has been requested and has not finished. */
export type Resize =
  | { readonly is: 'pending' }
  | { readonly is: 'waiting-for-node'; readonly sinceMs: number }
  | { readonly is: 'failing' | 'infeasible'; readonly message: string };

export interface Volume {
  readonly member: string;
  readonly claim: KubeObject;
  readonly isTerminating: boolean;
  readonly request: string;
  /** Null until the claim is bound. The claims of a local cluster never are. */
  readonly capacityBytes: number | null;
  /** The PersistentVolume, which can be named before the claim is bound. */
  readonly volumeName: string | null;
  readonly className: string | undefined;
  /** Null until the controller has first seen the claim. */
  readonly declared: Declared | null;
  readonly resize: Resize | null;
  readonly refusal: string | null;
}

export function volumeOf({ objects }: Pick<Observation, 'objects'>, member: string): Volume | null {
  const claim = objects.get(objectKey('PersistentVolumeClaim', claimName(member)));
  if (claim === undefined) return null;
  const { annotations = {}, deletionTimestamp } = claim.metadata;
  const { resources, storageClassName, volumeName } = recordOf(claim['spec']);
  const status = recordOf(claim['status']);
  const request = String(recordOf(recordOf(resources)['requests'])['storage'] ?? '');
  const capacityBytes = readQuantity(String(recordOf(status['capacity'])['storage']));
  const size = annotations[DECLARED_SIZE];
  return {
    member,
    claim,
    isTerminating: deletionTimestamp !== undefined,
    request,
    capacityBytes,
    volumeName: typeof volumeName === 'string' && volumeName !== '' ? volumeName : null,
    className: typeof storageClassName === 'string' ? storageClassName : undefined,
    declared: size === undefined ? null : { size, storageClassName: annotations[DECLARED_CLASS] },
    resize: capacityBytes !== null && capacityBytes < bytesOf(request) ? resizeOf(status) : null,
    refusal: annotations[RESIZE_REFUSED] ?? null,
  };
}

function resizeOf(status: Readonly<Record<string, unknown>>): Resize {
  const conditions = recordsIn(status['conditions']).filter(
    (condition) => condition['status'] === 'True',
  );
  const find = (type: RegExp) => conditions.find((it) => type.test(String(it['type'])));
  const state = String(recordOf(status['allocatedResourceStatuses'])['storage']);
  const error = find(/^(Controller|Node)ResizeError$/);
  const message = String(error?.['message'] ?? 'see the events of the claim');
  // Kubernetes 1.31 renamed the terminal states.
  if (/Resize(Infeasible|Failed)$/.test(state)) return { is: 'infeasible', message };
  if (error !== undefined) return { is: 'failing', message };
  const pending = find(/^FileSystemResizePending$/);
  if (pending === undefined) return { is: 'pending' };
  return { is: 'waiting-for-node', sinceMs: Date.parse(String(pending['lastTransitionTime'])) };
}

/** The spec has been lowered below what the volume has. */
export function isTooLarge({ declared, capacityBytes }: Volume, spec: Declared): boolean {
  const asked = bytesOf(spec.size);
  return declared !== null && asked < bytesOf(declared.size) && asked < (capacityBytes ?? 0);
}

/** The spec has been changed to a class that the volume does not have. */
export function hasOldClass({ declared, className }: Volume, spec: Declared): boolean {
  const asked = spec.storageClassName;
  if (declared === null || asked === undefined) return false;
  return asked !== declared.storageClassName && asked !== className;
}

/** Only a new volume can fulfil the spec. */
export function isOutdated(volume: Volume, spec: Declared): boolean {
  return volume.capacityBytes !== null && (isTooLarge(volume, spec) || hasOldClass(volume, spec));
}

/** The claim has never had a volume, so deleting it loses nothing. */
export function isUnbound({ capacityBytes, volumeName }: Volume): boolean {
  return capacityBytes === null && volumeName === null;
}

/**
 * The size that is enough for a member: the lower median of the voters' volumes, and at least that
 * of the spec. One volume that was enlarged by hand, or retained long ago, does not change it.
 */
export function usualSize(voters: readonly Volume[], spec: Declared): string {
  const sizes = voters
    .filter(({ capacityBytes }) => capacityBytes !== null)
    .map(({ capacityBytes, request }) => Math.min(capacityBytes ?? 0, bytesOf(request)))
    .toSorted((a, b) => a - b);
  const median = sizes[Math.floor((sizes.length - 1) / 2)] ?? 0;
  return median > bytesOf(spec.size) ? sizeText(median) : spec.size;
}

export function bytesOf(size: string): number {
  return readQuantity(size) ?? 0;
}

/** Rounded up to whole Mi. */
export function sizeText(bytes: number): string {
  const mebibytes = Math.ceil(bytes / MIB);
  return mebibytes % 1024 === 0 ? `${mebibytes / 1024}Gi` : `${mebibytes}Mi`;
}

/** How long a slow CSI driver may need to copy a volume. Drivers report no progress. */
export function copyTimeMs(size: string): number {
  return (bytesOf(size) / (30 * 1024 ** 2)) * 1_000;
}
