/** Keeps `NAME-replicas` working while agents predate `spec.ha.readFallback`. Pure. */
import { type CompleteMysqlCluster, READS_LABEL, ROLE_LABEL } from '@radondb/api';
import type { Observation } from '../observation.ts';

function oldAgents({ reports }: Observation): readonly string[] {
  return [...reports]
    .filter(([, report]) => report !== null && !report.capabilities?.includes('read-fallback-v1'))
    .map(([name]) => name);
}

/** The pods are checked too, because an old agent may not have answered. */
export function lacksReadsLabel(observation: Observation): boolean {
  const hasUnlabeledReplica = [...observation.objects.values()].some(
    ({ kind, metadata: { labels = {} } }) =>
      kind === 'Pod' && labels[ROLE_LABEL] === 'replica' && labels[READS_LABEL] === undefined,
  );
  return hasUnlabeledReplica || oldAgents(observation).length > 0;
}

/** Null unless an agent ignores the field. */
export function describeIgnoredFallback(
  cluster: CompleteMysqlCluster | null,
  observation: Observation,
): string | null {
  const older = oldAgents(observation);
  if ((cluster?.spec.ha.readFallback ?? 'none') === 'none' || older.length === 0) return null;
  return `The agent of ${older.join(', ')} is older than the operator and does not support spec.ha.readFallback. Restart the cluster to update it.`;
}
