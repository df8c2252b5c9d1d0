import { findMemoryCgroup } from '../../../config/memory-cgroup.ts';

/**
 * What the container can still allocate.
 * @returns undefined if the container's cgroup cannot be read
 */
export function freeMemoryBytes(limitBytes: number, root = '/'): number | undefined {
  const cgroup = findMemoryCgroup(root);
  return cgroup === null ? undefined : limitBytes - cgroup.heldBytes();
}
