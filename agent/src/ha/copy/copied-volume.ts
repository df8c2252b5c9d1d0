/** Decides what becomes of a volume that was written under another identity. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type ClusterConfig, isSameLineage, separateCommand } from '@radondb/api';
import { writeConsumers } from '../disk/binlog-consumers-file.ts';
import { MemberFileError, type MemberRecord } from '../disk/member-file.ts';

type Cluster = Pick<ClusterConfig, 'clusterId' | 'clusterName' | 'home' | 'separation'>;

/** Whether a separation has assigned this volume to the cluster. */
export function isTakenOver(record: MemberRecord, member: string, cluster: Cluster): boolean {
  if (record.member !== member || isSameLineage(record.clusterId, cluster.clusterId)) return false;
  return cluster.separation?.formerIds.some((id) => isSameLineage(id, record.clusterId)) === true;
}

/**
 * Refuses a copy that the controller cannot see, because its claim lacks the original's metadata.
 * @throws MemberFileError
 */
export function requireOwnVolume(record: MemberRecord, member: string, cluster: Cluster): void {
  const { home, clusterId, clusterName: name } = cluster;
  if (home === undefined || record.member !== member) return;
  const isAtHome = (record.home ?? home).uid === home.uid;
  if (isAtHome && isSameLineage(record.clusterId, clusterId)) return;
  const where = isAtHome ? '' : ` in another namespace (${record.home?.namespace})`;
  const command = separateCommand({ ...home, name, clusterId }, 'new-timeline');
  throw new MemberFileError(
    `the volume belongs to ${member} of cluster ${record.clusterId}${where}. If that data is not needed, delete the claim data-${member} and the pod. If no member has other data, open the volumes with: ${command}`,
  );
}

/** Removes what refers to the surroundings of the original, and returns the record without it. */
export async function leaveOriginal(
  record: MemberRecord,
  directory: string,
  { home, separation }: Cluster,
): Promise<MemberRecord> {
  if (separation?.isCopy) {
    for (const file of ['addresses.json', 'peer-archive'])
      await rm(join(directory, 'agent', file), { force: true });
    // The consumers of the original would keep this cluster from purging its binary logs.
    if (!separation.replaces) await writeConsumers(directory, []);
  }
  return { ...record, home, ...(separation?.isIndependent && { site: undefined }) };
}
