export * from './disk-space.ts';
export * from './durable-files.ts';
export * from './folder-changes.ts';
export * from './input-file.ts';
export * from './missing.ts';
export * from './proc-file.ts';
