import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { KUBE_PARTS, type KubePartName } from './parts.ts';

/** The folder of the Go modules that pin the versions. */
export const PINS_DIR = fileURLToPath(new URL('../../kube/', import.meta.url));

/** The version that a part is pinned to. @throws Error when its go.mod requires none */
export async function pinnedVersionOf(pinsDir: string, part: KubePartName): Promise<string> {
  const { pins, module } = KUBE_PARTS[part];
  return pinnedVersion(await readFile(join(pinsDir, pins, 'go.mod'), 'utf8'), module);
}

/**
 * Returns the version of a module that a go.mod requires, without the `v`.
 * @throws Error if the module is not required
 */
export function pinnedVersion(goMod: string, module: string): string {
  // `replace` lines also start with the module, but have `=>` instead of a version.
  const words = goMod.split('\n').map((line) =>
    line
      .trim()
      .replace(/^require /, '')
      .split(/\s+/),
  );
  const version = words.find(([name, it]) => name === module && it?.startsWith('v'))?.[1];
  if (version !== undefined) return version.slice(1);
  throw new Error(`the go.mod in lib/binaries/kube requires no version of ${module}`);
}
