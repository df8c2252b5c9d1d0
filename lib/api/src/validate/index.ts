export * from './backup.ts';
export * from './backup-copy.ts';
export * from './even-replicas.ts';
export * from './mysql-version.ts';
export * from './restore.ts';
export * from './sites.ts';
