/** A recovery goes on only while it is asked for: by its annotation, or by `ha.quorumLossPolicy`. Pure. */
import {
  type MemberReport,
  type MysqlClusterStatus,
  type OperationStatus,
  readRequest,
  recordOf,
} from '@radondb/api';
import { quorumOf } from '@radondb/api/status';
import type { KubeObject } from '@radondb/kube';

/** Begins the ID of one that the policy asked for. No annotation's ID has a slash. */
export const BY_POLICY = 'degrade/';
/** While all are stopped the majority cannot show that it is back, so the policy's verdict ages. Milliseconds. */
const STOPPED_WITHIN_MS = 300_000;

type Reports = ReadonlyMap<string, MemberReport | null>;

/** The newest. */
export function runningRecovery(cluster: KubeObject): OperationStatus | null {
  const { operations = [] } = (cluster['status'] ?? {}) as MysqlClusterStatus;
  return operations.find((it) => it.operation === 'recover' && it.state === 'Running') ?? null;
}

/** A person's holds while its annotation stands; the policy's until a person's is taken up. */
export function isStillAsked({ id }: OperationStatus, cluster: KubeObject): boolean {
  if (id.startsWith(BY_POLICY)) return runningRecovery(cluster)?.id === id;
  const request = readRequest('recover', cluster.metadata.annotations);
  return request !== null && !('problem' in request) && request.id === id;
}

/** Why the policy takes back a recovery that has changed nothing yet; null: it does not, or it is a person's. */
export function whyTakenBack(
  { id, startedAt }: OperationStatus,
  seen: { readonly cluster: KubeObject; readonly reports: Reports; readonly nowMs: number },
): string | null {
  if (!id.startsWith(BY_POLICY)) return null;
  if (!mayDegrade(seen.cluster)) return 'The spec no longer requests it';
  if (hasMajority(seen.reports)) return 'The majority is back';
  const isLate = seen.nowMs - Date.parse(startedAt) > STOPPED_WITHIN_MS;
  return isLate ? 'The members have not all stopped in time' : null;
}

/** Read from the stored spec, which need not be valid for a recovery to be taken back. */
export function mayDegrade(cluster: KubeObject): boolean {
  const { ha, replicas } = recordOf(cluster['spec']);
  const { quorumLossPolicy, failover } = recordOf(ha);
  return (
    quorumLossPolicy === 'degrade' && recordOf(failover)['enabled'] !== false && replicas !== 0
  );
}

/** By anybody's log. Whoever hears a raft leader hears a majority, whatever Kubernetes says of its pods. */
export function hasMajority(reports: Reports): boolean {
  const hasLog = (name: string): boolean => (reports.get(name)?.log.epoch ?? 0) > 0;
  return [...reports.values()]
    .filter((report) => report !== null)
    .some(
      ({ raft, log: { voters } }) =>
        raft.leader !== null || voters.filter(hasLog).length >= quorumOf(voters.length),
    );
}
