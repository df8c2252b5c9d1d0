/** Debian's packages for the images: from the user's cache, else from the mirror that apt is configured with; never another one than the lock file's. */
import { createHash } from 'node:crypto';
import { mkdir, readFile, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  chooseDebianMirror,
  createPrivateApt,
  type DebianArchitecture,
  downloadAll,
  type LockedPackage,
  lockedPackages,
  namedPackages,
  type PackageFile,
  type PrivateApt,
  readAptSources,
  unpackAll,
  updateLists,
} from '@radondb/tools';
import { createWorkDir } from '@radondb/tools/cache';
import { ImageInputError } from './lock.ts';
import { DEBIAN_PACKAGES, DEBIAN_SUITE } from './product.ts';

export interface DebianOptions {
  readonly env: NodeJS.ProcessEnv;
  readonly cacheDir: string;
  readonly arch: DebianArchitecture;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Unpacks the locked packages into a folder that `use` gets and that is gone afterwards.
 *
 * @throws ImageInputError when the mirror has moved on; ToolMissingError when there is no mirror.
 */
export async function withDebianRoot<T>(
  locked: readonly LockedPackage[],
  options: DebianOptions,
  use: (root: string) => Promise<T>,
): Promise<T> {
  const { cacheDir, arch, signal } = options;
  const folder = join(cacheDir, 'images', `debian-${arch.name}`);
  const missing = await notThere(folder, locked);
  const work = await createWorkDir(cacheDir);
  try {
    if (missing.length > 0) await fetch(missing, folder, work, options);
    const root = join(work, 'root');
    await mkdir(root);
    const files = locked.map((it) => ({ ...it, uri: '', fileName: fileNameOf(it) }));
    await unpackAll({ files, dir: folder, root, onPackage: () => {}, signal });
    return await use(root);
  } finally {
    await rm(work, { recursive: true, force: true, maxRetries: 3 });
  }
}

/** What the mirror has now, for the lock file. */
export async function currentPackages(options: DebianOptions): Promise<readonly LockedPackage[]> {
  const work = await createWorkDir(options.cacheDir);
  try {
    return lockedPackages(await offered(await openApt(work, options)));
  } finally {
    await rm(work, { recursive: true, force: true, maxRetries: 3 });
  }
}

async function notThere(
  folder: string,
  locked: readonly LockedPackage[],
): Promise<readonly LockedPackage[]> {
  const has = await Promise.all(
    locked.map(async (it) => {
      const content = await readFile(join(folder, fileNameOf(it))).catch(() => null);
      if (content === null) return false;
      return createHash('sha256').update(content).digest('hex') === it.sha256;
    }),
  );
  return locked.filter((_, index) => has[index] !== true);
}

async function fetch(
  wanted: readonly LockedPackage[],
  folder: string,
  work: string,
  options: DebianOptions,
): Promise<void> {
  const apt = await openApt(work, options);
  const found = await offered(apt);
  const files = wanted.map((pin) => {
    const file = found.find((it) => it.name === pin.name);
    if (file?.version === pin.version && file.sha256 === pin.sha256) return file;
    throw new ImageInputError(
      `Debian ${DEBIAN_SUITE} has ${pin.name} ${file?.version ?? '(none)'}, scripts/images.lock.json ${pin.version}: ` +
        'run npm run images -- --update-lock and read the difference',
    );
  });
  const dir = join(work, 'packages');
  await mkdir(dir);
  await downloadAll({ apt, files, dir, onBytes: () => {} });
  await mkdir(folder, { recursive: true });
  for (const file of files) await rename(join(dir, file.fileName), join(folder, fileNameOf(file)));
}

async function openApt(work: string, options: DebianOptions): Promise<PrivateApt> {
  const mirror = chooseDebianMirror(await readAptSources('/etc/apt'));
  if (mirror === null)
    throw new ImageInputError(
      'The images need Debian packages, and apt has no Debian mirror here. Build them on Debian, or use --push REGISTRY --docker.',
    );
  const dir = join(work, 'apt');
  await mkdir(dir);
  const { arch, env, signal } = options;
  const apt = await createPrivateApt({ dir, mirror, arch, env, signal, suites: [DEBIAN_SUITE] });
  await updateLists(apt);
  return apt;
}

async function offered(apt: PrivateApt): Promise<readonly PackageFile[]> {
  return await namedPackages(apt, DEBIAN_PACKAGES);
}

function fileNameOf(it: Pick<LockedPackage, 'name' | 'version' | 'architecture'>): string {
  return `${it.name}_${it.version.replaceAll(':', '%3a')}_${it.architecture}.deb`;
}
