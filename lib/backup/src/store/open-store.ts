import type { StoreAccess, StoreSettings } from '@radondb/api/backup';
import { type Store, StoreError, type StoreOptions } from './store.ts';
import { VolumeStore } from './volume-store.ts';

/**
 * Sends no request. Call it only in a worker process, because it would add the AWS SDK to the
 * agent's bundle. The SDKs of Azure and Google are bundles of their own.
 * @throws StoreError
 */
export async function openStore(
  settings: StoreSettings,
  access: StoreAccess,
  options: StoreOptions = {},
): Promise<Store> {
  const { asOf } = options;
  if (asOf !== undefined) {
    if (settings.s3 === undefined) {
      const problem = `Cannot read the store as of ${asOf}: that needs a versioned S3 bucket`;
      throw new StoreError('STORE_MISCONFIGURED', problem);
    }
    const { openPastS3Store } = await import('./s3-past-store.ts');
    return await openPastS3Store(settings.s3, access, { ...options, asOf });
  }
  if (settings.s3 !== undefined) {
    const { openS3Store } = await import('./s3-bucket.ts');
    return await openS3Store(settings.s3, access, options);
  }
  if (settings.azure !== undefined) {
    const { openAzureStore } = await import('./azure-bucket.ts');
    return await openAzureStore(settings.azure, access, options);
  }
  if (settings.gcs !== undefined) {
    const { openGcsStore } = await import('./gcs-bucket.ts');
    return await openGcsStore(settings.gcs, access, options);
  }
  if (settings.volume === undefined) {
    const problem =
      'This version does not know that kind of store. Restart the members to update their agent';
    throw new StoreError('STORE_MISCONFIGURED', problem);
  }
  if (access.volumeDir === undefined) {
    throw new StoreError('STORE_MISCONFIGURED', 'The backup volume is not mounted in this pod');
  }
  return new VolumeStore(access.volumeDir, settings.volume.path ?? '');
}
