/** A folder, or some files, as an image in an archive that `ctr images import` takes. One layer, not compressed: it is read once, here. */
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { mkdir, mkdtemp, rename, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { runCommand } from '@radondb/binaries';

export interface ArchiveOptions {
  /** Where the archive goes. */
  readonly file: string;
  /** `docker.io/library/mysql:9.7` */
  readonly name: string;
  /** A second name of the same image. */
  readonly aliases?: readonly string[];
  readonly entrypoint: readonly string[];
  /** A whole root, or its files. */
  readonly tree: string | readonly (readonly [string, Buffer])[];
  /** Folders of the tree that are left out. */
  readonly without?: readonly string[];
}

export async function layoutArchive(options: ArchiveOptions): Promise<void> {
  const work = await mkdtemp(join(tmpdir(), 'radondb-layout-'));
  try {
    const layout = join(work, 'layout');
    await mkdir(join(layout, 'blobs/sha256'), { recursive: true });
    const blob = async (mediaType: string, value: object) => {
      const text = JSON.stringify(value);
      const digest = createHash('sha256').update(text).digest('hex');
      await writeFile(join(layout, 'blobs/sha256', digest), text);
      return { mediaType, digest: `sha256:${digest}`, size: Buffer.byteLength(text) };
    };
    const layer = await addLayer(options, work, layout);
    const config = await blob('application/vnd.oci.image.config.v1+json', {
      architecture: process.arch === 'arm64' ? 'arm64' : 'amd64',
      os: 'linux',
      config: { Entrypoint: options.entrypoint },
      rootfs: { type: 'layers', diff_ids: [layer.digest] },
    });
    const mediaType = 'application/vnd.oci.image.manifest.v1+json';
    const manifest = await blob(mediaType, {
      schemaVersion: 2,
      mediaType,
      config,
      layers: [layer],
    });
    const manifests = [options.name, ...(options.aliases ?? [])].map((name) => ({
      ...manifest,
      annotations: { 'io.containerd.image.name': name },
    }));
    const index = { schemaVersion: 2, manifests };
    await writeFile(join(layout, 'index.json'), JSON.stringify(index));
    await writeFile(join(layout, 'oci-layout'), '{"imageLayoutVersion":"1.0.0"}');
    await tar(layout, options.file);
  } finally {
    await rm(work, { recursive: true, force: true });
  }
}

async function addLayer({ tree, without = [] }: ArchiveOptions, work: string, layout: string) {
  let root = tree;
  if (typeof root !== 'string') {
    const folder = join(work, 'root');
    for (const [path, content] of root) {
      await mkdir(dirname(join(folder, path)), { recursive: true });
      await writeFile(join(folder, path), content, { mode: 0o755 });
    }
    root = folder;
  }
  const file = join(work, 'layer.tar');
  await tar(root, file, without);
  const hash = createHash('sha256');
  await pipeline(createReadStream(file), hash);
  const digest = hash.digest('hex');
  const { size } = await stat(file);
  await rename(file, join(layout, 'blobs/sha256', digest));
  return { mediaType: 'application/vnd.oci.image.layer.v1.tar', digest: `sha256:${digest}`, size };
}

async function tar(folder: string, file: string, without: readonly string[] = []): Promise<void> {
  const args = ['--sort=name', '--mtime=@0', '--owner=0', '--group=0', '--numeric-owner'];
  const { code, stderr } = await runCommand(
    { file: 'tar', args },
    { args: [...without.map((it) => `--exclude=./${it}`), '-C', folder, '-cf', file, '.'] },
  );
  if (code !== 0) throw new Error(`tar of ${folder}: ${stderr}`);
}
