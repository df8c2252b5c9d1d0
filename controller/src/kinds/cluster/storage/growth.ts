/** Whether one volume is expanded now, to which size, and otherwise why not. Pure. */

import type { CompleteMysqlClusterSpec } from '@radondb/api';
import type { VolumeReport } from '@radondb/api/agent-protocol';
import { DEFAULT_EXPAND_STEP, DEFAULT_EXPAND_THRESHOLD, type Expand } from '@radondb/api/v1';
import { isFromSnapshot } from './exact-size.ts';
import { type Notice, STORAGE_REASONS as R } from './reasons.ts';
import { bytesOf, GIB, MIB, type Resize, sizeText, type Volume } from './volume.ts';

/** A file system that is this many times larger than its claim is shared with other volumes. */
const SHARED_FACTOR = 2;
/** How providers say that a volume was modified too recently. */
const COOL_DOWN =
  /RateExceeded|modification rate|cool.?down|state:? .?optimizing|optimizing.? state/i;

export interface GrowthInput {
  readonly volume: Volume;
  readonly spec: CompleteMysqlClusterSpec['storage'];
  /** Null: the member has not measured its volume, or does not answer. */
  readonly usage: VolumeReport | null;
  /** The size of the primary's data, if known. */
  readonly dataBytes: number | null;
  /** The size that new claims get. */
  readonly usualSize: string;
}

export interface Growth {
  /** The size to request now, and the reason for the event. */
  readonly request?: { readonly size: string; readonly why: string };
  readonly notice?: Notice;
}

/** What asks for a resize: spec.storage.size, or automatic expansion. */
type Trigger = 'spec' | 'usage';

export function decideGrowth(input: GrowthInput): Growth {
  const { volume, spec } = input;
  // It may start below spec.storage.size, and Kubernetes resizes only a bound claim.
  if (volume.capacityBytes === null && isFromSnapshot(volume)) return {};
  const request = bySpec(input);
  if (request !== null) return requesting(volume, request, 'spec');
  // A second request would only restart the provider's cool-down, or hide the first one's error.
  if (volume.resize !== null) {
    const trigger = bytesOf(spec.size) > (volume.capacityBytes ?? 0) ? 'spec' : 'usage';
    return { notice: progressOf(volume, volume.resize, trigger) };
  }
  if (spec.expand === undefined || volume.capacityBytes === null) return {};
  return byUsage(input, spec.expand, volume.capacityBytes);
}

function bySpec({ volume, spec }: GrowthInput): NonNullable<Growth['request']> | null {
  const { request, capacityBytes, declared: previousSpec, resize } = volume;
  const asked = bytesOf(spec.size);
  if (asked > bytesOf(request)) return { size: spec.size, why: 'spec.storage.size has increased' };
  const isTakenBack = resize !== null && asked < bytesOf(previousSpec?.size ?? '');
  if (!isTakenBack || capacityBytes === null || asked < capacityBytes) return null;
  // Kubernetes lets a request be lowered only to a value above the capacity.
  const size = asked > capacityBytes ? spec.size : sizeText(capacityBytes + MIB);
  if (bytesOf(size) >= bytesOf(request)) return null;
  return { size, why: 'spec.storage.size was lowered before the expansion finished' };
}

