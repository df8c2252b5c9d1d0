export * from './disk-space.ts';
export * from './durable-files.ts';
