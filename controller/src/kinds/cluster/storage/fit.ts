/** Which size new claims get, and whether the data fits into it. Pure. */
import type { CompleteMysqlClusterSpec } from '@radondb/api';
import { openPrimary } from '../facts/open-primary.ts';
import type { Observation } from '../observation.ts';
import { type Notice, STORAGE_REASONS as R } from './reasons.ts';
import { replacementOf, volumesOf } from './state.ts';
import { bytesOf, GIB, isTooLarge, MIB, sizeText, usualSize } from './volume.ts';

/** A clone runs through an empty server on the same volume. */
export const CLONE_RESERVE_BYTES: number = 256 * MIB;
/**
 * How full the new volume may be. The rest is for binary logs. The gap between the two limits keeps
 * a replacement from repeatedly starting and stopping.
 */
const MAX_FULL = { toStart: 0.8, toContinue: 0.9 } as const;

export interface Fit {
  /** The size in the claim templates. It shrinks only while a replacement is in progress. */
  readonly claimSize: string;
  /** What a clone of the primary copies. Null: unknown. */
  readonly dataBytes: number | null;
  /** Set if the data does not fit into the volumes that a replacement would create. */
  readonly refusal: Notice | null;
}

/** The size of a volume that this much data can be cloned to, in whole GiB. */
export function roomFor(dataBytes: number): number {
  return Math.ceil((dataBytes + CLONE_RESERVE_BYTES) / MAX_FULL.toStart / GIB) * GIB;
}

export function judgeFit(
  observation: Observation,
  { storage, replicas }: Pick<CompleteMysqlClusterSpec, 'storage' | 'replicas'>,
  voters: readonly string[],
): Fit {
  const volumes = volumesOf(observation, voters);
  const usual = usualSize(volumes, storage);
  const target = volumes.some((volume) => isTooLarge(volume, storage)) ? storage.size : usual;
  const isReplacing = replacementOf(observation, replicas)?.phase === 'Replacing';
  const dataBytes = openPrimary(observation)?.volume?.dataBytes ?? null;
  const neededBytes = (dataBytes ?? 0) + CLONE_RESERVE_BYTES;
  if (neededBytes <= bytesOf(target) * (isReplacing ? MAX_FULL.toContinue : MAX_FULL.toStart))
    return { claimSize: isReplacing ? target : usual, dataBytes, refusal: null };
  const message = `The volumes are not replaced, because the data would not fit into ${target}. Set spec.storage.size to ${sizeText(roomFor(dataBytes ?? 0))} or more, or delete data.`;
  const refusal = { reason: R.doesNotFit, message, stalls: true };
  return { claimSize: usual, dataBytes, refusal };
}
