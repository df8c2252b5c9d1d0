import type { BackupStoreSpec } from './v1/backup-store.ts';

/** In a local cluster, this claim is the folder `backups` in the data folder. */
export const LOCAL_STORE_CLAIM = 'local-backups';

/** The store of a local cluster whose manifest names none. */
export const LOCAL_STORE: BackupStoreSpec = Object.freeze({
  volume: Object.freeze({ claimName: LOCAL_STORE_CLAIM }),
});

/** The name of a local cluster in commands and paths: `NAME`, or `NAMESPACE~NAME` outside `default`. */
export function localName({
  namespace = 'default',
  name,
}: {
  readonly namespace?: string;
  readonly name: string;
}): string {
  return namespace === 'default' ? name : `${namespace}~${name}`;
}
