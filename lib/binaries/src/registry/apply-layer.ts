/**
 * Unpacks an image layer without root. Owners and device files are dropped, and the user can read
 * and delete everything. Every symbolic link is rewritten to a relative one that stays in the
 * root, so neither a later entry nor the dynamic loader reaches the host's files through it.
 */
import { createReadStream } from 'node:fs';
import {
  link,
  lstat,
  mkdir,
  readdir,
  readlink,
  realpath,
  rm,
  symlink,
  writeFile,
} from 'node:fs/promises';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import { extract } from 'tar-stream';

const WHITEOUT = '.wh.';
const OPAQUE_WHITEOUT = '.wh..wh..opq';

type Entry = AsyncIterable<unknown> & {
  readonly header: {
    readonly name: string;
    readonly type?: string | null | undefined;
    readonly mode?: number | undefined;
    readonly linkname?: string | null | undefined;
  };
};

/** Applies a gzip-compressed layer to a folder that holds only the layers below it. */
export async function applyLayer(file: string, folder: string, signal: AbortSignal): Promise<void> {
  const root = await realpath(folder);
  const entries = extract();
  const gunzip = createGunzip();
  // A failure destroys `entries`, so the loop reports it.
  pipeline(createReadStream(file), gunzip, entries, { signal }).catch(() => {});
  const written = new Set<string>([root]);
  for await (const entry of entries) {
    await applyEntry(root, entry, written).catch((error: unknown) => {
      throw gunzip.errored ?? error;
    });
    entry.resume();
  }
}

async function applyEntry(root: string, entry: Entry, written: Set<string>): Promise<void> {
  const path = await locate(root, entry.header.name);
  if (path === root) return;
  for (let own = path; !written.has(own); own = dirname(own)) written.add(own);
  const name = basename(path);
  if (name === OPAQUE_WHITEOUT) await removeLower(dirname(path), written);
  else if (name.startsWith(WHITEOUT))
    await removeLower(inside(dirname(path), name.slice(WHITEOUT.length)), written);
  else await create(root, path, entry);
}

async function create(root: string, path: string, entry: Entry): Promise<void> {
  const { type, mode = 0, linkname } = entry.header;
  const before = await lstat(path).catch(() => null);
  if (type === 'directory' && before?.isDirectory() === true) return;
  if (before !== null) await rm(path, { recursive: true });
  if (type === 'directory') await mkdir(path);
  else if (type === 'symlink') await linkInside(root, path, linkname ?? '');
  else if (type === 'file')
    await writeFile(path, entry as AsyncIterable<Buffer>, { mode: (mode & 0o755) | 0o600 });
  else if (type === 'link') {
    const source = await locate(root, linkname ?? '');
    // In another directory, the same symbolic link could lead out of the root.
    if ((await lstat(source)).isSymbolicLink())
      await linkInside(root, path, await readlink(source));
    else await link(source, path);
  }
}

async function linkInside(root: string, path: string, target: string): Promise<void> {
  const inImage = resolve('/', relative(root, dirname(path)), target);
  await symlink(relative(dirname(path), inside(root, inImage)) || '.', path);
}

/** A whiteout hides only what lower layers have, wherever it stands in its own layer. */
async function removeLower(path: string, written: ReadonlySet<string>): Promise<void> {
  if (!written.has(path)) await rm(path, { recursive: true, force: true });
  else if ((await lstat(path)).isDirectory())
    for (const name of await readdir(path)) await removeLower(join(path, name), written);
}

/** Creates the entry's directory, and follows all links but that of the last component. */
async function locate(root: string, name: string): Promise<string> {
  const path = inside(root, name);
  await mkdir(dirname(path), { recursive: true });
  return join(await realpath(dirname(path)), basename(path));
}

/** As after chroot, `..` stops at the folder. */
function inside(folder: string, name: string): string {
  return resolve(folder, `.${resolve('/', name)}`);
}