function byUsage(input: GrowthInput, expand: Expand, capacityBytes: number): Growth {
  const { volume, usage, dataBytes, usualSize } = input;
  const { name } = volume.claim.metadata;
  const percent = Number.parseInt(expand.threshold ?? DEFAULT_EXPAND_THRESHOLD, 10);
  const threshold = percent / 100;
  const maximumBytes = bytesOf(expand.maximum);
  const upTo = (bytes: number): string => (bytes < maximumBytes ? sizeText(bytes) : expand.maximum);
  // A volume that was retained when the cluster was smaller may have no room for a clone.
  const isLeftBehind = capacityBytes < Math.min(bytesOf(usualSize), maximumBytes);
  if (isLeftBehind && (dataBytes ?? 0) >= threshold * capacityBytes) {
    const why = `the other volumes have grown, and the data needs ${percent}% of it or more`;
    return requesting(volume, { size: upTo(bytesOf(usualSize)), why }, 'usage');
  }
  if (usage === null) return {};
  const share = usedShare(volume, usage);
  if (share === null) {
    const message = `${name} shares a larger file system, so expanding the claim would not add space. Remove spec.storage.expand, or use another StorageClass.`;
    return { notice: { reason: R.usageUnknown, message } };
  }
  if (share < threshold) return {};
  if (capacityBytes >= maximumBytes) {
    const message = `${name} is more than ${percent}% full and has reached the maximum of ${expand.maximum}. Raise spec.storage.expand.maximum, or free space.`;
    return { notice: { reason: R.maximum, message } };
  }
  // Some providers allow one expansion in six hours, so it must end below the threshold.
  const enoughBytes = (usage.totalBytes - usage.freeBytes) / threshold + 1;
  const wanted = Math.max(capacityBytes + stepBytes(expand, capacityBytes), enoughBytes);
  const why = `it is ${Math.floor(share * 100)}% full, and the threshold is ${percent}%`;
  return requesting(volume, { size: upTo(Math.ceil(wanted / GIB) * GIB), why }, 'usage');
}

/**
 * Measured against the claim's capacity where that is larger, so that a report from just before an
 * expansion does not cause another one. Null: the file system is shared, or the claim is unbound.
 */
export function usedShare({ capacityBytes }: Volume, usage: VolumeReport): number | null {
  if (capacityBytes === null || usage.totalBytes > SHARED_FACTOR * capacityBytes) return null;
  return (usage.totalBytes - usage.freeBytes) / Math.max(usage.totalBytes, capacityBytes);
}

function stepBytes({ step = DEFAULT_EXPAND_STEP }: Expand, capacityBytes: number): number {
  return step.endsWith('%') ? (capacityBytes * Number.parseInt(step, 10)) / 100 : bytesOf(step);
}

/** A refused request is repeated, because a quota or a StorageClass can change at any time. */
function requesting(
  { claim, refusal }: Volume,
  request: NonNullable<Growth['request']>,
  trigger: Trigger,
): Growth {
  if (refusal === null) return { request };
  const [reason, advice] = /exceeded quota/i.test(refusal)
    ? [R.quota, 'Raise the ResourceQuota of the namespace.']
    : /must support resize/i.test(refusal)
      ? [R.notSupported, 'Set allowVolumeExpansion in the StorageClass, or move to another class.']
      : [R.refused, 'The request is repeated.'];
  const message = `Cannot resize ${claim.metadata.name} to ${request.size}: ${refusal}. ${advice}`;
  return { request, notice: { reason, message, stalls: trigger === 'spec' } };
}

function progressOf({ claim, request }: Volume, resize: Resize, trigger: Trigger): Notice {
  const what = `The expansion of ${claim.metadata.name} to ${request}`;
  switch (resize.is) {
    case 'pending':
      return { reason: R.expanding, message: `${what} has been requested.` };
    case 'waiting-for-node':
      return { reason: R.fileSystem, message: `${what} waits for the node's file system.` };
    case 'failing':
    case 'infeasible': {
      const cause = resize.message.replace(/[.\s]+$/, '');
      if (COOL_DOWN.test(cause))
        return { reason: R.coolDown, message: `${what} waits for the provider: ${cause}.` };
      if (resize.is === 'failing')
        return { reason: R.failing, message: `${what} failed and is being retried: ${cause}.` };
      const field =
        trigger === 'spec' ? 'spec.storage.size' : "the maximum and the claim's request";
      const message = `${what} was rejected by the provider: ${cause}. Lower ${field}.`;
      return { reason: R.infeasible, message, stalls: trigger === 'spec' };
    }
  }
}
