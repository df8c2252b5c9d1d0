/** Names and recognizes the temporary clusters of table restores and drills. Pure. */
import { createHash } from 'node:crypto';
import { DRILL_LABEL } from '@radondb/api';
import { SCRATCH_LABEL } from '@radondb/api/v1';

const NAME_LENGTH = 40;

/** Always the same, so that a workload identity can trust its ServiceAccount. */
export function scratchName(cluster: string, suffix = 'scratch'): string {
  const name = `${cluster}-${suffix}`;
  if (name.length <= NAME_LENGTH) return name;
  const digest = createHash('sha256').update(cluster).digest('hex').slice(0, 6);
  return `${cluster.slice(0, NAME_LENGTH - suffix.length - 8)}-${digest}-${suffix}`;
}

export interface Scratch {
  readonly origin: string;
  /** The ID of the drill. It is absent for a table restore. */
  readonly drill?: string;
}

/** The labels alone prove nothing, because a user may copy the manifest under another name. */
export function scratchOf(metadata: {
  readonly name: string;
  readonly labels?: Readonly<Record<string, string>> | undefined;
}): Scratch | null {
  const { [SCRATCH_LABEL]: origin, [DRILL_LABEL]: drill } = metadata.labels ?? {};
  if (!origin) return null;
  const suffixes = drill === undefined ? ['scratch'] : ['drill', 'drill-copy'];
  if (!suffixes.some((suffix) => scratchName(origin, suffix) === metadata.name)) return null;
  return { origin, ...(drill !== undefined && { drill }) };
}
