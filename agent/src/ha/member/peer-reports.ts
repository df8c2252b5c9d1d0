import type { MemberReport } from '@radondb/api';
import type { Needs } from './context.ts';

export function otherVoters({ cluster, config }: Needs<'cluster' | 'config'>): readonly string[] {
  return cluster.state.config.voters.filter((name) => name !== config.member);
}

/** Queries the members concurrently. The report is null for one that does not answer in time. */
export function reportsOf(
  { peers }: Needs<'peers'>,
  names: readonly string[],
  timeoutMs = 1_000,
): Promise<readonly (MemberReport | null)[]> {
  return Promise.all(names.map((name) => peers.status(name, { timeoutMs }).catch(() => null)));
}
