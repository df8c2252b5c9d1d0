/** A recovery goes on only while it is asked for: by its annotation, or by `ha.quorumLossPolicy`. Pure. */
import { type MysqlClusterStatus, type OperationStatus, readRequest } from '@radondb/api';
import { recordOf } from '../reconcilers/mysql-cluster/observation.ts';
import type { KubeObject } from '../runtime/kube-object.ts';

/** Begins the ID of one that the policy asked for. No annotation's ID has a slash. */
export const BY_POLICY = 'degrade/';

export function runningRecovery(cluster: KubeObject): OperationStatus | null {
  return recoveriesOf(cluster).find(({ state }) => state === 'Running') ?? null;
}

export function isStillAsked({ id }: OperationStatus, cluster: KubeObject): boolean {
  const request = readRequest('recover', cluster.metadata.annotations);
  const asked = request === null || 'problem' in request ? null : request.id;
  if (!id.startsWith(BY_POLICY)) return asked === id;
  // A person's new request comes before the policy's; one that was answered long ago says nothing.
  const isOverruled = asked !== null && recoveriesOf(cluster).every((it) => it.id !== asked);
  return (
    recordOf(recordOf(cluster['spec'])['ha'])['quorumLossPolicy'] === 'degrade' && !isOverruled
  );
}

function recoveriesOf(cluster: KubeObject): readonly OperationStatus[] {
  const { operations = [] } = (cluster['status'] ?? {}) as MysqlClusterStatus;
  return operations.filter(({ operation }) => operation === 'recover');
}
