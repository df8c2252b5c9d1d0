import { readdir } from 'node:fs/promises';
import path from 'node:path';
import {
  exists,
  readJson,
  removeDurably,
  renameDurably,
  writeJsonDurably,
} from '@radondb/runtime/files';
import { type MysqldLayout, PREVIOUS_PREFIX } from '../layout.ts';

/**
 * Replaces the data directory with a complete clone. The marker is synced before the first rename,
 * so after a crash either the old data is untouched or `finishSwap` completes the swap.
 */
export async function swapIn(layout: MysqldLayout): Promise<void> {
  await writeJsonDurably(layout.swapFile, { previous: await nextPrevious(layout) });
  await finishSwap(layout);
}

/** Completes a swap that a crash interrupted. Harmless when there is none. */
export async function finishSwap(layout: MysqldLayout): Promise<void> {
  const marker = await readJson(layout.swapFile);
  if (marker === null) return;
  const name = typeof marker === 'object' && 'previous' in marker ? String(marker.previous) : '';
  if (!name.startsWith(PREVIOUS_PREFIX))
    throw new Error(`${layout.swapFile} is not a valid record of a data directory swap`);
  const previous = path.join(layout.root, name);
  if (await exists(layout.incoming)) {
    if ((await exists(layout.data)) && !(await exists(previous)))
      await renameDurably(layout.data, previous);
    await renameDurably(layout.incoming, layout.data);
  }
  await removeDurably(layout.swapFile);
}

/** Renames the data directory to `mysql.old-N`, so that a crash cannot leave it half deleted. */
export async function setAside(layout: MysqldLayout): Promise<void> {
  if (await exists(layout.data))
    await renameDurably(layout.data, path.join(layout.root, await nextPrevious(layout)));
}

/** The paths of the old data directories. */
export async function previousFolders(layout: MysqldLayout): Promise<readonly string[]> {
  const names = await readdir(layout.root).catch(() => []);
  return names
    .filter((name) => name.startsWith(PREVIOUS_PREFIX))
    .map((name) => path.join(layout.root, name));
}

async function nextPrevious(layout: MysqldLayout): Promise<string> {
  const numbers = (await previousFolders(layout)).map((folder) =>
    Number(path.basename(folder).slice(PREVIOUS_PREFIX.length)),
  );
  return `${PREVIOUS_PREFIX}${Math.max(0, ...numbers.filter(Number.isInteger)) + 1}`;
}
