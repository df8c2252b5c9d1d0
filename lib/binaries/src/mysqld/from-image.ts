import type { ImageReference } from '../registry/reference.ts';
import { installRoot } from './install-root.ts';
import type { FetchContext } from './types.ts';

type PinnedImage = { readonly tag: string; readonly digest: string; readonly layerCount: number };

/**
 * The image indexes as listed in github.com/docker-library/repo-info. The layers above
 * `layerCount` add only MySQL Shell and the entry point, and would more than double the download.
 */
export const OFFICIAL_IMAGES: Readonly<Record<string, PinnedImage>> = {
  '9.7': {
    tag: '9.7.4.1',
    digest: 'sha256:1f2ca53a9e94ff9f1f313099fa7dc7fb2f72e180ca5b2ef83574031e451bbbf1',
    layerCount: 7,
  },
  '8.4': {
    tag: '8.4.13.1',
    digest: 'sha256:8c233bad33d520a7aae1c1e619c3a9775f4a1ba2d463d692fada04ec7f40be00',
    layerCount: 7,
  },
};

/** A repository without a tag or a digest must have the pinned official image. */
export async function fetchFromImage(image: ImageReference, context: FetchContext): Promise<void> {
  const { series = '9.7', arch } = context;
  const pinned = OFFICIAL_IMAGES[series];
  if (pinned === undefined) throw new Error(`MySQL ${series} is not supported`);
  const wanted =
    image.version === null
      ? { version: pinned.digest, layerCount: pinned.layerCount }
      : { version: image.version };
  // Every command loads this module, and few of them need the registry client.
  const { pullImage } = await import('../registry/pull.ts');
  await installRoot(context, async (root, work) => {
    await pullImage({ ...context, ...wanted, image, architecture: arch.name, root, work });
    return { revision: 'image', notes: [] };
  });
}
