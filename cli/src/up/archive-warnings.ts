import { glob, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ARCHIVE_INCOMPLETE_FILE } from '@radondb/api/agent-protocol';
import type { DataFolderLayout } from '@radondb/local-runtime';

/** What the primaries of stopped local clusters could not archive. */
export async function archiveWarnings({ clusters }: DataFolderLayout): Promise<string[]> {
  const files = glob(`*/members/*/${ARCHIVE_INCOMPLETE_FILE}`, { cwd: clusters });
  const warnings: string[] = [];
  for await (const file of files)
    warnings.push(`Warning: ${await readFile(join(clusters, file), 'utf8')}`);
  return warnings;
}
