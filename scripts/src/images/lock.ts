/** What the images are made of besides this repository and package-lock.json: names and digests, checked in. */
import { readFile } from 'node:fs/promises';
import type { DebianArchitecture, LockedPackage } from '@radondb/binaries';

export interface ImagesLock {
  readonly format: 1;
  readonly suite: string;
  /** Of Node's executable, which npm's package `node` downloads beside package-lock.json. */
  readonly node: {
    readonly version: string;
    readonly sha256: Readonly<Partial<Record<DebianArchitecture['name'], string>>>;
  };
  readonly debian: Readonly<Partial<Record<DebianArchitecture['name'], readonly LockedPackage[]>>>;
}

export const IMAGES_LOCK = new URL('../../images.lock.json', import.meta.url);

/** Something that the images need is not there, or not what the lock file says. The message says what to do. */
export class ImageInputError extends Error {
  override readonly name = 'ImageInputError';
  readonly code = 'IMAGE_INPUT';
}

/** @throws ImageInputError when the file is of another format */
export async function readImagesLock(): Promise<ImagesLock> {
  const lock = JSON.parse(await readFile(IMAGES_LOCK, 'utf8')) as ImagesLock;
  if (lock.format === 1) return lock;
  throw new ImageInputError('scripts/images.lock.json has an unknown format: check it out again');
}

export function lockedFor(lock: ImagesLock, arch: DebianArchitecture): readonly LockedPackage[] {
  const locked = lock.debian[arch.name];
  if (locked !== undefined) return locked;
  throw new ImageInputError(
    `scripts/images.lock.json has no packages for ${arch.name}: run npm run images -- --update-lock`,
  );
}
