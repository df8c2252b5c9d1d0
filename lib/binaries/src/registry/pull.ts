import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '@radondb/runtime';
import { applyLayer } from './apply-layer.ts';
import { RegistryClient } from './client.ts';
import type { Transport } from './http-get.ts';
import type { ImageReference } from './reference.ts';

const ATTEMPTS = 3;
const RETRY_AFTER_MS = 500;
const PROGRESS_EVERY_MS = 250;

export type PullOptions = Transport & {
  readonly image: ImageReference;
  /** A tag or a digest. */
  readonly version: string;
  readonly architecture: string;
  /** Only this many of the lowest layers are needed. Default: all. */
  readonly layerCount?: number;
  /** An existing folder for the downloads. */
  readonly work: string;
  /** An empty folder for the image's files. */
  readonly root: string;
  readonly onProgress: (progress: {
    readonly step: 'download' | 'unpack';
    readonly detail: string;
    readonly bytesDone?: number;
    readonly bytesTotal?: number;
  }) => void;
};

/** Unpacks the files of an image. A layer is unpacked only after its digest has been verified. */
export async function pullImage(options: PullOptions): Promise<void> {
  const { onProgress, signal } = options;
  const client = new RegistryClient(options.image, options);
  const all = await client.layers(options.version, options.architecture);
  const layers = all.slice(0, options.layerCount);
  const other = layers.find(({ mediaType }) => !/tar[.+]gzip$/.test(mediaType));
  if (other !== undefined) throw new Error(`The layer type ${other.mediaType} is not supported`);
  const bytesTotal = layers.reduce((sum, layer) => sum + layer.size, 0);
  const file = join(options.work, 'layer.tar.gz');
  let bytesBefore = 0;
  let reportedAt = 0;
  for (const [index, layer] of layers.entries()) {
    const detail = `layer ${index + 1} of ${layers.length}`;
    const onBytes = (done: number): void => {
      if (done < layer.size && performance.now() - reportedAt < PROGRESS_EVERY_MS) return;
      reportedAt = performance.now();
      onProgress({ step: 'download', detail, bytesDone: bytesBefore + done, bytesTotal });
    };
    await withRetries(detail, () => client.download(layer, file, onBytes), signal);
    bytesBefore += layer.size;
    onProgress({ step: 'unpack', detail });
    await applyLayer(file, options.root, signal);
  }
}

async function withRetries(
  what: string,
  download: () => Promise<void>,
  signal: AbortSignal,
): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await download();
    } catch (cause) {
      if (attempt === ATTEMPTS)
        throw new Error(`Cannot download ${what}: ${messageOf(cause)}`, { cause });
      await sleep(attempt * RETRY_AFTER_MS, undefined, { signal });
    }
  }
}
