/** Debian's packages for the images: from the user's cache, else from the mirror that apt is configured with. */
import { createHash } from 'node:crypto';
import { mkdir, readFile, rename } from 'node:fs/promises';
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
} from '@radondb/binaries';
import { createWorkDir } from '@radondb/binaries/cache';
import { ImageInputError } from './lock.ts';
import { DEBIAN_PACKAGES, DEBIAN_SUITE } from './product.ts';

export interface DebianOptions {
  readonly env: NodeJS.ProcessEnv;
  readonly cacheDir: string;
  readonly arch: DebianArchitecture;
  /** Allows the packages that have replaced locked ones, and gets a warning for each. */
  readonly onUpdated?: ((warning: string) => void) | undefined;
}

/**
 * Unpacks the packages into a folder that `use` gets and that is gone afterwards.
 *
 * @throws ImageInputError when the mirror has moved on and there is no `onUpdated`; ToolMissingError when there is no mirror.
 */
export async function withDebianRoot<T>(
  locked: readonly LockedPackage[],
  options: DebianOptions,
  use: (root: string, packages: readonly LockedPackage[]) => Promise<T>,
): Promise<T> {
  const { cacheDir, arch } = options;
  const folder = join(cacheDir, 'images', `debian-${arch.name}`);
  const missing = await notThere(folder, locked);
  await using work = await createWorkDir(cacheDir);
  const packages = missing.length > 0 ? await fetch(locked, folder, work.path, options) : locked;
  const root = join(work.path, 'root');
  await mkdir(root);
  const files = packages.map((it) => ({ ...it, uri: '', fileName: fileNameOf(it) }));
  await unpackAll({ files, dir: folder, root, onPackage: () => {} });
  return await use(root, packages);
}

/** What the mirror has now, for the lock file. */
export async function currentPackages(options: DebianOptions): Promise<readonly LockedPackage[]> {
  await using work = await createWorkDir(options.cacheDir);
  return lockedPackages(await offered(await openApt(work.path, options)));
}

async function notThere<Package extends LockedPackage>(
  folder: string,
  locked: readonly Package[],
): Promise<readonly Package[]> {
  const has = await Promise.all(
    locked.map(async (it) => {
      const content = await readFile(join(folder, fileNameOf(it))).catch(() => null);
      if (content === null) return false;
      return createHash('sha256').update(content).digest('hex') === it.sha256;
    }),
  );
  return locked.filter((_, index) => has[index] !== true);
}

/** Takes all packages from one index, whose signature apt checks, so that they fit each other. */
async function fetch(
  locked: readonly LockedPackage[],
  folder: string,
  work: string,
  options: DebianOptions,
): Promise<readonly LockedPackage[]> {
  const apt = await openApt(work, options);
  const found = await offered(apt);
  const chosen = locked.map((pin) => choose(pin, found, options));
  const files = await notThere(folder, chosen);
  const dir = join(work, 'packages');
  await mkdir(dir);
  await downloadAll({ apt, files, dir, onBytes: () => {} });
  await mkdir(folder, { recursive: true });
  for (const file of files) await rename(join(dir, file.fileName), join(folder, fileNameOf(file)));
  return lockedPackages(chosen);
}

function choose(
  pin: LockedPackage,
  found: readonly PackageFile[],
  { onUpdated }: DebianOptions,
): PackageFile {
  const file = found.find((it) => it.name === pin.name);
  const has = `Debian ${DEBIAN_SUITE} has ${pin.name} ${file?.version ?? '(none)'}`;
  if (file?.version === pin.version) {
    if (file.sha256 === pin.sha256) return file;
    throw new ImageInputError(
      `${has} with another checksum than scripts/images.lock.json. Check the mirror that apt uses.`,
    );
  }
  const change = `${has} instead of ${pin.version} of scripts/images.lock.json`;
  if (file === undefined || onUpdated === undefined)
    throw new ImageInputError(
      `${change}: run npm run images -- --update-lock and read the difference`,
    );
  onUpdated(`${change}. The images use it, and their SBOMs record it.`);
  return file;
}

async function openApt(work: string, options: DebianOptions): Promise<PrivateApt> {
  const mirror = chooseDebianMirror(await readAptSources('/etc/apt'));
  if (mirror === null)
    throw new ImageInputError(
      'The images need Debian packages, and apt has no Debian mirror here. Build them on Debian, or use --push REGISTRY --docker.',
    );
  const dir = join(work, 'apt');
  await mkdir(dir);
  const { arch, env } = options;
  const apt = await createPrivateApt({ dir, mirror, arch, env, suites: [DEBIAN_SUITE] });
  await updateLists(apt);
  return apt;
}

async function offered(apt: PrivateApt): Promise<readonly PackageFile[]> {
  return await namedPackages(apt, DEBIAN_PACKAGES);
}

function fileNameOf(it: Pick<LockedPackage, 'name' | 'version' | 'architecture'>): string {
  return `${it.name}_${it.version.replaceAll(':', '%3a')}_${it.architecture}.deb`;
}
