import type { CommandSpec } from '../command.ts';
import type { DebianArchitecture } from './platform.ts';

/** Where MySQL was found, in search order. */
export type MysqlSource = 'env' | 'path' | 'cache' | 'fetched';

/** A candidate executable that was rejected. */
export type PassedOver = { readonly path: string; readonly reason: string };

export type MysqlInstallation = {
  /** The server's own version, without a distribution's suffix: `9.7.4`. */
  readonly version: string;
  readonly source: MysqlSource;
  readonly mysqld: CommandSpec;
  readonly mysql: CommandSpec | null;
  readonly mysqlbinlog: CommandSpec | null;
  readonly mysqldump: CommandSpec | null;
  /**
   * Every start of mysqld needs these (also `--initialize-insecure`); `--no-defaults` goes before.
   */
  readonly serverArgs: readonly string[];
  readonly pluginDir: string;
  /** The folder of an unpacked private MySQL; null for one that the host has installed. */
  readonly root: string | null;
  readonly passedOver: readonly PassedOver[];
  /** Notices for the user, such as packages that differ from the lock file. */
  readonly notes: readonly string[];
};

export type FetchStep = 'wait' | 'lists' | 'resolve' | 'download' | 'unpack' | 'verify' | 'note';

export type FetchProgress = {
  readonly step: FetchStep;
  readonly bytesDone?: number;
  readonly bytesTotal?: number;
  /** One line for the user. */
  readonly detail?: string;
};

/** What a source needs to put a server into the cache. */
export type FetchContext = {
  readonly env: NodeJS.ProcessEnv;
  readonly cacheDir: string;
  readonly arch: DebianArchitecture;
  /** Undefined if any supported series will do. */
  readonly series: string | undefined;
  readonly onProgress: (progress: FetchProgress) => void;
  readonly signal: AbortSignal;
};

export type FindMysqldOptions = {
  /** It names servers, sources, the cache and proxies, and is passed on to apt and conda. */
  readonly env: NodeJS.ProcessEnv;
  /** Accepts only this release series, such as `8.4`. */
  readonly series?: string;
  /** Default: `${XDG_CACHE_HOME:-~/.cache}/radondb-mysql`. */
  readonly cacheDir?: string;
  /** `never`: a missing mysqld is an error at once. Default `when-missing`. */
  readonly fetch?: 'when-missing' | 'never';
  readonly onProgress?: (progress: FetchProgress) => void;
  readonly signal?: AbortSignal;
};
