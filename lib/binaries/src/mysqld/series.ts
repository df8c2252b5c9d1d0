/** The server of one MySQL series: named in a variable, or installed from conda-forge. */
import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { userCacheDir } from '../cache.ts';
import { runCommand } from '../command.ts';
import { installFromConda, isIncomplete } from '../conda.ts';
import { HELP_ARGS, parsePluginDir } from './plugins.ts';
import { ToolMissingError } from './tool-missing-error.ts';
import type { MysqlInstallation } from './types.ts';
import { parseMysqldVersion } from './version.ts';

const CONDA_PACKAGES: Readonly<Record<string, readonly string[]>> = {
  '5.7': ['mysql=5.7.20'],
  '8.0': ['mysql-server=8.0.33', 'mysql-client=8.0.33'],
  '8.4': ['mysql-server=8.4.2', 'mysql-client=8.4.2'],
};

/** The series that `npm run tools` can install, oldest first. */
export const INSTALLABLE_SERIES: readonly string[] = Object.keys(CONDA_PACKAGES);

/** The environment variable that names the mysqld of a series: `RADONDB_MYSQLD_8_4`. */
export function seriesVariable(series: string): string {
  return `RADONDB_MYSQLD_${series.replace('.', '_')}`;
}

/** Tells the user how to get a server of the series. */
export function howToInstall(series: string): string {
  const variable = `set ${seriesVariable(series)} to a mysqld of ${series}`;
  if (!INSTALLABLE_SERIES.includes(series)) return variable;
  return `run npm run tools -- --mysql-${series}, or ${variable}`;
}

/**
 * Finds the server of a series in its environment variable or in the user's cache.
 *
 * @throws ToolMissingError if the variable names something else than a mysqld of that series
 */
export async function findMysqlSeries(
  series: string,
  env: NodeJS.ProcessEnv,
  cacheDir: string = userCacheDir(env),
): Promise<MysqlInstallation | null> {
  const named = env[seriesVariable(series)] ?? '';
  const prefix = prefixOf(series, cacheDir);
  if (named === '' && isIncomplete(prefix)) return null;
  const file = named === '' ? join(prefix, 'bin', 'mysqld') : resolve(named);
  const help = existsSync(file) ? await helpOf(file) : '';
  const version = parseMysqldVersion(help)?.version;
  if (version === undefined || !version.startsWith(`${series}.`)) {
    if (named === '') return null;
    const reason = version === undefined ? 'it is not a working mysqld' : `it is MySQL ${version}`;
    throw new ToolMissingError({
      code: 'env-unusable',
      problem: `${seriesVariable(series)}=${named} cannot be used: ${reason}`,
    });
  }
  const pluginDir = pluginDirOf(file, help);
  const client = (name: string) => {
    const path = join(dirname(file), '../bin', name);
    return existsSync(path) ? { file: path, args: [] } : null;
  };
  return {
    version,
    source: named === '' ? 'cache' : 'env',
    mysqld: { file, args: [] },
    mysql: client('mysql'),
    mysqlbinlog: client('mysqlbinlog'),
    mysqldump: client('mysqldump'),
    serverArgs: ['--secure-file-priv=NULL', `--plugin-dir=${pluginDir}`],
    pluginDir,
    root: null,
    passedOver: [],
    notes: [],
  };
}

/** Installs a missing server from conda-forge. Resolves to null, or to why it cannot. */
export async function fetchMysqlSeries(
  series: string,
  env: NodeJS.ProcessEnv,
): Promise<string | null> {
  if ((await findMysqlSeries(series, env)) !== null) return null;
  const problem = await installSeries(series, { env, cacheDir: userCacheDir(env) });
  return problem === null ? null : `Cannot install MySQL ${series}: ${problem}`;
}

/** Replaces the cached server of the series. Resolves to null, or to why it cannot. */
export async function installSeries(
  series: string,
  { env, cacheDir, signal }: { env: NodeJS.ProcessEnv; cacheDir: string; signal?: AbortSignal },
): Promise<string | null> {
  const packages = CONDA_PACKAGES[series] ?? [];
  return await installFromConda(prefixOf(series, cacheDir), packages, env, signal);
}

function prefixOf(series: string, cacheDir: string): string {
  return join(cacheDir, `series-${series}`);
}

async function helpOf(file: string): Promise<string> {
  const help = runCommand({ file, args: HELP_ARGS }, { timeoutMs: 60_000 });
  return (await help.catch(() => null))?.stdout ?? '';
}

/** conda-forge's build of 5.7 reports its prefix instead of its plugin directory. */
function pluginDirOf(file: string, help: string): string {
  const beside = join(dirname(file), '../lib/plugin');
  return existsSync(beside) ? beside : (parsePluginDir(help) ?? beside);
}
