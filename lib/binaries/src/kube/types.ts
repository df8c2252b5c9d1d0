import type { PassedOver } from '../mysqld/types.ts';
import type { KubePartName } from './parts.ts';

/** Where a Kubernetes program was found, in search order. */
export type KubeSource = 'env' | 'assets' | 'path' | 'cache' | 'built';

export type { PassedOver };

export type KubeProgram = {
  readonly name: KubePartName;
  /** The executable's path. */
  readonly file: string;
  /** The version that the program reports, without the `v`: `1.36.3`. */
  readonly version: string;
  readonly source: KubeSource;
  readonly passedOver: readonly PassedOver[];
};

export type BuildProgress = {
  readonly step: 'wait' | 'list' | 'download' | 'compile' | 'verify';
  readonly part: KubePartName;
  /** One line for the user, such as a module name or `512 of 1400 packages`. */
  readonly detail: string;
};

export type FindKubeOptions = {
  /** Supplies the programs' variables, PATH and the cache location, and is passed on to go. */
  readonly env: NodeJS.ProcessEnv;
  /** Default: `${XDG_CACHE_HOME:-~/.cache}/radondb-mysql/kube`. */
  readonly cacheDir?: string;
  /**
   * The folder with the go.mod files that pin the versions; default this repository's `lib/binaries/kube`.
   */
  readonly pinsDir?: string;
  /** With `never`, a missing program is an error. There is no default, as a build takes minutes. */
  readonly build: 'when-missing' | 'never';
  readonly onProgress?: (progress: BuildProgress) => void;
  readonly signal?: AbortSignal;
};
