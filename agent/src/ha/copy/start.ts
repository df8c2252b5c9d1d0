/** Establishes whose pod and volume this is, before the agent opens any connection. */
import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterConfig } from '@radondb/api';
import type { Logger } from '@radondb/runtime';
import type { Settings } from '../../config/config.ts';
import { MemberFile, memberFileIn, readRecord } from '../disk/member-file.ts';
import { dropDonorIdentity } from '../disk/snapshot-volume.ts';
import { readMountIdentity } from '../disk/volume.ts';
import { comeBack } from '../mysqld/files/pre-recovery-disk.ts';
import type { MysqldServer } from '../ports.ts';
import { whyCopied } from './copied-pod.ts';
import { isTakenOver, leaveOriginal, requireOwnVolume } from './copied-volume.ts';

const RECHECK_MS = 2_000;

/** Waits while the pod appears to be a copy. The controller replaces a pod that is one. */
export async function untilAtHome(
  first: Settings,
  reread: () => Promise<Settings>,
  log: Logger,
): Promise<Settings> {
  const { directory } = first.config;
  const { podUid } = await readMountIdentity(directory);
  const record = await readRecord(memberFileIn(directory)).catch(() => null);
  // A container of this pod has passed the check, and a restart must not need the API server.
  if (podUid !== undefined && podUid === record?.podUid) return first;
  for (let settings = first; ; settings = await reread()) {
    const cause = settings.pod && (await whyCopied(settings.pod.cluster, settings.pod.identity));
    if (cause === null) return settings;
    if (settings === first)
      log.warn({ cause }, 'this pod appears to be a copy; waiting for the operator');
    await sleep(RECHECK_MS);
  }
}

/** @throws MemberFileError, NothingToRecoverError */
export async function openMemberFile(
  { config, pod }: Settings,
  server: Pick<MysqldServer, 'hasData'>,
  log: Logger,
): Promise<MemberFile> {
  const { directory, clusterId, member } = config;
  const cluster: Pick<ClusterConfig, 'clusterId' | 'clusterName'> & Partial<ClusterConfig> =
    pod?.cluster ?? { clusterId, clusterName: config.clusterName };
  const { home, recovery = null, fromSnapshot = [] } = cluster;
  const found = await readRecord(memberFileIn(directory));
  const isTaken = found !== null && isTakenOver(found, member, cluster);
  if (found !== null && !isTaken) {
    if (fromSnapshot.includes(member) && (await dropDonorIdentity(directory, config)))
      log.info({}, "the volume was created from a snapshot; removed the donor's identity");
    else requireOwnVolume(found, member, cluster);
  }
  const file = await MemberFile.open({
    directory,
    clusterId,
    member,
    bootId: (await readFile('/proc/sys/kernel/random/boot_id', 'utf8')).trim(),
    mount: await readMountIdentity(directory),
    isTakenOver: isTaken,
    async comeBack(record) {
      const own = isTaken ? await leaveOriginal(record, directory, cluster) : record;
      return await comeBack(own, { directory, clusterId, log, recovery, server });
    },
  });
  if (home !== undefined && file.record.home === undefined) await file.update({ home });
  return file;
}
