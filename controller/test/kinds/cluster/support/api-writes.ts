/** How an API server merges what is written to it, and what it refuses. */
import { recordOf } from '@radondb/api';
import { ApiError, type KubeObject, type ObjectToWrite } from '@radondb/kube';

export type Json = Record<string, unknown>;

export function notFound(name: string): ApiError {
  return new ApiError({ code: 404, reason: 'NotFound', message: `${name} not found` });
}

export function refuseImmutable(found: KubeObject, wanted: ObjectToWrite): void {
  const [is, should] = [recordOf(found['spec']), recordOf(wanted['spec'])];
  const claims = 'volumeClaimTemplates';
  if (JSON.stringify(is[claims]) !== JSON.stringify(should[claims]))
    throw new ApiError({ code: 422, reason: 'Invalid', message: 'spec: Forbidden: updates' });
}

/** RFC 7396: lists are replaced whole, null removes. */
export function merge(into: unknown, change: unknown): unknown {
  if (typeof change !== 'object' || change === null || Array.isArray(change))
    return structuredClone(change);
  const base = typeof into === 'object' && into !== null && !Array.isArray(into) ? into : {};
  const merged: Json = { ...base };
  for (const [key, value] of Object.entries(change)) {
    if (value === null) delete merged[key];
    else merged[key] = merge(merged[key], value);
  }
  return merged;
}

/** What is left when a manager no longer sends what it sent before. */
export function without(found: unknown, before: unknown, now: unknown): unknown {
  if (typeof found !== 'object' || found === null || Array.isArray(found)) return found;
  const left: Json = { ...found };
  for (const [key, value] of Object.entries(recordOf(before))) {
    if (!(key in recordOf(now))) delete left[key];
    else left[key] = without(left[key], value, recordOf(now)[key]);
  }
  return left;
}
