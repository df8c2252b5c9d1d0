import type { StoreAccess, StoreSettings } from '@radondb/api/backup';
import { type Store, StoreError, type StoreOptions } from './store.ts';
import { VolumeStore } from './volume-store.ts';

/**
 * Sends no request. Call it only in a worker process, because it would add the AWS SDK to the
 * agent's bundle.
 * @throws StoreError
 */
export async function openStore(
  settings: StoreSettings,
  access: StoreAccess,
  options: StoreOptions = {},
): Promise<Store> {
  if (settings.s3 !== undefined) {
    const { openS3Store } = await import('./s3-store.ts');
    return await openS3Store(settings.s3, access, options);
  }
  if (settings.volume === undefined) {
    throw new StoreError('STORE_MISCONFIGURED', 'The store must have either s3 or volume');
  }
  if (access.volumeDir === undefined) {
    throw new StoreError('STORE_MISCONFIGURED', 'The backup volume is not mounted in this pod');
  }
  return new VolumeStore(access.volumeDir, settings.volume.path ?? '');
}
