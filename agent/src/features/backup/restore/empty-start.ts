/** An optional restore that finds nothing stages an empty server in place of restored data. */
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { StageRestoreRequest } from '@radondb/api/agent-protocol';
import { clusterFolder } from '@radondb/api/backup';
import type { SourceAccess } from '@radondb/backup/restore';
import { type Store, StoreError } from '@radondb/backup/store';
import { exists, syncTree } from '@radondb/runtime/files';
import type { AgentConfig, AgentCredentials } from '../../../config/agent-config.ts';
import { createEmptyServer } from '../../../ha/mysqld/clone/initialise.ts';
import { restoreLayout } from '../../../ha/mysqld/files/restored-folders.ts';

/**
 * Whatever is stored under the cluster's name shows that it has existed, even if nothing can be
 * restored from it.
 * @throws StoreError, so that a store that cannot be read never counts as empty
 */
export async function startsEmpty(
  store: Store,
  { bootstrap, source }: Pick<StageRestoreRequest, 'bootstrap' | 'source'>,
  { volumeDir = '', signal }: SourceAccess,
): Promise<boolean> {
  if (bootstrap?.mayStartEmpty !== true) return false;
  const folder = clusterFolder(source);
  for await (const _object of store.list(folder, { signal })) return false;
  // On a volume, a timeline's folder can be there without a complete file.
  if ((await store.folders(folder, { signal })).length > 0) return false;
  const path = source.store.volume?.path;
  if (path === undefined || (await exists(join(volumeDir, path)))) return true;
  throw new StoreError(
    'STORE_MISCONFIGURED',
    `The directory ${path} does not exist in the backup volume. Correct spec.backup.store.volume.path, or create the directory if the store is new`,
  );
}

/** The folder is durable when this resolves. @throws MysqldStartError */
export async function stageEmptyServer(
  { config, credentials }: { readonly config: AgentConfig; readonly credentials: AgentCredentials },
  signal: AbortSignal,
): Promise<void> {
  const { staged: folder, work } = restoreLayout(config.directory);
  await mkdir(work, { recursive: true, mode: 0o750 });
  const logFile = join(work, 'mysqld.log');
  await createEmptyServer({ config, credentials, folder, logFile, signal });
  await syncTree(folder);
}
