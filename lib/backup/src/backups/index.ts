export * from './catalog.ts';
export * from './encryption.ts';
export * from './hold.ts';
export { inParallel } from './in-parallel.ts';
export * from './records.ts';
export { unpackBackup } from './unpack-backup.ts';
