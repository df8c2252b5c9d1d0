import type { FailoverRecord } from '../agent-protocol.ts';

const MILESTONES: ReadonlySet<string> = new Set(['noticed', 'revoked', 'elected', 'opened']);

/**
 * The steps of a change of primary, in chronological order. Steps in the same millisecond keep
 * their logical order: the old primary's, the election, the new primary's, and `opened`.
 */
export function reachedIn(record: FailoverRecord): FailoverRecord['steps'] {
  const { revokedAtMs, electedAtMs, openedAtMs } = record;
  const steps = record.steps.filter(({ name }) => !MILESTONES.has(name));
  return [
    ...steps.filter(({ atMs }) => atMs <= revokedAtMs),
    { name: 'revoked', atMs: revokedAtMs },
    ...(electedAtMs === null ? [] : [{ name: 'elected', atMs: electedAtMs }]),
    ...steps.filter(({ atMs }) => atMs > revokedAtMs),
    ...(openedAtMs === null ? [] : [{ name: 'opened', atMs: openedAtMs }]),
  ].toSorted((a, b) => a.atMs - b.atMs);
}
