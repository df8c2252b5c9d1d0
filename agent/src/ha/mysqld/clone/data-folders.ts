/** Operations on a member's directories while its mysqld is down. */
import { mkdir, rm, rmdir } from 'node:fs/promises';
import path from 'node:path';
import { killServersOf } from '@radondb/mysql/server';
import type { Logger } from '@radondb/runtime';
import { exists, renameDurably, syncTree } from '@radondb/runtime/files';
import type { AgentConfig, AgentCredentials } from '../../../config/agent-config.ts';
import { MysqldStateError } from '../errors.ts';
import { finishSwap } from '../files/data-swap.ts';
import type { MysqldLayout } from '../layout.ts';
import { removeUnfinished } from './clone.ts';
import { createEmptyServer } from './initialise.ts';

const KILL_MS = 10_000;

/**
 * Cleans up after a killed agent: kills its servers and completes its data directory swap.
 * @param isCloning the temporary servers belong to this agent
 */
export async function takeOverFolders(
  layout: MysqldLayout,
  log: Logger,
  isCloning = false,
): Promise<void> {
  for (const folder of ['agent', 'logs', 'evidence', 'tmp'])
    await mkdir(path.join(layout.root, folder), { recursive: true, mode: 0o750 });
  const { data, scratch, incoming, initialising } = layout;
  // A leftover clone recipient would answer on the member's port, with the same password.
  const folders = isCloning ? [data] : [data, scratch, incoming, initialising];
  const pids = await killServersOf(folders, KILL_MS);
  if (pids.length > 0) log.warn({ pids }, 'killed a mysqld left running by a previous agent');
  await finishSwap(layout);
}

/** The folder gets its name only when it is complete. @throws MysqldStateError if there is data */
export async function createDataFolder(
  layout: MysqldLayout,
  config: AgentConfig,
  credentials: AgentCredentials,
  signal: AbortSignal,
): Promise<void> {
  const { data, initialising, log } = layout;
  // A volume mount may have created an empty directory. Never remove one that has content.
  await rmdir(data).catch(() => {});
  if (await exists(data)) throw new MysqldStateError(`${data} already exists`);
  await removeUnfinished(layout);
  try {
    await createEmptyServer({ config, credentials, folder: initialising, logFile: log, signal });
    await syncTree(initialising);
  } catch (error) {
    await removeUnfinished(layout);
    throw error;
  }
  await renameDurably(initialising, data);
}

/** A killed mysqld leaves its temporary files behind. */
export async function emptyTemporary({ temporary }: MysqldLayout): Promise<void> {
  await rm(temporary, { recursive: true, force: true });
  await mkdir(temporary, { mode: 0o750 });
}
