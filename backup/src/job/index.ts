export { removeBackup } from './delete-backup.ts';
export * from './job.ts';
export * from './main.ts';
export * from './progress.ts';
