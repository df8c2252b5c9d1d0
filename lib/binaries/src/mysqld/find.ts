import { dirname, join, resolve } from 'node:path';
import { listRoots, readMarker, userCacheDir } from '../cache.ts';
import type { CommandSpec } from '../command.ts';
import { findOnPath, isFile } from '../on-path.ts';
import { fetchMysql } from './fetch.ts';
import { inspectMysqld, isMysqlClient, whyConfined } from './inspect.ts';
import { thisArchitecture } from './platform.ts';
import { missingPlugins } from './plugins.ts';
import { describePrivateRoot } from './private-root.ts';
import { findMysqlSeries } from './series.ts';
import { ToolMissingError } from './tool-missing-error.ts';
import type { FindMysqldOptions, MysqlInstallation, PassedOver } from './types.ts';
import { SUPPORTED_SERIES } from './version.ts';

type Attempt = MysqlInstallation | null;

type Search = FindMysqldOptions & { readonly cacheDir: string; readonly passedOver: PassedOver[] };

/**
 * Finds a supported MySQL with the required plugins in `RADONDB_MYSQLD`, on PATH or in the user's
 * cache, and otherwise downloads one into the cache. Each candidate is run to check it.
 * @throws ToolMissingError if none can be found or downloaded. An unusable RADONDB_MYSQLD is an
 *   error too, because the user asked for that specific server.
 */
export async function findMysqld(options: FindMysqldOptions): Promise<MysqlInstallation> {
  const passedOver: PassedOver[] = [];
  const arch = thisArchitecture();
  const cacheDir = options.cacheDir ?? userCacheDir(options.env);
  const { env, series, signal, onProgress = () => {} } = options;
  const search = { ...options, cacheDir, passedOver };
  // The variable of a requested series is more specific than RADONDB_MYSQLD.
  const places =
    series === undefined
      ? [fromEnv, fromPath, fromRoots, fromSeries]
      : [fromSeries, fromEnv, fromPath, fromRoots];
  for (const place of places) {
    const found = await place(search);
    if (found !== null) return found;
  }
  if (options.fetch === 'never' || (series !== undefined && !SUPPORTED_SERIES.includes(series))) {
    const problem = 'No usable mysqld was found';
    throw new ToolMissingError({ code: 'not-found', problem, passedOver });
  }
  if (arch === null) {
    const problem = `No usable mysqld was found, and none can be fetched for ${process.platform} ${process.arch}`;
    throw new ToolMissingError({ code: 'unsupported-platform', problem, passedOver });
  }
  const searchCache = async (): Promise<Attempt> => {
    const again = { ...search, passedOver: [] };
    const found = (await fromRoots(again)) ?? (await fromSeries(again));
    return found === null ? null : { ...found, passedOver };
  };
  return await fetchMysql({
    env,
    cacheDir,
    arch,
    series,
    passedOver,
    searchCache,
    onProgress,
    signal,
  });
}

async function fromEnv(options: FindMysqldOptions): Promise<Attempt> {
  const named = options.env['RADONDB_MYSQLD'];
  if (named === undefined || named === '') return null;
  const path = resolve(named);
  const inspection = (await isFile(path))
    ? await inspectMysqld({ file: path, args: [] }, { signal: options.signal })
    : ({ ok: false, reason: 'there is no such file' } as const);
  if (inspection.ok) {
    const { series } = options;
    if (series !== undefined && !inspection.version.startsWith(`${series}.`)) return null;
    return await hostInstallation('env', path, inspection, options, []);
  }
  throw new ToolMissingError({
    code: 'env-unusable',
    problem: `RADONDB_MYSQLD=${named} cannot be used: ${inspection.reason}`,
  });
}

async function fromPath(search: Search): Promise<Attempt> {
  const { series, signal, cacheDir, passedOver } = search;
  for (const path of await findOnPath('mysqld', search.env)) {
    const mysqld = { file: path, args: [] };
    const inspection = await inspectMysqld(mysqld, { series, signal });
    const reason = inspection.ok ? await whyConfined(mysqld, cacheDir, signal) : inspection.reason;
    if (reason !== null) passedOver.push({ path, reason });
    else if (inspection.ok)
      return await hostInstallation('path', path, inspection, search, passedOver);
  }
  return null;
}

async function hostInstallation(
  source: 'env' | 'path',
  mysqld: string,
  found: { readonly version: string; readonly pluginDir: string },
  options: FindMysqldOptions,
  passedOver: readonly PassedOver[],
): Promise<MysqlInstallation> {
  const client = async (name: string): Promise<CommandSpec | null> => {
    // Prefer the clients installed with the server, because other versions may be incompatible.
    const bundled = [dirname(mysqld), join(dirname(mysqld), '../bin')].map((dir) =>
      join(dir, name),
    );
    for (const file of [...bundled, ...(await findOnPath(name, options.env))]) {
      if (await isMysqlClient({ file, args: [] }, options.signal)) return { file, args: [] };
    }
    return null;
  };
  return {
    version: found.version,
    source,
    mysqld: { file: mysqld, args: [] },
    mysql: await client('mysql'),
    mysqlbinlog: await client('mysqlbinlog'),
    mysqldump: await client('mysqldump'),
    serverArgs: ['--secure-file-priv=NULL', `--plugin-dir=${found.pluginDir}`],
    pluginDir: found.pluginDir,
    root: null,
    passedOver,
    notes: [],
  };
}

async function fromSeries({ series, env, cacheDir, passedOver }: Search): Promise<Attempt> {
  for (const candidate of series === undefined ? SUPPORTED_SERIES : [series]) {
    const found = await findMysqlSeries(candidate, env, cacheDir);
    if (found === null) continue;
    const missing = missingPlugins(found.pluginDir);
    if (missing.length === 0) return { ...found, passedOver };
    const reason = `plugins are missing in ${found.pluginDir}: ${missing.join(', ')}`;
    passedOver.push({ path: found.mysqld.file, reason });
  }
  return null;
}

async function fromRoots(search: Search): Promise<Attempt> {
  const { series, signal, passedOver } = search;
  const arch = thisArchitecture();
  if (arch === null) return null;
  for (const root of await listRoots(search.cacheDir, arch)) {
    const marker = await readMarker(root);
    const inside = describePrivateRoot(root, arch);
    const inspection =
      marker === null
        ? ({ ok: false, reason: 'it is not complete' } as const)
        : await inspectMysqld(inside.mysqld, { pluginDir: inside.pluginDir, series, signal });
    if (!inspection.ok) {
      passedOver.push({ path: root, reason: inspection.reason });
      continue;
    }
    const notes = marker?.notes ?? [];
    return { ...inside, version: inspection.version, source: 'cache', root, passedOver, notes };
  }
  return null;
}
