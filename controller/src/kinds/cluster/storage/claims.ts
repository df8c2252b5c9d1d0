/** What the controller writes to an existing claim: its owner, its records and its size. Pure. */
import type { ObjectToWrite } from '@radondb/kube';
import { type Action, EVENT_REASONS } from '../actions.ts';
import { covers } from '../resources/covers.ts';
import { SERIES_LABEL } from '../resources/metadata.ts';
import type { ClusterModel } from '../resources/model.ts';
import { stampAnnotation } from '../resources/stamp.ts';
import { DECLARED_CLASS, FROM_SNAPSHOT, volumeClaim } from '../resources/volume-claim.ts';
import type { Growth } from './growth.ts';
import {
  bytesOf,
  DECLARED_SIZE,
  type Declared,
  hasOldClass,
  isTooLarge,
  type Volume,
} from './volume.ts';

export interface ClaimInput {
  readonly model: ClusterModel;
  readonly spec: Declared;
  readonly volume: Volume;
  readonly voters: readonly Volume[];
  readonly request: Growth['request'];
  /** The member reports data of its own. */
  readonly hasData: boolean;
}

/** The metadata comes first and alone, because a request for another size may be refused. */
export function claimAction(input: ClaimInput): Action | null {
  const { model, volume, request } = input;
  const { metadata } = volume.claim;
  const unchanged = claimOf(input, volume.request, volume.declared ?? firstDeclared(input));
  const isOwned = metadata.ownerReferences?.some(({ uid }) => uid === model.uid) === true;
  const mustRelease = isOwned && model.storage.reclaimPolicy === 'Retain';
  if (mustRelease || !covers(metadata, unchanged.metadata))
    return { do: 'apply-claim', claim: unchanged };
  const size = request?.size ?? volume.request;
  const claim = claimOf(input, size, nextDeclared(input, size));
  if (request === undefined) {
    const isCurrent = volume.refusal === null && covers(metadata, claim.metadata);
    return isCurrent ? null : { do: 'apply-claim', claim };
  }
  const change = bytesOf(size) > bytesOf(volume.request) ? 'expansion' : 'a smaller expansion';
  const note = `Requested ${change} of ${metadata.name} from ${volume.request} to ${size}: ${request.why}`;
  return {
    do: 'apply-claim',
    claim,
    resize: {
      event: { type: 'Normal', reason: EVENT_REASONS.volumeResized, action: 'Resize', note },
      unchanged,
      refusal: volume.refusal,
    },
  };
}

/** Requires the observed resourceVersion, because the claim may have been replaced or enlarged. */
function claimOf(
  { model, volume, hasData }: ClaimInput,
  size: string,
  declared: Declared,
): ObjectToWrite {
  const claim = volumeClaim(model, volume.member, size);
  const snapshot = volume.claim.metadata.annotations?.[FROM_SNAPSHOT];
  const annotations = {
    ...claim.metadata.annotations,
    ...stampAnnotation(model, volume.claim),
    [DECLARED_SIZE]: declared.size,
    // An apply cannot remove what the creation of the claim has set.
    ...(snapshot && hasData && { [FROM_SNAPSHOT]: '' }),
    ...(declared.storageClassName && { [DECLARED_CLASS]: declared.storageClassName }),
  };
  const series = model.reachedSeries ?? volume.claim.metadata.labels?.[SERIES_LABEL];
  const labels = { ...claim.metadata.labels, ...(series && { [SERIES_LABEL]: series }) };
  const { resourceVersion } = volume.claim.metadata;
  return { ...claim, metadata: { ...claim.metadata, labels, annotations, resourceVersion } };
}

/** A claim that gets the old size while a shrink is waiting has to be replaced like the others. */
function firstDeclared({ spec, volume, voters }: ClaimInput): Declared {
  const [largest = spec.size] = [
    spec.size,
    ...voters.flatMap((it) => it.declared?.size ?? []),
  ].toSorted((a, b) => bytesOf(b) - bytesOf(a));
  const storageClassName =
    volume.claim.metadata.annotations?.[DECLARED_CLASS] ?? spec.storageClassName;
  return { size: smaller(largest, volume.request), storageClassName };
}

/** The record follows the spec as far as this volume can fulfil it. */
function nextDeclared({ spec, volume }: ClaimInput, size: string): Declared {
  const before = volume.declared ?? spec;
  if (volume.capacityBytes === null) return before;
  return {
    size: isTooLarge(volume, spec) ? before.size : smaller(spec.size, size),
    storageClassName: hasOldClass(volume, spec) ? before.storageClassName : spec.storageClassName,
  };
}

function smaller(a: string, b: string): string {
  return bytesOf(b) < bytesOf(a) ? b : a;
}
