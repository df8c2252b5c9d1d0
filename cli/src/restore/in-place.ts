/** `restore --in-place`, `--undo` and `--delete-undo-copy`: creates a Restore, and sets its outcome. */

import { API_VERSION, type MysqlCluster } from '@radondb/api';
import { isFinished } from '@radondb/api/status';
import { RESTORE_KIND, type Restore, timeInName } from '@radondb/api/v1';
import { RESTORES } from '@radondb/kube/resources';
import { NotDoneError } from '../exit-codes.ts';
import { conditionOf } from '../kube/await-spec.ts';
import type { KubeAccess } from '../kube/connect.ts';
import { FIELD_MANAGER, mergePatch } from '../kube/field-manager.ts';
import { listAll } from '../kube/list-all.ts';
import { forHere } from './advice.ts';
import { type Call, follow } from './follow.ts';

export async function restoreInPlace(
  call: Call,
  { metadata, status }: MysqlCluster,
  wanted: Pick<Restore['spec'], 'from' | 'to' | 'ignoreConflicts'>,
): Promise<string> {
  const { namespace, command, place } = call.access;
  const { name: cluster } = metadata;
  const clusterId = status?.clusterId;
  if (clusterId === undefined) throw new NotDoneError(`${cluster} has not been started yet`);
  const name = `${cluster}-${timeInName(new Date())}`;
  const spec = { clusterRef: { name: cluster }, clusterId, ...wanted };
  await call.access.client.create(
    RESTORES,
    { apiVersion: API_VERSION, kind: RESTORE_KIND, metadata: { name, namespace }, spec },
    { ...call.access.call, fieldManager: FIELD_MANAGER },
  );
  const next = (option: string): string => `${command} restore ${cluster} ${option}${place}`;
  return [
    await untilSettled(call, name),
    `Keep the restored data:       ${next('--delete-undo-copy')}`,
    `Return to the previous data:  ${next('--undo')}`,
  ].join('\n');
}

/** The Restore of this cluster whose outcome is still open. @throws NotDoneError */
export async function pendingRestore(access: KubeAccess, cluster: string): Promise<Restore> {
  const all = await listAll(access, RESTORES, { namespace: access.namespace });
  const pending = (all as unknown as Restore[]).find(
    ({ spec, status }) => spec.clusterRef.name === cluster && !isFinished(status),
  );
  if (pending === undefined) throw new NotDoneError(`${cluster} has no restore to confirm or undo`);
  return pending;
}

export async function setOutcome(
  call: Call,
  { metadata: { name } }: Restore,
  outcome: 'Confirm' | 'Undo',
): Promise<string> {
  await mergePatch(call.access, RESTORES, name, { spec: { outcome } });
  return await untilSettled(call, name);
}

async function untilSettled(call: Call, name: string): Promise<string> {
  const restore = await follow<Restore>(
    call,
    { resource: RESTORES, name },
    (it) => conditionOf(it, 'Reconciling')?.status === 'False',
  );
  const ready = conditionOf(restore, 'Ready');
  const message = forHere(`${name}: ${ready?.message}`, call.access, restore.spec.from);
  if (ready?.status !== 'True') throw new NotDoneError(message);
  return message.replace(/ Set spec\.outcome .*/, '');
}
