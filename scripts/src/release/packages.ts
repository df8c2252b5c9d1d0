/** Packs the product and raft from a temporary copy of the checkout. */
import { cp, mkdtempDisposable, readFile, symlink, unlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ROOT } from '../images/build.ts';
import type { NpmPackage } from '../images/npm-packages.ts';
import { packageSbomOf } from '../images/sbom.ts';
import { run, sourceFiles } from './checkout.ts';
import { type LockedTree, type Manifest, productionPackages, publishedManifest } from './pinned.ts';

/** File name → content. */
export type Files = readonly (readonly [string, Buffer | string])[];

/** @param repository the URL of the Git repository, which npm's provenance check requires */
export async function buildPackages(repository: string | undefined): Promise<Files> {
  await using copy = await mkdtempDisposable(join(tmpdir(), 'radondb-release-'));
  const read = async <T>(path: string): Promise<T> =>
    JSON.parse(await readFile(join(copy.path, path), 'utf8')) as T;
  const origin = repository === undefined ? {} : { repository: { type: 'git', url: repository } };
  for (const path of await sourceFiles('.')) await cp(join(ROOT, path), join(copy.path, path));

  // Packing raft compiles it, which needs the development dependencies.
  await symlink(join(ROOT, 'node_modules'), join(copy.path, 'node_modules'));
  const library = await read<Manifest>('raft/package.json');
  const raft = await pack(join(copy.path, 'raft'), { ...library, ...origin }, []);
  await unlink(join(copy.path, 'node_modules'));

  // A fresh install verifies the checksums of the lock file. No platform has the CPU "none".
  const flags = ['--omit=dev', '--cpu=none', '--ignore-scripts', '--prefer-offline'];
  await run(copy.path, 'npm', 'ci', ...flags, '--no-audit', '--no-fund', '--no-update-notifier');
  const { packages } = await read<{ packages: LockedTree }>('package-lock.json');
  const product = publishedManifest(await read<Manifest>('package.json'), packages);
  return [
    ...raft,
    ...(await pack(copy.path, { ...product, ...origin }, productionPackages(packages))),
  ];
}

async function pack(
  folder: string,
  manifest: Manifest,
  dependencies: readonly NpmPackage[],
): Promise<Files> {
  await writeFile(join(folder, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
  await run(folder, 'npm', 'pack', '--loglevel=error', '--no-update-notifier');
  const name = `${manifest.name.replace('@', '').replace('/', '-')}-${manifest.version}`;
  return [
    [`${name}.tgz`, await readFile(join(folder, `${name}.tgz`))],
    [`${name}.cdx.json`, packageSbomOf(manifest, dependencies)],
  ];
}
