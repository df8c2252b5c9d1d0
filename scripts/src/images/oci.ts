/** An OCI image layout: https://github.com/opencontainers/image-spec (config.md, manifest.md, image-layout.md). */
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Blob, digestOf, type Layer } from './layer.ts';
import { type ImageSpec, labelsOf, NONROOT } from './product.ts';

export interface BuiltImage {
  readonly spec: ImageSpec;
  /** `registry.invalid/mysql-operator:VERSION` */
  readonly reference: string;
  readonly layers: readonly Layer[];
  readonly config: Blob;
  readonly manifest: Blob;
}

export interface ImageMetadata {
  readonly version: string;
  readonly architecture: string;
  /** The commit that it was built from; null: not told, and then no label says so. */
  readonly revision: string | null;
  /** When; ISO 8601. Told, never read from a clock. */
  readonly created: string;
}

export function imageOf(
  spec: ImageSpec,
  layers: readonly Layer[],
  metadata: ImageMetadata,
): BuiltImage {
  const { version, architecture, revision, created } = metadata;
  const labels = {
    ...labelsOf(spec, version),
    'org.opencontainers.image.created': created,
    ...(revision === null ? {} : { 'org.opencontainers.image.revision': revision }),
  };
  const config = jsonBlob('application/vnd.oci.image.config.v1+json', {
    created,
    architecture,
    os: 'linux',
    config: {
      User: `${NONROOT.id}:${NONROOT.id}`,
      Env: ['PATH=/radondb', 'NODE_ENV=production'],
      Entrypoint: spec.entrypoint,
      Cmd: spec.cmd,
      WorkingDir: '/',
      Labels: labels,
    },
    rootfs: { type: 'layers', diff_ids: layers.map((it) => it.diffId) },
    history: layers.map((it) => ({ created, created_by: 'npm run images', comment: it.comment })),
  });
  const manifest = jsonBlob('application/vnd.oci.image.manifest.v1+json', {
    schemaVersion: 2,
    mediaType: 'application/vnd.oci.image.manifest.v1+json',
    config: descriptorOf(config),
    layers: layers.map(descriptorOf),
    annotations: labels,
  });
  return { spec, reference: `${spec.repository}:${version}`, layers, config, manifest };
}

/** One name in a layout. */
export interface LayoutEntry {
  readonly spec: ImageSpec;
  readonly reference: string;
  /** The manifest of an image with one architecture, or the index of one with several. */
  readonly root: Blob;
  readonly platform: object | undefined;
}

export function layoutEntries(images: readonly BuiltImage[]): readonly LayoutEntry[] {
  return [...Map.groupBy(images, ({ spec }) => spec).values()].map((variants) => {
    const [first] = variants as [BuiltImage];
    const { spec, reference } = first;
    if (variants.length === 1)
      return { spec, reference, root: first.manifest, platform: platformOf(first) };
    const root = indexOf(
      variants.map((it) => ({ ...descriptorOf(it.manifest), platform: platformOf(it) })),
    );
    return { spec, reference, root, platform: undefined };
  });
}

/** Files of a layout that holds the images; path → content. Layers that they share are there once. */
export function layoutFiles(images: readonly BuiltImage[]): ReadonlyMap<string, Buffer> {
  const files = new Map<string, Buffer>();
  files.set('oci-layout', Buffer.from('{"imageLayoutVersion":"1.0.0"}'));
  const entries = layoutEntries(images);
  const manifests = entries.map(({ root, platform, reference }) => ({
    ...descriptorOf(root),
    platform,
    annotations: {
      // containerd takes the whole name from its own; the specification's is for the tag.
      'io.containerd.image.name': reference,
      'org.opencontainers.image.ref.name': reference,
    },
  }));
  files.set('index.json', indexOf(manifests).content);
  const blobs = images.flatMap((it) => [...it.layers, it.config, it.manifest]);
  for (const blob of [...blobs, ...entries.map((it) => it.root)])
    files.set(`blobs/${blob.digest.replace(':', '/')}`, blob.content);
  return files;
}

function indexOf(manifests: readonly object[]): Blob {
  const mediaType = 'application/vnd.oci.image.index.v1+json';
  return jsonBlob(mediaType, { schemaVersion: 2, mediaType, manifests });
}

/** Writes files below a folder. */
export async function writeFiles(
  folder: string,
  files: ReadonlyMap<string, Buffer>,
): Promise<void> {
  for (const [path, content] of files) {
    await mkdir(join(folder, path, '..'), { recursive: true });
    await writeFile(join(folder, path), content);
  }
}

function platformOf({ config }: BuiltImage): object {
  const { architecture, os } = JSON.parse(config.content.toString('utf8'));
  return { architecture, os };
}

function jsonBlob(mediaType: string, value: object): Blob {
  const content = Buffer.from(JSON.stringify(value));
  return { mediaType, digest: digestOf(content), content };
}

function descriptorOf({ mediaType, digest, content }: Blob): object {
  return { mediaType, digest, size: content.length };
}
