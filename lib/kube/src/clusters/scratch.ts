/** The names and the expiry of the temporary clusters of table restores and drills. Pure. */
import { createHash } from 'node:crypto';
import {
  DRILL_LABEL,
  EXPIRES_AFTER,
  IN_SWAP,
  IN_USE,
  type MysqlCluster,
  NEVER_EXPIRES,
  parseDurationMs,
  parseTimeUs,
  SCRATCH_LIFETIME,
} from '@radondb/api';
import { DURATION_PATTERN, SCRATCH_LABEL } from '@radondb/api/v1';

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

export interface Expiry {
  /** Unix milliseconds. */
  readonly atMs: number;
  readonly lifetimeMs: number;
}

/**
 * When a scratch cluster expires unless it is used again.
 * @returns null for other clusters, and a text that says why if it does not expire
 */
export function expiryOf({ metadata, spec }: MysqlCluster): Expiry | string | null {
  if (scratchOf(metadata) === null) return null;
  const { [EXPIRES_AFTER]: lifetime, [IN_USE]: inUse = '' } = metadata.annotations ?? {};
  if (spec.deletionProtection === true) return 'it has spec.deletionProtection';
  if (lifetime === undefined) return `it has no annotation ${EXPIRES_AFTER}`;
  if (lifetime === NEVER_EXPIRES) return `${EXPIRES_AFTER} is ${NEVER_EXPIRES}`;
  if (inUse === IN_SWAP) return 'its tables are being moved into place';
  const lifetimeMs = new RegExp(DURATION_PATTERN).test(lifetime) ? parseDurationMs(lifetime) : 0;
  if (lifetimeMs === 0) return `${EXPIRES_AFTER} is not a duration such as ${SCRATCH_LIFETIME}`;
  const usedUs = parseTimeUs(inUse);
  if (usedUs === null) return `${IN_USE} is not a time`;
  const atMs = Math.max(usedUs / 1_000, Date.parse(metadata.creationTimestamp ?? '')) + lifetimeMs;
  return Number.isNaN(new Date(atMs).getTime()) ? 'its time is out of range' : { atMs, lifetimeMs };
}
