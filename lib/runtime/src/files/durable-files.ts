import { open, readdir, rename, rm, stat, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { nullIfMissing, readText } from './missing.ts';

/** Makes a folder's entries durable. */
export async function syncFolder(folder: string): Promise<void> {
  await using handle = await open(folder, 'r');
  await handle.sync();
}

/** Replaces a small JSON file; after a crash it is the old or the new one, whole. */
export async function writeJsonDurably(file: string, content: unknown): Promise<void> {
  await writeFileDurably(file, `${JSON.stringify(content)}\n`);
}

/**
 * Replaces a small file; after a crash it is the old or the new one, whole. Concurrent writers each
 * need a `temporary` of their own. A single writer reuses one name, so that crashes leave no litter.
 */
export async function writeFileDurably(
  file: string,
  text: string,
  { mode = 0o600, temporary = `${file}.tmp` } = {},
): Promise<void> {
  try {
    await writeFile(temporary, text, { mode, flush: true });
    await renameDurably(temporary, file);
  } catch (error) {
    await rm(temporary, { force: true }).catch(() => {});
    throw error;
  }
}

/** Replaces a file without fsync: a reader sees the old or the new one, but a power loss may leave neither. */
export async function replaceFile(file: string, text: string, mode = 0o666): Promise<void> {
  await writeFile(`${file}.new`, text, { mode });
  await rename(`${file}.new`, file);
}

/** The JSON of a file; null when there is no such file. */
export async function readJson(file: string): Promise<unknown> {
  return JSON.parse((await readText(file)) ?? 'null');
}

/** Renames and makes it durable in both parents. */
export async function renameDurably(from: string, to: string): Promise<void> {
  await rename(from, to);
  await syncFolder(path.dirname(to));
  if (path.dirname(from) !== path.dirname(to)) await syncFolder(path.dirname(from));
}

/** Removes a file or folder, if there, durably. */
export async function removeDurably(target: string): Promise<void> {
  await rm(target, { recursive: true, force: true });
  await syncFolder(path.dirname(target));
}

/** @throws what the disk says: it must never pass for one that is empty */
export async function exists(target: string): Promise<boolean> {
  return (await stat(target).catch(nullIfMissing)) !== null;
}

/** fsync of every file and folder below, except the files whose names match `except`. */
export async function syncTree(folder: string, except?: RegExp): Promise<void> {
  for (const entry of await readdir(folder, { withFileTypes: true })) {
    const target = path.join(folder, entry.name);
    if (entry.isDirectory()) await syncTree(target, except);
    else if (entry.isFile() && !except?.test(entry.name)) await syncFolder(target);
  }
  await syncFolder(folder);
}
