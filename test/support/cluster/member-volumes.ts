/** Snapshots of the volumes of a running local cluster. */
import { execFile } from 'node:child_process';
import { mkdtempSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { DemoCluster } from './radondb-command.ts';

export type LocalMember = Awaited<ReturnType<DemoCluster['member']>>;

export function signalMember({ local }: LocalMember, signal: NodeJS.Signals): void {
  const pids = [local.agentPid, local.mysqldPid ?? []].flat();
  // The agent must never run while its mysqld is stopped, and mysqld dies with it.
  for (const pid of signal === 'SIGSTOP' ? pids : pids.toReversed()) process.kill(pid, signal);
}

export async function allMembers(demo: DemoCluster): Promise<LocalMember[]> {
  return (await demo.status()).members as LocalMember[];
}

export async function copyVolume(demo: DemoCluster, { local }: LocalMember): Promise<string> {
  const copy = mkdtempSync(join(demo.folder, 'snapshot-'));
  await promisify(execFile)('cp', ['-a', '--sparse=always', `${local.dataDir}/.`, copy]);
  return copy;
}

/** All members are frozen meanwhile, so that none of them misses another. */
export async function snapshotVolume(demo: DemoCluster, member: LocalMember): Promise<string> {
  const members = await allMembers(demo);
  for (const it of members) signalMember(it, 'SIGSTOP');
  try {
    return await copyVolume(demo, member);
  } finally {
    for (const it of members) signalMember(it, 'SIGCONT');
  }
}

/** The member must be stopped or frozen. This uses up the snapshot. */
export function putBack({ local }: LocalMember, snapshot: string): void {
  renameSync(local.dataDir, `${snapshot}-replaced`);
  renameSync(snapshot, local.dataDir);
}
