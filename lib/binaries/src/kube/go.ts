import { runCommand } from '../command.ts';
import { findOnPath } from '../on-path.ts';
import { KubeMissingError } from './kube-missing-error.ts';
import type { KubePartName } from './parts.ts';

/** The Go toolchain and its build cache. */
export type Go = {
  readonly file: string;
  /** `go1.27.5` */
  readonly version: string;
  readonly buildCache: string;
  readonly env: NodeJS.ProcessEnv;
};

export type GoOptions = {
  readonly env: NodeJS.ProcessEnv;
  readonly pinsDir: string;
  readonly missing: readonly KubePartName[];
  readonly signal: AbortSignal | undefined;
};

/**
 * Finds Go on PATH. It runs in the folder of go.mod, so that Go 1.21 or later downloads the
 * required toolchain, unless GOTOOLCHAIN forbids it.
 * @throws KubeMissingError `go-missing` or `go-unusable`
 */
export async function findGo(options: GoOptions): Promise<Go> {
  const { missing, pinsDir: cwd, signal } = options;
  const [file] = await findOnPath('go', options.env);
  if (file === undefined) {
    const problem = `${missing.join(', ')} must be built, and there is no go on PATH`;
    throw new KubeMissingError({ code: 'go-missing', problem, missing });
  }
  // Ignore the user's flags and workspace. Without cgo, the programs need no host libraries.
  const env = { ...options.env, CGO_ENABLED: '0', GOFLAGS: '', GOWORK: 'off' };
  const args = ['env', 'GOVERSION', 'GOCACHE'];
  const { code, stdout, stderr } = await runCommand({ file, args }, { env, cwd, signal });
  const [version = '', buildCache = ''] = stdout.trim().split('\n');
  if (code === 0 && version !== '') return { file, version, buildCache, env };
  throw new KubeMissingError({
    code: 'go-unusable',
    problem: `${file} cannot build ${missing.join(', ')}: ${stderr.trim().split('\n').at(-1) ?? ''}`,
    missing,
  });
}
