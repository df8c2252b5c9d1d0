/** Initialized data directories that tests copy, because `mysqld --initialize` takes seconds. */
import { createHash, randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { cp, link, mkdir, mkdtemp, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import path from 'node:path';
import type { AgentConfig, AgentCredentials } from '../../../agent/src/config/agent-config.ts';
import { initFileContent } from '../../../agent/src/ha/mysqld/accounts/init-sql.ts';
import { initialiseArgs } from '../../../agent/src/ha/mysqld/process/server-args.ts';

/** Shared by all test processes of this checkout; `npm run clean` removes it. */
const FOLDER = path.join(import.meta.dirname, '../../../.build/mysqld-templates');

/** A random string that is created once. The passwords in the templates derive from it. */
export async function templateSecret(): Promise<string> {
  const file = path.join(FOLDER, 'secret');
  if (!existsSync(file)) {
    await mkdir(FOLDER, { recursive: true, mode: 0o700 });
    const draft = `${file}.${randomBytes(6).toString('hex')}`;
    await writeFile(draft, randomBytes(32).toString('hex'));
    await link(draft, file).catch(ignoreLostRace);
    await rm(draft);
  }
  return await readFile(file, 'utf8');
}

/**
 * Returns a data directory without a server UUID. `initialise` is called only if there is none yet
 * for this binary, my.cnf, arguments and init file; it returns the directory that it created.
 */
export async function dataTemplate(
  config: AgentConfig,
  credentials: AgentCredentials,
  initialise: () => Promise<string>,
): Promise<string> {
  const { size, mtimeMs } = await stat(config.mysqld.command.file);
  const inputs = [
    [config.mysqld.command, size, mtimeMs],
    await readFile(config.mysqld.configFile, 'utf8'),
    initialiseArgs(config, 'data', 'init.sql').map((arg) => arg.replaceAll(config.directory, '')),
    initFileContent(credentials),
  ];
  const key = createHash('sha256').update(JSON.stringify(inputs)).digest('hex').slice(0, 16);
  const template = path.join(FOLDER, key);
  if (existsSync(template)) return template;
  const created = await initialise();
  await rm(path.join(created, 'auto.cnf'), { force: true });
  // The rename makes a template appear complete or not at all.
  const draft = await mkdtemp(`${template}.`);
  try {
    await cp(created, draft, { recursive: true });
    await rename(draft, template).catch(ignoreLostRace);
  } finally {
    await rm(draft, { recursive: true, force: true });
  }
  return template;
}

/** Another test process was quicker, and its result is as good. */
function ignoreLostRace(error: NodeJS.ErrnoException): void {
  if (error.code !== 'EEXIST' && error.code !== 'ENOTEMPTY') throw error;
}
