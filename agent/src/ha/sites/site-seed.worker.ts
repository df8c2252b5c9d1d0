/** The process in which a lead downloads a backup of the active site, in place of a clone. */
import { readFile } from 'node:fs/promises';
import {
  type StoreSettings,
  storeMounts,
  type Timeline,
  timelineFolder,
} from '@radondb/api/backup';
import { containsGtids, isEmptyGtids, parseGtidSet } from '@radondb/api/gtid';
import { followArchive, readArchiveAfter } from '@radondb/backup/archiver';
import { listBackups, parseIdentities, unpackBackup, withHold } from '@radondb/backup/backups';
import { openStore } from '@radondb/backup/store';
import type { WorkerMain } from '@radondb/runtime/worker';
import { outsideOf } from '../core/history.ts';
import type { SeedOrder } from '../site-ports.ts';

export interface SeedInput extends SeedOrder {
  readonly store: StoreSettings;
  readonly timeline: Timeline;
  /** Holds the private key if the backups are encrypted. */
  readonly keyFile: string;
  /** A backup is tried once, so that one which does not help is followed by a clone. */
  readonly tried: readonly string[];
}

export interface SeedProgress {
  readonly backup: string;
  readonly bytesDone: number;
  readonly bytesTotal: number;
}

const PATIENCE_MS = 5 * 60_000;
const PROGRESS_MS = 250;

export const main: WorkerMain<SeedInput> = async (input, { signal, send }) => {
  const { timeline, writer, series, folder } = input;
  const mounts = storeMounts(process.env);
  const store = await openStore(input.store, mounts, { patienceMs: PATIENCE_MS });
  const { backups } = await listBackups(store, timeline, { signal });
  const backup = backups.findLast(
    ({ manifest: { mysql, gtids }, failure }) =>
      failure === null &&
      mysql.version.startsWith(`${series}.`) &&
      containsGtids(parseGtidSet(gtids), parseGtidSet(input.held)) &&
      isEmptyGtids(outsideOf(writer, parseGtidSet(gtids))),
  )?.manifest;
  if (backup === undefined || input.tried.includes(backup.id))
    throw new Error(`The store has no usable backup at ${timelineFolder(timeline)}`);
  const gtids = parseGtidSet(backup.gtids);
  const archive = await readArchiveAfter(store, timelineFolder(timeline), gtids, { signal });
  const { missing, unreadable } = followArchive(gtids, archive);
  if (!isEmptyGtids(missing)) throw new Error(`The archive after ${backup.id} lacks ${missing}`);
  if (unreadable.length > 0) throw new Error(`The archive after ${backup.id} is partly unreadable`);
  const key = await readFile(input.keyFile, 'utf8').catch(() => null);
  const identities = key === null ? [] : await parseIdentities(key);
  let progress: SeedProgress = { backup: backup.id, bytesDone: 0, bytesTotal: 0 };
  send(progress);
  const timer = setInterval(() => send(progress), PROGRESS_MS);
  const onProgress = (bytes: Omit<SeedProgress, 'backup'>): void => {
    progress = { ...progress, ...bytes };
  };
  await withHold(store, backup, () =>
    unpackBackup(store, backup, folder, { identities, signal, onProgress }),
  ).finally(() => clearInterval(timer));
};
