import { join } from 'node:path';
import { isRecord } from '@radondb/api';
import type { DataFolderLayout } from '../data-folder/layout.ts';
import { readJson } from '../files/read-json.ts';
import { writeFileAtomic } from '../files/write-file-atomic.ts';
import { isFreePort, takeFreePort } from '../ports/free-port.ts';

const FIRST_PORT = 13_443;

/**
 * Returns the previous port of the API server, so that existing kubeconfigs keep working. Picks
 * another port if it is in use.
 */
export async function keptApiPort(layout: DataFolderLayout): Promise<number> {
  const value = await readJson(fileOf(layout)).catch(() => null);
  const kept = isRecord(value) && typeof value['port'] === 'number' ? value['port'] : null;
  if (kept !== null && (await isFreePort(kept))) return kept;
  return await takeFreePort(FIRST_PORT, new Set());
}

export async function saveApiPort(
  layout: DataFolderLayout,
  { url }: { readonly url: string },
): Promise<void> {
  const port = Number(new URL(url).port);
  await writeFileAtomic(fileOf(layout), `${JSON.stringify({ port })}\n`);
}

function fileOf(layout: DataFolderLayout): string {
  return join(layout.api, 'port.json');
}
