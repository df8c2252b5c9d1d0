import type { BackupStoreSpec } from './v1/backup-store.ts';

/** In a local cluster, this claim is the folder `backups` in the data folder. */
export const LOCAL_STORE_CLAIM = 'local-backups';

/** The store of a local cluster whose manifest names none. */
export const LOCAL_STORE: BackupStoreSpec = Object.freeze({
  volume: Object.freeze({ claimName: LOCAL_STORE_CLAIM }),
});
