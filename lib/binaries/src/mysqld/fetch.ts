import { messageOf } from '@radondb/runtime';
import { prepareCache, removeAbandonedWork } from '../cache.ts';
import { acquireFetchLock } from './fetch-lock.ts';
import { seriesVariable } from './series.ts';
import { withSignalGuard } from './signal-guard.ts';
import { type Source, sourcesOf } from './sources.ts';
import { ToolMissingError } from './tool-missing-error.ts';
import type { FetchContext, MysqlInstallation, PassedOver } from './types.ts';
import { SUPPORTED_SERIES } from './version.ts';

export type FetchOptions = Omit<FetchContext, 'signal'> & {
  /** The installed servers that cannot be used, for the error message. */
  readonly passedOver: readonly PassedOver[];
  readonly searchCache: () => Promise<MysqlInstallation | null>;
  readonly signal: AbortSignal | undefined;
};

/**
 * Downloads MySQL into the cache from the first source that works.
 *
 * @throws ToolMissingError with the reason of each source; the signal's reason.
 */
export async function fetchMysql(options: FetchOptions): Promise<MysqlInstallation> {
  const { cacheDir, onProgress } = options;
  const sources = sourcesOf(options.env);
  if (sources.length === 0) throw unavailable(options, ['RADONDB_MYSQL_SOURCES is none']);
  await prepareCache(cacheDir);
  return await withSignalGuard(options.signal, async (signal) => {
    const onWait = (): void =>
      onProgress({ step: 'wait', detail: 'another process is fetching MySQL' });
    await using _lock = await acquireFetchLock({ cacheDir, onWait, signal });
    await removeAbandonedWork(cacheDir);
    return (await options.searchCache()) ?? (await trySources(sources, { ...options, signal }));
  });
}

async function trySources(
  sources: readonly Source[],
  options: FetchOptions & FetchContext,
): Promise<MysqlInstallation> {
  const failures: string[] = [];
  for (const source of sources) {
    const previous = failures.length === 0 ? '' : ` (${failures.at(-1)})`;
    options.onProgress({ step: 'note', detail: `trying the source ${source.name}${previous}` });
    try {
      await source.fetch(options);
      const found = await options.searchCache();
      if (found !== null) return { ...found, source: 'fetched' };
      failures.push(`${source.name}: The downloaded mysqld does not start or lacks a plugin`);
    } catch (error) {
      options.signal.throwIfAborted();
      const reason = error instanceof ToolMissingError ? error.problem : messageOf(error);
      failures.push(`${source.name}: ${reason}`);
    }
  }
  throw unavailable(options, failures);
}

function unavailable(
  { series, passedOver }: FetchOptions,
  failures: readonly string[],
): ToolMissingError {
  const variable = series === undefined ? 'RADONDB_MYSQLD' : seriesVariable(series);
  return new ToolMissingError({
    code: 'fetch-failed',
    problem: `Cannot find or download MySQL ${series ?? SUPPORTED_SERIES.join(' or ')}`,
    passedOver,
    failures,
    remedy: [
      'Run the command that applies, and start again:',
      '  export HTTPS_PROXY=http://HOST:PORT  # behind a proxy',
      '  export RADONDB_MYSQL_SOURCES=HOST/library/mysql  # with a mirror of Docker Hub',
      `  export ${variable}=/PATH/TO/mysqld  # with a server that you have installed`,
    ].join('\n'),
  });
}
