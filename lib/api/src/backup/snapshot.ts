/** A backup whose data is a VolumeSnapshot. The store has only a record of what it contains. */
import { type Timeline, timelineFolder } from './layout.ts';

/** Outside `backups/`, so that nothing counts a snapshot as a backup in the store. */
export function snapshotsFolder(timeline: Timeline): string {
  return `${timelineFolder(timeline)}snapshots/`;
}

export function snapshotKey(timeline: Timeline, id: string): string {
  return `${snapshotsFolder(timeline)}${id}.json`;
}

/** The name follows from the ID, so a restore finds the VolumeSnapshot without its Backup (B10). */
export function snapshotName(cluster: string, id: string): string {
  return `${cluster}-${id.toLowerCase()}`;
}

export function idOfSnapshot(cluster: string, name: string): string {
  return name.slice(cluster.length + 1).replace(/t(\d{6})z/, 'T$1Z');
}
