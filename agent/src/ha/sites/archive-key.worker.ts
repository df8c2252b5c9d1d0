/** Encrypts a byte for the other site's recipients, and decrypts it with this site's key. */
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { decrypt, encrypt, parseIdentities } from '@radondb/backup/backups';
import type { WorkerMain } from '@radondb/runtime/worker';

export interface KeyTrial {
  readonly recipients: readonly string[];
  readonly key: string | null;
}

/** @throws BackupError KeyInvalid */
export const main: WorkerMain<KeyTrial> = async ({ recipients, key }) => {
  const identities = key === null ? [] : await parseIdentities(key);
  const sealed = encrypt(Readable.from([Buffer.of(0)]), recipients);
  await buffer(decrypt(sealed, identities, "The other site's binlog archive"));
};
