import type { CompleteMysqlCluster } from '@radondb/api';
import { membersLacking } from '@radondb/api/agent-protocol';
import type { Observation } from '../observation.ts';

/** An older agent accepts `spec.logs` and writes nothing. Null when every wanted log is written. */
export function describeMissingLogs(
  cluster: CompleteMysqlCluster | null,
  reports: Observation['reports'],
): string | null {
  const { slow, audit } = cluster?.spec.logs ?? {};
  if (slow?.enabled !== true && audit?.enabled !== true) return null;
  const reporting = [...reports].flatMap(([name, report]) => (report === null ? [] : [name]));
  const older = membersLacking('logs-v1', reporting, (name) => reports.get(name));
  if (older.length === 0) return null;
  return `The agent of ${older.join(', ')} is older than the operator and does not write the logs of spec.logs. Restart the cluster to update it.`;
}
