/** The finished parts of a check are in the store, because a Job that yields loses its volume. */
import { json } from 'node:stream/consumers';
import { type BackupManifest, backupFolder, dataObjectsOf } from '@radondb/api/backup';
import { timeoutSignal } from '@radondb/runtime';
import { decodeObject, encodeObject } from '../backups/codec.ts';
import { recipientOf } from '../backups/encryption.ts';
import { digestOf } from '../backups/records.ts';
import { mayContinue } from './failure.ts';
import type { Job } from './job.ts';

const SAVE_EVERY_MS = 5 * 60_000;
/** The last request must fit into the grace period of a deleted pod. */
const REQUEST_MS = 10_000;

interface Subject {
  readonly task: 'verify' | 'prove';
  /** The backups that the task reads. The journal is in the folder of the first. */
  readonly backups: readonly [BackupManifest, ...BackupManifest[]];
  readonly identities: readonly string[];
}

/** `work` adds the result of each part. A part that cannot be saved or read is only repeated. */
export async function withJournal<T>(
  { store, timeline, signal }: Job,
  { task, backups, identities }: Subject,
  work: (journal: Map<string, string>) => Promise<T>,
): Promise<T> {
  const folder = backupFolder(timeline, backups[0].id);
  const prefix = `${folder}checked-${task}-1-${digestOfObjects(backups)}-`;
  // The archive can be encrypted even if the backups are not, and its replay adds tables.
  const recipients = await Promise.all(identities.slice(0, 1).map(recipientOf));
  const journal = new Map<string, string>();
  const keys: string[] = [];
  for await (const { key } of store.list(folder, { signal })) {
    if (!key.startsWith(prefix)) continue;
    keys.push(key);
    const content = decodeObject(store.get(key, { signal }), { name: key, identities });
    for (const [part, result] of (await json(content).catch(() => [])) as [string, string][])
      journal.set(part, result);
  }
  let savedParts = journal.size;
  const save = async (): Promise<void> => {
    const added = [...journal].slice(savedParts);
    if (added.length === 0) return;
    const key = prefix + Date.now();
    keys.push(key);
    const content = encodeObject([Buffer.from(JSON.stringify(added))], { recipients });
    await store.put(key, content, { signal: timeoutSignal(REQUEST_MS) });
    savedParts += added.length;
  };
  using _timer = setInterval(() => void save().catch(() => {}), SAVE_EVERY_MS);
  let isInterrupted = false;
  try {
    return await work(journal);
  } catch (error) {
    isInterrupted = mayContinue(error, signal);
    throw error;
  } finally {
    if (isInterrupted) await save().catch(() => {});
    else for (const key of keys) await store.delete(key, { signal }).catch(() => {});
  }
}

/** Identifies the stored bytes. Every download compares them with these digests. */
export function digestOfObjects(backups: readonly BackupManifest[]): string {
  return digestOf(backups.flatMap((it) => dataObjectsOf(it).map(({ sha256 }) => sha256)).join());
}
