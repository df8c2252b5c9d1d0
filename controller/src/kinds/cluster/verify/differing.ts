/** Keeps planned work away from members whose rows are known to differ. Pure. */
import type { MysqlClusterStatus } from '@radondb/api';
import { matchesPrimary } from '@radondb/api/agent-protocol';
import { storedStatus } from '../facts/stored-status.ts';
import type { Observation } from '../observation.ts';

/** Generated values do not count: they follow from the other columns, which are equal. */
export function differingMembers(status: Pick<MysqlClusterStatus, 'verify'> = {}): string[] {
  const differences = status.verify?.differences.filter((it) => !it.generatedOnly);
  return [...new Set(differences?.map(({ member }) => member))];
}

/**
 * The cause and the remedy if a switchover to any of these voters would change rows; otherwise
 * null.
 */
export function whyNoneMatches(
  seen: Pick<Observation, 'cluster'>,
  primary: string,
  voters: readonly string[],
  differing: readonly string[] = differingMembers(storedStatus(seen)),
): string | null {
  const replicas = voters.filter((it) => it !== primary);
  if (replicas.length === 0 || replicas.some((it) => matchesPrimary(differing, primary, it)))
    return null;
  const { name, namespace = 'default' } = seen.cluster.metadata;
  const cause = `no available replica is known to have the same rows as ${primary}, so a switchover would change the data`;
  if (differing.includes(primary))
    return `${cause}. Compare the members again with "kubectl radondb verify ${name} -n ${namespace}"`;
  const commands = replicas.map((it) => `"kubectl radondb rebuild ${name} ${it} -n ${namespace}"`);
  return `${cause}. If ${primary} has the right rows, run ${commands.join(' and ')}. Otherwise, switch over to the right member with --to`;
}
