/**
 * A volume that was created from a snapshot has the identity of its donor: the member file, the
 * raft log and the server UUID. None of that may be used twice. Only the data directory is kept,
 * under a name that does not count as data.
 */
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { isSameLineage } from '@radondb/api';
import type { SnapshotData } from '@radondb/backup/job';
import {
  exists,
  readJson,
  removeDurably,
  renameDurably,
  syncFolder,
  writeJsonDurably,
} from '@radondb/runtime/files';
import { type MemberRecord, readRecord } from './member-file.ts';

type Identity = Pick<MemberRecord, 'member' | 'clusterId'>;

const FOLDER = 'mysql.snapshot';
/** In the data directory, so that it moves with the data. */
const ORIGIN_FILE = 'radondb-snapshot.json';
const DONOR_ENTRIES = /^(raft|evidence|history|logs|tmp|restore|mysql\..+)$/;
/** Files that name the donor's server or its process. */
const SERVER_IDENTITY_FILES = ['auto.cnf', 'mysqld.pid', 'mysqld.sock', 'mysqld.sock.lock'];

/**
 * Leaves a volume without an identity and without data in use. Repeating it completes what a crash
 * interrupted, because the member file goes last.
 * @param self the member that runs on the volume. If the member file is its own, nothing changes.
 * @returns whether it was another member's volume
 */
export async function dropDonorIdentity(
  directory: string,
  self: Identity | null,
): Promise<boolean> {
  const [agent, data] = [join(directory, 'agent'), join(directory, 'mysql')];
  const memberFile = join(agent, 'member.json');
  const record = await readRecord(memberFile);
  if (record === null || (self !== null && isOwn(record, self))) return false;
  if (await exists(data)) {
    const { member, clusterId } = record;
    const problem = await whyUnsound(record, directory);
    await writeJsonDurably(join(data, ORIGIN_FILE), { member, clusterId, problem });
    for (const name of SERVER_IDENTITY_FILES) await removeDurably(join(data, name));
    await removeSnapshotData(directory);
    await renameDurably(data, join(directory, FOLDER));
  }
  for (const name of await readdir(directory))
    if (DONOR_ENTRIES.test(name) && name !== FOLDER) await removeDurably(join(directory, name));
  // The sockets are the lock on this directory.
  for (const entry of await readdir(agent, { withFileTypes: true }))
    if (entry.isFile() && entry.name !== 'member.json') await rm(join(agent, entry.name));
  await syncFolder(agent);
  await removeDurably(memberFile);
  return true;
}

/** Also in another timeline of the same cluster: a pod can start with an outdated configuration. */
function isOwn({ member, clusterId }: Identity, self: Identity): boolean {
  return member === self.member && isSameLineage(clusterId, self.clusterId);
}

export async function whyUnsound(record: MemberRecord, directory: string): Promise<string | null> {
  const has = (path: string): Promise<boolean> => exists(join(directory, path));
  if (record.outdated === true || (await has('agent/mysqld-swap.json')))
    return `the data of ${record.member} was being replaced`;
  if (await has('mysql/radondb-rewind.json')) return `${record.member} was being rewound`;
  return record.unsound ?? null;
}

/** Null if the volume has no data from a snapshot, or not any more. */
export async function readSnapshotData(directory: string): Promise<SnapshotData | null> {
  const folder = join(directory, FOLDER);
  const origin = (await readJson(join(folder, ORIGIN_FILE))) as Omit<SnapshotData, 'folder'> | null;
  return origin && { ...origin, folder };
}

export async function removeSnapshotData(directory: string): Promise<void> {
  const folder = join(directory, FOLDER);
  if (!(await exists(folder))) return;
  // First, so that a folder that is partly removed is never used.
  await removeDurably(join(folder, ORIGIN_FILE));
  await removeDurably(folder);
}
