/**
 * Caches bundles by the content of their inputs, so that all data folders and checkouts of a user
 * share them. An entry has the list of inputs in its first line, and then the code. Its name is the
 * digest of the entry and of those inputs, so a damaged entry is never used.
 */
import { hash, randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { mkdir, readdir, readFile, rename, rm, stat, utimes, writeFile } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { bundleProgram } from './bundle.ts';
import type { Program } from './programs.ts';

const ENTRIES_PER_PROGRAM = 4;
const CONFIGURATION = ['./bundle.ts', './programs.ts', 'esbuild/package.json'];

interface Places {
  /** The root of the repository or of the installed package. */
  readonly root: string;
  readonly cacheDir: string;
  /** The folder that receives the bundles. */
  readonly target: string;
}

/**
 * Writes the bundles into the target folder, and returns the names of those that were not cached.
 */
export async function writeBundles(
  programs: readonly Program[],
  { root, cacheDir, target }: Places,
): Promise<readonly string[]> {
  const built: string[] = [];
  const digests = new Map<string, string>();
  const digestOf = (path: string): string =>
    digests.getOrInsertComputed(path, () => digestOfFile(resolve(root, path)));
  const configuration = CONFIGURATION.map((it) => fileURLToPath(import.meta.resolve(it)));
  const beganMs = Date.now();
  await mkdir(target, { recursive: true });
  const write = async (program: Program): Promise<void> => {
    const folder = join(cacheDir, 'bundles', program.file);
    const pathOf = (entry: Buffer): string => {
      const inputs = entry.toString('utf8', 0, entry.indexOf('\n')).split('\0');
      const parts = [program, hash('sha256', entry), [...configuration, ...inputs].map(digestOf)];
      return join(folder, hash('sha256', JSON.stringify(parts)));
    };
    let entry = await findEntry(folder, pathOf);
    if (entry === null) {
      const bundle = await bundleProgram(root, program);
      built.push(program.file);
      const inputs = withManifests(bundle.inputs);
      entry = Buffer.concat([Buffer.from(`${inputs.join('\0')}\n`), bundle.code]);
      const path = pathOf(entry);
      // A file that was saved during the build may not have the content that esbuild has read.
      const changes = await Promise.all(inputs.map((it) => changedAtMs(resolve(root, it))));
      // A cache that cannot be written only makes the next start slower.
      if (changes.every((atMs) => atMs < beganMs)) await addEntry(path, entry).catch(() => {});
    }
    await replace(join(target, program.file), entry.subarray(entry.indexOf('\n') + 1));
  };
  await Promise.all(programs.map(write));
  return built;
}

/**
 * These decide how imports are resolved: each package.json above an input, and what npm installed.
 */
export function withManifests(inputs: readonly string[]): readonly string[] {
  const all = new Set([...inputs, 'package.json', 'node_modules/.package-lock.json']);
  for (const input of inputs)
    for (let folder = dirname(input); folder !== dirname(folder); folder = dirname(folder))
      all.add(join(folder, 'package.json'));
  return [...all];
}

/** Synchronous reads are several times as fast for thousands of small files. */
function digestOfFile(path: string): string {
  try {
    return hash('sha256', readFileSync(path));
  } catch {
    return 'missing';
  }
}

async function findEntry(
  folder: string,
  pathOf: (entry: Buffer) => string,
): Promise<Buffer | null> {
  for (const path of await lastUsedFirst(folder)) {
    const entry = await readFile(path).catch(() => null);
    if (entry === null || pathOf(entry) !== path) continue;
    await utimes(path, new Date(), new Date()).catch(() => {});
    return entry;
  }
  return null;
}

export async function addEntry(path: string, entry: Buffer): Promise<void> {
  await mkdir(dirname(path), { recursive: true, mode: 0o700 });
  await replace(path, entry);
  for (const old of (await lastUsedFirst(dirname(path))).slice(ENTRIES_PER_PROGRAM))
    await rm(old, { force: true });
}

async function lastUsedFirst(folder: string): Promise<readonly string[]> {
  const paths = (await readdir(folder).catch(() => [])).map((name) => join(folder, name));
  const used = await Promise.all(
    paths.map(async (path) => ({ path, atMs: await changedAtMs(path) })),
  );
  return used.toSorted((a, b) => b.atMs - a.atMs).map(({ path }) => path);
}

async function changedAtMs(path: string): Promise<number> {
  return (await stat(path).catch(() => null))?.ctimeMs ?? 0;
}

async function replace(path: string, content: Buffer): Promise<void> {
  const temporary = `${path}.${randomUUID()}`;
  try {
    await writeFile(temporary, content);
    await rename(temporary, path);
  } finally {
    await rm(temporary, { force: true });
  }
}
