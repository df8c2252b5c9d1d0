import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import {
  logSize,
  type MysqldProcess,
  MysqldStartError,
  readLogTail,
  spawnMysqld,
} from '@radondb/mysql/server';
import type { AgentConfig, AgentCredentials } from '../../../config/agent-config.ts';
import { initFileContent } from '../accounts/init-sql.ts';
import { initialiseArgs } from '../process/server-args.ts';

/**
 * Initializes a data directory with the internal accounts in `folder`, which must not exist. The
 * caller syncs it and moves it into place. @throws MysqldStartError
 */
export async function createEmptyServer(options: {
  readonly config: AgentConfig;
  readonly credentials: AgentCredentials;
  readonly folder: string;
  readonly logFile: string;
  readonly args?: readonly string[];
  readonly signal: AbortSignal;
}): Promise<void> {
  const { config, folder, logFile, signal } = options;
  signal.throwIfAborted();
  await mkdir(folder, { mode: 0o750 });
  // mysqld needs an empty directory, so this file is outside it. It contains passwords.
  const initFile = `${folder}.sql`;
  await writeSecret(initFile, initFileContent(options.credentials));
  // --initialize loads no plugins, and would warn about each of their variables.
  const configFile = `${folder}.cnf`;
  const myCnf = await readFile(config.mysqld.configFile, 'utf8');
  await writeSecret(configFile, myCnf.replace(/^loose_(rpl_semi_sync|clone)_.*$/gm, ''));
  const initial = { ...config, mysqld: { ...config.mysqld, configFile } };
  const logStart = await logSize(logFile);
  let child: MysqldProcess | null = null;
  const onAbort = () => child?.signal('SIGKILL');
  signal.addEventListener('abort', onAbort, { once: true });
  try {
    const args = [...initialiseArgs(initial, folder, initFile), ...(options.args ?? [])];
    child = await spawnMysqld(config, args, logFile);
    if (signal.aborted) child.signal('SIGKILL');
    const exit = await child.exited;
    signal.throwIfAborted();
    if (exit.code !== 0) {
      const { lines, hint } = await readLogTail(logFile, logStart);
      throw new MysqldStartError(
        `mysqld could not create ${path.basename(folder)} (${exit.signal ?? `code ${exit.code}`})`,
        hint,
        lines,
      );
    }
  } finally {
    signal.removeEventListener('abort', onAbort);
    for (const file of [initFile, configFile]) await rm(file, { force: true });
  }
}

async function writeSecret(file: string, content: string): Promise<void> {
  await rm(file, { force: true });
  await writeFile(file, content, { flag: 'wx', mode: 0o600 });
}
