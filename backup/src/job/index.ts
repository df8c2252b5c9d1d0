export * from './job.ts';
export * from './main.ts';
export * from './progress.ts';
