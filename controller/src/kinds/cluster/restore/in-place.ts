/** What restores mean for their cluster: fences, a cutover, and a member that must stay. Pure. */
import type { FieldProblem, MysqlClusterStatus } from '@radondb/api';
import type { Cutover } from '@radondb/api/v1';
import type { Observation } from '../observation.ts';

/**
 * The cutover that ends this timeline. One that ended an earlier timeline is never repeated (B9).
 */
export function cutoverOf(
  { cluster, restores = [] }: Observation,
  clusterId: string,
): Cutover | null {
  const bootstrap = (cluster['status'] as MysqlClusterStatus | undefined)?.restore;
  const all = [bootstrap?.cutover, ...restores.map(({ status }) => status?.cutover)];
  return all.find((cutover) => cutover?.from === clusterId) ?? null;
}

/** The voters that must not be elected before a cutover. */
export function fencedForRestore(
  { restores = [], reports }: Observation,
  voters: readonly string[],
): readonly string[] {
  const { member, cutover } = restores.find(({ status }) => status?.fencing)?.status ?? {};
  if (member === undefined) return [];
  const isOnEndingTimeline = (name: string): boolean =>
    cutover === undefined || reports.get(name)?.clusterId === cutover.from;
  return voters.filter((name) => name !== member && isOnEndingTimeline(name));
}

export function checkUndoCopies({ restores = [] }: Observation, replicas: number): FieldProblem[] {
  return restores.flatMap(({ metadata, status }): FieldProblem[] => {
    const { member, phase } = status ?? {};
    const needed = Number(member?.split('-').at(-1)) + 1;
    const holdsCopy = phase === 'CuttingOver' || phase === 'Restored' || phase === 'Undoing';
    if (!holdsCopy || replicas === 0 || replicas >= needed) return [];
    const message = `must be at least ${needed} while ${member} holds the undo copy of Restore ${metadata.name}: confirm or undo that first`;
    return [{ field: 'spec.replicas', reason: 'FieldValueForbidden', message }];
  });
}
