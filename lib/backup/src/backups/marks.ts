/** What is recorded beside a backup after it has been stored: its verdict, and who keeps it. */
import {
  BACKUP_FILES,
  type BackupManifest,
  backupFolder,
  VERDICT_FORMAT_VERSION,
} from '@radondb/api/backup';
import { putOrKeep, type Store, type StoreCall } from '../store/store.ts';

type Named = Pick<BackupManifest, 'timeline' | 'id'>;

const KEEPER_PREFIX = 'keeper-';

export function asJson(value: unknown): Buffer {
  return Buffer.from(`${JSON.stringify(value, null, 2)}\n`);
}

/** Restores, windows and retention then pass over the backup, until a verification succeeds. */
export async function markFailed(
  store: Store,
  { timeline, id }: Named,
  message: string,
  call: StoreCall,
): Promise<void> {
  const record = { formatVersion: VERDICT_FORMAT_VERSION, failedAt: new Date(), message };
  await putOrKeep(store, backupFolder(timeline, id) + BACKUP_FILES.failed, asJson(record), call);
}

/** Whether an object of a backup's folder is of a kind that is written after the manifest. */
export function isMark(name: string): boolean {
  const { verified, failed } = BACKUP_FILES;
  return name === verified || name === failed || /^(checked|keeper|hold)-/.test(name);
}

/** The keepers among the names of a backup's objects. */
export function keepersOf(names: Iterable<string>): readonly string[] {
  const marks = [...names].filter((name) => name.startsWith(KEEPER_PREFIX));
  return marks.map((name) => name.slice(KEEPER_PREFIX.length));
}

/** A keeper is an empty object, so the listing of the backups shows it. @throws StoreError */
export async function markKeeper(
  store: Store,
  { timeline, id }: Named,
  { keeper, stored }: { readonly keeper: string; readonly stored: readonly string[] },
  call: StoreCall,
): Promise<void> {
  const prefix = backupFolder(timeline, id) + KEEPER_PREFIX;
  if (!stored.includes(keeper)) await store.put(prefix + keeper, new Uint8Array(), call);
  for (const other of stored) if (other !== keeper) await store.delete(prefix + other, call);
}

/** Records that the first `count` data objects have the digests of the manifest. @throws StoreError */
export async function markChecked(
  store: Store,
  { timeline, id }: Named,
  count: number,
  { signal }: StoreCall,
): Promise<void> {
  await store.put(`${backupFolder(timeline, id)}checked-${count}`, new Uint8Array(), { signal });
}

/** The highest such count among the names of a backup's objects. */
export function checkedObjectsOf(names: Iterable<string>): number {
  return Math.max(0, ...[...names].map((name) => Number(/^checked-(\d+)$/.exec(name)?.[1] ?? 0)));
}
