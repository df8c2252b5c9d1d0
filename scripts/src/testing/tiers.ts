import { readFileSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The repository. Another root is for the tests of the runner. */
export const ROOT: string =
  process.env['RADONDB_TEST_ROOT'] ?? fileURLToPath(new URL('../../../', import.meta.url));

export type TierName = 'unit' | 'smoke' | 'integration' | 'chaos' | 'long';

/** In the order in which they run: the quick ones first. */
export const TIER_NAMES: readonly TierName[] = ['unit', 'smoke', 'integration', 'chaos', 'long'];

/** What `npm test` runs without arguments. */
export const USUAL_TIERS: readonly TierName[] = ['unit', 'smoke'];

export type TierSettings = {
  readonly needsMysqld: boolean;
  /** How many files run at once. */
  readonly concurrency: number;
  /** Files that run one after another use the same process. */
  readonly sharesProcesses?: true;
  /** A file that takes longer is killed and has failed. */
  readonly fileTimeoutMs: number;
};

export const TIER_SETTINGS: Readonly<Record<TierName, TierSettings>> = {
  // Many unit tests wait for timers, sockets or the disk, so three files share each processor.
  unit: {
    needsMysqld: false,
    concurrency: Math.min(3 * availableParallelism(), 8),
    sharesProcesses: true,
    fileTimeoutMs: 300_000,
  },
  smoke: { needsMysqld: true, concurrency: 1, fileTimeoutMs: 420_000 },
  // These mostly wait for servers to start and for timeouts.
  integration: { needsMysqld: true, concurrency: 3, fileTimeoutMs: 600_000 },
  chaos: { needsMysqld: true, concurrency: 1, fileTimeoutMs: 900_000 },
  // With an empty cache, some of these first build a program with Go.
  long: { needsMysqld: true, concurrency: 2, fileTimeoutMs: 1_800_000 },
};

const { workspaces } = JSON.parse(
  readFileSync(new URL('../../../package.json', import.meta.url), 'utf8'),
) as { workspaces: string[] };
const PACKAGES = workspaces.filter((name) => name !== 'test');
const TEST_FOLDERS = ['test', ...PACKAGES.map((name) => `${name}/test`)];
const TIER_FOLDERS: readonly TierName[] = ['smoke', 'integration', 'long'];

/** The short chaos run: a program of its own whose exit code is its result. */
export const CHAOS_MAIN = 'test/chaos/main.ts';

/** The folder directly below `test/` or `PACKAGE/test/` names the tier; the rest are unit tests. */
function tierOf(file: string): TierName {
  const parts = file.split('/');
  return TIER_FOLDERS.find((name) => name === parts[parts.indexOf('test') + 1]) ?? 'unit';
}

/** A whole cluster needs every processor, so the files in a `cluster/` of a tier run one at a time. */
export function runsAlone(file: string): boolean {
  return tierOf(file) !== 'unit' && file.includes('/cluster/');
}

/** The tier's files as paths from the repository's root. */
export async function listTestFiles(root: string, tier: TierName): Promise<string[]> {
  if (tier === 'chaos') {
    const names = await readdir(join(root, 'test/chaos')).catch((): string[] => []);
    return names.includes('main.ts') ? [CHAOS_MAIN] : [];
  }
  const files = await Promise.all(TEST_FOLDERS.map((folder) => findFiles(root, folder)));
  return files.flat().filter((file) => tierOf(file) === tier);
}

/** The packages without a single unit test: no failure by itself, but reported. */
export function packagesWithoutTests(unitFiles: readonly string[]): string[] {
  return PACKAGES.filter((name) => !unitFiles.some((it) => it.startsWith(`${name}/test/`)));
}

async function findFiles(root: string, dir: string): Promise<string[]> {
  const names = await readdir(join(root, dir), { recursive: true }).catch((): string[] => []);
  return names
    .filter((name) => name.endsWith('.test.ts') && !name.includes('node_modules'))
    .map((name) => `${dir}/${name}`)
    .toSorted();
}
