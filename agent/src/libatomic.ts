/**
 * Node needs libatomic, which MySQL images do not contain, so the installer copies it too.
 * `LD_LIBRARY_PATH` would also apply to mysqld, and replace the value of an image that sets it.
 * The copy of Node therefore names the library by its absolute path.
 */
import { open, readFile } from 'node:fs/promises';

const SONAME = 'libatomic.so.1';
/** The name of the copy. Its path in a pod is exactly as long as the name that it replaces. */
export const LIBATOMIC = 'at.so';
const PATH_IN_POD = `/radondb/${LIBATOMIC}`;
/** The string table of the dynamic linker is near the start of an executable. */
const HEAD_BYTES = 8 * 1024 ** 2;

/** The file that this process has loaded, or null if this build of Node does not use it. */
export async function loadedLibatomic(): Promise<string | null> {
  const maps = await readFile('/proc/self/maps', 'utf8');
  return /\/.*\/libatomic\.so[.\d]*$/m.exec(maps)?.[0] ?? null;
}

/** Makes a Node executable load the copy. */
export async function redirectLibatomic(executable: string): Promise<void> {
  await using file = await open(executable, 'r+');
  const { buffer } = await file.read(Buffer.alloc(HEAD_BYTES), 0, HEAD_BYTES, 0);
  const before = buffer.indexOf(`\0${SONAME}\0`);
  if (before === -1) throw new Error(`Cannot install Node: ${executable} does not name ${SONAME}`);
  await file.write(PATH_IN_POD, before + 1);
}
