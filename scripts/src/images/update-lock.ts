import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ARCHITECTURES, type LockedPackage } from '@radondb/binaries';
import { userCacheDir } from '@radondb/binaries/cache';
import { ROOT } from './build.ts';
import { currentPackages } from './debian.ts';
import { IMAGES_LOCK, type ImagesLock } from './lock.ts';
import { readNode } from './node-binary.ts';
import { DEBIAN_SUITE } from './product.ts';

/** Pins the installed Node version and the mirror's current packages, for every architecture. */
export async function updateLock(env: NodeJS.ProcessEnv): Promise<void> {
  const { version } = JSON.parse(
    await readFile(join(ROOT, 'node_modules/node/package.json'), 'utf8'),
  ) as { version: string };
  const sha256: Record<string, string> = {};
  const debian: Record<string, readonly LockedPackage[]> = {};
  for (const arch of Object.values(ARCHITECTURES)) {
    const where = { env, cacheDir: userCacheDir(env), arch };
    sha256[arch.name] = (await readNode(version, { ...where, root: ROOT })).sha256;
    debian[arch.name] = await currentPackages(where);
  }
  const lock: ImagesLock = { format: 1, suite: DEBIAN_SUITE, node: { version, sha256 }, debian };
  await writeFile(IMAGES_LOCK, `${JSON.stringify(lock, null, 2)}\n`);
}
