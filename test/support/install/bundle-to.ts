import { writeFile } from 'node:fs/promises';
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { bundleProgram } from '@radondb/binaries/bundle';

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));

/** Bundles a program as the images do, and returns `path`. */
export async function bundleTo(source: string, path: string): Promise<string> {
  await writeFile(path, (await bundleProgram(ROOT, { source, file: basename(path) })).code);
  return path;
}
