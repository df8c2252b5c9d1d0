/** The limits of this container's cgroup. A LimitRange can set some that the spec does not have. */
import { availableParallelism, cpus, totalmem } from 'node:os';

export interface ContainerLimits {
  readonly memoryBytes?: number;
  /** Whole processors, at least one. */
  readonly processors?: number;
}

export function containerLimits(): ContainerLimits {
  const memoryBytes = process.constrainedMemory();
  const processors = availableParallelism();
  return {
    ...(memoryBytes > 0 && memoryBytes < totalmem() && { memoryBytes }),
    ...(processors < cpus().length && { processors }),
  };
}
