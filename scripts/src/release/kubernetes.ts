/** The images, the manifest that installs them, and the charts. */
import { readFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { gzipSync } from 'node:zlib';
import { DEFAULT_REGISTRY } from '@radondb/api';
import { ARCHITECTURES } from '@radondb/binaries';
import { buildImages, ROOT } from '../images/build.ts';
import { tarOfFiles } from '../images/layer.ts';
import { type BuiltImage, layoutEntries, layoutFiles } from '../images/oci.ts';
import { manifestFor, repositoryIn } from '../images/pushed.ts';
import { type Commit, sourceFiles } from './checkout.ts';
import type { Files } from './packages.ts';

const CHARTS = 'manifests/helm';

export interface Target {
  readonly version: string;
  /** `HOST[:PORT][/PATH]`, where the images will be published. */
  readonly registry: string;
}

export async function buildImagesAndManifest(target: Target, commit: Commit): Promise<Files> {
  const { version, registry } = target;
  const images: BuiltImage[] = [];
  const sboms: [string, string][] = [];
  for (const arch of Object.values(ARCHITECTURES)) {
    const built = await buildImages({ env: process.env, arch, ...commit });
    for (const image of built.images)
      images.push({ ...image, reference: `${repositoryIn(registry, image.spec)}:${version}` });
    for (const [name, sbom] of built.sboms)
      sboms.push([`mysql-${name}-${version}-${arch.name}.cdx.json`, sbom]);
  }
  const published = layoutEntries(images).map(({ spec, root }) => ({
    spec,
    repository: repositoryIn(registry, spec),
    tag: version,
    digest: root.digest,
  }));
  const install = await readFile(join(ROOT, 'manifests/install.yaml'), 'utf8');
  // Images that are loaded onto the nodes are found by their tag, and not always by their digest.
  const isLoaded = registry === DEFAULT_REGISTRY;
  return [
    [`images-${version}.oci.tar`, await tarOfFiles(layoutFiles(images))],
    ['install.yaml', isLoaded ? install : manifestFor(install, version, published)],
    ...sboms,
  ];
}

/** The values name no digest, because that would override a tag that the user sets. */
export async function buildChart(chart: string, { version, registry }: Target): Promise<Files> {
  const files = new Map<string, Buffer>();
  for (const path of await sourceFiles(`${CHARTS}/${chart}`))
    files.set(relative(CHARTS, path), await readFile(join(ROOT, path)));
  const values = String(files.get(`${chart}/values.yaml`));
  const named = values.replaceAll(`repository: ${DEFAULT_REGISTRY}/`, `repository: ${registry}/`);
  files.set(`${chart}/values.yaml`, Buffer.from(named));
  return [[`${chart}-${version}.tgz`, gzipSync(await tarOfFiles(files))]];
}
