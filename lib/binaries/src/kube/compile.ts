import { join } from 'node:path';
import { type CommandResult, runCommand } from '../command.ts';
import type { Go } from './go.ts';
import { KubeMissingError } from './kube-missing-error.ts';
import { KUBE_PARTS, type KubePart, type KubePartName } from './parts.ts';
import type { BuildProgress } from './types.ts';

export type CompileOptions = {
  readonly go: Go;
  /** The folder of the go.mod files. */
  readonly pinsDir: string;
  readonly part: KubePartName;
  /** The pinned version, which is linked in: `1.36.3`. */
  readonly version: string;
  /** The executable to write. */
  readonly output: string;
  readonly onProgress: (progress: BuildProgress) => void;
  readonly signal: AbortSignal | undefined;
};

/** Builds one program. @throws KubeMissingError `offline`, `disk-full` or `build-failed`. */
export async function compile(options: CompileOptions): Promise<void> {
  const { go, part, output, signal } = options;
  const { main, pins } = KUBE_PARTS[part];
  const { env } = go;
  const cwd = join(options.pinsDir, pins);
  const report = (step: 'list' | 'download' | 'compile', detail: string) =>
    options.onProgress({ step, part, detail });
  report('list', 'the list of packages');
  const onDownload = onLines((line) => {
    const module = /^go: downloading (\S+)/.exec(line)?.[1];
    if (module !== undefined) report('download', module);
  });
  const list = await runCommand(
    { file: go.file, args: ['list', '-mod=readonly', '-deps', main] },
    { env, cwd, onStderr: onDownload, signal },
  );
  if (list.code !== 0) throw buildError(part, list);
  const total = list.stdout.trim().split('\n').length;
  let done = 0;
  report('compile', `0 of ${total} packages`);
  // -v prints each package that is compiled, but not those in the build cache.
  const onPackage = onLines((line) => {
    if (!isPackage(line)) return;
    done += 1;
    report('compile', `${done} of ${total} packages`);
  });
  const build = await runCommand(
    { file: go.file, args: buildArgs(part, options.version) },
    { args: ['-o', output, main], env, cwd, onStderr: onPackage, signal },
  );
  if (build.code !== 0) throw buildError(part, build);
}

/** The arguments must be the same for every build, or Go cannot reuse its build cache. */
function buildArgs(part: KubePartName, version: string): string[] {
  const linked = Object.entries(KUBE_PARTS[part].linked(version));
  const defines = linked.map(([variable, value]) => `-X ${variable}=${value}`);
  const { tags, gcflags } = KUBE_PARTS[part] as KubePart;
  const tagged = tags === undefined ? [] : ['-tags', tags];
  const flags = ['-mod=readonly', '-buildvcs=false', '-trimpath', '-v', ...tagged];
  if (gcflags !== undefined) flags.push('-gcflags', gcflags);
  return ['build', ...flags, '-ldflags', ['-s', '-w', ...defines].join(' ')];
}

/** Converts the output of a failed go command to an error. */
export function buildError(part: KubePartName, result: CommandResult): KubeMissingError {
  const output = result.stderr
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('go: downloading') && !isPackage(line))
    .slice(-4)
    .join('; ');
  const code = codeOf(output);
  const problem =
    code === 'offline' ? 'The Go module proxy cannot be reached' : `${part} cannot be built`;
  return new KubeMissingError({
    code,
    problem: `${problem} (${output || `go: ${result.code ?? 'a signal'}`})`,
    missing: [part],
  });
}

function codeOf(output: string): 'disk-full' | 'offline' | 'build-failed' {
  if (/no space left/i.test(output)) return 'disk-full';
  const isOffline = /dial tcp|no such host|i\/o timeout|connection refused|proxyconnect/i;
  return isOffline.test(output) ? 'offline' : 'build-failed';
}

/** An import path alone on its line. */
function isPackage(line: string): boolean {
  return /^[\w.~-]+(\/[\w.~-]+)*$/.test(line);
}

/** Returns a chunk handler that calls `onLine` for each complete line. */
function onLines(onLine: (line: string) => void): (text: string) => void {
  let rest = '';
  return (text) => {
    const lines = (rest + text).split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines) onLine(line);
  };
}
