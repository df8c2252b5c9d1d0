export * from './cron.ts';
export * from './job.ts';
export * from './layout.ts';
export * from './manifest.ts';
export * from './policy.ts';
export * from './snapshot.ts';
export * from './store.ts';
