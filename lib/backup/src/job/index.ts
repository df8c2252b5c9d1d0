export { discardUploads, removeBackup } from './delete-backup.ts';
export * from './job.ts';
export * from './main.ts';
export * from './progress.ts';
export { type SnapshotData, unpackSnapshot, whyNotOf } from './snapshot.ts';
