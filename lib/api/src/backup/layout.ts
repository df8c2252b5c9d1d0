/** The keys of a store, relative to its prefix. See docs/reference/backup-format.md. */
import { BACKUP_ID_PATTERN } from '../v1/restore-source.ts';

/** One history of one cluster (B3). */
export interface Timeline {
  readonly namespace: string;
  readonly name: string;
  readonly clusterId: string;
}

/** The folder of all timelines that a cluster of this name has had. Folders end with a slash. */
export function clusterFolder({ namespace, name }: Omit<Timeline, 'clusterId'>): string {
  return `${namespace}/${name}/`;
}

export function timelineFolder(timeline: Timeline): string {
  return `${clusterFolder(timeline)}${timeline.clusterId}/`;
}

export function backupsFolder(timeline: Timeline): string {
  return `${timelineFolder(timeline)}backups/`;
}

export function backupFolder(timeline: Timeline, id: string): string {
  return `${backupsFolder(timeline)}${id}/`;
}

/** The objects in the folder of a backup. */
export const BACKUP_FILES = Object.freeze({
  /** Written first, so that an interrupted upload can be found and removed. */
  started: 'started.json',
  /** Format 1. The manifest of format 2 names its objects. */
  data: 'data.tar.zst',
  encryptedData: 'data.tar.zst.age',
  /** Written last and deleted first: a backup exists exactly while its manifest does (B2). */
  manifest: 'manifest.json',
  verified: 'verified.json',
  /** The last verification or restore failed. It takes precedence over `verified`. */
  failed: 'failed.json',
});

export function isBackupId(text: string): boolean {
  return new RegExp(BACKUP_ID_PATTERN).test(text);
}
