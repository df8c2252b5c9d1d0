import { mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { spaceOf } from '@radondb/runtime/files';
import { makeWorkDir, removeAbandonedWork, requireWritable } from '../cache.ts';
import { acquireFetchLock } from '../mysqld/fetch-lock.ts';
import { withSignalGuard } from '../mysqld/signal-guard.ts';
import { isComplete, moveIntoPlace, partFolder } from './cache.ts';
import { compile } from './compile.ts';
import { findGo, type Go } from './go.ts';
import { inspectPart } from './inspect.ts';
import { KubeMissingError } from './kube-missing-error.ts';
import { KUBE_PARTS, type KubePartName } from './parts.ts';
import { pinnedVersionOf } from './pins.ts';
import type { BuildProgress } from './types.ts';

export type BuildOptions = {
  readonly parts: readonly KubePartName[];
  readonly env: NodeJS.ProcessEnv;
  readonly cacheDir: string;
  readonly pinsDir: string;
  readonly onProgress: (progress: BuildProgress) => void;
  readonly signal: AbortSignal | undefined;
};

/** The free bytes needed for the executables, and for Go's build cache. */
const NEEDED = { cache: 400 * 1024 ** 2, go: 3 * 1024 ** 3 } as const;

/**
 * Builds programs one at a time, and adds each to the cache atomically. It skips those that another
 * process has built in the meantime.
 * @throws KubeMissingError for a problem that the user can fix, or the signal's reason
 */
export async function buildParts(options: BuildOptions): Promise<void> {
  const { cacheDir, parts, onProgress } = options;
  const [first] = parts;
  if (first === undefined) return;
  await prepareCache(cacheDir, parts);
  await withSignalGuard(options.signal, async (signal) => {
    const onWait = () =>
      onProgress({ step: 'wait', part: first, detail: 'another process is building' });
    await using _lock = await acquireFetchLock({ cacheDir, onWait, signal });
    await removeAbandonedWork(cacheDir);
    let go: Go | null = null;
    for (const part of parts) {
      const version = await pinnedVersionOf(options.pinsDir, part);
      const target = partFolder(cacheDir, part, version);
      const program = join(target, part);
      const isCached = await isComplete(target, part, version);
      if (isCached && (await inspectPart(KUBE_PARTS[part], program, signal)).ok) continue;
      go ??= await readyGo({ ...options, signal });
      await buildOne({ ...options, signal }, { go, part, version, target });
    }
  });
}

type Job = {
  readonly go: Go;
  readonly part: KubePartName;
  readonly version: string;
  readonly target: string;
};

async function buildOne(options: BuildOptions, job: Job): Promise<void> {
  const { cacheDir, pinsDir, onProgress, signal } = options;
  const { go, part, version, target } = job;
  await using work = await makeWorkDir(cacheDir);
  const folder = join(work.path, part);
  await mkdir(folder);
  const output = join(folder, part);
  await compile({ go, pinsDir, part, version, output, onProgress, signal });
  onProgress({ step: 'verify', part, detail: 'that it starts' });
  const inspection = await inspectPart(KUBE_PARTS[part], output, signal);
  if (!inspection.ok) {
    const problem = `The built ${part} cannot be used: ${inspection.reason}`;
    throw new KubeMissingError({ code: 'build-failed', problem, missing: [part] });
  }
  await moveIntoPlace(folder, target, { part, version, go: go.version });
}

/** Finds Go and checks its free space first, because a build takes minutes. */
async function readyGo(options: BuildOptions): Promise<Go> {
  const { env, pinsDir, parts: missing, signal } = options;
  const go = await findGo({ env, pinsDir, missing, signal });
  await requireSpace(go.buildCache, NEEDED.go, missing);
  return go;
}

async function prepareCache(cacheDir: string, missing: readonly KubePartName[]): Promise<void> {
  await requireWritable(cacheDir).catch((cause: unknown) => {
    const problem = `The cache folder ${cacheDir} cannot be written to`;
    throw new KubeMissingError({ code: 'cache-not-writable', problem, missing, cause });
  });
  await requireSpace(cacheDir, NEEDED.cache, missing);
}

async function requireSpace(
  folder: string,
  needed: number,
  missing: readonly KubePartName[],
): Promise<void> {
  const disk = await spaceOf(folder).catch(() => null);
  // Go creates its folders later, so check the file system of the nearest existing ancestor.
  if (disk === null) {
    return folder === dirname(folder)
      ? undefined
      : await requireSpace(dirname(folder), needed, missing);
  }
  const free = disk.freeBytes;
  if (free >= needed) return;
  const mebibytes = (bytes: number) => `${Math.floor(bytes / 1024 ** 2)} MiB`;
  const problem = `${folder} has ${mebibytes(free)} free and ${mebibytes(needed)} are needed to build ${missing.join(', ')}`;
  throw new KubeMissingError({ code: 'disk-full', problem, missing });
}
