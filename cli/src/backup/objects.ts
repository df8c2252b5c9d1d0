/** Backups as the API server has them. */
import { type Backup, backupTimeOf } from '@radondb/api/v1';
import { isNotFound, unless } from '@radondb/kube';
import { BACKUPS } from '@radondb/kube/resources';
import { NotFoundError } from '@radondb/runtime/command';
import type { KubeAccess } from '../kube/connect.ts';
import { listAll } from '../kube/list-all.ts';

export async function findBackup(access: KubeAccess, name: string): Promise<Backup | null> {
  const { client, namespace, call } = access;
  const found = await client.get(BACKUPS, { namespace, name }, call).catch(unless(isNotFound));
  return found as unknown as Backup | null;
}

/** Oldest first. The cluster itself may have been deleted. */
export async function listBackups(access: KubeAccess, cluster?: string): Promise<Backup[]> {
  const all = await listAll(access, BACKUPS, { namespace: access.namespace });
  return (all as unknown as Backup[])
    .filter(({ spec }) => cluster === undefined || spec.clusterRef.name === cluster)
    .toSorted((a, b) => backupTimeOf(a).localeCompare(backupTimeOf(b)));
}

export function noSuchBackup({ namespace, command, place }: KubeAccess, name: string): Error {
  return new NotFoundError(
    `There is no Backup ${name} in namespace ${namespace}. List them with: ${command} backup list${place}`,
  );
}
