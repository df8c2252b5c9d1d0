/** Tells a copy of a data folder from the folder itself, which may have been moved. */
import { randomUUID } from 'node:crypto';
import { realpath, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { readText } from '@radondb/runtime/files';
import { readJson } from '../files/read-json.ts';
import { writeFileAtomic } from '../files/write-file-atomic.ts';

export interface FolderIdentity {
  readonly id: string;
  /** Where the folder was last started. */
  readonly path: string;
  readonly inode: string;
  readonly machine: string;
  /** `pending`: its API still has the pods and Services of the original. */
  readonly copy?: 'pending' | 'separate';
}

const fileIn = (root: string): string => join(root, 'identity.json');

/** Null for a folder of an earlier release. A damaged file is no evidence of a copy. */
export async function readIdentity(root: string): Promise<FolderIdentity | null> {
  return (await readJson(fileIn(root)).catch(() => null)) as FolderIdentity | null;
}

/** Records the present place of the folder. */
export async function writeIdentity(
  root: string,
  change: Partial<FolderIdentity> = {},
): Promise<void> {
  const before = await readIdentity(root);
  const now = { id: randomUUID(), ...before, ...(await placeOf(root)), ...change };
  if (!isDeepStrictEqual(now, before))
    await writeFileAtomic(fileIn(root), `${JSON.stringify(now)}\n`);
}

/**
 * The path of the original, if this is a copy that has not been started yet. A move to another file
 * system also changes the inode, but leaves nothing at the former path.
 */
export async function originalOf(root: string): Promise<string | null> {
  const recorded = await readIdentity(root);
  if (recorded === null) return null;
  const { path, inode, machine } = await placeOf(root);
  if (inode === recorded.inode) return null;
  if (machine && recorded.machine && machine !== recorded.machine) return recorded.path;
  // The former path may be a link to this folder.
  const former = await realpath(recorded.path).catch(() => path);
  return former !== path && (await readIdentity(former))?.id === recorded.id ? former : null;
}

async function placeOf(root: string): Promise<Pick<FolderIdentity, 'path' | 'inode' | 'machine'>> {
  const { ino, birthtimeNs } = await stat(root, { bigint: true });
  const machine = (await readText('/etc/machine-id').catch(() => null))?.trim() ?? '';
  return { path: await realpath(root), inode: `${ino}/${birthtimeNs}`, machine };
}
