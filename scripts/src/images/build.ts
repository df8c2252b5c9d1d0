/** Builds the images from this checkout: no Docker, no root, the same bytes every time. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { DebianArchitecture } from '@radondb/binaries';
import { type Bundle, bundleProgram } from '@radondb/binaries/bundle';
import { userCacheDir } from '@radondb/binaries/cache';
import { baseTree } from './base-layer.ts';
import { type DebianOptions, withDebianRoot } from './debian.ts';
import { type Layer, layerOf } from './layer.ts';
import { ImageInputError, type ImagesLock, lockedFor, readImagesLock } from './lock.ts';
import { lockedNode } from './node-binary.ts';
import { licenses, npmPackages } from './npm-packages.ts';
import { type BuiltImage, imageOf } from './oci.ts';
import { FOLDER, IMAGES, type ImageSpec } from './product.ts';
import { sbomOf } from './sbom.ts';
import { file, type Node, treeOf } from './tree.ts';

export const ROOT = fileURLToPath(new URL('../../../', import.meta.url));
const DOCUMENTS = 'usr/share/doc/radondb';

export interface BuildOptions extends Pick<DebianOptions, 'onUpdated'> {
  readonly env: NodeJS.ProcessEnv;
  readonly arch: DebianArchitecture;
  /** The commit; null: not told. */
  readonly revision: string | null;
  /** ISO 8601. */
  readonly created: string;
  /** Default: scripts/images.lock.json. */
  readonly lock?: ImagesLock;
}

export interface Built {
  readonly images: readonly BuiltImage[];
  /** Name of the image → its SBOM. */
  readonly sboms: ReadonlyMap<string, string>;
}

/** @throws ImageInputError and ToolMissingError for what a person can mend */
export async function buildImages(options: BuildOptions): Promise<Built> {
  const { arch, env, onUpdated } = options;
  const lock = options.lock ?? (await readImagesLock());
  const version = await productVersion();
  const locked = lockedFor(lock, arch);
  const where = { env, cacheDir: userCacheDir(env), arch, onUpdated };
  const { content: node, sha256 } = await lockedNode(lock, { ...where, root: ROOT });
  const { base, debian } = await withDebianRoot(locked, where, async (root, packages) => ({
    base: await baseTree(root, arch, packages),
    debian: packages,
  }));
  const shared = [
    await layerOf(base, 'libraries, authorities, users'),
    await layerOf(
      treeOf([[`${FOLDER.slice(1)}/node`, file(node, 0o755)]]),
      `node ${lock.node.version}`,
    ),
  ];
  const sboms = new Map<string, string>();
  const images: BuiltImage[] = [];
  for (const image of IMAGES) {
    const bundles = await Promise.all(image.programs.map((it) => bundleProgram(ROOT, it)));
    const npm = await npmPackages(
      ROOT,
      bundles.flatMap((it) => it.packages),
    );
    const sbom = sbomOf({
      image,
      version,
      node: { version: lock.node.version, sha256 },
      debian,
      npm,
    });
    sboms.set(image.name, sbom);
    const programs = await programLayer(image, bundles, { sbom, licenses: licenses(npm) });
    images.push(
      imageOf(image, [...shared, programs], { version, architecture: arch.name, ...options }),
    );
  }
  return { images, sboms };
}

async function programLayer(
  image: ImageSpec,
  bundles: readonly Bundle[],
  texts: { readonly sbom: string; readonly licenses: string },
): Promise<Layer> {
  const entries: [string, Node][] = [
    ...bundles.map(({ program, code }): [string, Node] => [
      `${FOLDER.slice(1)}/${program.file}`,
      file(code),
    ]),
    [`${DOCUMENTS}/LICENSE`, file(await readFile(join(ROOT, 'LICENSE')))],
    [`${DOCUMENTS}/THIRD-PARTY-LICENSES`, file(texts.licenses)],
    [`${DOCUMENTS}/NODE-LICENSE`, file(await readNodeLicense())],
    [`${DOCUMENTS}/sbom.cdx.json`, file(texts.sbom)],
  ];
  return await layerOf(treeOf(entries), image.programs.map((it) => it.file).join(', '));
}

export async function productVersion(): Promise<string> {
  const { version } = JSON.parse(await readFile(join(ROOT, 'package.json'), 'utf8')) as {
    version: string;
  };
  return version;
}

/** A later `npm install` removes the copy that `node` installs, but not ours. @throws ImageInputError */
async function readNodeLicense(): Promise<Buffer> {
  const folder = `node-${process.platform}-${process.arch}`;
  const path = join('node_modules', folder, 'LICENSE');
  return await readFile(join(ROOT, path))
    .catch(async () => await readFile(join(ROOT, 'node_modules/node', path)))
    .catch((cause: unknown) => {
      throw new ImageInputError(`${path} cannot be read: run npm ci`, { cause });
    });
}
