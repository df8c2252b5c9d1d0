import { constants, existsSync } from 'node:fs';
import { access, mkdir, readdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import { isRecord } from '@radondb/api';
import { codeOf, messageOf } from '@radondb/runtime';
import { DataRefusedError, MachineError } from '@radondb/runtime/command';
import { readJson } from '../files/read-json.ts';
import { writeFileAtomic } from '../files/write-file-atomic.ts';
import { type DataFolderLayout, dataFolderLayout } from './layout.ts';

/** Increment this when the previous version cannot read the new folder. */
export const DATA_FORMAT = 2;

/**
 * Opens a data folder, or initializes an empty or missing folder.
 * @throws DataRefusedError if it has unrelated files or an unsupported format
 * @throws MachineError if it is not writable
 */
export async function openDataFolder(path: string): Promise<DataFolderLayout> {
  const layout = dataFolderLayout(path);
  try {
    await makeFolder(layout.root);
    if (!(await isOurs(layout))) {
      const content = `${JSON.stringify({ product: 'radondb-box', format: DATA_FORMAT })}\n`;
      await writeFileAtomic(layout.formatFile, content);
    }
    for (const folder of [layout.clusters, layout.logs]) await mkdir(folder, { recursive: true });
    for (const folder of [layout.api, layout.node, layout.programs])
      await mkdir(folder, { recursive: true, mode: 0o700 });
  } catch (error) {
    throw folderError(layout.root, error);
  }
  return layout;
}

/**
 * Like `mkdir -p`. Node reports ENOENT on a read-only file system, so the nearest existing parent
 * is checked to get the real error.
 */
async function makeFolder(path: string): Promise<void> {
  try {
    await mkdir(path, { recursive: true, mode: 0o700 });
  } catch (error) {
    if (codeOf(error) !== 'ENOENT') throw error;
    let parent = dirname(path);
    while (parent !== dirname(parent) && !existsSync(parent)) parent = dirname(parent);
    await access(parent, constants.W_OK);
    throw error;
  }
}

/** @throws DataRefusedError if box.json is invalid or has an unsupported format */
export async function isDataFolder(path: string): Promise<boolean> {
  const layout = dataFolderLayout(path);
  const content = await readJson(layout.formatFile).catch((error: unknown) => {
    throw folderError(layout.root, error);
  });
  if (content === null) return false;
  checkFormat(layout, content);
  return true;
}

async function isOurs(layout: DataFolderLayout): Promise<boolean> {
  if (await isDataFolder(layout.root)) return true;
  const others = (await readdir(layout.root)).filter((name) => !name.endsWith('.tmp'));
  if (others.length === 0) return false;
  throw new DataRefusedError(
    `${layout.root} contains unrelated files (${others.slice(0, 3).join(', ')}${others.length > 3 ? ', …' : ''}): ` +
      'choose another folder with --data or RADONDB_DATA. Nothing was changed.',
  );
}

function checkFormat(layout: DataFolderLayout, content: unknown): void {
  const format = isRecord(content) ? content['format'] : undefined;
  if (!isRecord(content) || content['product'] !== 'radondb-box' || typeof format !== 'number') {
    throw new DataRefusedError(
      `${layout.formatFile} was not written by radondb: choose another --data folder`,
    );
  }
  if (format > DATA_FORMAT) {
    throw new DataRefusedError(
      `${layout.root} was written by a newer version (format ${format}, this one knows ${DATA_FORMAT}): ` +
        'use that version. Nothing was changed.',
    );
  }
  if (format < DATA_FORMAT) {
    throw new DataRefusedError(
      `${layout.root} was written by an early version (format ${format}, this one reads ${DATA_FORMAT}): ` +
        'keep using that version, or choose another folder with --data. Nothing was changed.',
    );
  }
}

const REASONS: Readonly<Record<string, string>> = {
  EROFS: 'it is on a read-only file system',
  EACCES: 'permission denied',
  EPERM: 'permission denied',
  ENOTDIR: 'it is not a folder',
  EEXIST: 'it is not a folder',
  ENOSPC: 'there is no space left',
  EDQUOT: 'there is no space left',
};

/** Converts a known file system error to a MachineError with advice. Returns others unchanged. */
export function folderError(root: string, error: unknown): unknown {
  const reason = REASONS[codeOf(error)];
  if (reason === undefined) return error;
  return new MachineError(
    `The data folder ${root} cannot be used: ${reason}. Choose another with --data or RADONDB_DATA. (${messageOf(error)})`,
    { cause: error },
  );
}
