import { readFile } from 'node:fs/promises';
import type { DebianArchitecture } from './platform.ts';
import type { PackageFile } from './print-uris.ts';
import { ToolMissingError } from './tool-missing-error.ts';

export type LockedPackage = Omit<PackageFile, 'uri' | 'fileName'>;

/** The pinned packages. The lock names no hosts, so it works with any mirror. */
export type MysqlLock = {
  readonly format: 1;
  /** The MySQL series the product is tested with: `9.7`. */
  readonly series: string;
  readonly architectures: Readonly<Partial<Record<'amd64' | 'arm64', readonly LockedPackage[]>>>;
};

/** The checked-in lock file. */
export const LOCK_FILE = new URL('../../mysql.lock.json', import.meta.url);

/** @throws Error when the file is missing or of another format: the checkout is broken. */
export async function readLock(file: URL | string = LOCK_FILE): Promise<MysqlLock> {
  const lock = JSON.parse(await readFile(file, 'utf8')) as MysqlLock;
  if (lock.format !== 1) throw new Error(`${String(file)} has an unknown format`);
  return lock;
}

/** Converts apt's packages to lock file entries, sorted by name. */
export function lockedPackages(files: readonly PackageFile[]): LockedPackage[] {
  return files
    .map(({ name, version, architecture, size, sha256 }) => ({
      name,
      version,
      architecture,
      size,
      sha256,
    }))
    .toSorted((left, right) => (left.name < right.name ? -1 : 1));
}

/**
 * Compares apt's packages with the lock. A locked version must have the locked digest. Other
 * versions are accepted within the same MySQL series, because Debian sid drops old packages. Only
 * apt's signature vouches for those, so each produces a note.
 * @returns notes for the user, or none if everything matches the lock
 * @throws ToolMissingError `digest-mismatch` or `wrong-series`
 */
export function compareWithLock(
  files: readonly PackageFile[],
  lock: MysqlLock,
  arch: DebianArchitecture,
): string[] {
  const server = files.find((file) => file.name === 'mysql-server-core');
  if (server === undefined || !isInSeries(server.version, lock.series)) {
    throw new ToolMissingError({
      code: 'wrong-series',
      problem: `The Debian mirror has MySQL ${server?.version ?? '(none)'} and ${lock.series}.x is needed`,
    });
  }
  const locked = lock.architectures[arch.name];
  if (locked === undefined) return [`the lock file has nothing for ${arch.name}`];
  const byName = new Map(locked.map((it) => [it.name, it]));
  const changed = files.flatMap((file) => {
    const pin = byName.get(file.name);
    if (pin === undefined) return [`${file.name} ${file.version} is not in the lock file`];
    if (pin.version !== file.version) {
      return [`${file.name} is ${file.version}, the lock file has ${pin.version}`];
    }
    if (pin.sha256 === file.sha256) return [];
    throw new ToolMissingError({
      code: 'digest-mismatch',
      problem: `${file.name} ${file.version} from this mirror does not match the digest in the lock file`,
    });
  });
  return changed.toSorted();
}

function isInSeries(version: string, series: string): boolean {
  return version.replace(/^\d+:/, '').startsWith(`${series}.`);
}
