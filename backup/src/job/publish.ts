/** Stores a prepared copy as a backup. */
import { setTimeout as sleep } from 'node:timers/promises';
import { BACKUP_FILES, type BackupManifest, backupFolder } from '@radondb/api/backup';
import { readBackup } from '../backups/catalog.ts';
import { encodeObject, measure } from '../backups/codec.ts';
import { listData, packData } from '../backups/data-archive.ts';
import { asJson } from '../backups/marks.ts';
import { BackupError } from '../errors.ts';
import type { Chunks } from '../store/store.ts';
import type { BackupSource, Job } from './job.ts';

const SETTLE_PATIENCE_MS = 10 * 60_000;
const SETTLE_PAUSE_MS = 250;
/** A tar header, a pax header and padding. */
const BYTES_PER_ENTRY = 2_048;

export interface Publication {
  readonly folder: string;
  readonly manifest: Omit<BackupManifest, 'data'>;
  readonly source: Pick<BackupSource, 'check'>;
  readonly recipients?: readonly string[] | undefined;
  readonly maxBytesPerSecond?: number | undefined;
}

/** Resolves to null, with nothing stored, if a failover has discarded a part of the content. */
export async function publish(job: Job, publication: Publication): Promise<BackupManifest | null> {
  const { store, timeline, signal } = job;
  const { id, owner, startedAt } = publication.manifest;
  // B1. A settled transaction stays settled, so the upload can follow the check.
  if (!(await isSettled(job, publication))) return null;
  const folder = backupFolder(timeline, id);
  await store.put(folder + BACKUP_FILES.started, asJson({ owner, startedAt }), { signal });
  const manifest = { ...publication.manifest, data: await upload(job, publication) };
  // B2: the manifest is written last.
  await store.put(folder + BACKUP_FILES.manifest, asJson(manifest), { signal });
  // Reading it back proves that a restore can, and that no cleanup removed the data meanwhile.
  return (await readBackup(store, timeline, id, { signal })).manifest;
}

async function isSettled(job: Job, { source, manifest }: Publication): Promise<boolean> {
  job.report({ phase: 'Settling', message: 'Waiting until all transactions are acknowledged' });
  for (const deadline = performance.now() + SETTLE_PATIENCE_MS; performance.now() < deadline; ) {
    const { verdict } = await source.check(manifest.donor, manifest.gtids, job.signal);
    if (verdict !== 'pending') return verdict === 'settled';
    await sleep(SETTLE_PAUSE_MS, undefined, { signal: job.signal });
  }
  const problem = 'The clone contains transactions that have not been acknowledged for ten minutes';
  throw new BackupError('ClusterUnavailable', problem);
}

async function upload(job: Job, publication: Publication): Promise<BackupManifest['data']> {
  const { folder, manifest, recipients = [], maxBytesPerSecond } = publication;
  const { signal } = job;
  const entries = await listData(folder);
  const bytes = entries.reduce((sum, entry) => sum + entry.bytes, 0);
  const diskBytes = entries.reduce((sum, entry) => sum + entry.diskBytes, 0);
  async function* reported(): Chunks {
    let bytesDone = 0;
    for await (const chunk of packData(folder, entries)) {
      bytesDone = Math.min(bytes, bytesDone + chunk.length);
      job.report({ phase: 'Uploading', bytesDone, bytesTotal: bytes });
      yield chunk;
    }
  }
  const encoded = encodeObject(reported(), { recipients });
  const stored = measure(maxBytesPerSecond ? limited(encoded, maxBytesPerSecond, signal) : encoded);
  const file = recipients.length === 0 ? BACKUP_FILES.data : BACKUP_FILES.encryptedData;
  const maxBytes = bytes + entries.length * BYTES_PER_ENTRY;
  const key = backupFolder(job.timeline, manifest.id) + file;
  await job.store.put(key, stored.chunks, { signal, maxBytes });
  const { bytes: storedBytes, sha256 } = stored.digest();
  return { file, bytes, diskBytes, storedBytes, sha256, recipients: [...recipients] };
}

/** A pause earns at most one second of credit, so that no long burst follows it. */
async function* limited(chunks: Chunks, bytesPerSecond: number, signal: AbortSignal): Chunks {
  let dueAtMs = performance.now();
  for await (const chunk of chunks) {
    dueAtMs =
      Math.max(dueAtMs, performance.now() - 1_000) + (chunk.length * 1_000) / bytesPerSecond;
    if (dueAtMs > performance.now())
      await sleep(dueAtMs - performance.now(), undefined, { signal });
    yield chunk;
  }
}
